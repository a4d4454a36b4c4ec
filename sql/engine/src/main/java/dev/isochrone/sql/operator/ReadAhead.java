package dev.isochrone.sql.operator;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of its input in batches, and shows each batch to a node that will run for each of
 * them. That turns many small requests into few.
 *
 * @param inner a join's right side or a subquery, whose first leaf is a {@link Prefetcher}
 * @param guards the inner node runs only for the rows that meet these conditions
 */
public record ReadAhead(Node input, Node inner, List<Scalar> guards) implements Stage {
  private static final int GROWTH = 8;
  private static final int BATCH_BYTES_MAX = 1 << 20;

  /** For the only batch of a large key filter, if the statement has that much memory to spare. */
  private static final int LARGE_BATCH_BYTES_MAX = 8 << 20;

  /** The outer node, reading ahead if the inner one gains by that. */
  public static Node of(Node outer, Node inner) {
    if (!(firstLeaf(inner) instanceof Alternatives either)) {
      return of(outer, inner, List.of());
    }
    Node ahead = outer;
    for (Node branch : either.inputs()) {
      Node search = branch instanceof Fallback fallback ? fallback.search() : branch;
      List<Scalar> guards = new ArrayList<>();
      if (search instanceof Join guarded) {
        guarded.left().allNodes().forEach(node -> guards.addAll(node.scalars()));
        search = guarded.right();
      }
      ahead = firstLeaf(search) instanceof KeyLookup ? of(ahead, search, guards) : ahead;
    }
    return ahead;
  }

  private static Node of(Node outer, Node inner, List<Scalar> guards) {
    Node leaf = firstLeaf(inner);
    boolean gains =
        (leaf instanceof KeyLookup || (leaf instanceof Probe probe && probe.outerRowsMax() > 0))
            && leaf.scalars().stream().noneMatch(Scalars::isCorrelated);
    boolean isOneRow =
        outer
                .allNodes()
                .allMatch(node ->
                    node instanceof Stage || (node instanceof TableScan scan && scan.isOneRow()))
            && leaf instanceof KeyLookup;
    return gains && !isOneRow && !outer.isVolatile() ? new ReadAhead(outer, inner, guards) : outer;
  }

  /** The node that sees the batches. */
  public Node prefetcher() {
    return firstLeaf(inner);
  }

  static Node firstLeaf(Node node) {
    boolean isAbove =
        node instanceof Join || (node instanceof Stage && !(node instanceof Prefetcher));
    return isAbove ? firstLeaf(node.inputs().get(0)) : node;
  }

  @Override
  public Cursor open(Execution run) {
    return OuterRows.of(new Batches(run), input, inner, run);
  }

  private final class Batches implements Cursor {
    private final Execution run;
    private final Prefetcher prefetcher = (Prefetcher) prefetcher();
    private final List<ValueSlot> slots = input.outputs();
    private final Cursor source;
    private final List<@Nullable Object[]> batch = new ArrayList<>();
    private Cursor replay = () -> false;

    /** The size of the next batch; 0 once the prefetcher wants no more. */
    private int batchRows;

    Batches(Execution run) {
      this.run = run;
      this.source = input.open(run);
      this.batchRows =
          Math.min(prefetcher.firstBatchRows(run), OrderedRead.rowsExpected(input, run));
    }

    @Override
    public boolean next() {
      if (replay.next()) {
        return true;
      } else if (!batch.isEmpty()) { // The input continues from the row that it gave last.
        run.load(slots, batch.get(batch.size() - 1));
        batch.clear();
        run.memory().open(ReadAhead.this).clear();
        replay = () -> false;
      }
      return batchRows == 0 ? source.next() : fill();
    }

    private boolean hasRoom(Memory.Account memory) {
      return memory.bytes() < BATCH_BYTES_MAX
          || (batchRows > Prefetcher.BATCH_ROWS_MAX
              && memory.bytes() < LARGE_BATCH_BYTES_MAX
              && !memory.isFull());
    }

    private boolean meetsGuards() {
      try {
        return run.holds(guards);
      } catch (SqlException e) {
        Fallback.requireOfValue(e);
        return false;
      }
    }

    private boolean fill() {
      Memory.Account memory = run.memory().open(ReadAhead.this);
      boolean isLast = false;
      while (!isLast && batch.size() < batchRows && hasRoom(memory)) {
        isLast = !source.next();
        if (!isLast) {
          batch.add(memory.hold(run.evaluate(slots)));
          memory.add(SeenRows.ENTRY_BYTES); // The prefetcher keeps a set of the keys.
        }
      }
      Cursor wanted = Cursors.where(Cursors.over(batch.iterator(), slots, run), this::meetsGuards);
      boolean wantsMore = !batch.isEmpty() && prefetcher.prefetch(wanted, isLast, run);
      batchRows =
          wantsMore && !isLast ? Math.min(GROWTH * batchRows, Prefetcher.BATCH_ROWS_MAX) : 0;
      replay = Cursors.over(batch.iterator(), slots, run);
      return replay.next();
    }
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public Node withInput(Node other) {
    return new ReadAhead(other, inner, guards);
  }

  @Override
  public String describe(ScalarText text) {
    return "";
  }
}
