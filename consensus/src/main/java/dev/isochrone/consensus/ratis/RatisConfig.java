package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.Member;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/**
 * The configuration of a node's Ratis server.
 *
 * @param listen this node's member id and the address to bind; other members use the address from
 *     the member list of the group
 * @param directory contains one log directory per group; must not be a temporary directory
 * @param groups the configuration of each group
 * @param segmentBytesMax maximum size of a log segment
 * @param pendingMax maximum number of pending proposals per group; further ones are refused as
 *     OVERLOADED
 * @param pendingBytesMax maximum size of these proposals in bytes
 * @param confirmationsMax maximum number of requests that wait for a group's next confirmation
 *     round; further ones get NOT_CONFIRMED
 * @param tls for the Raft port and for connections to other members; if empty, both use plaintext
 *     and the port must be on the loopback interface
 */
public record RatisConfig(
    Member listen,
    Path directory,
    GroupConfig groups,
    int segmentBytesMax,
    int pendingMax,
    long pendingBytesMax,
    int confirmationsMax,
    Optional<Tls> tls) {
  private static final int MIB = 1024 * 1024;

  /**
   * TLS settings. Both sides of a connection must present a certificate.
   *
   * @param keys this node's certificate and key
   * @param nodes accepts the certificates of other nodes. Every accepted caller can change the
   *     groups.
   * @param revocation returns, for the session of a finished handshake, a cheap test of whether the
   *     other side's certificate is revoked by now
   * @param usesEd25519 selects the JDK's engine, because BoringSSL accepts no handshake with such a
   *     key
   */
  public record Tls(
      KeyManager keys,
      TrustManager nodes,
      Function<SSLSession, BooleanSupplier> revocation,
      boolean usesEd25519) {}

  public RatisConfig {
    if (segmentBytesMax < 1
        || pendingMax < 1
        || confirmationsMax < 1
        || pendingBytesMax < groups.entryBytesMax()) {
      throw new IllegalArgumentException(
          "segmentBytesMax %s, pendingMax %s, pendingBytesMax %s, confirmationsMax %s"
              .formatted(segmentBytesMax, pendingMax, pendingBytesMax, confirmationsMax));
    }
  }

  /**
   * Default limits for a node with few groups. Pending proposals use a small part of a 1 GiB heap.
   */
  public static RatisConfig of(Member listen, Path directory, GroupConfig groups) {
    return new RatisConfig(
        listen,
        directory,
        groups,
        8 * MIB,
        4_096,
        Math.max(64L * MIB, groups.entryBytesMax()),
        65_536,
        Optional.empty());
  }

  /** A copy with these TLS settings. */
  public RatisConfig withTls(Optional<Tls> secured) {
    return new RatisConfig(
        listen,
        directory,
        groups,
        segmentBytesMax,
        pendingMax,
        pendingBytesMax,
        confirmationsMax,
        secured);
  }
}
