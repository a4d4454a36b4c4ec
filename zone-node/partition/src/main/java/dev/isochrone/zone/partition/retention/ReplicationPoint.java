package dev.isochrone.zone.partition.retention;

import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.PeerProgress.State;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a partition had written and received at one log position. These changes contain all rows and
 * conflict records that it had at that position.
 *
 * <p>A <b>sweep</b> removes expired data, such as old tombstones. It must wait while a change that
 * is still on its way could bring a deleted row back. So it notes the point when it reads rows, and
 * removes the expired ones once all regions have passed the point.
 *
 * @param written the last sequence of the partition's outbox
 * @param received the last applied position of each remote partition
 */
record ReplicationPoint(long written, SortedMap<OriginPartition, Long> received) {
  static ReplicationPoint of(PartitionMetadata metadata) {
    SortedMap<OriginPartition, Long> received = new TreeMap<>();
    metadata.parts().cursors().forEach((from, cursor) -> received.put(from, cursor.sequence()));
    return new ReplicationPoint(metadata.outbox().last(), received);
  }

  /**
   * Whether one of the sending partitions has since merged into its parent. The parent sends that
   * partition's changes under other sequences, so this point can't be compared any more.
   */
  boolean isOutdated(PartitionMetadata metadata) {
    return received.entrySet().stream()
        .anyMatch(from ->
            from.getValue() > 0
                && metadata.parts().cursors().getOrDefault(from.getKey(), Cursor.NONE).isMerged());
  }

  /**
   * Whether every region has applied these changes. If so, no region sends one of them again, and
   * none lacks one. A peer that needs a copy of all rows, or gets one, has not applied them,
   * whatever it acknowledged: the copy is merged, so it must still contain the deletions.
   *
   * @param metadata the partition's metadata now
   */
  boolean isAppliedByAll(PartitionMetadata metadata) {
    if (metadata.parts().departures().byOrigin().values().stream().anyMatch(Departure::isPending)) {
      return false; // Any region may be relaying an older version of a deleted row.
    }
    SortedMap<Origin, PeerProgress> peers = metadata.parts().peers();
    for (PeerProgress peer : peers.values()) {
      boolean hasApplied = peer.hasAllRows() && peer.acknowledged() >= written;
      if (!hasApplied && peer.state() != State.REMOVED) {
        return false;
      }
    }
    for (Map.Entry<OriginPartition, Long> from : received.entrySet()) {

      Cursor cursor = metadata.parts().cursors().getOrDefault(from.getKey(), Cursor.NONE);
      boolean isRemoved = metadata.parts().departures().isRemoved(from.getKey().origin());
      // The sender reports as settled the sequence up to which all its peers have applied its
      // outbox.
      if (!isRemoved && cursor.settled() < from.getValue()) {
        return false;
      }
    }
    return true;
  }
}
