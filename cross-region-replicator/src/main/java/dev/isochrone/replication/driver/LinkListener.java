package dev.isochrone.replication.driver;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.replication.Peer;

/** Notified of link events; used for metrics. Called on the link's thread, so it must not block. */
public interface LinkListener {
  /** The peer refused the stream. */
  default void onRefused(Peer peer, Refusal refusal) {}

  /**
   * The link's thread ended with an unexpected exception. It is not restarted; the owner of the
   * links decides what to do.
   */
  default void onFailed(Peer peer, Throwable cause) {}
}
