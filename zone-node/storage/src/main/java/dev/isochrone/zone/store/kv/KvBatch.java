package dev.isochrone.zone.store.kv;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The content of one transaction of an engine: first it empties column families, then it applies
 * changes.
 *
 * @param changes strictly ascending by {@link KvChange#ORDER}, so each key occurs once; engines
 *     write sorted batches several times faster than unsorted ones
 * @param dropped the slots that a split has given away. The transaction removes their rows and
 *     conflict records, and has no changes of them
 */
public record KvBatch(Set<ColumnFamily> emptied, List<KvChange> changes, SlotSet dropped) {
  public KvBatch(Set<ColumnFamily> emptied, List<KvChange> changes) {
    this(emptied, changes, SlotSet.EMPTY);
  }

  public KvBatch {
    emptied = Set.copyOf(emptied);
    changes = List.copyOf(changes);
    for (int i = 1; i < changes.size(); i++) {
      if (KvChange.ORDER.compare(changes.get(i - 1), changes.get(i)) >= 0) {
        throw new IllegalArgumentException(
            "the batch is not sorted or has a duplicate key in " + changes.get(i).family());
      }
    }
  }

  /** The batch with further changes, in any order. */
  public KvBatch with(Iterable<KvChange> others) {
    return new KvBatch(
        emptied,
        ImmutableList.sortedCopyOf(KvChange.ORDER, Iterables.concat(others, changes)),
        dropped);
  }

  /** Creates a batch from changes in any order; each key may occur once. */
  public static KvBatch of(Collection<? extends KvChange> changes) {
    List<KvChange> sorted = new ArrayList<>(changes);
    sorted.sort(KvChange.ORDER);
    return new KvBatch(Set.of(), sorted);
  }
}
