package dev.isochrone.replication;

import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.placement.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Splits a batch of changes from another region into <b>parts</b>: one smaller batch for each
 * partition of this region, with the changes of that partition's slots.
 */
final class BatchSplitter {
  /** Partition of rows without a slot. This release does not split range-partitioned tables. */
  private static final int SLOTLESS = 0;

  private BatchSplitter() {}

  /** The changes of each partition that has any. */
  static SortedMap<Integer, List<Change>> split(ChangeBatch batch, Layout layout) {
    SortedMap<Integer, List<Change>> changes = new TreeMap<>();
    for (Change change : batch.changes()) {
      int owner = change.key().slot().map(slot -> layout.owner(slot).id()).orElse(SLOTLESS);
      changes.computeIfAbsent(owner, any -> new ArrayList<>()).add(change);
    }
    return changes;
  }

  /**
   * Creates a partition's part of a batch. The part begins after {@code from}, and has the batch's
   * end and times.
   *
   * @param changes all changes that the partition gets after {@code from}. The other sequences of
   *     the interval count as sent to other partitions
   */
  static ChangeBatch part(ChangeBatch batch, long from, List<Change> changes) {
    long to = batch.interval().to();
    return new ChangeBatch(
        batch.source(),
        new ChangeBatch.Interval(
            from, to, 0, to - from - changes.size(), batch.interval().isPartOfCopy()),
        batch.endsInsideEntry(),
        batch.closed(),
        batch.resolved(),
        batch.settled(),
        changes,
        batch.freeze());
  }
}
