package dev.isochrone.zone.sql;

import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.pgwire.Authenticator;
import dev.isochrone.sql.store.Store;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;

/**
 * Identifies SQL connections as the callers of gRPC are. A client logs in by its certificate if its
 * user name is the certificate's name or {@code cert:}. Otherwise it sends a password, or a token
 * in its place. Without access control, any user name is accepted.
 */
public record SqlLogins(AccessControl access, Function<Caller, Store> stores)
    implements Authenticator {
  /** The name of the call in the audit log. */
  private static final String CONNECT = "Sql/Connect";

  /** A JSON Web Token. */
  private static final Pattern TOKEN = Pattern.compile("eyJ[\\w-]++\\.[\\w-]++\\.[\\w-]++");

  @Override
  public Login logIn(
      String user, SocketAddress peer, Optional<SSLSession> tls, Supplier<String> password) {
    Caller caller = access.callerOf(peer, tls.orElse(null), /* authorization= */ null);
    boolean isEnabled = access.policy().isEnabled();
    boolean isByCertificate =
        principal(caller).filter(holder -> isNamedBy(holder, user)).isPresent();
    if (isEnabled && !isByCertificate) {
      String secret = password.get();
      if (TOKEN.matcher(secret).matches()) {
        caller.replaceToken(secret);
      } else {
        require(caller.logIn(user, secret).join(), SqlState.INVALID_PASSWORD);
      }
    }
    return admit(
        caller,
        isEnabled || isByCertificate
            ? principal(caller).map(Principal::toString).orElse(user)
            : user);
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
