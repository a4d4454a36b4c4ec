package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterators;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.KvEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Removes dropped tables from a store's list of runs. It reads only a few of their entries, and
 * writes little, because operators drop tables when a disk is full.
 *
 * <p>The list divides the keys into ranges, and the runs of one range are a <b>stack</b>. The list
 * also names the <b>cleared</b> tables, whose remaining entries it hides from readers. What happens
 * to a stack depends on how much of it belongs to the dropped tables:
 *
 * <pre>
 *   share of the tables in a stack   the stack
 *   nothing                          stays
 *   everything                       leaves the list
 *   a few entries                    gets a run with their deletions
 *   more                             stays until a merge has room; the list hides the tables
 * </pre>
 */
final class TableRemoval {
  private TableRemoval() {}

  /** Returns the list without these tables, which the caller commits. */
  static RunList apply(RunList list, Set<Integer> tables, ListEditor editor) throws IOException {
    if (tables.isEmpty()) {
      return list;
    }
    Set<Integer> cleared = Sets.union(list.cleared(), tables);
    RangeSet<Bytes> removed = rangesOf(cleared);
    List<RunStack> stacks = new ArrayList<>();
    for (int i = 0; i < list.stacks().size(); i++) {
      RunList stack = stackAt(list, i);
      Range<Bytes> keys = keysOf(list, i);
      Iterator<KvEntry> going = scan(stack, removed.subRangeSet(keys));
      Iterator<KvEntry> staying = scan(stack, removed.complement().subRangeSet(keys));
      // `going` has the stack's entries of cleared tables, and `staying` all others. A stack with
      // only the former is not added, and so leaves the list. If `going` is not exhausted after
      // deleteFirst, the stack has more than a few such entries, and stays as it is.
      if (!going.hasNext()) {
        stacks.addAll(stack.stacks());
      } else if (staying.hasNext()) {
        List<KvEntry> deletions = deleteFirst(going, editor.policy().smallBytes());
        stacks.addAll(
            going.hasNext() ? stack.stacks() : editor.add(stack, deletions.iterator()).stacks());
      }
    }
    return list.withStacks(stacks).withCleared(cleared);
  }

  /** The merge of a stack that still has entries of cleared tables. */
  static Optional<MergePolicy.Merge> nextMerge(RunList list) {
    RangeSet<Bytes> removed = rangesOf(list.cleared());
    return IntStream.range(0, list.stacks().size())
        .filter(i -> scan(stackAt(list, i), removed.subRangeSet(keysOf(list, i))).hasNext())
        .<MergePolicy.Merge>mapToObj(i -> new MergePolicy.Complete(i, 1))
        .findFirst();
  }

  static Iterator<KvEntry> entriesBelow(RunList list, Set<Integer> tables, Bytes end) {
    return scan(list, rangesOf(tables).subRangeSet(Range.lessThan(end)));
  }

  private static RangeSet<Bytes> rangesOf(Set<Integer> tables) {
    return TreeRangeSet.create(
        tables.stream().flatMap(table -> RunKeys.rangesOf(table).stream()).toList());
  }

  /** One stack, as a list that hides nothing. */
  private static RunList stackAt(RunList list, int position) {
    return RunList.EMPTY.replace(0, 0, List.of(list.stacks().get(position)));
  }

  private static Range<Bytes> keysOf(RunList list, int position) {
    List<RunStack> stacks = list.stacks();
    return Range.closedOpen(
        position == 0 ? Bytes.EMPTY : stacks.get(position).from(),
        position + 1 == stacks.size() ? RunKeys.END : stacks.get(position + 1).from());
  }

  private static Iterator<KvEntry> scan(RunList list, RangeSet<Bytes> keys) {
    return Iterators.concat(
        Iterators.transform(
            keys.asRanges().iterator(),
            range ->
                list.scan(range.lowerEndpoint(), range.upperEndpoint(), ScanDirection.ASCENDING)));
  }

  /**
   * Takes entries of about {@code bytesMax} from the iterator, and returns their deletions, which
   * are entries with empty values. If the iterator has more, the stack has more than "a few
   * entries".
   */
  private static List<KvEntry> deleteFirst(Iterator<KvEntry> entries, long bytesMax) {
    List<KvEntry> deletions = new ArrayList<>();
    for (long bytes = 0; bytes < bytesMax && entries.hasNext(); ) {
      KvEntry entry = entries.next();
      deletions.add(new KvEntry(entry.key(), Bytes.EMPTY));
      bytes += entry.key().length() + entry.value().length();
    }
    return deletions;
  }
}
