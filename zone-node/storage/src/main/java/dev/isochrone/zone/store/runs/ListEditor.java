package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterators;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.KvEntry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the runs of flushes and merges. A flush brings a memtable to disk, and a merge is a
 * compaction of runs. Each method returns the {@link RunList} that names them, which the caller
 * commits.
 *
 * <p>The keys are divided into ranges, and each range has a <b>stack</b> of runs. A flush puts a
 * run on top of each stack whose range it changes. A merge replaces the newest runs of a stack by
 * one, or rewrites whole stacks and cuts the result into new ones.
 *
 * <p>A large stack has only one table, so that a drop can delete its files. {@code sharedBytesMax}
 * is the size from which that holds.
 *
 * @param step called after each small piece of work
 */
record ListEditor(RunFiles files, MergePolicy policy, Runnable step) {
  /** Ascending entries, of which the next one can be seen before it is taken. */
  private static final class Input {
    private final Iterator<KvEntry> rest;
    private final Queue<KvEntry> ahead = new ArrayDeque<>();
    private @Nullable KvEntry head;

    /**
     * The last bound for which {@link #hasBelow} was false. The entries below that bound only get
     * fewer, and all callers ask for the same size, so the answer stays false.
     */
    private Bytes nearEnd = Bytes.EMPTY;

    Input(Iterator<KvEntry> entries) {
      this.rest = entries;
      this.head = entries.hasNext() ? entries.next() : null;
    }

    boolean hasNext() {
      return head != null;
    }

    Bytes key() {
      return Objects.requireNonNull(head).key();
    }

    @CanIgnoreReturnValue
    KvEntry take() {
      KvEntry taken = Objects.requireNonNull(head);
      head = (ahead.isEmpty() && rest.hasNext()) ? rest.next() : ahead.poll();
      return taken;
    }

    /** Whether the entries after the next one and below a key have at least this size. */
    boolean hasBelow(Bytes end, long bytes) {
      if (end.equals(nearEnd)) {
        return false;
      }
      Iterator<KvEntry> known = List.copyOf(ahead).iterator();
      for (long found = 0; found < bytes; ) {
        KvEntry entry = known.hasNext() ? known.next() : readAhead();
        if (entry == null || entry.key().compareTo(end) >= 0) {
          nearEnd = end;
          return false;
        }
        found += entry.key().length() + entry.value().length();
      }
      return true;
    }

    private @Nullable KvEntry readAhead() {
      if (!rest.hasNext()) {
        return null;
      }
      KvEntry entry = rest.next();
      ahead.add(entry);
      return entry;
    }

