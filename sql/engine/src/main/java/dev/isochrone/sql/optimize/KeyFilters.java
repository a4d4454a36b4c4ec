package dev.isochrone.sql.optimize;

import com.google.common.primitives.Ints;
import dev.isochrone.sql.fragment.Portable;
import dev.isochrone.sql.fragment.Reduction;
import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import java.util.List;

/**
 * Decides when a hash join gets a <b>key filter</b>. The join looks up each row of one side, an
 * <b>outer row</b>, in a hash table of the other side, which a {@code Probe} builds. If the join
 * has few outer rows, their keys are sent to the scan of the other side as {@code key = ANY (...)}.
 * Its partitions then return only the matching rows.
 *
 * <p>A filter needs a {@code Remote}: a chain of operators that runs at the partitions of the table
 * that it scans.
 */
record KeyFilters(IndexChoice indexes, Estimates estimates) {
  /** So few outer rows always send their keys. */
  private static final int FEW_ROWS = 1_000;

  private static final int ROWS_MAX = 50_000;

  /** The scan must have so many rows for each outer row. */
  private static final int GAIN_MIN = 4;

  /** The most outer rows whose keys are worth sending; 0 if none may be sent. */
  int outerRowsMax(Probe probe) {
    if (!(probe.input() instanceof Remote remote) || !canFilter(remote.input(), probe.keys())) {
      return 0;
    } else if (!Remote.source(remote).isWhole()) {
      // The scan follows an index, instead of reading all rows.
      return FEW_ROWS;
    }
    // Count the rows before an aggregate, DISTINCT or limit at the top of the chain reduces them.
    Node rows = Reduction.of(remote.input()).map(top -> top.node().input()).orElse(remote.input());
    return Ints.constrainToRange((int) (estimates.rows(rows) / GAIN_MIN), FEW_ROWS, ROWS_MAX);
  }

  /**
   * Whether the keys are columns of a scan whose partitions may be sent values from other rows.
   * They may not if the table is <b>distant</b>: the values could then leave their residency
   * domain.
   */
  private boolean canFilter(Node chain, List<Scalar> keys) {
    TableScan scan = Remote.source(chain);
    return !keys.isEmpty()
        && chain.allNodes().noneMatch(node -> node instanceof Limit || node instanceof Sort)
        && !indexes.isDistant(scan.table())
        && keys.stream()
            .allMatch(key ->
                scan.outputs().contains(Scalars.withoutRelabels(key))
                    && key.type().arrayOid() != 0
                    && Portable.is(key.type()));
  }
}
