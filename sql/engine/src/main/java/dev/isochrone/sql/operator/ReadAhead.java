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
 * An operator of a plan that reads the outer rows of a join or subquery in batches, and shows each
 * batch to the operator that will run for each of these rows. That operator can then fetch all
 * their partners at once, which turns many small requests into few. Afterwards this operator
 * returns the batch's rows unchanged.
 *
 * <p>A {@code Node} is such an operator, not a server, and a {@code Stage} is a node with one
 * input. Nodes pass no rows to each other: a cursor puts the values of its current row into the
 * slots of the {@code Execution}.
 *
 * <p>Two kinds of node gain by batches. A {@code KeyLookup} finds partners by a key or index. A
 * {@code Probe} is the hash table of a hash join.
 *
 * @param inner a join's right side or a subquery, whose first leaf is a {@link Prefetcher}
 * @param guards the inner node runs only for the rows that meet these conditions
 */
public record ReadAhead(Node input, Node inner, List<Scalar> guards) implements Stage {
  /** Each batch may have so many times the rows of the one before. */
  private static final int GROWTH = 8;

  private static final int BATCH_BYTES_MAX = 1 << 20;

  /**
   * The limit for a {@link Probe} that wants many outer rows in its only batch, to filter its scan
   * by their keys. It applies only while the statement has memory to spare.
   */
  private static final int LARGE_BATCH_BYTES_MAX = 8 << 20;

  /**
   * Puts a {@code ReadAhead} above the outer node if the inner node gains by that. A join by {@code
   * OR} gets one for each branch that has a {@link KeyLookup}.
   */
  public static Node of(Node outer, Node inner) {
    if (!(firstLeaf(inner) instanceof Alternatives either)) {
      return of(outer, inner, List.of());
    }
    Node ahead = outer;
    for (Node branch : either.inputs()) {
      Node search = branch instanceof Fallback fallback ? fallback.search() : branch;
      List<Scalar> guards = new ArrayList<>();
      // The planner puts the branch's conditions on the outer row alone into a join's left side.
      if (search instanceof Join guarded) {
        guarded.left().allNodes().forEach(node -> guards.addAll(node.scalars()));
        search = guarded.right();
      }
      ahead = firstLeaf(search) instanceof KeyLookup ? of(ahead, search, guards) : ahead;
    }
    return ahead;
  }

  /**
   * Adds a {@code ReadAhead} if the inner node's first leaf can use batches: it is a {@code
   * KeyLookup}, or a {@code Probe} that may filter its scan by the outer keys, and its expressions
   * have no correlated subquery.
   *
   * <p>It adds none for a {@code KeyLookup} whose outer side gets only one row by its key, because
   * there is nothing to batch. Nor does it for a volatile outer side, because reading ahead would
   * evaluate that side for rows that the query may never take.
   */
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

  /**
   * Follows the first inputs of joins and stages down to a {@code Prefetcher}, or to any other
   * node.
   */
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

    /** The rows of the present batch, as copies of their slots. */
    private final List<@Nullable Object[]> batch = new ArrayList<>();

    /** Loads the rows of the batch back into the slots, one after the other. */
    private Cursor replay = () -> false;

    /** The size of the next batch; 0 once the prefetcher wants no more. */
    private int batchRows;

    Batches(Execution run) {
      this.run = run;
      this.source = input.open(run);
      this.batchRows =
          Math.min(prefetcher.firstBatchRows(run), OrderedRead.rowsExpected(input, run));
    }

    /**
     * Replays the batch, and then reads the next one, or passes rows through if the prefetcher
     * wants no more. Replaying overwrites the input's slots. So the batch's last row is loaded
     * again before the input continues, which may rely on the values that it has put there.
     */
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

    /**
     * Whether the batch may grow. Only a {@code Probe} asks for more than {@code BATCH_ROWS_MAX}
     * rows, and so gets the larger limit.
     */
    private boolean hasRoom(Memory.Account memory) {
      return memory.bytes() < BATCH_BYTES_MAX
          || (batchRows > Prefetcher.BATCH_ROWS_MAX
              && memory.bytes() < LARGE_BATCH_BYTES_MAX
              && !memory.isFull());
    }

    /**
     * Whether the current row passes the guards. If its values make a guard raise an error, such as
     * a failed cast, the row is merely not prefetched. Other errors are thrown.
     */
    private boolean meetsGuards() {
      try {
        return run.holds(guards);
      } catch (SqlException e) {
        Fallback.rethrowUnlessValueError(e);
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
