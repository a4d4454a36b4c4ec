package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.ChangeBatch;

/**
 * An action that {@link LinkReceiver} asks its driver to perform, in the given order. The receiver
 * is the state machine at the receiving end of a link's stream. It gets batches of another region's
 * outbox, has them logged here, and acknowledges them. A {@code sequence} is a position in that
 * outbox, and {@code session} is the number with which the sender has opened the stream.
 */
public sealed interface ReceiverAction {
  /**
   * Accept the stream and tell the sender where to continue.
   *
   * @param credits how many batches may be unacknowledged at once
   * @param featureLevel the highest level of the protocol that both sides support
   */
  record Welcome(long session, Inbox.Applied applied, int credits, int featureLevel)
      implements ReceiverAction {}

  /**
   * Propose the batch to the log. The driver answers with {@link ReceiverEvent.Applied}.
   *
   * @param proposal number of the proposal within this stream
   */
  record Propose(long proposal, ChangeBatch batch) implements ReceiverAction {}

  /** Tell the sender what has been applied, as in {@link Inbox.Applied}. */
  record Ack(long session, long sequence, HlcTimestamp frontier, HlcTimestamp resolved)
      implements ReceiverAction {}

  /** Tell the sender to continue after the sequence, because there was a gap. */
  record Resume(long session, long sequence) implements ReceiverAction {}

  /** Refuse the stream and close it. Nothing is sent after this. */
  record Refuse(Refusal refusal) implements ReceiverAction {}

  /**
   * Drop the proposed batches that have not reached a log yet, because the stream has ended. This
   * is the last action of a receiver that still had pending proposals.
   */
  record DropPending() implements ReceiverAction {}
}
