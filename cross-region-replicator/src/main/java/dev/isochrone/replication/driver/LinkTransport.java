package dev.isochrone.replication.driver;

import dev.isochrone.model.Region;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.SenderEvent;
import java.util.Optional;

/** Opens streams to peer regions. */
public interface LinkTransport {
  /** Receives the events of a stream. Thread-safe; never blocks. */
  @FunctionalInterface
  interface Listener {
    /**
     * Queues the event. Returns false if the queue is full and the event was dropped; the link then
     * times out and opens a new stream.
     */
    boolean onEvent(SenderEvent.OnStream event);
  }

  /**
   * A stream to a peer. Not thread-safe. No method blocks, and none throws because of a failure of
   * the peer or the network.
   */
  interface Stream {
    /**
     * Whether the stream can send a batch without buffering it in memory. When this changes from
     * false to true, the listener receives {@link SenderEvent.Writable}.
     */
    boolean isReady();

    /** Sends the batch, or drops it if the stream has ended. */
    void send(ChangeBatch batch);

    /** Ends the stream immediately. Idempotent. */
    void close();
  }

  /**
   * Starts to open a stream and sends the hello. Never blocks. If opening fails, the listener
   * receives {@link SenderEvent.Broken}.
   *
   * @return empty if no server of the peer is known
   */
  Optional<Stream> open(Hello hello, Listener listener);

  /** The loop of all links to a region. Only its tasks may open and use their streams. */
  LinkLoop loop(Region peer);
}
