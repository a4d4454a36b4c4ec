package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Refusal;
import java.util.Optional;

/**
 * An event that {@link LinkSender} handles. That state machine sends the outbox of one partition to
 * one peer region, over one stream at a time. The outbox numbers its changes with <b>sequences</b>.
 * A {@code session} is the number of a stream.
 */
public sealed interface SenderEvent {
  /**
   * The current time. The sender has no other clock, so the driver sends a tick before any event
   * that depends on time.
   */
  record Tick(long nowNanos) implements SenderEvent {}

  /**
   * The outbox has new changes or a newer closed timestamp.
   *
   * @param announced its last sequence, with the closed timestamp that holds once everything up to
   *     it has arrived
   * @param settled all peers have applied everything up to this sequence; sent with the next batch
   */
  record OutboxAdvanced(OutboxWatermark announced, long settled) implements SenderEvent {}

  /** The result of {@link SenderAction.Read}. */
  record Read(OutboxSlice slice) implements SenderEvent {}

  /** The outbox could not be read. The sender closes the stream and tries again later. */
  record ReadFailed(String why) implements SenderEvent {}

  /** An operator paused the link. */
  record Paused() implements SenderEvent {}

  /** An operator resumed the link. */
  record Unpaused() implements SenderEvent {}

  /** The link is stopped permanently. All later events are ignored. */
  record Stopped() implements SenderEvent {}

  /** An event of one stream. Events of earlier streams are ignored. */
  sealed interface OnStream extends SenderEvent {
    long session();
  }

  /**
   * The peer accepted the stream.
   *
   * @param applied what the peer has applied; sending starts after its cursor. A frontier is {@link
   *     HlcTimestamp#MIN} if the peer has none or does not name it
   * @param credits maximum number of unacknowledged batches
   * @param announced what the outbox announces to this peer now. It can close an earlier time than
   *     before, if the peer gets a copy of all rows. {@link HistoryCheck#check} adds it
   */
  record Welcomed(
      long session, Inbox.Applied applied, int credits, Optional<OutboxWatermark> announced)
      implements OnStream {
    /** A welcome that was not compared with the outbox yet. */
    public Welcomed(long session, Inbox.Applied applied, int credits) {
      this(session, applied, credits, Optional.empty());
    }
  }

  /**
   * The peer accepted the stream, but its history differs from that of the outbox. The driver
   * replaces a {@link Welcomed} by this event, as {@link HistoryCheck#check} decides.
   *
   * @param applied the last sequence that the peer has applied; if the outbox lost changes, the
   *     greatest one over the peer's partitions
   */
  record Diverged(long session, long applied, HistoryCheck result) implements OnStream {}

  /** The peer has applied everything up to the sequence and reports its times. */
  record Acked(long session, long sequence, HlcTimestamp frontier, HlcTimestamp resolved)
      implements OnStream {}

  /**
   * The peer found a gap; sending must continue after the sequence. Unrelated to {@code Unpaused}.
   */
  record Resumed(long session, long sequence) implements OnStream {}

  /** The stream's send buffer is full. */
  record Blocked(long session) implements OnStream {}

  /** The stream's send buffer has room again. */
  record Writable(long session) implements OnStream {}

  /** The peer refused the stream and closed it. */
  record Refused(long session, Refusal refusal) implements OnStream {}

  /**
   * The stream ended or could not be opened.
   *
   * @param why the reason, for logs and status
   */
  record Broken(long session, String why) implements OnStream {}
}
