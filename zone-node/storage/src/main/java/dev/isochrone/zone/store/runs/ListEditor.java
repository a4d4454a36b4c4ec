package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.KvEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the runs of flushes and merges. Each method returns the list that names them, which the
 * caller commits.
 *
 * @param step called after each small piece of work
 */
record ListEditor(RunFiles files, MergePolicy policy, Runnable step) {
  /** Ascending entries, of which the next one can be seen before it is taken. */
  private static final class Input {
    private final Iterator<KvEntry> rest;
    private @Nullable KvEntry head;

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

    KvEntry take() {
      KvEntry taken = Objects.requireNonNull(head);
      head = rest.hasNext() ? rest.next() : null;
      return taken;
    }
  }

  /** Decides whether a run of this size also takes the next key. */
  @FunctionalInterface
  private interface Fit {
    boolean takes(Bytes key, long bytes);
  }

  /** Adds ascending entries, which replace the older ones. */
  RunList add(RunList list, Iterator<KvEntry> entries) throws IOException {
    if (list.stacks().isEmpty()) {
      return list.replace(0, 0, cut(list, entries));
    }
    List<RunStack> stacks = new ArrayList<>(list.stacks());
    for (Input input = new Input(entries); input.hasNext(); ) {
      int position = list.positionOf(input.key());
      Bytes end = position + 1 < stacks.size() ? stacks.get(position + 1).from() : RunKeys.END;
      stacks.set(
          position,
          stacks.get(position).with(write(input, (key, bytes) -> key.compareTo(end) < 0), 0));
    }
    return new RunList(stacks, list.unconverted(), list.cleared());
  }

  RunList merge(RunList list, MergePolicy.Merge merge) throws IOException {
    if (merge instanceof MergePolicy.Newest newest) {
      RunStack stack = list.stacks().get(newest.stack());
      Run merged = write(new Input(entriesOf(stack.newest(newest.runs()))), (key, bytes) -> true);
      return list.replace(newest.stack(), 1, List.of(stack.with(merged, newest.runs())));
    }
    MergePolicy.Complete complete = (MergePolicy.Complete) merge;
    List<RunStack> stacks =
        list.stacks().subList(complete.first(), complete.first() + complete.count());
    Iterator<KvEntry> entries =
        Iterators.concat(Iterators.transform(stacks.iterator(), ListEditor::entriesOf));
    return list.replace(complete.first(), complete.count(), cut(list, entries));
  }

  private static Iterator<KvEntry> entriesOf(RunStack stack) {
    return stack.scan(Bytes.EMPTY, ScanDirection.ASCENDING);
  }

  /** Writes all entries of a range as stacks of one run each. */
  private List<RunStack> cut(RunList list, Iterator<KvEntry> entries) throws IOException {
    long fileBytes = policy.fileBytes(list);
    long sharedBytesMax = policy.sharedBytesMax(list);
    List<RunStack> stacks = new ArrayList<>();
    Input input = new Input(Iterators.filter(entries, list::isVisible));
    while (input.hasNext()) {
      Bytes first = input.key();
      Bytes table = RunKeys.tableOf(first);
      Run run =
          write(
              input, (key, bytes) -> bytes < (key.startsWith(table) ? fileBytes : sharedBytesMax));
      stacks.add(new RunStack(first, List.of(run)));
    }
    return stacks;
  }

  private Run write(Input input, Fit fit) throws IOException {
    try (RunWriter writer = files.create()) {
      do {
        writer.add(input.take());
        step.run();
      } while (input.hasNext() && fit.takes(input.key(), writer.bytes()));
      return files.finish(writer, step);
    }
  }
}
