package dev.isochrone.zone.partition;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.Optional;

/**
 * Refuses rows that a replica no longer has, or not yet, because a split or merge moves their
 * slots. Requests are routed by the node's directory, which can be ahead of the replica's log or
 * behind it.
 *
 * <p>So a read checks twice. Before reading, it checks that the replica is not still copying its
 * rows from another partition. After reading, it checks that the replica has not given the slots
 * away meanwhile.
 */
public final class OwnSlots {
  public static final Refusal SPLITTING =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the row's partition is being split or merged; retry in a moment",
          Duration.ofMillis(100));

  public static final Refusal SENDER_MERGED =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the sending partition has merged into another one, which has sent its changes",
          Duration.ofSeconds(1));

  /** Where a stored key has its slot, after the table id and the kind. */
  private static final int SLOT_AT = 5;

  private OwnSlots() {}

  /** Refuses a row that the replica is still copying. Call it before reading. */
  public static Optional<Refusal> checkCopied(Replica replica, StoredKey key) {
    return checkBegun(replica).or(() -> check(replica.metadata(), key));
  }

  /**
   * Refuses a replica that is the child of a split, the partition that the split has created, while
   * it still copies its rows from the parent. Call it before reading.
   */
  public static Optional<Refusal> checkBegun(Replica replica) {
    return refuseIf(replica.isAdopting());
  }

  /**
   * Refuses a row whose slot the replica has given away. Take the metadata after reading the row:
   * metadata from before could still list a slot that a split removes during the read.
   *
   * <p>Only a partition that was split, or began by a split ({@code hasHappened}), can have lost
   * slots. The metadata's {@code identity} has the slots that the replica's log gives it now.
   */
  public static Optional<Refusal> check(PartitionMetadata metadata, StoredKey key) {
    return refuseIf(
        metadata.parts().split().hasHappened() && !metadata.identity().orElseThrow().contains(key));
  }

  /**
   * Refuses a range of one table if a part of it was given away. A range "by tuple", whose bounds
   * are primary keys without slots, always passes, so its reader must check the slots itself.
   */
  public static Optional<Refusal> check(PartitionMetadata metadata, StoredKeyRange keys) {
    if (!metadata.parts().split().hasHappened() || keys.isEmpty() || keys.isByTuple()) {
      return Optional.empty();
    }
    int first = slotOf(keys.from(), SlotRange.ALL.first());
    int last = Math.max(first, slotOf(keys.to(), SlotRange.ALL.last()));
    return check(metadata, new SlotRange(first, last));
  }

  /** Refuses slots unless the replica serves them all. */
  public static Optional<Refusal> check(PartitionMetadata metadata, SlotRange slots) {
    return refuseIf(
        metadata.parts().split().hasHappened() && !metadata.identity().orElseThrow().covers(slots));
  }

  /**
   * The slot in a bound of a range. A bound need not be a complete key. If it is too short to have
   * a slot, as at either end of a whole table, the result is {@code otherwise}. An upper bound can
   * lie beyond the last slot, and then counts as the last one.
   */
  private static int slotOf(Bytes bound, int otherwise) {
    return bound.length() < SLOT_AT + 2
        ? otherwise
        : Math.min(bound.at(SLOT_AT) << 8 | bound.at(SLOT_AT + 1), SlotRange.ALL.last());
  }

  /**
   * Refuses a replica whose log has other slots than the caller's layout gives it, which means that
   * a split or merge is under way.
   *
   * <p>A replica whose log has not begun has no identity, and so no slots to compare. It is refused
   * if it is the child of a split, and passes if the region began with its partition.
   */
  public static Optional<Refusal> checkSame(Replica replica, PartitionEntry partition) {
    return refuseIf(
        replica
            .metadata()
            .identity()
            .map(own -> !own.slots().equals(partition.slots()))
            .orElse(partition.isChild()));
  }

  private static Optional<Refusal> refuseIf(boolean isSplitting) {
    return isSplitting ? Optional.of(SPLITTING) : Optional.empty();
  }
}
