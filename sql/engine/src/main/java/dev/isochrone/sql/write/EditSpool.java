package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects any number of updates, or of deletions, and passes them on in batches. One batch stays
 * in the heap, and more edits spill to disk. They last at most until their statement ends.
 */
final class EditSpool implements AutoCloseable {
  private record Spilled(Memory.Account owner, RowSpool before, RowSpool after) {
    void add(RowEdit edit) {
      before.add(requireNonNull(edit.before()));
      if (edit.after() != null) {
        after.add(edit.after());
      }
    }
  }

  private final Context context;
  private final long batchBytesMax;

  /** The edits until they spill; empty afterwards. */
  private final List<RowEdit> first = new ArrayList<>();

  private long bytes;
  private @Nullable Spilled spilled;

  EditSpool(Context context, long batchBytesMax) {
    this.context = context;
    this.batchBytesMax = batchBytesMax;
  }

  void add(RowEdit edit) {
    // A bounded transaction never spills: nothing would release its memory, and the limits of the
    // store keep it small.
    if (spilled == null && bytes > batchBytesMax && !context.transaction().isBounded()) {
      spilled = open(context.memory());
      first.forEach(spilled::add);
      first.clear();
    }
    if (spilled == null) {
      first.add(edit);
      bytes += sizeOf(edit);
    } else {
      spilled.add(edit);
    }
  }

  /**
   * Opens the spools for the old and the new rows. Each has a memory of its own, so without disk
   * space each may take as much as a statement.
   */
  private Spilled open(Memory statement) {
    Memory before = statement.sibling();
    Memory after = statement.sibling();
    Memory.Account owner = statement.open(this);
    owner.onClear(() -> List.of(before, after).forEach(Memory::release));
    return new Spilled(owner, new RowSpool(before), new RowSpool(after));
  }

  long size() {
    return spilled == null ? first.size() : spilled.before().size();
  }

  boolean isOneBatch() {
    return spilled == null;
  }

  void forEachBatch(Consumer<List<RowEdit>> action) {
    if (spilled == null) {
      action.accept(first);
      return;
    }
    Iterator<@Nullable Object[]> after = spilled.after().iterator();
    for (Iterator<@Nullable Object[]> before = spilled.before().iterator(); before.hasNext(); ) {
      context.checkCancelled();
      List<RowEdit> batch = new ArrayList<>();
      for (long size = 0; size <= batchBytesMax && before.hasNext(); ) {
        RowEdit edit = new RowEdit(before.next(), after.hasNext() ? after.next() : null);
        batch.add(edit);
        size += sizeOf(edit);
      }
      action.accept(batch);
    }
  }

  private static long sizeOf(RowEdit edit) {
    return Math.max(
        Memory.sizeOf(Arrays.asList(requireNonNull(edit.before()))),
        edit.after() == null ? 0 : Memory.sizeOf(Arrays.asList(edit.after())));
  }

  @Override
  public void close() {
    if (spilled != null) {
      spilled.owner().clear();
      spilled = null;
    }
  }
}
