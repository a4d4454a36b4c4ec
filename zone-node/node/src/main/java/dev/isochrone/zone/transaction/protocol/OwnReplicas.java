package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.routing.LocatedRow;
import java.util.List;
import java.util.Optional;

/**
 * Reads rows of this region from this node's replicas, on the caller's thread. The time must come
 * from their leader; a follower will do once it has closed that time. A read that would have to
 * wait returns nothing. Thread-safe; blocks on the disk.
 */
public interface OwnReplicas {
  /** Whether this node's followers have kept up with their leaders lately. */
  boolean areFollowersCurrent();

  /** Whether it is worth asking the leader of a partition for a time. */
  boolean mayRead(int partition);

  /** The time at which to read after a leader's answer. */
  HlcTimestamp timeAfter(Reply.Rows ofLeader);

  /** Reads rows that share their table, home and partition. */
  Optional<Reply.Rows> get(LocatedRow first, List<StoredKey> keys, HlcTimestamp at);

  /** Reads the first rows of a range within the partition key of a row. */
  Optional<Reply.Rows> scan(LocatedRow any, Call.Scan scan);
}
