package dev.isochrone.wire.grpc;

import java.time.Duration;

/**
 * Limits and timeouts of gRPC channels.
 *
 * @param channelsMax maximum number of servers with an open channel: all nodes of a cluster, with a
 *     margin
 * @param messageBytesMax maximum size of a message from a server; the largest is a directory with
 *     the controllers' states
 * @param metadataBytesMax maximum size of headers or trailers from a server
 * @param keepAlive interval of pings on an idle connection
 * @param keepAliveTimeout how long to wait for the answer to a ping before the connection and its
 *     calls fail
 * @param reconnectInterval minimum interval between two forced reconnects of a channel in back-off;
 *     gRPC's own back-off can last two minutes
 */
public record ChannelConfig(
    int channelsMax,
    int messageBytesMax,
    int metadataBytesMax,
    Duration keepAlive,
    Duration keepAliveTimeout,
    Duration reconnectInterval) {

  /** Pings every 10 s, half the rate that servers permit. */
  public static final ChannelConfig DEFAULT =
      new ChannelConfig(
          1_024,
          32 << 20,
          16 << 10,
          Duration.ofSeconds(10),
          Duration.ofSeconds(5),
          Duration.ofSeconds(1));

  public ChannelConfig {
    if (channelsMax < 1 || messageBytesMax < 1 || metadataBytesMax < 1) {
      throw new IllegalArgumentException(
          "the limits of channels must be at least 1: "
              + channelsMax
              + ", "
              + messageBytesMax
              + ", "
              + metadataBytesMax);
    }
    if (keepAlive.isNegative() || keepAliveTimeout.isNegative() || reconnectInterval.isNegative()) {
      throw new IllegalArgumentException("the intervals of channels must not be negative");
    }
  }
}
