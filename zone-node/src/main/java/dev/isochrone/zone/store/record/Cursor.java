package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;

/**
 * How far a partition of another region has been applied here.
 *
 * @param sequence the last applied sequence of its outbox
 * @param frontier all its changes at or below this timestamp have arrived
 * @param layoutVersion layout version of the origin region, as of its last batch
 * @param partitions number of partitions of the origin region, as of its last batch
 * @param settled every peer of the origin has applied its outbox up to this sequence
 * @param heardFreeze the greatest home version that it is known to have frozen
 * @param receivedFreeze the greatest one whose earlier changes have all arrived
 */
public record Cursor(
    long sequence,
    HlcTimestamp frontier,
    long layoutVersion,
    int partitions,
    long settled,
    int heardFreeze,
    int receivedFreeze) {
  public static final Cursor NONE = new Cursor(0, HlcTimestamp.MIN, 0, 0, 0);

  /** The cursor of a partition that has frozen no version. */
  public Cursor(
      long sequence, HlcTimestamp frontier, long layoutVersion, int partitions, long settled) {
    this(sequence, frontier, layoutVersion, partitions, settled, 0, 0);
  }

  /** The cursor after a batch that leaves no gap. */
  public Cursor after(ChangeBatch batch) {
    // A former leader may still send a part of what this partition has; its time says nothing.
    boolean isOutdated = batch.interval().to() < sequence;
    HlcTimestamp reached = isOutdated ? frontier : frontier.max(batch.closed());
    Freeze freeze = batch.freeze();
    return new Cursor(
        Math.max(sequence, batch.interval().to()),
        reached,
        batch.source().layoutVersion(),
        batch.source().partitions(),
        Math.max(settled, batch.settled()),
        Math.max(heardFreeze, freeze.homeVersion()),
        Math.max(receivedFreeze, freeze.at().isAfter(reached) ? 0 : freeze.homeVersion()));
  }
}
