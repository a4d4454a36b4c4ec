package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.Freeze;

/**
 * Says how far a partition's outbox reaches, and what a peer knows once it has received all of
 * that. Changes in an outbox are numbered by their <b>sequence</b>. A peer that has them up to this
 * sequence can rely on these two timestamps. All values come from one apply step, and neither the
 * sequence nor the closed timestamp ever decreases.
 *
 * @param sequence the last change of the outbox; 0 if there never was one
 * @param closed no change after {@code sequence} belongs to a log entry closed at or before this
 * @param resolved no change after {@code sequence} has a time at or before this. Prepared
 *     transactions hold it below {@code closed}
 * @param freeze the partition's last freeze, as of that step
 */
public record OutboxWatermark(
    long sequence, HlcTimestamp closed, HlcTimestamp resolved, Freeze freeze) {
  /** The watermark of an empty outbox. */
  public static final OutboxWatermark NOTHING = new OutboxWatermark(0, HlcTimestamp.MIN);

  /** A watermark without prepared transactions that names no freeze. */
  public OutboxWatermark(long sequence, HlcTimestamp closed) {
    this(sequence, closed, closed, Freeze.NONE);
  }

  public OutboxWatermark {
    if (sequence < 0) {
      throw new IllegalArgumentException("sequence " + sequence);
    }
  }

  /** The later of the two watermarks. */
  public OutboxWatermark later(OutboxWatermark other) {
    return other.sequence >= sequence && other.closed.compareTo(closed) >= 0 ? other : this;
  }
}
