package dev.isochrone.zone.feature;

import dev.isochrone.server.Services;
import dev.isochrone.zone.grpc.Permissions;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * A feature of a zone node. It lives in its own package, takes what it needs in its constructor,
 * and is listed in {@code NodeFeatures}. The node calls each method at most once.
 *
 * <pre>
 * start   bind, declare, serve, (the ports open), schedule
 * close   closeReaders, closeStreams, (the ports close), close, (the replicas close)
 * kill    (the ports close), closeReaders, (the replicas stop), kill
 * </pre>
 *
 * Each step of the start visits the features in the order of the list, each other step in reverse.
 */
public interface NodeFeature {

  /** Adds its meters to the node's metrics. */
  default void bind(MeterRegistry registry) {}

  /** Declares the permission of each method that {@link #serve} offers to clients. */
  default void declare(Permissions permissions) {}

  /** Adds services to the port for clients and to the port for other servers. */
  default void serve(Services clients, Services servers) {}

  /** Adds periodic tasks. */
  default void schedule(NodeTasks tasks) {}

  /** Ends everything that reads from a snapshot, because a store can't close before that. */
  default void closeReaders() {}

  /** Ends the streams that callers keep open, because a port that closes waits for its calls. */
  default void closeStreams() {}

  /** Releases what calls have used. */
  default void close() {}

  /** Releases files as a crash would. */
  default void kill() {}
}
