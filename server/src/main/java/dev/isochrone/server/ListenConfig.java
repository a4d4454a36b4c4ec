package dev.isochrone.server;

import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.Credentials;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;

/**
 * The address, limits and TLS settings of a listening server.
 *
 * @param host address or name; must be a loopback address if there is no TLS
 * @param port 1 to 65535; 0 selects a free port, which {@link RpcServer#port} returns
 * @param limits limits for callers
 * @param closeGrace how long running calls may take to finish when the server closes
 * @param tls empty for plaintext
 */
public record ListenConfig(
    String host, int port, Limits limits, Duration closeGrace, Optional<Tls> tls) {

  /** The callers of a port, which decide what certificates it accepts. */
  public enum Callers {
    /** Clients, and nodes if the same authority signs their certificates. */
    CLIENTS,
    /** Only servers of the cluster. */
    NODES
  }

  /**
   * TLS settings of a port. Callers must present a certificate, unless the port's guard makes it
   * optional.
   *
   * @param credentials the server's certificate and the trusted authorities
   */
  public record Tls(Credentials credentials, Callers callers) {}

  public ListenConfig {
    if (host.isBlank()) {
      throw new IllegalArgumentException("the host must not be blank");
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("the port must be 0 to 65535, not " + port);
    }
    if (closeGrace.isNegative()) {
      throw new IllegalArgumentException("closeGrace must not be negative: " + closeGrace);
    }
  }

  /** The same port for these callers, with TLS if there are credentials. */
  public ListenConfig withTls(Optional<Credentials> credentials, Callers callers) {
    return new ListenConfig(
        host, port, limits, closeGrace, credentials.map(present -> new Tls(present, callers)));
  }

  /** A port of the loopback interface, with default limits. */
  public static ListenConfig loopback(int port) {
    return new ListenConfig(
        "127.0.0.1", port, Limits.DEFAULT, Duration.ofSeconds(5), Optional.empty());
  }

  /** The default limits at this address. */
  public static ListenConfig at(Address address) {
    ListenConfig defaults = loopback(address.port());
    return new ListenConfig(
        address.host(), address.port(), defaults.limits(), defaults.closeGrace(), Optional.empty());
  }

  /**
   * The address to bind.
   *
   * @throws CannotListenException if the host is unknown, or reachable from other machines without
   *     TLS
   */
  public InetSocketAddress socketAddress() throws CannotListenException {
    InetAddress address;
    try {
      address = InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw CannotListenException.unknownHost(this, e);
    }
    if (tls.isEmpty() && !address.isLoopbackAddress()) {
      throw CannotListenException.tlsRequired(this);
    }
    return new InetSocketAddress(address, port);
  }

  /**
   * Limits for callers of a server.
   *
   * @param messageBytesMax maximum size of a message; larger than any document or change batch
   * @param metadataBytesMax maximum size of the headers
   * @param callsPerConnectionMax maximum number of concurrent calls on one connection; further
   *     calls wait on the caller's side
   * @param deadlineDefault deadline of unary calls that arrive without one
   * @param pingPermitted minimum interval between keep-alive pings; the server disconnects callers
   *     that ping more often
   */
  public record Limits(
      int messageBytesMax,
      int metadataBytesMax,
      int callsPerConnectionMax,
      Duration deadlineDefault,
      Duration pingPermitted) {

    public static final Limits DEFAULT =
        new Limits(4 << 20, 16 << 10, 4_096, Duration.ofSeconds(10), Duration.ofSeconds(5));

    public Limits {
      if (messageBytesMax < 1 || metadataBytesMax < 1 || callsPerConnectionMax < 1) {
        throw new IllegalArgumentException(
            "limits must be positive: "
                + messageBytesMax
                + ", "
                + metadataBytesMax
                + ", "
                + callsPerConnectionMax);
      }
      if (deadlineDefault.isNegative() || deadlineDefault.isZero() || pingPermitted.isNegative()) {
        throw new IllegalArgumentException(
            "invalid deadlineDefault " + deadlineDefault + " or pingPermitted " + pingPermitted);
      }
    }
  }
}
