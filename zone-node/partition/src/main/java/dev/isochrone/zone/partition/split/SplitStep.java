package dev.isochrone.zone.partition.split;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import java.util.List;

/**
 * A step of a split or merge, in the log of the parent or of the child. A split creates a child
 * partition from some slots of a parent, and a merge returns a child's slots to the parent. One of
 * the two, the <b>giver</b>, stops serving some slots, and the other, the <b>taker</b>, continues
 * with their rows. A step that comes twice or too late has no effect.
 *
 * <p>The steps come in this order, and dots mark those that repeat:
 *
 * <pre>
 *   split   parent: GIVE, FORK   child: ADOPT..., BEGIN   parent: RELEASE...
 *   merge   parent: SYNC...      child: GIVE              parent: SYNC..., ABSORB..., TAKE
 * </pre>
 *
 * <p>In a split, FORK moves the rows and conflict records, and ADOPT copies the rest, such as the
 * outbox and the sessions. Below format level 4, a split has no FORK, and the child copies its rows
 * through its log, too.
 */
public sealed interface SplitStep {
  /**
   * A partition gives slots away. Their rows do not change from here on.
   *
   * @param kept this partition with the slots that it keeps; none if it merges
   * @param taker the other one, with all slots that it will have
   */
  record Give(PartitionIdentity kept, PartitionIdentity taker) implements SplitStep {
    /**
     * Whether a partition with this identity has yet to give the slots away. Its layout version
     * must be older than that of {@code kept}, so that a repeated or late step has no effect. It
     * must also still own a slot that {@code kept} lacks.
     */
    boolean isDueFor(PartitionIdentity own) {
      return own.layoutVersion() < kept.layoutVersion()
          && !own.slots().stream().allMatch(kept::covers);
    }
  }

  /**
   * The taker makes some rows and conflict records equal to the giver's, which may still change. A
   * token identifies a step, so that steps apply only in their order; see {@link RowSync}.
   *
   * @param after the token of the step before it; empty for the first
   * @param upTo its own token; for the last step, the position at which the taker continues
   */
  record Sync(int giver, Bytes after, Bytes upTo, List<KvChange> changes) implements SplitStep {
    public Sync {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Each replica of the parent hands the rows and conflict records that it has given away to its
   * node's replica of the child, which shares its log.
   */
  record Fork(int child) implements SplitStep {}

  /**
   * The child copies some entries of its slots from its parent's store.
   *
   * @param after the position in that store up to which the child had come
   * @param upTo the position up to which it has come now
   * @param entries rows, conflict records, changes of the outbox, or sessions
   */
  record Adopt(Bytes after, Bytes upTo, List<KvChange.Put> entries) implements SplitStep {
    public Adopt {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The child has copied everything, and serves its slots.
   *
   * @param after the position up to which it had come
   */
  record Begin(Bytes after, SplitProgress.SlotTransfer transfer) implements SplitStep {}

  /**
   * The parent removes rows and records of a child that has begun.
   *
   * @param isLast whether the parent then has nothing left of the child
   */
  record Release(int child, List<StoredKey> rows, List<StoredRecord> removals, boolean isLast)
      implements SplitStep {
    public Release {
      rows = List.copyOf(rows);
      removals = List.copyOf(removals);
    }
  }

  /** The parent takes a part of the store of a child that merges into it. */
  record Absorb(int child, Adopt part) implements SplitStep {}

  /**
   * The parent has copied everything, and serves the child's slots.
   *
   * @param after the position up to which it had come
   * @param sessions the ids of the child's sessions
   */
  record Take(Bytes after, SplitProgress.SlotTransfer transfer, List<Long> sessions)
      implements SplitStep {
    public Take {
      sessions = List.copyOf(sessions);
    }
  }
}
