package dev.isochrone.sql.optimize;

import dev.isochrone.model.table.HomeRule;
import dev.isochrone.sql.fragment.Reduction;
import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.KeyOrder;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.Shortcut;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Makes small tables appear in the order of their primary keys, as applications expect from
 * PostgreSQL even without {@code ORDER BY}. Partitions return rows by the hash of the key. So this
 * class rewrites a plan: it adds a {@link KeyOrder} above the scan whose order the caller would see
 * in the result. That node sorts the rows if they turn out to be few, and otherwise passes them on.
 */
record SmallScans(Context context) {
  /** The aggregates whose result depends on the order of their rows. */
  private static final Pattern COLLECTING = Pattern.compile("(array|string|jsonb?(_object)?)_agg");

  Node of(Node node) {
    if (node instanceof Remote remote) {
      return of(remote);
    } else if (node instanceof Limit limit) {
      return isKnownAsSmall(limit) ? limit.withInput(of(limit.input())) : limit;
    }
    return showsOrder(node) ? node.withFirstInput(of(node.inputs().get(0))) : node;
  }

  /**
   * Sorts the output of the part of a plan that runs at the partitions. It leaves that part alone
   * if its output lacks the primary key, or if it ends in an aggregate, a sort, {@code DISTINCT} or
   * a limit. But a limit on a small table is moved above the new sort.
   */
  private Node of(Remote remote) {
    Table table = Remote.source(remote).table();
    List<ValueSlot> key =
        table.primary().columns().stream().map(Remote.source(remote).outputs()::get).toList();
    if (table.codec().hasHiddenKey() || !remote.outputs().containsAll(key)) {
      return remote;
    } else if (remote.input() instanceof Limit limit && isKnownAsSmall(limit)) {
      return limit.withInput(of(remote.withInput(limit.input())));
    }
    return Reduction.of(remote.input()).isPresent()
        ? remote
        : new KeyOrder(remote, key, remote.outputs());
  }

  /** Whether the order of the node's first input shows in its output. */
  private static boolean showsOrder(Node node) {
    return node instanceof Project
        || node instanceof Filter
        || node instanceof Join
        || (node instanceof Aggregate aggregate
            && aggregate.calls().stream()
                .anyMatch(each -> COLLECTING.matcher(each.call().routine().name()).matches()));
  }

  /**
   * Whether the rows below a limit may be sorted first: the sample shows a small table, and all its
   * rows have one home. Otherwise the limit must still end the scan early, and spare the other
   * homes.
   */
  private boolean isKnownAsSmall(Limit limit) {
    return limit.allNodes().noneMatch(node -> node instanceof Sort || node instanceof Shortcut)
        && Scans.first(limit)
            .filter(scan ->
                scan.isWhole() && scan.table().spec().placement().rule() instanceof HomeRule.Pinned)
            .flatMap(scan -> context.sample(scan.table()))
            .filter(sample -> sample.rowCount() <= KeyOrder.ROWS_MAX)
            .isPresent();
  }
}
