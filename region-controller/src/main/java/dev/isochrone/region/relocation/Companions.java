package dev.isochrone.region.relocation;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.graph.Traverser;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the tables that a relocation takes along with the table that it names: its indexes and
 * sequences and, if rows leave their residency domain, the tables that foreign keys connect,
 * because no transaction spans two domains. Pure functions.
 *
 * <p>A table's <b>rule</b> gives each row its home, for example by the value of a <b>home
 * column</b>: {@code DE} to eu-west. An order changes a rule, or moves a <b>scope</b> ({@code
 * OfScope}): a set of rows, such as those with one such value, or with one partition key. The scope
 * of {@code DE} has that value as its name; the scope of a single key has no name.
 */
record Companions(GlobalDirectoryState state, TableSpec table) {
  private static final String BY_HAND =
      "insert the rows in the other domain, and erase them in this one";

  /**
   * The table, and then what it owns. No transaction spans two domains, so rows that may leave
   * theirs also take their parents, children and views along.
   *
   * <p>A <b>plain move</b> moves one scope within its domain. Any other order is refused for an
   * index, which only follows its table. While the format level does not let owned tables move,
   * such an order is also refused for a table that has any index, foreign key or materialized view.
   */
  List<TableSpec> all(RelocationOrder order) throws RefusedException {
    boolean isPlainMove = order instanceof RelocationOrder.OfScope && !order.mayLeaveDomain();
    if (!FormatFeature.OWNED_TABLES_MOVE.isOn(state.formatLevel())) {
      if (!isPlainMove
          && (!table.attributes().links().parents().isEmpty()
              || isIndex(table)
              || !neighbours(table).isEmpty())) {
        throw refused(
            "%s has indexes, foreign keys or materialized views, which can't follow a relocation during an upgrade; run 'isochrone upgrade finalize'"
                .formatted(table.label()));
      }
      return List.of(table);
    } else if (!isPlainMove && isIndex(table)) {
      throw refused("an index follows its table; relocate " + table.visibleName());
    }
    Set<TableSpec> all = new LinkedHashSet<>();
    for (TableSpec each : order.mayLeaveDomain() ? connected() : List.of(table)) {
      all.add(each);
      all.addAll(new HomeScopes(state).ownedBy(each));
    }
    return List.copyOf(all);
  }

  /**
   * Refuses an order whose rows would leave their domain without the rows that belong to them. It
   * checks three things:
   *
   * <ol>
   *   <li>Each neighbour of a connected table can follow, or is bound to no domain. A neighbour
   *       with another rule would keep its rows in the old domain. If no neighbour follows at all,
   *       the table moves alone, and the other checks are needless.
   *   <li>The order moves no single key. Index entries and related rows are placed by the value of
   *       the home column, not by key, so they would stay behind.
   *   <li>No connected table has a single key with a home of its own. That key would stay behind
   *       while its index entries and related rows move with their value.
   * </ol>
   */
  void checkLeaving(RelocationOrder order) throws RefusedException {
    for (TableSpec each : connected()) {
      for (TableSpec other : neighbours(each)) {
        if (!other.placement().domains().isEmpty() && !canFollow(other)) {
          throw refused(
              isIndex(other)
                  ? "an index of %s lacks the home column, so its entries can't follow rows to another domain; drop it, and create it again afterwards"
                      .formatted(each.label())
                  : "rows of %s would leave their domain, and %s can't follow, because it has another rule; drop the materialized view or foreign key between them first"
                      .formatted(each.label(), other.label()));
        }
      }
    }
    if (neighbours(table).stream().noneMatch(this::canFollow)) {
      return;
    } else if (order instanceof RelocationOrder.OfScope move
        && move.path().scope().name().isEmpty()) {
      throw refused(
          "the index entries and related rows of %s are placed by the values that its rule lists, and would stay behind; move such a value, or %s"
              .formatted(table.label(), BY_HAND));
    }
    for (TableSpec each : connected()) {
      if (state.homes().of(each.name()).values().stream()
          .anyMatch(moved -> moved.scope().name().isEmpty())) {
        throw refused(
            "single keys of %s have homes of their own, and could stay behind without their index entries and related rows; %s"
                .formatted(each.label(), BY_HAND));
      }
    }
  }

  /** The table, and all tables that a chain of neighbours connects with it and that can follow. */
  private List<TableSpec> connected() {
    return ImmutableList.copyOf(
        Traverser.<TableSpec>forGraph(each -> Iterables.filter(neighbours(each), this::canFollow))
            .breadthFirst(table));
  }

  /**
   * Whether another table's rows can change their domain together with this table's: both have
   * residency by home, and the same rule.
   */
  private boolean canFollow(TableSpec other) {
    return table.placement().isResidentByHome()
        && other.placement().isResidentByHome()
        && new HomeScopes(state).haveSameRule(table, other);
  }

  /** The indexes, children, views, parents and sources of a table. */
  private List<TableSpec> neighbours(TableSpec of) {
    return Stream.concat(
            state.sqlTables().linkedTo(of.name()).stream()
                .filter(other -> other.attributes().links().follows(of.name())),
            of.attributes().links().parents().stream()
                .map(name -> state.tables().get(name))
                .filter(Objects::nonNull))
        .toList();
  }

  private static boolean isIndex(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.INDEX;
  }

  private static RefusedException refused(String why) {
    return Refusal.of(RefusalCode.NOT_SUPPORTED, why).asException();
  }
}
