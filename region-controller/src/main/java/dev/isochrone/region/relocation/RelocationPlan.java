package dev.isochrone.region.relocation;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.tables.DroppedTables;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.wire.relocation.RelocationOrder;
import dev.isochrone.wire.relocation.RelocationStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What an operator's request for a relocation, its <b>order</b>, changes: the home and holders of
 * each scope of its tables, before and after. A <b>scope</b> is a set of rows with one home: a key,
 * a value of the home column, or all rows that the table's home rule gives to one region. The
 * directory knows a scope by a hash, its <b>token</b>. The plan compares the present directory with
 * the one from {@link NextPlacement}. Pure.
 *
 * @param after the state in which the order is in force
 */
record RelocationPlan(GlobalDirectoryState after, List<Scope> scopes) {
  /**
   * The place of some rows. They have no home in a multi-master table. They have neither a home nor
   * holders if the home rule does not cover them, like a value that only the new rule names.
   */
  record Place(Optional<Region> home, SortedSet<Region> holders) {}

  /**
   * Rows that share their home before and after.
   *
   * @param id empty for all rows that have no narrower scope, in a table with one home or none
   */
  record Scope(TableSpec table, Optional<ScopeId> id, Place before, Place after) {
    /**
     * Whether the rows get a new home that, by the present directory, may not store rows with their
     * old home. They would then leave their residency domain. Rows without a home on either side
     * can't.
     */
    boolean leavesDomain(Directory directory) {
      return before.home.isPresent()
          && after.home.isPresent()
          && !before.home.equals(after.home)
          && !directory.mayHold(table, before.home.get(), after.home.get());
    }

    RelocationStatus.Rows describe() {
      return new RelocationStatus.Rows(
          table.visibleName(),
          id.map(ScopeId::toString).orElse("all"),
          before.home,
          after.home,
          List.copyOf(Sets.difference(after.holders, before.holders)),
          List.copyOf(Sets.difference(before.holders, after.holders)));
    }
  }

  /**
   * If the order changes a domain or lets rows leave one, removes the dropped tables that are kept
   * as the past of the order's tables. They are not relocated, so their rows would stay behind. The
   * state keeps its version.
   */
  static GlobalDirectoryState withoutLeftovers(GlobalDirectoryState state, RelocationOrder order)
      throws RefusedException {
    return order instanceof RelocationOrder.OfDomain || order.mayLeaveDomain()
        ? new DroppedTables(state)
            .withoutPastOf(new NextPlacement(state, Instant.EPOCH).tables(order))
        : state;
  }

  /** Plans an order, or refuses it. */
  static RelocationPlan of(GlobalDirectoryState present, RelocationOrder order, Instant time)
      throws RefusedException {
    GlobalDirectoryState state = withoutLeftovers(present, order);
    NextPlacement next = new NextPlacement(state, time);
    for (TableSpec table : next.tables(order)) {
      Checks.require(table.checkChangeable());
    }
    GlobalDirectoryState after = next.of(order);
    List<Scope> scopes = new ArrayList<>();
    for (TableSpec table : next.tables(order)) {
      checkSurvival(after.directory(), table);
      Side old = new Side(state, table.name(), order);
      Side changed = new Side(after, table.name(), order);
      for (Optional<ScopeId> id : Sets.union(old.scopes(), changed.scopes())) {
        scopes.add(new Scope(table, id, old.place(id), changed.place(id)));
      }
    }
    Directory directory = state.directory();
    Optional<Scope> leaving =
        scopes.stream().filter(scope -> scope.leavesDomain(directory)).findFirst();
    // Rows leave their domain only if the order allows that. Even then, the tables that are linked
    // to the order's first table, such as its indexes and children, must be able to go along.
    if (leaving.isPresent() && order.mayLeaveDomain()) {
      new Companions(state, next.tables(order).get(0)).checkLeaving(order);
    } else if (leaving.isPresent()) {
      RelocationStatus.Rows rows = leaving.get().describe();
      throw Refusal.of(
              RefusalCode.NOT_RESIDENT,
              "rows of %s (%s) would leave their domain for %s; if they may, add --leave-domain"
                  .formatted(rows.table(), rows.scope(), rows.to().orElseThrow()))
          .asException();
    }
    return new RelocationPlan(after, scopes);
  }

  /**
   * Refuses a placement in which a table with {@code survive = 'region'} has a home without an
   * heir.
   */
  private static void checkSurvival(Directory after, TableSpec table) throws RefusedException {
    Checks.require(
        after
            .table(table.name())
            .filter(next -> next.attributes().survivesRegion())
            .flatMap(new Standbys(after)::checkHeirs));
  }

  /** Like {@code of}, but empty instead of a refusal. */
  static Optional<RelocationPlan> find(
      GlobalDirectoryState state, RelocationOrder order, Instant time) {
    try {
      return Optional.of(of(state, order, time));
    } catch (RefusedException e) {
      return Optional.empty();
    }
  }

