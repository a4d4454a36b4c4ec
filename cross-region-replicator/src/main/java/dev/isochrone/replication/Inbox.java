package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import java.util.concurrent.CompletableFuture;

/**
 * Receives the changes of one stream for all partitions of this region. A stream comes from one
 * partition of another region, the <b>origin partition</b>, and carries its outbox, whose changes
 * are numbered by <b>sequence</b>. Each change goes into the log of the local partition that has
 * its row.
 *
 * <p>Thread-safe; never blocks, and no future completes exceptionally.
 */
public interface Inbox {
  /**
   * What the region has applied of the origin partition. Its partitions can be at different
   * cursors, for example after a broken stream. The sender checks both the least and the greatest
   * cursor against its outbox, because perhaps only the greatest one lies in a part that the outbox
   * has lost.
   *
   * @param cursor every partition has applied all changes up to this sequence
   * @param frontier the lowest frontier of all partitions
   * @param greatestCursor the cursor of the partition that is furthest ahead
   * @param greatestFrontier the frontier of that partition; the lowest one if there are several
   * @param hasRestarted whether a partition has started at a later time than its frontier of the
   *     origin's region, and so may have older disks. Only {@link #progress} reports this
   * @param resolved every partition has the versions of the origin's whole region up to this time,
   *     and no failover will revert them. Only {@link #propose} reports this
   */
  record Applied(
      long cursor,
      HlcTimestamp frontier,
      long greatestCursor,
      HlcTimestamp greatestFrontier,
      boolean hasRestarted,
      HlcTimestamp resolved) {
    /** The progress of no partitions at all: {@link #and} returns the other one. */
    public static final Applied NEUTRAL =
        new Applied(Long.MAX_VALUE, HlcTimestamp.MAX, 0, HlcTimestamp.MAX, false, HlcTimestamp.MAX);

    /** Progress without a resolved time. */
    public Applied(
        long cursor,
        HlcTimestamp frontier,
        long greatestCursor,
        HlcTimestamp greatestFrontier,
        boolean hasRestarted) {
      this(cursor, frontier, greatestCursor, greatestFrontier, hasRestarted, HlcTimestamp.MIN);
    }

    /** What a single partition has applied. */
    public Applied(long cursor, HlcTimestamp frontier) {
      this(cursor, frontier, cursor, frontier, /* hasRestarted= */ false);
    }

    /** The progress of these partitions and the other ones together. */
    public Applied and(Applied other) {
      Applied furthest = greatestCursor > other.greatestCursor ? this : other;
      return new Applied(
          Math.min(cursor, other.cursor),
          frontier.min(other.frontier),
          furthest.greatestCursor,
          greatestCursor == other.greatestCursor
              ? greatestFrontier.min(other.greatestFrontier)
              : furthest.greatestFrontier,
          hasRestarted || other.hasRestarted,
          resolved.min(other.resolved));
    }

    /**
     * The same progress, but not beyond the end of a batch. While later batches are unanswered, the
     * answer to this batch must not acknowledge them too, or the sender would send further batches
     * too early.
     */
    Applied upTo(ChangeBatch batch) {
      return new Applied(
          Math.min(cursor, batch.interval().to()),
          frontier.min(batch.closed()),
          greatestCursor,
          greatestFrontier,
          hasRestarted,
          resolved);
    }

    /** Returns a copy that says whether a partition has restarted. */
    public Applied withRestart(boolean restarted) {
      return new Applied(cursor, frontier, greatestCursor, greatestFrontier, restarted, resolved);
    }

    public Applied withResolved(HlcTimestamp time) {
      return new Applied(cursor, frontier, greatestCursor, greatestFrontier, hasRestarted, time);
    }
  }

  /**
   * The applied progress, or why the region accepts nothing, such as a partition without leader.
   */
  CompletableFuture<Outcome<Applied>> progress();

  /**
   * Proposes the batch to the logs. Batches are applied in the order of these calls. The future
   * completes after apply; its cursor is below the batch's end only if there was a gap, that is, if
   * changes before the batch are missing. After a refusal all later batches are refused too, and
   * the caller must end the stream.
   */
  CompletableFuture<Outcome<Applied>> propose(ChangeBatch batch);

  /**
   * Ends the stream. Changes that are already on their way to a log may still be applied. All other
   * pending and later calls are refused. Idempotent.
   */
  void endStream();
}
