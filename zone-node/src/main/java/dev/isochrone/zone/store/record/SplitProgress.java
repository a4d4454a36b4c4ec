package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import java.util.Optional;

/**
 * What a partition keeps about the splits that it took part in: docs/adr/0038.
 *
 * @param partitions the number of partitions of the region after the last one; 0 if there was none
 * @param since a time just after the last one. A replica with this closed timestamp knows of it
 * @param gift what a parent keeps for its child, until it has removed the child's rows
 * @param adopted how far a child that has not begun yet has copied its parent's store
 */
public record SplitProgress(
    int partitions, HlcTimestamp since, Optional<Gift> gift, Bytes adopted) {
  public static final SplitProgress NONE =
      new SplitProgress(0, HlcTimestamp.MIN, Optional.empty(), Bytes.EMPTY);

  /**
   * What a child begins with.
   *
   * @param parent the parent's metadata when it gave the slots away
   */
  public record Gift(PartitionIdentity child, PartitionMetadata parent) {
    public Gift {
      parent = parent.withSessionDigest(0); // As it is read from a store.
    }

    /** The id of the new partition. */
    public int partition() {
      return child.self().partition();
    }
  }

  /** The progress of a child that has copied up to this position. */
  public static SplitProgress adopting(Bytes position) {
    return new SplitProgress(0, HlcTimestamp.MIN, Optional.empty(), position);
  }

  /** Whether the partition was split, or began by a split. */
  public boolean hasHappened() {
    return partitions > 0;
  }

  /** Returns a copy that keeps nothing for a child. */
  public SplitProgress completed() {
    return new SplitProgress(partitions, since, Optional.empty(), Bytes.EMPTY);
  }
}
