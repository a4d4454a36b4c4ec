package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.List;
import java.util.Optional;

/**
 * Reads rows for a transaction from this node's replicas, on the caller's thread, which saves a
 * call to the leader.
 *
 * <p>A transaction reads as of a time, which it gets from an earlier answer of a leader. A follower
 * can serve such a read once it has applied a closed timestamp at or after that time. A read
 * returns nothing if it would have to wait or refuse, and the caller then asks the leader.
 * Thread-safe; blocks on the disk.
 */
public interface OwnReplicas {
  /** Returns false for a short pause after a follower on this node fails a read because it lags. */
  boolean areFollowersCurrent();

  /**
   * Returns true if this node leads the partition, or follows it while {@code areFollowersCurrent}
   * holds.
   */
  boolean mayRead(int partition);

  /** Returns a time for reads that includes all writes up to the leader's answer. */
  HlcTimestamp timeAfter(Reply.Rows ofLeader);

  /** Reads rows that share their table, home and partition. */
  Optional<Reply.Rows> get(LocatedRow first, List<StoredKey> keys, HlcTimestamp at);

  /**
   * Reads the first rows of the scan's range. The range lies within one partition key, and {@code
   * any} is a row with that partition key.
   */
  Optional<Reply.Rows> scan(LocatedRow any, Call.Scan scan);

  /**
   * Reads the newest copies of rows of one table, whatever their homes. Returns nothing unless the
   * replicas have every version up to {@code upTo}. If the table has taken no writes since then,
   * the copies equal the rows at their homes.
   */
  Optional<List<KeyedRow>> getCopies(List<PlacedKey> keys, HlcTimestamp upTo);
}
