package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.MergedPartitions;
import java.util.Optional;

/**
 * A partition's record of its splits and merges. In both, a <b>giver</b> stops serving some slots,
 * and a <b>taker</b> gets their rows from the giver's store. In a split the parent gives; in a
 * merge the child does.
 *
 * <p>The states follow from the components {@code transfer} and {@code adopted}. The capital words
 * are commands in the log. The giver stops serving the slots with GIVE, and removes their rows with
 * RELEASE. The taker copies rows with SYNC while the giver may still serve them, copies the rest
 * with ADOPT in a split or ABSORB in a merge, and serves from BEGIN or TAKE on.
 *
 * <pre>
 *   state     transfer  adopted    entered by      left by
 *   settled   empty     empty
 *   giving    present   empty      GIVE            the last RELEASE; a merged child is deleted
 *   syncing   empty     token      SYNC            the last SYNC, after the giver's GIVE
 *   taking    empty     position   the last SYNC   BEGIN in a split, TAKE in a merge
 * </pre>
 *
 * <p>Below format level 3 there is no SYNC, and the first ADOPT or ABSORB enters "taking". From
 * level 4 on, a split has no SYNC either: the parent's FORK links its files into the child, and
 * creates the child in the state "taking".
 *
 * @param partitions the number of the region's partition ids after the last split or merge; 0 if
 *     there was none
 * @param since a time just after the last split or merge. A replica with this closed timestamp
 *     knows of that change
 * @param transfer the slots that this partition has given away, while its store has their rows
 * @param adopted the position up to which this partition has copied a giver's store, or the token
 *     of its last SYNC
 * @param merged the partitions that have merged into this partition
 */
public record SplitProgress(
    int partitions,
    HlcTimestamp since,
    Optional<SlotTransfer> transfer,
    Bytes adopted,
    MergedPartitions merged) {
  /** The first byte of a token. No position begins with it. */
  private static final int TOKEN = 0x40;

  public static final SplitProgress NONE =
      new SplitProgress(0, HlcTimestamp.MIN, Optional.empty(), Bytes.EMPTY, MergedPartitions.NONE);

  /**
   * Slots on their way from a giver to a taker.
   *
   * @param taker the taker's identity, with all slots that it will have
   * @param giver the giver's metadata when it gave the slots away
   * @param isForked whether FORK has taken the rows and conflict records to the child
   */
  public record SlotTransfer(PartitionIdentity taker, PartitionMetadata giver, boolean isForked) {
    public SlotTransfer(PartitionIdentity taker, PartitionMetadata giver) {
      this(taker, giver, /* isForked= */ false);
    }

    public SlotTransfer {
      giver = giver.withSessionDigest(0); // As it is read from a store.
    }

    /** The id of the partition that takes the slots. */
    public int partition() {
      return taker.self().partition();
    }

    /** The id of the partition that gave the slots. */
    public int from() {
      return giver.identity().orElseThrow().self().partition();
    }

    /** Whether the slots go back to an ancestor, which has a lower id. */
    public boolean isMerge() {
      return partition() < from();
    }
  }

  /** Whether the partition copies rows that their giver may still serve. */
  public boolean isSyncing() {
    return !adopted.isEmpty() && adopted.at(0) == TOKEN;
  }

  /** Whether the partition copies what a giver had when it gave its slots away. */
  public boolean isTaking() {
    return !adopted.isEmpty() && !isSyncing();
  }

  /**
   * The token that identifies one SYNC. A leader counts its steps, so no other step has the same
   * term and number.
   */
  public static Bytes token(long term, long step) {
    return new ByteWriter().u8(TOKEN).u64(term).u64(step).toBytes();
  }

  /** Returns a progress that has copied up to this position. */
  public SplitProgress adopting(Bytes position) {
    return new SplitProgress(partitions, since, transfer, position, merged);
  }

  /** Whether the partition was split, or began by a split. */
  public boolean hasHappened() {
    return partitions > 0;
  }

  /** Returns a copy whose transfer is forked. */
  public SplitProgress forked() {
    return new SplitProgress(
        partitions,
        since,
        transfer.map(it -> new SlotTransfer(it.taker(), it.giver(), /* isForked= */ true)),
        adopted,
        merged);
  }

  /** Returns a copy that is settled. */
  public SplitProgress completed() {
    return new SplitProgress(partitions, since, Optional.empty(), Bytes.EMPTY, merged);
  }
}
