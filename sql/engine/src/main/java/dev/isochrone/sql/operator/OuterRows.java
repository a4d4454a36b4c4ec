package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outer rows of a hash join. Once its table has spilled, and is searched often, they are read
 * ahead, so that the searches can be {@linkplain PartitionedSearches partitioned}. A round has more
 * rows than the table, and as many as all earlier rounds. So a limit wastes little.
 */
final class OuterRows implements Node.Cursor {
  private static final int ROWS_PER_CHECK = 256;

  /** A round has one row for so many bytes of the table. */
  private static final int TABLE_BYTES_PER_ROW = 4;

  private final Node outer;
  private final Probe probe;
  private final Execution run;
  private final Node.Cursor rows;
  private Node.@Nullable Cursor round;
  private long count;
  private boolean isAtEnd;

  private OuterRows(Node.Cursor rows, Node outer, Probe probe, Execution run) {
    this.rows = rows;
    this.outer = outer;
    this.probe = probe;
    this.run = run;
  }

  /** The same rows, for a node that runs for each of them. */
  static Node.Cursor of(Node.Cursor rows, Node outer, Node inner, Execution run) {
    Node leaf = ReadAhead.firstLeaf(inner);
    Node hashed = leaf instanceof KeyLookup lookup ? ReadAhead.firstLeaf(lookup.byHash()) : leaf;
    return hashed instanceof Probe probe && !probe.keys().isEmpty() && run.memory().canSpill()
        ? new OuterRows(rows, outer, probe, run)
        : rows;
  }

  @Override
  public boolean next() {
    if (++count % ROWS_PER_CHECK == 0 && round == null) {
      probe.builtTable(run).ifPresent(this::spoolIfCheaper);
    }
    if (round != null && round.next()) {
      return true;
    }
    round = null;
    return !isAtEnd && rows.next();
  }

  private void spoolIfCheaper(HashTable table) {
    if (table.rows() instanceof RowIndex.OnDisk spilled
        && spilled.isWorthPartitioning()
        && !outer.isVolatile()
        && probe.values().stream().noneMatch(Scalars::isCorrelated)) {
      List<ValueSlot> slots = outer.outputs();
      Memory.Account parts = run.memory().open(spilled);
      var searches = new PartitionedSearches(spilled, parts);
      RowSpool spool = new RowSpool(run.memory(), /* owner= */ parts);
      long size = Math.max(count, spilled.bytes() / TABLE_BYTES_PER_ROW);
      while (spool.size() < size && rows.next()) {
        spool.add(run.evaluate(slots));
        table.announce(probe.values(), searches, run);
      }
      isAtEnd = spool.size() < size;
      searches.answerAll(run.environment()::checkCancelled);
      round = Cursors.over(spool.iterator(), slots, run);
    }
  }
}
