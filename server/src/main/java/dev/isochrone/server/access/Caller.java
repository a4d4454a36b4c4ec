package dev.isochrone.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.server.audit.AuditTrail;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The caller of one call or stream, and the checks of its requests. The caller is identified by its
 * token if it has one, else by the password of a login, else by its certificate. {@code admit}
 * checks a request's {@link Demand}, the rights that the request needs, against the caller's
 * rights.
 *
 * <p>Each check uses the node's current policy and time, so a revoked grant or an expired token
 * also stops a stream that is open. Used by one thread at a time; never blocks.
 */
public final class Caller {
  /** A refused token is verified again after this time; the provider's keys may have arrived. */
  private static final long RETRY_MILLIS = 1_000;

  /**
   * The most row keys in the audit record of a refusal. Any caller can cause refusals, so their
   * records must be small.
   */
  private static final int REFUSED_KEYS_MAX = 16;

  /** The bits of a session's id that depend on its caller. The other 44 keep it unique. */
  private static final long SESSION_TAG = (1 << 20) - 1;

  /** With this code clients open a new session, as they must after a change of their user. */
  private static final Refusal FOREIGN_SESSION =
      Refusal.of(
          RefusalCode.SESSION_EXPIRED, "this caller has not opened the session; open a new one");

  private static final Refusal NO_CREDENTIALS =
      Refusal.of(
          RefusalCode.NOT_AUTHENTICATED, "this cluster requires a token or a client certificate");

  private static final Refusal PASSWORD_CHANGED =
      Refusal.of(
          RefusalCode.NOT_AUTHENTICATED, "the user was dropped, or has another password now");
  private static final Refusal NO_CERTIFICATE =
      Refusal.of(
          RefusalCode.NOT_TRUSTED,
          "access control is off, so this cluster requires a client certificate");

