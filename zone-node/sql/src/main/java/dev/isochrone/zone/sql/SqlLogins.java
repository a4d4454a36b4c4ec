package dev.isochrone.zone.sql;

import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.access.ScramExchange;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.pgwire.Authenticator;
import dev.isochrone.sql.store.Store;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;

/**
 * Identifies SQL connections as the callers of gRPC are. A client logs in by its certificate if its
 * user name is the certificate's name or {@code cert:}. Otherwise it proves its password by SCRAM,
 * if the node uses that, or sends a password or token. Without access control, any user name is
 * accepted.
 */
public record SqlLogins(AccessControl access, Function<Caller, Store> stores, boolean usesScram)
    implements Authenticator {
  /** The name of the call in the audit log. */
  static final String CONNECT = "Sql/Connect";

  /** The command {@code isochrone sql} of all releases sends its token under this name. */
  private static final String TOKEN_USER = "isochrone";

  /** A JSON Web Token. */
  private static final Pattern TOKEN = Pattern.compile("eyJ[\\w-]++\\.[\\w-]++\\.[\\w-]++");

  @Override
  public Login logIn(String user, SocketAddress peer, Optional<SSLSession> tls, Prompt client) {
    Caller caller = access.callerOf(peer, tls.orElse(null), /* authorization= */ null);
    boolean isEnabled = access.policy().isEnabled();
    boolean isByCertificate =
        principal(caller).filter(holder -> isNamedBy(holder, user)).isPresent();
    if (isEnabled && !isByCertificate) {
      ask(caller, user, tls, client);
    }
    // Record a successful login by certificate or token in the audit log. The check of a password
    // or SCRAM proof has written its own record, and admit records a caller without valid
    // credentials.
    if (isEnabled
        && !caller.hasPassword()
        && caller.identity().isPresent()) { // Logins by password have their record.
      Demand how =
          Demand.KNOWN_CALLER.withDetail(isByCertificate ? "sql by certificate" : "sql by token");
      var _ = access.audit().tryAppend(caller.event("Access/Login", how, AuditEvent.DONE));
    }
    return admit(
        caller,
        isEnabled || isByCertificate
            ? principal(caller).map(Principal::toString).orElse(user)
            : user);
  }

  /**
   * Asks the client for a SCRAM proof, a password or a token. A wrong proof or password throws
   * here. A token is only handed to the caller, and {@code admit} then refuses it if it is invalid.
   */
  private void ask(Caller caller, String user, Optional<SSLSession> tls, Prompt client) {
    PasswordKey key = ScramExchange.keyOf(access.policy(), user);
    // SCRAM needs a node that uses it, and a user whose password is stored with a SCRAM verifier.
    // It can't carry a token, so the user name under which tokens are sent is exempt. An unknown
    // user has a decoy key with a verifier, so the challenge does not reveal that the user is
    // unknown.
    if (usesScram && key.scram().isPresent() && !user.equals(TOKEN_USER)) {
      Optional<String> signature = ScramExchange.run(key.scram().get(), tls, client);
      require(
          caller.logInByScram(user, key, signature.isPresent()).join(), SqlState.INVALID_PASSWORD);
      client.confirm(signature.orElseThrow());
      return;
    }
    String secret = client.password();
    if (TOKEN.matcher(secret).matches()) {
      caller.replaceToken(secret);
    } else {
      require(caller.logIn(user, secret).join(), SqlState.INVALID_PASSWORD);
    }
  }

  /** Admits a caller that has shown its credentials, under this name. */
  public Login admit(Caller caller, String user) {
    require(
        caller.admit(CONNECT, Demand.KNOWN_CALLER), SqlState.INVALID_AUTHORIZATION_SPECIFICATION);
    return new Login(
        user,
        stores.apply(caller),
        () -> require(caller.authenticate(CONNECT), SqlState.INVALID_AUTHORIZATION_SPECIFICATION));
  }

  private static Optional<Principal> principal(Caller caller) {
    return caller.identity().map(Identity::principal);
  }

  private static boolean isNamedBy(Principal holder, String user) {
    return user.equals("cert:") || user.equals(holder.name()) || user.equals(holder.toString());
  }

  private static void require(Optional<Refusal> refusal, SqlState state) {
    if (refusal.isPresent()) {
      throw (refusal.get().kind() == RefusalKind.LATER ? SqlState.INSUFFICIENT_RESOURCES : state)
          .error("%s", refusal.get().message())
          .withDetail(refusal.get().code().name());
    }
  }
}