  /** The rows whose home or holders change. Indexes and sequences count as their tables. */
  List<RelocationStatus.Rows> describe() {
    return scopes.stream()
        .filter(scope -> !scope.before.equals(scope.after))
        .map(Scope::describe)
        .distinct()
        .toList();
  }

  /** By table id and token of the scope, all holders under the new placement. */
  SortedMap<Integer, SortedMap<Bytes, SortedSet<Region>>> nextHolders() {
    return byScope(scope -> scope.after.holders);
  }

  /** By table id and token of the scope, the regions that stop being holders. */
  SortedMap<Integer, SortedMap<Bytes, SortedSet<Region>>> formerHolders() {
    return byScope(
        scope -> new TreeSet<>(Sets.difference(scope.before.holders, scope.after.holders)));
  }

  private SortedMap<Integer, SortedMap<Bytes, SortedSet<Region>>> byScope(
      Function<Scope, SortedSet<Region>> regions) {
    SortedMap<Integer, SortedMap<Bytes, SortedSet<Region>>> byTable = new TreeMap<>();
    for (Scope scope : scopes) {
      byTable
          .computeIfAbsent(scope.table.id(), id -> new TreeMap<>())
          .put(scope.id.map(ScopeId::token).orElse(Bytes.EMPTY), regions.apply(scope));
    }
    return byTable;
  }

  /** A table before or after the order. */
  private static final class Side {
    private final HomeScopes homes;
    private final Directory directory;
    private final TableSpec table;
    private final RelocationOrder order;
    private final SortedMap<Bytes, MovedScope> moved;

    Side(GlobalDirectoryState state, TableName name, RelocationOrder order) {
      this.homes = new HomeScopes(state);
      this.directory = state.directory();
      this.table = directory.table(name).orElseThrow();
      this.order = order;
      this.moved = homes.moved(table);
    }

    /**
     * The scopes into which the table's rows fall. Each row belongs to the narrowest one that
     * contains it. The widest scopes follow from the rule: a single one without an id for a table
     * with one home or none, and otherwise one for each region. Narrower ones are the values that
     * the order gives new homes, and the values and keys that have moved before. Moved regions are
     * among the widest scopes already.
     */
    Set<Optional<ScopeId>> scopes() {
      Set<Optional<ScopeId>> all = new LinkedHashSet<>();
      HomeRule rule = table.placement().rule();
      if (rule instanceof HomeRule.Pinned || rule instanceof HomeRule.Everywhere) {
        all.add(Optional.empty());
      } else if (rule instanceof HomeRule.ByRegionColumn) {
        // The rows that name a region are listed as the scope of that value, and not of that
        // region. A region that leaves the table's domain is no longer a region of the rule, so
        // only the value can name those rows both before and after.
        homes
            .ruleHomes(table)
            .forEach(home -> all.add(Optional.of(homes.value(table, home.name()))));
      } else {
        homes
            .ruleHomes(table)
            .forEach(home -> all.add(Optional.of(homes.ofRuleHome(table, home).scope())));
      }
      if (order instanceof RelocationOrder.OfTable change && rule instanceof HomeRule.ByValue) {
        change.homes().keySet().forEach(value -> all.add(Optional.of(homes.value(table, value))));
      }
      moved.values().stream()
          .map(MovedScope::scope)
          .filter(scope -> scope.kind() != ScopeId.Kind.REGION)
          .forEach(scope -> all.add(Optional.of(scope)));
      return all;
    }

    /**
     * The home and the holders of a scope on this side. The empty scope stands for the rule's only
     * region. A scope that has moved has its own home, and any other has that of the next wider
     * scope.
     */
    Place place(Optional<ScopeId> scope) {
      if (!table.placement().locality().isHomed()) {
        return new Place(Optional.empty(), directory.homes(table));
      }
      ScopeId id =
          scope.orElseGet(
              () -> homes.ofRuleHome(table, table.placement().rule().homes().first()).scope());
      Optional<Region> home =
          Optional.ofNullable(moved.get(id.token()))
              .or(() -> homes.find(table, path(id)))
              .map(MovedScope::home);
      return new Place(
          home, home.map(region -> directory.holders(table, region)).orElseGet(TreeSet::new));
    }

    /**
     * A scope together with the wider scopes that contain it. The directory knows a key only by its
     * token, and can't apply the rule to it. So for the scope that the order moves, the order
     * brings the path. For other scopes, only the region that the rule gives to their name is
     * known.
     */
    private ScopePath path(ScopeId scope) {
      if (order instanceof RelocationOrder.OfScope move && move.path().scope().equals(scope)) {
        return move.path();
      }

      return new ScopePath(scope, Optional.empty(), HomeScopes.ruleHome(table, scope));
    }
  }
}
