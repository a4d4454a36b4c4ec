package dev.isochrone.client;

import dev.isochrone.client.routing.Balancing;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.wire.access.ReloadedToken;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Configures how a client finds its cluster, and its limits.
 *
 * @param endpoints nodes from which the client learns the cluster, tried in this order; at least
 *     one
 * @param region the caller's region, whose nodes eventual reads prefer; empty: the region of the
 *     node that described the cluster
 * @param timeout for each request, including all its attempts
 * @param inFlightMax maximum number of requests in progress; beyond it an async request is refused
 *     with {@code OVERLOADED} and a blocking one waits
 * @param sessions whether writes belong to a session, so that the client can repeat a write whose
 *     outcome is unknown and the write still takes effect only once; without sessions such a write
 *     fails at once with {@code OUTCOME_UNKNOWN}
 * @param tls the client's certificate and trusted authorities, required if the cluster uses TLS;
 *     empty: plaintext
 * @param memory the file that keeps the newest directory, so that a later run finds the cluster
 *     even if no endpoint answers; empty: no file
 * @param authority the authorities of servers, for a client that uses TLS without a certificate
 * @param signIn the client's token or password; empty: its certificate identifies it
 * @param balancing which replica serves a read that any replica may serve
 */
public record ClientConfig(
    List<Address> endpoints,
    Optional<Region> region,
    Duration timeout,
    int inFlightMax,
    boolean sessions,
    Optional<TlsConfig> tls,
    Optional<Path> memory,
    Optional<Path> authority,
    Optional<SignIn> signIn,
    Balancing balancing) {

  public ClientConfig {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("at least one endpoint is required");
    }
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the timeout must be above zero: " + timeout);
    }
    if (inFlightMax < 1) {
      throw new IllegalArgumentException("inFlightMax must be at least 1: " + inFlightMax);
    }
  }

  /** A configuration with the default balancing. */
  public ClientConfig(
      List<Address> endpoints,
      Optional<Region> region,
      Duration timeout,
      int inFlightMax,
      boolean sessions,
      Optional<TlsConfig> tls,
      Optional<Path> memory,
      Optional<Path> authority,
      Optional<SignIn> signIn) {
    this(
        endpoints,
        region,
        timeout,
        inFlightMax,
        sessions,
        tls,
        memory,
        authority,
        signIn,
        Balancing.DEFAULT);
  }

  /** A configuration without a token or password. */
  public ClientConfig(
      List<Address> endpoints,
      Optional<Region> region,
      Duration timeout,
      int inFlightMax,
      boolean sessions,
      Optional<TlsConfig> tls,
      Optional<Path> memory) {
    this(
        endpoints,
        region,
        timeout,
        inFlightMax,
        sessions,
        tls,
        memory,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * A configuration for the cluster that these nodes belong to, with a timeout of 10 s, at most
   * 1,024 requests in flight, and sessions for writes.
   *
   * @param endpoints each {@code host:port}
   */
  public static ClientConfig forEndpoints(String... endpoints) {
    return new ClientConfig(
        Arrays.stream(endpoints).map(Address::parse).toList(),
        Optional.empty(),
        Duration.ofSeconds(10),
        1_024,
        /* sessions= */ true,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a copy for a caller in this region. */
  public ClientConfig withRegion(Region callerRegion) {
    return new ClientConfig(
        endpoints,
        Optional.of(callerRegion),
        timeout,
        inFlightMax,
        sessions,
        tls,
        memory,
        authority,
        signIn,
        balancing);
  }

  /** Returns a copy with this timeout for each request. */
  public ClientConfig withTimeout(Duration requestTimeout) {
    return new ClientConfig(
        endpoints,
        region,
        requestTimeout,
        inFlightMax,
        sessions,
        tls,
        memory,
        authority,
        signIn,
        balancing);
  }

  /** Returns a copy with this maximum number of requests in progress. */
  public ClientConfig withMaxInFlight(int maximum) {
    return new ClientConfig(
        endpoints, region, timeout, maximum, sessions, tls, memory, authority, signIn, balancing);
  }

  /**
   * Returns a copy without sessions: the client never repeats a write that may have taken effect.
   */
  public ClientConfig withoutSessions() {
    return new ClientConfig(
        endpoints,
        region,
        timeout,
        inFlightMax,
        /* sessions= */ false,
        tls,
        memory,
        authority,
        signIn,
        balancing);
  }

  /** Returns a copy that chooses replicas like this. */
  public ClientConfig withBalancing(Balancing other) {
    return new ClientConfig(
        endpoints, region, timeout, inFlightMax, sessions, tls, memory, authority, signIn, other);
  }

  /** Returns a copy that connects over TLS. */
  public ClientConfig withTls(TlsConfig tlsFiles) {
    return new ClientConfig(
        endpoints,
        region,
        timeout,
        inFlightMax,
        sessions,
        Optional.of(tlsFiles),
        memory,
        authority,
        signIn,
        balancing);
  }

  /**
   * Returns a copy that connects over TLS without a client certificate, which a cluster accepts
   * once its access control is on. It needs a token or a password.
   *
   * @param serverAuthorities a PEM file
   */
  public ClientConfig withTlsAuthority(Path serverAuthorities) {
    return new ClientConfig(
        endpoints,
        region,
        timeout,
        inFlightMax,
        sessions,
        Optional.empty(),
        memory,
        Optional.of(serverAuthorities),
        signIn,
        balancing);
  }

  /**
   * Returns a copy that identifies itself by a token, of a login or of an OpenID provider.
   *
   * @param token supplies the current token; called for each message, so it must not block
   */
  public ClientConfig withToken(Supplier<String> token) {
    return withSignIn(new SignIn.Token(token));
  }

  /**
   * Returns a copy that identifies itself by the token in a file. When the file is renewed, the
   * client sends the new token within a second.
   *
   * @throws IOException the file can't be read, or has no token
   */
  public ClientConfig withTokenFile(Path file) throws IOException {
    return withToken(new ReloadedToken(file, Ticker.system()));
  }

  /** Returns a copy that logs in when it connects, and again before its token expires. */
  public ClientConfig withPassword(String user, String password) {
    return withSignIn(new SignIn.Password(user, password));
  }

  private ClientConfig withSignIn(SignIn other) {
    return new ClientConfig(
        endpoints,
        region,
        timeout,
        inFlightMax,
        sessions,
        tls,
        memory,
        authority,
        Optional.of(other),
        balancing);
  }

  /**
   * Returns a copy that keeps the newest cluster directory in this file. If no endpoint answers,
   * the client tries the nodes in the file, so it finds the cluster even when all endpoints are
   * gone. Several processes may share the file. An unreadable file is overwritten.
   */
  public ClientConfig withDirectoryCache(Path file) {
    return new ClientConfig(
        endpoints,
        region,
        timeout,
        inFlightMax,
        sessions,
        tls,
        Optional.of(file),
        authority,
        signIn,
        balancing);
  }

  /**
   * A configuration for the cluster that these nodes belong to.
   *
   * @deprecated use {@link #forEndpoints}
   */
  @Deprecated
  public static ClientConfig to(String... endpoints) {
    return forEndpoints(endpoints);
  }

  /**
   * Returns a copy for a caller in this region.
   *
   * @deprecated use {@link #withRegion}
   */
  @Deprecated
  public ClientConfig from(Region callerRegion) {
    return withRegion(callerRegion);
  }

  /**
   * Returns a copy with this timeout for each request.
   *
   * @deprecated use {@link #withTimeout}
   */
  @Deprecated
  public ClientConfig within(Duration requestTimeout) {
    return withTimeout(requestTimeout);
  }

  /**
   * Returns a copy with this maximum number of requests in progress.
   *
   * @deprecated use {@link #withMaxInFlight}
   */
  @Deprecated
  public ClientConfig atOnce(int maximum) {
    return withMaxInFlight(maximum);
  }

  /**
   * Returns a copy that connects over TLS.
   *
   * @deprecated use {@link #withTls}
   */
  @Deprecated
  public ClientConfig with(TlsConfig tlsFiles) {
    return withTls(tlsFiles);
  }

  /**
   * Returns a copy that keeps the newest cluster directory in this file.
   *
   * @deprecated use {@link #withDirectoryCache}
   */
  @Deprecated
  public ClientConfig remembering(Path file) {
    return withDirectoryCache(file);
  }
}