    /** Moves to the next wanted entry below {@code end}. Returns false if there is none. */
    boolean skipTo(Predicate<KvEntry> isWanted, Bytes end) {
      for (; head != null && key().compareTo(end) < 0; take()) {
        if (isWanted.test(head)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Adds ascending entries, which replace the older ones. */
  RunList add(RunList list, Iterator<KvEntry> entries) throws IOException {
    if (list.stacks().isEmpty()) {
      return list.replace(0, 0, cut(list, new Input(entries), RunKeys.END));
    }
    List<RunStack> stacks = new ArrayList<>();
    Input input = new Input(entries);
    for (int i = 0; i < list.stacks().size(); i++) {
      RunStack stack = list.stacks().get(i);
      Bytes end = i + 1 < list.stacks().size() ? list.stacks().get(i + 1).from() : RunKeys.END;
      stacks.addAll(
          (input.hasNext() && input.key().compareTo(end) < 0)
              ? extend(list, stack, input, end)
              : List.of(stack));
    }
    return list.withStacks(stacks);
  }

  /**
   * Adds the input's entries below {@code end} to a stack, as one new run. But if the stack is
   * large, and many entries lie beyond its last key, these begin new stacks. So a sorted load needs
   * no merges.
   *
   * @param end the first key of the next stack's range
   */
  private List<RunStack> extend(RunList list, RunStack stack, Input input, Bytes end)
      throws IOException {
    // All entries up to `last` join the stack. For a large stack, that is its last key, and for a
    // small one the end of its range. The list is incomplete while the rows of an earlier release
    // are converted into runs. Then all entries join even a large stack, because new stacks could
    // outrun the scrub (the check of all rows) that ends the conversion.
    Bytes last =
        (list.isComplete() && stack.bytes() >= policy.sharedBytesMax(list)) ? stack.lastKey() : end;
    // Whether the next entry joins the stack. It must be below `end`. Beyond `last`, it joins only
    // if the remaining entries below `end` are too few to be worth a stack of their own. The
    // argument, the size of the run so far, does not matter.
    LongPredicate joins =
        bytes ->
            input.key().compareTo(end) < 0
                && (input.key().compareTo(last) <= 0 || !input.hasBelow(end, policy.smallBytes()));
    List<RunStack> stacks = new ArrayList<>();
    stacks.add(joins.test(0) ? stack.with(write(input, joins), 0) : stack);
    stacks.addAll(cut(list, input, end));
    return stacks;
  }

  /**
   * Does a merge. {@code Newest} replaces the newest runs of one stack by one run. That run keeps
   * the deletions, because they must still hide entries of the older runs. {@code Complete}
   * rewrites all runs of some neighbouring stacks, so it can drop the deletions.
   */
  RunList merge(RunList list, MergePolicy.Merge merge) throws IOException {
    if (merge instanceof MergePolicy.Newest newest) {
      RunStack stack = list.stacks().get(newest.stack());
      Input input = new Input(entriesOf(stack.newest(newest.runs())));
      RunStack merged =
          input.hasNext() // A split may hide all their entries.
              ? stack.with(write(input, bytes -> true), newest.runs())
              : new RunStack(
                  stack.from(), stack.runs().subList(newest.runs(), stack.runs().size()));
      return list.replace(newest.stack(), 1, List.of(merged));
    }
    MergePolicy.Complete complete = (MergePolicy.Complete) merge;
    List<RunStack> stacks =
        list.stacks().subList(complete.first(), complete.first() + complete.count());
    Iterator<KvEntry> entries =
        Iterators.concat(Iterators.transform(stacks.iterator(), ListEditor::entriesOf));
    return list.replace(
        complete.first(), complete.count(), cut(list, new Input(entries), RunKeys.END));
  }

  private static Iterator<KvEntry> entriesOf(RunStack stack) {
    return stack.scan(Bytes.EMPTY, ScanDirection.ASCENDING);
  }

  /**
   * Writes the visible entries below a key as new stacks of one run each. It drops the others:
   * deletions, and the entries of dropped tables. That is safe only because no older run remains
   * for these keys. The name has nothing to do with the cut of a failover.
   *
   * <p>While the entries are of the run's first table, the run grows up to {@code fileBytes}. It
   * takes entries of further tables only while it is smaller than {@code sharedBytesMax}. So a
   * large run ends with its first table, and small tables share a run.
   */
  private List<RunStack> cut(RunList list, Input input, Bytes end) throws IOException {
    long fileBytes = policy.fileBytes(list);
    long sharedBytesMax = policy.sharedBytesMax(list);
    List<RunStack> stacks = new ArrayList<>();
    Predicate<KvEntry> isVisible = list::isVisible;
    while (input.skipTo(isVisible, end)) {
      Bytes first = input.key();
      Bytes table = RunKeys.tableOf(first);
      Run run =
          write(
              input,
              bytes ->
                  input.skipTo(isVisible, end)
                      && bytes < (input.key().startsWith(table) ? fileBytes : sharedBytesMax));
      stacks.add(new RunStack(first, List.of(run)));
    }
    return stacks;
  }

  /** {@code takesNext} decides whether a run of some size also takes the next entry. */
  private Run write(Input input, LongPredicate takesNext) throws IOException {
    try (RunWriter writer = files.create()) {
      do {
        writer.add(input.take());
        step.run();
      } while (input.hasNext() && takesNext.test(writer.bytes()));
      return files.finish(writer, step);
    }
  }
}
