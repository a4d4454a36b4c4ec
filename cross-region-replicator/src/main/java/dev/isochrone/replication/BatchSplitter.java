package dev.isochrone.replication;

import dev.isochrone.model.key.Slot;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import java.util.ArrayList;
import java.util.List;

/** Splits a batch by slot into one part per partition; see docs/formats.md, section 10. */
public final class BatchSplitter {
  /** Partition of rows without a slot. This release does not split range-partitioned tables. */
  private static final int SLOTLESS = 0;

  private BatchSplitter() {}

  /**
   * Returns one part per entry of the layout, ordered by partition id from 0. Every part covers the
   * interval of the batch, even if it has no changes; {@code Interval.elsewhere} counts the changes
   * in the other parts.
   *
   * @throws IllegalArgumentException if the batch is itself a part
   */
  public static List<ChangeBatch> split(ChangeBatch batch, Layout layout) {
    ChangeBatch.Interval interval = batch.interval();
    if (interval.elsewhere() != 0) {
      throw new IllegalArgumentException("the batch is already a part: " + interval);
    }
    List<List<Change>> changes = new ArrayList<>();
    for (PartitionEntry unused : layout.entries()) {
      changes.add(new ArrayList<>());
    }
    for (Change change : batch.changes()) {
      changes.get(owner(change, layout)).add(change);
    }
    return changes.stream().map(partChanges -> part(batch, partChanges)).toList();
  }

  private static int owner(Change change, Layout layout) {
    return change.key().slot().map((Slot slot) -> layout.owner(slot).id()).orElse(SLOTLESS);
  }

  private static ChangeBatch part(ChangeBatch batch, List<Change> changes) {
    ChangeBatch.Interval interval = batch.interval();
    long elsewhere = (long) batch.changes().size() - changes.size();
    return new ChangeBatch(
        batch.source(),
        new ChangeBatch.Interval(
            interval.from(),
            interval.to(),
            interval.heldBack(),
            elsewhere,
            interval.isPartOfCopy()),
        batch.endsInsideEntry(),
        batch.closed(),
        batch.resolved(),
        batch.settled(),
        changes,
        batch.freeze());
  }
}
