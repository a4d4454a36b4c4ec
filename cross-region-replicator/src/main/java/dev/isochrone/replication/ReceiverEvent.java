package dev.isochrone.replication;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.ChangeBatch;

/**
 * An event that {@link LinkReceiver} handles. That state machine is the receiving end of one stream
 * of changes, which a partition of another region sends. It proposes each batch of changes to the
 * logs of this region's partitions, and acknowledges the batch once it is applied.
 */
public sealed interface ReceiverEvent {
  /**
   * The sender opened the stream.
   *
   * @param progress how far this region has applied the changes of the sending partition, or why it
   *     accepts nothing
   */
  record HelloReceived(Hello hello, Outcome<Inbox.Applied> progress) implements ReceiverEvent {}

  /** A batch that passed {@link BatchValidator}. */
  record BatchReceived(ChangeBatch batch) implements ReceiverEvent {}

  /** An invalid message; the refusal goes to the sender. */
  record InvalidMessage(Refusal refusal) implements ReceiverEvent {}

  /**
   * The result of {@link ReceiverAction.Propose}: the batch was applied, or refused.
   *
   * @param proposal the number that the action gave to the proposal
   */
  record Applied(long proposal, Outcome<Inbox.Applied> outcome) implements ReceiverEvent {}

  /** The sender ended the stream, or it broke. */
  record Ended() implements ReceiverEvent {}
}
