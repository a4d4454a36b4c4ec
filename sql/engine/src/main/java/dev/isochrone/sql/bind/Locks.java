package dev.isochrone.sql.bind;

import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Query;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds the row locks of {@code FOR UPDATE}, {@code UPDATE} and {@code DELETE} to a plan, above its
 * {@code FROM} clause and conditions. A row may change while the statement waits for its lock. So
 * each {@code Lock} node gets the conditions, and can test the newest version again.
 */
public final class Locks {
  private static final int BATCH_ROWS_MAX = 1_000;

  /** The leaves of the {@code FROM} clause that are not on the nullable side of an outer join. */
  private final List<Node> inputs = new ArrayList<>();

  /** The conditions that a row must meet again if it has changed before it was locked. */
  private final List<Scalar> conditions = new ArrayList<>();

  /** The scans that {@code by} has chosen for locking, each with its clause. */
  private final Map<TableScan, Query.Locking> chosen = new LinkedHashMap<>();

  private final Binding binding;

  public Locks(Binding binding, Node from) {
    this.binding = binding;
    visit(from);
  }

  private void visit(Node node) {
    if (node instanceof Filter filter) {
      visit(filter.input());
      conditions.addAll(filter.scalars());
    } else if (node instanceof Join join) {
      visit(join.left());
      if (!join.isOuter()) {
        visit(join.right());
      }
    } else {
      inputs.add(node);
    }
  }

  /**
   * Locks the rows that a statement updates or deletes. The scan's <b>restrictions</b>, its
   * policies of row security, go before the other conditions. So a changed row that the policies
   * now hide never reaches a condition that could reveal it by an error.
   *
   * @param readsMore whether the statement reads other rows afterwards
   */
  public Node ofTarget(Node input, TableScan scan, RowLockMode mode, boolean readsMore) {
    conditions.addAll(0, binding.planner().restrictions().of(scan));
    boolean needsSnapshot = needsSnapshot() || readsMore;
    return new Lock(
        input,
        scan,
        conditions,
        mode,
        LockWait.WAIT,
        BATCH_ROWS_MAX,
        needsSnapshot,
        /* isTarget= */ true);
  }

  /**
   * Chooses the locks of a query's {@code FOR UPDATE} and similar clauses; {@code ofAll} then adds
   * them to the plan. A clause without {@code OF} applies to all tables. Of several clauses for one
   * table, the strongest counts.
   *
   * <p>A name after {@code OF} can also be a view or subquery, and then stands for the leaves of
   * its plan. A leaf to which a clause applies must be a scan of a table, or else is refused. Two
   * kinds of leaves are skipped instead: {@code VALUES}, and the <b>exempt</b> ones. These are
   * functions and {@code WITH} queries, which take no locks, and subqueries with {@code LIMIT},
   * which lock their rows by themselves.
   */
  Locks by(LockedItems items, List<Range> ranges, Context context) {
    for (Query.Locking clause : items.clauses()) {
      List<Node> named =
          clause.tables().stream()
              .map(name -> items.subquery(name.name()).orElseGet(() -> find(name, ranges)))
              .flatMap(node -> new Locks(binding, node).inputs.stream())
              .toList();
      for (Node each : inputs) {
        if (each instanceof TableScan scan && (named.isEmpty() || named.contains(scan))) {
          if (!chosen.containsKey(scan)) {
            // Once for each scan: check the right to lock, and test the policies of row security
            // again before the other conditions, as in `ofTarget`.
            binding.security().restrictToLockable(scan);
            conditions.addAll(0, binding.planner().restrictions().of(scan));
          }
          chosen.merge(scan, clause, Query.Locking::and);
          scan.table()
              .withPartitions()
              .forEach(table -> context.needLock(table, LockMode.ROW_SHARE));
        } else if ((named.isEmpty() || named.contains(each))
            && !(each instanceof Values)
            && !items.isExempt(each)) {
          throw notTable();
        }
      }
    }
    return this;
  }

  private static Node find(QualifiedName name, List<Range> ranges) {
    return ranges.stream()
        .filter(range -> range.name().equals(name.name()))
        .findAny()
        .orElseThrow(() ->
            SqlState.UNDEFINED_TABLE
                .error("relation \"%s\" in FOR UPDATE clause not found in FROM clause", name)
                .at(name.at()))
        .scan()
        .orElseThrow(Locks::notTable);
  }

  private static SqlException notTable() {
    return SqlException.notSupported("FOR UPDATE over this view, subquery, function or full join")
        .withHint("Name the tables with OF, or move FOR UPDATE into the subquery.");
  }

  /**
   * Adds the chosen locks. Below a limit it locks one row at a time, so that it takes no lock that
   * it does not need.
   */
  Node ofAll(Node input, boolean isLimited) {
    Node node = input;
    for (Map.Entry<TableScan, Query.Locking> each : chosen.entrySet()) {
      Query.Locking clause = each.getValue();
      node =
          new Lock(
              node,
              each.getKey(),
              conditions,
              clause.mode(),
              clause.onLocked(),
              isLimited ? 1 : BATCH_ROWS_MAX,
              needsSnapshot(),
              /* isTarget= */ false);
    }
    return node;
  }

  /**
   * Whether a condition has a subquery or a volatile function, which may read other rows. After a
   * wait for a lock, the statement must still see those rows as they were before the wait.
   */
  private boolean needsSnapshot() {
    return conditions.stream().anyMatch(each -> each.isVolatile() || Scalars.hasSubquery(each));
  }
}