  private static final Refusal AUDIT_IS_BEHIND =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "this node can't write its audit log now; see its log and its disk",
          Duration.ofMillis(100));

  private final AccessControl control;
  private final Connection connection;
  private final Border border;
  private String token;
  private Optional<Proof> password = Optional.empty();
  private volatile @Nullable Standing standing;

  /**
   * The last write session that proved to be this caller's. Further writes of a stream with this
   * session need not compute the hash again.
   */
  private long ownSession;

  /**
   * The connection of a caller.
   *
   * @param certificate empty if the caller showed none
   */
  public record Connection(String address, boolean hasTls, Optional<Identity> certificate) {
    /** Compared by identity, so that no request can name it. */
    static final Connection OF_NODE = new Connection("this node", false, Optional.empty());
  }

  /**
   * The cached result of identifying the caller. It holds until the policy changes, and for a token
   * only until {@code untilMillis}.
   *
   * @param identity empty if the caller has no valid credentials
   * @param rights empty while access control is off; only meaningful without a refusal
   * @param refusal the answer to all the caller's requests, if it may not call at all
   */
  private record Standing(
      AccessPolicy policy,
      long untilMillis,
      Optional<Identity> identity,
      Optional<Rights> rights,
      Optional<Refusal> refusal) {}

  /**
   * A further check for a caller whose connection ends at another node. It refuses requests whose
   * answers must not pass through that node, because of residency.
   */
  @FunctionalInterface
  public interface Border {
    Border NONE = demand -> Optional.empty();

    Optional<Refusal> check(Demand demand);
  }

  Caller(AccessControl control, Connection connection, String token, Border border) {
    this.border = border;
    this.control = control;
    this.connection = connection;
    this.token = token;
  }

  /** Continues with another token; empty text for none. */
  public void replaceToken(String next) {
    token = next;
    standing = null;
  }

  /** The same caller with its present token, for another thread. */
  public Caller copy() {
    Caller copy = new Caller(control, connection, token, border);
    copy.standing = standing;
    return copy;
  }

  /**
   * Continues as the user with this password, for as long as the user keeps it. Completes with the
   * refusal, if there is one.
   */
  public CompletableFuture<Optional<Refusal>> logIn(String user, String text) {
    return adopt(control.logins().prove(user, text, address()));
  }

  /**
   * Continues as the user after a {@link ScramExchange} with the verifier of this key, if the
   * client has proved the password. Completes with the refusal, if there is one.
   */
  public CompletableFuture<Optional<Refusal>> logInByScram(
      String user, PasswordKey key, boolean isProved) {
    return adopt(control.logins().conclude(user, key, isProved, address()));
  }

  private CompletableFuture<Optional<Refusal>> adopt(CompletableFuture<Outcome<Proof>> login) {
    return login.thenApply(outcome ->
        outcome.fold(
            proof -> {
              password = Optional.of(proof);
              standing = null;
              return Optional.empty();
            },
            Optional::of));
  }

  /** Whether it has shown a password, and not a token or only a certificate. */
  public boolean hasPassword() {
    return token.isEmpty() && password.isPresent();
  }

  /** The clock by which the node checks its callers. */
  public PhysicalClock clock() {
    return control.clock();
  }

  public AccessControl control() {
    return control;
  }

  public Connection connection() {
    return connection;
  }

  /** Empty text if the caller has none. */
  public String token() {
    return token;
  }

  /** The caller's IP address. */
  public String address() {
    return connection.address();
  }

  /** Empty if the caller has no valid credentials. */
  public Optional<Identity> identity() {
    return standing().identity();
  }

  /** Refuses a caller whose credentials are missing or invalid, and records that. */
  public Optional<Refusal> authenticate(String call) {
    return standing().refusal().map(refusal -> recorded(call, Demand.KNOWN_CALLER, refusal));
  }

  /**
   * Refuses a request that the caller may not make, and records the request in the audit log. A
   * permitted request of the level {@link AuditLevel#ADMIN} is not recorded here: the code that
   * calls this method must record it, and wait until the record is on the disk.
   *
   * <p>While access control is off, no grant is checked, and the request is noted in {@link Usage}.
   */
  public Optional<Refusal> admit(String call, Demand demand) {
    if (isNode()) {
      return Optional.empty();
    }
    Standing now = standing();
    if (now.refusal().isPresent()) {
      return Optional.of(recorded(call, demand, now.refusal().get()));
    } else if (now.rights().isEmpty()) {
      control.usage().add(now.identity(), demand);
    } else if (!demand.isMetBy(now.rights().get())) {
      return Optional.of(recorded(call, demand, notPermitted(call, demand, now.rights().get())));
    } else if (isForeign(demand.session())) {
      return Optional.of(recorded(call, demand, FOREIGN_SESSION));
    }
    Optional<Refusal> closed = border.check(demand);
    if (closed.isPresent()) {
      return Optional.of(recorded(call, demand, closed.get()));
    }
    AuditTrail audit = control.audit();
    boolean isRecordedHere = demand.level() != AuditLevel.ADMIN && audit.records(demand.level());
    return isRecordedHere && !audit.tryAppend(event(call, demand, AuditEvent.STARTED))
        ? Optional.of(AUDIT_IS_BEHIND)
        : Optional.empty();
  }

  /**
   * Turns random bits into the id of a write session that only this caller may use: the lowest 20
   * bits become a hash of the other bits and the caller's name. So every node can check the id
   * without any state. The hash needs no secret: another caller can compute ids of its own, but
   * only the very same id would disturb the session.
   */
  public long bindSession(long random) {
    long unique = random & ~SESSION_TAG;
    long hash =
        Hashing.sha256().newHasher().putLong(unique).putString(name(), UTF_8).hash().asLong();
    return unique | (hash & SESSION_TAG);
  }

  /**
   * Whether this caller must not use the write session, because {@code bindSession} has not made
   * its id for this caller. 0 means that the request has no session. Until an upgrade is finalized
   * any id is accepted, because earlier releases open sessions that belong to no caller.
   */
  private boolean isForeign(long session) {
    if (session == 0 || session == ownSession) {
      return false;
    } else if (bindSession(session) != session) {
      return control.areAllSessionsBound();
    }
    ownSession = session;
    return false;
  }

  /** Whether the caller may make such a request. Records nothing. */
  public boolean meets(Demand demand) {
    Standing now = standing();
    return isNode()
        || (now.refusal().isEmpty()
            && now.rights().map(demand::isMetBy).orElse(true)
            && border.check(demand).isEmpty());
  }

  /** Whether this caller stands for work that the node does by itself, with all rights. */
  @SuppressWarnings("ReferenceEquality") // An equal connection may come from another node.
  public boolean isNode() {
    return connection == Connection.OF_NODE;
  }

  /** Describes a request of this caller for the audit log. */
  public AuditEvent event(String call, Demand demand, String result) {
    return event(call, demand, result, WriteRequest.ROWS_MAX);
  }

  private AuditEvent event(String call, Demand demand, String result, int keysMax) {
    List<Bytes> keys = demand.keys().apply(keysMax + 1);
    boolean isCut = keys.size() > keysMax;
    return new AuditEvent(
        name(),
        address(),
        call,
        demand.target().table(),
        isCut ? keys.subList(0, keysMax) : keys,
        isCut ? (demand.detail() + " only the first keys").strip() : demand.detail(),
        result);
  }

  private String name() {
    return identity().map(identity -> identity.principal().toString()).orElse("");
  }

  private Refusal recorded(String call, Demand demand, Refusal refusal) {
    control.audit().appendRefusal(event(call, demand, refusal.code().name(), REFUSED_KEYS_MAX));
    return refusal;
  }

  private Refusal notPermitted(String call, Demand demand, Rights rights) {
    return Refusal.of(RefusalCode.NOT_PERMITTED, name() + " has " + demand.lack(call, rights));
  }

  /**
   * Returns the caller's identity and rights. They are computed again if the policy has changed,
   * which {@code effectivePolicy} shows by returning another object, or if the result for a token
   * has run out. The caller may then have another name, so {@code ownSession} is forgotten too.
   */
  @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost more than it saves.
  private Standing standing() {
    AccessPolicy policy = control.effectivePolicy();
    Standing last = standing;
    if (last == null
        || last.policy() != policy
        || (!token.isEmpty() && control.nowMillis() >= last.untilMillis())) {
      last = token.isEmpty() ? withoutToken(policy) : byToken(policy);
      standing = last;
      ownSession = 0;
    }
    return last;
  }

  /**
   * Identifies a caller by the password of its login, which must still be the user's password.
   * Without a login, or while access control is off, the certificate decides.
   */
  private Standing withoutToken(AccessPolicy policy) {
    if (password.isEmpty() || !policy.isEnabled()) {
      return byCertificate(policy, Long.MAX_VALUE);
    }
    return password.get().isCurrentIn(policy)
        ? standingOf(policy, Long.MAX_VALUE, Optional.of(withRegion(password.get().identity())))
        : refused(policy, Long.MAX_VALUE, PASSWORD_CHANGED);
  }

  /**
   * Identifies a caller by its token. A valid token is verified again when it expires, and at the
   * latest after {@code TokenVerifier.CACHED_FOR}. An invalid token refuses the caller if access
   * control is on. If it is off, the token is ignored, and the certificate decides. In both cases
   * the token is tried again after {@code RETRY_MILLIS}.
   */
  private Standing byToken(AccessPolicy policy) {
    long retryMillis = control.nowMillis() + RETRY_MILLIS;
    return control
        .verify(token, policy)
        .fold(
            proof ->
                standingOf(
                    policy,
                    Math.min(
                        proof.expiresMillis(),
                        control.nowMillis() + TokenVerifier.CACHED_FOR.toMillis()),
                    Optional.of(withRegion(proof.identity()))),
            refusal ->
                policy.isEnabled()
                    ? refused(policy, retryMillis, refusal)
                    : byCertificate(policy, retryMillis));
  }

  /** Adds the region of the connection's certificate to an identity that names no region. */
  private Identity withRegion(Identity ofToken) {
    return new Identity(
        ofToken.principal(),
        ofToken.groups(),
        ofToken.region().or(() -> connection.certificate().flatMap(Identity::region)));
  }

  private Standing byCertificate(AccessPolicy policy, long untilMillis) {
    return policy.isEnabled() && connection.certificate().isEmpty()
        ? refused(policy, untilMillis, NO_CREDENTIALS)
        : standingOf(policy, untilMillis, connection.certificate());
  }

  private Standing standingOf(AccessPolicy policy, long untilMillis, Optional<Identity> identity) {
    if (policy.isEnabled()) {
      return new Standing(
          policy,
          untilMillis,
          identity,
          Optional.of(control.rightsOf(identity.orElseThrow(), policy)),
          Optional.empty());
    }
    // Access control is off, so a TLS connection needs a certificate. A connection without one was
    // opened while access control was on, and its token must not give it all rights now.
    return connection.hasTls() && connection.certificate().isEmpty()
        ? refused(policy, untilMillis, NO_CERTIFICATE)
        : new Standing(policy, untilMillis, identity, Optional.empty(), Optional.empty());
  }

  private static Standing refused(AccessPolicy policy, long untilMillis, Refusal refusal) {
    return new Standing(
        policy, untilMillis, Optional.empty(), Optional.empty(), Optional.of(refusal));
  }
}
