package dev.isochrone.zone.store.runs;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets the parent and the child of a split use the same files of runs, through hard links. At first
 * each partition <b>filters</b> its runs: it hides the slots of the other partition. Later,
 * background work <b>trims</b> each stack (the runs of one range of keys), which removes the hidden
 * entries and ends the filter.
 *
 * <pre>
 *   hidden entries of a stack   trimming
 *   none                        keeps the files, and ends the filter
 *   all                         deletes this partition's links to the files
 *   some                        rewrites the others
 * </pre>
 */
final class SharedRuns {
  private SharedRuns() {}

  /**
   * The list with these slots hidden in all its present runs. Later runs may have the slots again,
   * after a merge of partitions.
   */
  static RunList hide(RunList list, SlotSet slots) {
    return slots.isEmpty()
        ? list
        : map(list, run -> run.hiding(run.description().hidden().union(slots)));
  }

  /** Links the runs of another store into a directory without runs, and opens them there. */
  static RunList link(RunList list, RunFiles from, RunFiles to) {
    try {
      for (Run run : list.runs().toList()) {
        to.link(from, run.number());
      }
    } catch (IOException e) {
      throw new StoreException(StoreException.Problem.IO, "could not link the runs of " + from, e);
    }
    return map(list, run -> to.open(run.description()));
  }

  private static RunList map(RunList list, UnaryOperator<Run> change) {
    return list.replace(
        0, list.stacks().size(), list.stacks().stream().map(stack -> map(stack, change)).toList());
  }

  private static RunStack map(RunStack stack, UnaryOperator<Run> change) {
    return new RunStack(stack.from(), stack.runs().stream().map(change).toList());
  }

  /** The position of a stack that is yet to be trimmed; -1 if there is none. */
  static int nextToTrim(RunList list) {
    return Iterables.indexOf(
        list.stacks(), stack -> stack.runs().stream().anyMatch(Run::isFiltered));
  }

  /** The stack without its filters; empty if they hide anything. */
  static Optional<RunStack> unfiltered(RunStack stack, Runnable step) {
    for (Run run : Iterables.filter(stack.runs(), Run::isFiltered)) {
      for (Iterator<KvEntry> all =
              run.scanFile(Run.Walk.ofEntries(Bytes.EMPTY, RunKeys.END, ScanDirection.ASCENDING));
          all.hasNext();
          step.run()) {
        KvEntry entry = all.next();
        if (run.hides(entry.key(), entry.value())) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(map(stack, run -> run.hiding(SlotSet.EMPTY)));
  }

  /** Estimates the size of the list's own entries. A split halves the slots. */
  static long ownBytes(RunList list) {
    return list.runs().mapToLong(run -> run.isFiltered() ? run.bytes() / 2 : run.bytes()).sum();
  }

  /**
   * Scans a run without its hidden entries. Rows and conflict records are ordered by slot, so it
   * seeks past the hidden ones. Tuple entries, the small second entries that order rows by primary
   * key, are not, so it has to read them all.
   */
  static <T> Iterator<T> scan(Run run, Run.Walk<T> walk) {
    record Place(Block block, int position) {}
    SlotSet hidden = run.description().hidden();
    return new AbstractIterator<>() {
      private Iterator<Place> places = between(walk.from(), walk.to());

      private Iterator<Place> between(Bytes from, Bytes to) {
        return run.scanFile(
            new Run.Walk<>(from, to, walk.direction(), walk.fillsCache(), Place::new));
      }

      @Override
      protected @Nullable T computeNext() {
        while (places.hasNext()) {
          Place place = places.next();
          KvEntry entry = place.block().entry(place.position());
          if (!run.hides(entry.key(), entry.value())) {
            return walk.reader().read(place.block(), place.position());
          } else if (!RunKeys.isTuple(entry.key())) {
            places =
                walk.direction() == ScanDirection.ASCENDING
                    ? between(hidden.nextEdge(entry.key(), RunKeys.TABLE_END), walk.to())
                    : between(walk.from(), hidden.previousEdge(entry.key(), RunKeys.TABLE_END));
          }
        }
        return endOfData();
      }
    };
  }
}
