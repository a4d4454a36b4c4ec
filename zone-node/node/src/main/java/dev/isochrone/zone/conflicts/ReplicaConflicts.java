package dev.isochrone.zone.conflicts;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the conflict records of a replica on this node, and refuses while a split or merge moves
 * the slots of its partition.
 *
 * @param partition the replica's partition in the node's directory
 */
record ReplicaConflicts(PartitionReplica replica, PartitionEntry partition)
    implements ConflictView.Records {
  @Override
  public Outcome<List<ConflictRecord>> list(int tableId, Optional<ConflictId> after, int max) {
    return unlessSplitting(() -> replica.records().conflicts(tableId, after, max, this::isOwn));
  }

  @Override
  public Outcome<Optional<ConflictRecord>> find(ConflictId id) {
    return unlessSplitting(() -> replica.records().conflict(id));
  }

  /**
   * Whether the partition owns the key's slot. During a merge of partitions, the store already has
   * records of the other partition before it takes that partition's slots.
   */
  private boolean isOwn(StoredKey key) {
    return OwnSlots.check(replica.metadata(), key).isEmpty();
  }

  /**
   * Reads, but refuses if a split or merge is under way before or after the read. The partition may
   * then lack records of its own slots, or have records of another partition's slots.
   */
  private <T> Outcome<T> unlessSplitting(Supplier<Outcome<T>> reading) {
    if (isSplitting()) {
      return Outcome.refused(OwnSlots.SPLITTING);
    }
    Outcome<T> records = reading.get();
    return isSplitting() ? Outcome.refused(OwnSlots.SPLITTING) : records;
  }

  private boolean isSplitting() {
    return OwnSlots.checkSame(replica, partition).isPresent()
        || replica.metadata().parts().split().transfer().isPresent();
  }
}
