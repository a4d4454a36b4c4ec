package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.List;
import java.util.Optional;

/**
 * Reads rows from this node's replicas, on the caller's thread. The caller gets the time of a read
 * from the leader. A follower can serve the read once it has closed that time. A read returns
 * nothing if it would have to wait. Thread-safe; blocks on the disk.
 */
public interface OwnReplicas {
  /** Returns false for a short pause after a follower on this node fails a read because it lags. */
  boolean areFollowersCurrent();

  /** Returns true if this node leads the partition, or follows it and is current. */
  boolean mayRead(int partition);

  /** Returns a time for reads that includes all writes up to the leader's answer. */
  HlcTimestamp timeAfter(Reply.Rows ofLeader);

  /** Reads rows that share their table, home and partition. */
  Optional<Reply.Rows> get(LocatedRow first, List<StoredKey> keys, HlcTimestamp at);

  /** Reads the first rows of a range. The range has the same partition key as the given row. */
  Optional<Reply.Rows> scan(LocatedRow any, Call.Scan scan);

  /**
   * Reads the newest copies of rows of one table, whatever their homes. Returns nothing unless the
   * replicas have every version up to a time.
   */
  Optional<List<KeyedRow>> getCopies(List<PlacedKey> keys, HlcTimestamp upTo);
}
