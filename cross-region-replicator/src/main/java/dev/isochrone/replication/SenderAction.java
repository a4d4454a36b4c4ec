package dev.isochrone.replication;

import dev.isochrone.model.row.ChangeBatch;

/**
 * An action that {@link LinkSender}, the state machine that sends a partition's outbox to one peer,
 * asks its driver to perform, in the given order. A <b>session</b> is the number of one stream to
 * the peer. A <b>sequence</b> numbers a change in the outbox.
 */
public sealed interface SenderAction {
  /** Open a stream to the peer and send {@link Hello}. */
  record Open(long session) implements SenderAction {}

  /**
   * Read the outbox. The driver answers with {@link SenderEvent.Read} or {@link
   * SenderEvent.ReadFailed}.
   */
  record Read(long from, int bytesMax) implements SenderAction {}

  /** Send the batch on this stream. */
  record Send(long session, ChangeBatch batch) implements SenderAction {}

  /** Report that the peer has applied everything up to this sequence. It only grows. */
  record PeerAcked(long sequence) implements SenderAction {}

  /**
   * Report that the peer has applied changes up to this sequence that the outbox lacks. It may be a
   * false alarm of a leader that was replaced, so the log decides.
   */
  record ReportLoss(long sequence) implements SenderAction {}

  /**
   * Report that the peer lacks changes that the outbox no longer has. It needs a copy of all rows.
   */
  record ReportBehind() implements SenderAction {}

  /** Report that the cluster has given up this region, which must stop taking writes. */
  record ReportRemoved() implements SenderAction {}

  /**
   * Close the stream if it is still open.
   *
   * @param why the reason, for logs and status
   */
  record Close(long session, String why) implements SenderAction {}
}
