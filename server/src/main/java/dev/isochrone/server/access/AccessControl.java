package dev.isochrone.server.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.wire.access.BearerToken;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the callers of one node, and creates a {@link Caller} for each. It holds what the
 * checks of all callers share: the policy, the verification of tokens and passwords, the audit log,
 * and caches. Thread-safe.
 */
public final class AccessControl implements AutoCloseable {
  private static final String SAVED_KEYS = "oidc-keys";
  private static final int CACHED_RIGHTS_MAX = 2_000;

  private final Context context;
  private final Optional<ProviderKeys> providerKeys;
  private final TokenVerifier tokens;
  private final Logins logins;
  private final Usage usage;
  private final Cache<SSLSession, Optional<Identity>> certificates =
      Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
  private final Cache<Identity, CachedRights> rights =
      Caffeine.newBuilder().maximumSize(CACHED_RIGHTS_MAX).executor(Runnable::run).build();

  private volatile Supplier<List<Grant>> grantsOfSql = List::of;
  private volatile Combined combined =
      new Combined(AccessPolicy.NONE, List.of(), AccessPolicy.NONE);

  /** The last result of {@code effectivePolicy}, with the two inputs that it was made of. */
  private record Combined(AccessPolicy own, List<Grant> ofSql, AccessPolicy both) {}

  /**
   * A caller's rights under one policy. The reference is weak, so that an idle caller keeps no old
   * policy in memory.
   */
  private record CachedRights(WeakReference<AccessPolicy> policy, Rights rights) {}

  /**
   * The parts of a node that access control uses.
   *
   * @param policy supplies the node's current policy; called for each request
   */
  public record Context(
      ClusterId cluster,
      Supplier<AccessPolicy> policy,
      IntSupplier formatLevel,
      AuditTrail audit,
      PhysicalClock clock,
      Ticker ticker) {}

  private AccessControl(Context context, Optional<ProviderTokens> provider) {
    UserTokens users = new UserTokens(context.cluster());
    this.context = context;
    this.providerKeys = provider.map(ProviderTokens::keys);
    this.tokens = new TokenVerifier(users, provider, context.ticker());
    this.logins = new Logins(users, context);
    this.usage = new Usage(context.ticker());
  }

  /**
   * Starts to identify callers.
   *
   * @param dataDir keeps the provider's keys
   * @throws IOException the provider's keys are in a file that can't be used
   */
  public static AccessControl open(Context context, Optional<OidcConfig> oidc, Path dataDir)
      throws IOException {
    if (oidc.isEmpty()) {
      return new AccessControl(context, Optional.empty());
    }
    ProviderKeys keys =
        ProviderKeys.open(oidc.get().keys(), dataDir.resolve(SAVED_KEYS), context.ticker());
    return new AccessControl(context, Optional.of(new ProviderTokens(oidc.get(), keys)));
  }

  /**
   * Returns the caller of a call.
   *
   * @param session null without TLS
   * @param authorization the header of that name; null if there is none
   */
  public Caller callerOf(
      @Nullable SocketAddress peer, @Nullable SSLSession session, @Nullable String authorization) {
    Optional<Identity> certificate =
        session == null ? Optional.empty() : certificates.get(session, AccessControl::identity);
    return new Caller(
        this,
        new Caller.Connection(address(peer), session != null, certificate),
        BearerToken.of(authorization),
        Caller.Border.NONE);
  }

  /** Returns a caller whose connection ends at another node. */
  public Caller callerOf(
      Caller.Connection connection, @Nullable String authorization, Caller.Border border) {
    return new Caller(this, connection, BearerToken.of(authorization), border);
  }

  /** The caller of work that a node does by itself, with all rights. No request can become it. */
  public Caller callerOfNode() {
    return new Caller(this, Caller.Connection.OF_NODE, "", Caller.Border.NONE);
  }

  public AccessPolicy policy() {
    return context.policy().get();
  }

  /**
   * Sets the source of the grants that follow from SQL's roles. The source must return the same
   * list object until these grants change.
   */
  public void setSqlGrants(Supplier<List<Grant>> source) {
    grantsOfSql = source;
  }

  /**
   * The cluster's policy together with the grants that follow from SQL's roles. It is the same
   * object until either changes, so callers can compare it by identity.
   */
  @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost more than it saves.
  public AccessPolicy effectivePolicy() {
    AccessPolicy own = policy();
    List<Grant> ofSql = own.isEnabled() ? grantsOfSql.get() : List.of();
    Combined last = combined;
    if (last.own() != own || last.ofSql() != ofSql) {
      last = new Combined(own, ofSql, own.plus(ofSql));
      combined = last;
    }
    return last.both();
  }

  public AuditTrail audit() {
    return context.audit();
  }

  public Logins logins() {
    return logins;
  }

  public Usage usage() {
    return usage;
  }

  /**
   * Whether every write session belongs to the caller that has opened it. That is false until an
   * upgrade is finalized, because earlier releases open sessions that belong to no caller.
   */
  boolean areAllSessionsBound() {
    return FormatFeature.BOUND_SESSIONS.isOn(context.formatLevel().getAsInt());
  }

  /** The clock by which callers are checked. */
  public PhysicalClock clock() {
    return context.clock();
  }

  long nowMillis() {
    return context.clock().millis();
  }

  Outcome<Proof> verify(String token, AccessPolicy policy) {
    return tokens.verify(token, policy, nowMillis());
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost more than it saves.
  Rights rightsOf(Identity caller, AccessPolicy policy) {
    CachedRights cached = rights.getIfPresent(caller);
    if (cached == null || cached.policy().get() != policy) {
      cached = new CachedRights(new WeakReference<>(policy), policy.rightsOf(caller));
      rights.put(caller, cached);
    }
    return cached.rights();
  }

  static String address(@Nullable SocketAddress peer) {
    return peer instanceof InetSocketAddress inet
        ? inet.getAddress().getHostAddress()
        : String.valueOf(peer);
  }

  static Optional<Identity> identity(SSLSession session) {
    try {
      return Optional.of(
          CertificateIdentity.of((X509Certificate) session.getPeerCertificates()[0]));
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    logins.close();
    providerKeys.ifPresent(ProviderKeys::close);
  }
}
