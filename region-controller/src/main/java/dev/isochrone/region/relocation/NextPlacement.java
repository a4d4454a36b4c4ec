package dev.isochrone.region.relocation;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Computes the directory as it will be once a relocation has switched to the new placement. An
 * <b>order</b> changes a table's rule or number of copies, moves some of its rows, or changes the
 * regions of a residency domain. Pure functions.
 *
 * <p>A <b>scope</b> is a set of rows that move together: a key, a value of the home column, or all
 * rows that the rule gives to one region. Rows that get another home become a moved scope, even if
 * the new rule names that home. For example, an order that maps NL to us-east changes the rule, and
 * also records the value NL as moved. Only a moved scope lists the former homes whose last writes
 * the new home must wait for.
 *
 * @param time for the history of homes
 */
record NextPlacement(GlobalDirectoryState state, Instant time) {
  /**
   * The tables that the order concerns. If it names a table, that is the first, followed by its
   * <b>companions</b>, which move with it: for example its indexes and sequences.
   */
  List<TableSpec> tables(RelocationOrder order) throws RefusedException {
    if (order instanceof RelocationOrder.OfDomain change) {
      DomainName name = change.domain().name();
      require(
          state.domains().containsKey(name),
          "there is no domain " + name + "; the domains are " + state.domains().keySet());
      return state.tables().values().stream()
          .filter(table -> table.placement().domains().contains(name))
          .toList();
    }
    TableName name =
        order instanceof RelocationOrder.OfScope move
            ? move.table()
            : ((RelocationOrder.OfTable) order).table();
    TableSpec table = state.tables().get(name);
    if (table == null
        || (order instanceof RelocationOrder.OfScope move && move.tableId() != table.id())) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table " + name).asException();
    }
    return new Companions(state, table).all(order);
  }

  /** The validated directory after the order; throws if the order is refused. */
  GlobalDirectoryState of(RelocationOrder order) throws RefusedException {
    List<TableSpec> tables = tables(order);
    try {
      GlobalDirectoryState next;
      if (order instanceof RelocationOrder.OfDomain change) {
        next = withDomain(change.domain(), tables);
      } else if (order instanceof RelocationOrder.OfScope move) {
        next = withMoved(state, moveAll(tables, move));
      } else {
        next = state;
        for (TableSpec table : tables) {
          next =
              withTable(next, table, partOf((RelocationOrder.OfTable) order, tables.get(0), table));
        }
      }
      // The order may not raise the number of moved keys and values above the limit. If the cluster
      // is above it already, an order that adds none still passes.
      require(
          next.homes().countKeysAndValues()
              <= Math.max(DirectoryLimits.of(state).scopes(), state.homes().countKeysAndValues()),
          "a cluster has at most " + DirectoryLimits.of(state).scopes() + " moved keys and values");
      return state.validated(next).outcome().orThrow();
    } catch (IllegalArgumentException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage())).asException();
    }
  }

  /**
   * The part of an order that applies to a companion, a table that moves with the named one. It
   * takes the new homes of values if it has the same rule, the new single home if it is pinned too,
   * and the number of copies if the named table owns it.
   */
  private RelocationOrder.OfTable partOf(
      RelocationOrder.OfTable order, TableSpec named, TableSpec table) {
    return table.equals(named)
        ? order
        : new RelocationOrder.OfTable(
            table.name(),
            scopes().haveSameRule(named, table) ? order.homes() : new TreeMap<>(),
            order.pinned().filter(any -> table.placement().rule() instanceof HomeRule.Pinned),
            order.copies().filter(any -> table.attributes().links().isOwnedBy(named.name())),
            order.mayLeaveDomain());
  }

  private List<MovedScope> moveAll(List<TableSpec> tables, RelocationOrder.OfScope order)
      throws RefusedException {
    List<MovedScope> moved = new ArrayList<>();
    move(tables.get(0), order.path(), order.to()).ifPresent(moved::add);
    for (TableSpec table : tables.subList(1, tables.size())) {
      Optional<ScopePath> path = scopes().translate(order.path().scope(), tables.get(0), table);
      if (path.isPresent()) {
        move(table, path.get(), order.to()).ifPresent(moved::add);
      }
    }
    return moved;
  }

  /** Applies an order to one table: new homes for values, a new single home, and the copies. */
  private GlobalDirectoryState withTable(
      GlobalDirectoryState before, TableSpec table, RelocationOrder.OfTable order)
      throws RefusedException {
    HomeRule rule = table.placement().rule();
    List<MovedScope> moved = new ArrayList<>();
    Set<Bytes> obsolete = new HashSet<>();
    if (!order.homes().isEmpty()) {
      require(
          rule instanceof HomeRule.ByValue,
          table.label() + " has no rule by value; move its rows with 'isochrone home move'");
      HomeRule.ByValue byValue = (HomeRule.ByValue) rule;
      SortedMap<String, Region> homes = new TreeMap<>(byValue.regions());
      homes.putAll(order.homes());
      for (var each : order.homes().entrySet()) {
        Optional<Region> old = Optional.ofNullable(byValue.regions().get(each.getKey()));
        ScopePath path = new ScopePath(scopes().value(table, each.getKey()), Optional.empty(), old);
        // A value becomes a moved scope if its present home differs from the new one, or if the
        // rule names another region for it from now on. In the second case the rows may be in that
        // region already. They get a scope all the same, so that they keep their epoch.
        scopes()
            .find(table, path)
            .filter(present ->
                !present.home().equals(each.getValue())
                    || !old.equals(Optional.of(each.getValue())))
            .ifPresent(present -> moved.add(moved(present, path.scope(), each.getValue())));
      }
      rule = new HomeRule.ByValue(byValue.column(), homes);
    }
    if (order.pinned().isPresent()) {
      require(
          rule instanceof HomeRule.Pinned,
          table.label() + " has several homes; move its rows with 'isochrone home move'");
      Region to = order.pinned().get();
      MovedScope present = scopes().ofRuleHome(table, rule.homes().first());
      // The scope of a pinned table belongs to the region that its rule names. So if the rows move,
      // or the rule names another region from now on, the scope of the new region replaces the old
      // one.
      if (!present.home().equals(to) || !rule.homes().contains(to)) {
        obsolete.add(present.scope().token());
        moved.add(moved(present, scopes().ofRuleHome(table, to).scope(), to));
      }
      rule = new HomeRule.Pinned(to);
    }
    Copies copies = order.copies().orElse(table.placement().copies());
    TableSpec changed = table.with(table.placement().withRule(rule).with(copies));
    return withMoved(
        before.copy(next -> {
          next.tables.put(table.name(), changed);
          next.homes = next.homes.without(table.name(), obsolete);
          if (!copies.equals(table.placement().copies())) {
            planAgain(List.of(table), next);
          }
        }),
        moved);
  }

  /**
   * Gives a domain other regions. In a table with a rule by region column, rows can name a region
   * that leaves the domain. Those rows must have moved elsewhere before. The rule no longer covers
   * that region, so their scope becomes a moved value, which keeps their home.
   */
  private GlobalDirectoryState withDomain(ResidencyDomain domain, List<TableSpec> tables)
      throws RefusedException {
    Set<Region> members = Objects.requireNonNull(state.domains().get(domain.name())).regions();
    GlobalDirectoryState changed =
        state.copy(next -> {
          next.domains.put(domain.name(), domain);
          if (!members.equals(domain.regions())) {
            planAgain(tables, next);
          }
        });
    for (Region leaving : Sets.difference(members, domain.regions())) {
      for (TableSpec table : tables) {
        if (table.placement().rule() instanceof HomeRule.ByRegionColumn) {
          changed = withValue(changed, table, leaving);
        }
      }
    }
    return changed;
  }

  /**
   * Turns the moved scope of all rows that name the leaving region into a moved value with the same
   * home. Refuses if those rows still have their home in that region.
   */
  private GlobalDirectoryState withValue(
      GlobalDirectoryState changed, TableSpec table, Region leaving) throws RefusedException {
    ScopeId value = scopes().value(table, leaving.name());
    MovedScope present =
        scopes()
            .find(table, new ScopePath(value, Optional.empty(), Optional.of(leaving)))
            .orElseThrow();
    require(
        !present.home().equals(leaving),
        "%s is the home of rows of %s; first run: isochrone home move %2$s %1$s --to REGION"
            .formatted(leaving, table.name()));
    Bytes ofRegion = scopes().ofRuleHome(table, leaving).scope().token();
    return changed.copy(next ->
        next.homes =
            next.homes.without(table.name(), Set.of(ofRegion)).with(List.of(present.as(value))));
  }

  /**
   * Returns the scope after its move to a region; empty if the rows have their home there already.
   */
  private Optional<MovedScope> move(TableSpec table, ScopePath path, Region to)
      throws RefusedException {
    MovedScope present =
        scopes()
            .find(table, path)
            .orElseThrow(() ->
                Refusal.of(
                        RefusalCode.NO_HOME,
                        "the rule of " + table.label() + " gives these rows no home")
                    .asException());
    // With residency by home, the scope of all rows of a region may move only within its domain. If
    // another region of the domain is removed later, that region's rows can join this scope, and
    // then take its home. If that home were in another domain, they would cross the border without
    // a relocation.
    require(
        path.scope().kind() != ScopeId.Kind.REGION
            || !table.placement().isResidentByHome()
            || state.directory().mayHold(table, present.home(), to),
        "only values and keys can leave their domain; name those, or see 'isochrone table relocate'");
    return present.home().equals(to)
        ? Optional.empty()
        : Optional.of(moved(scopes().locate(present, path), path.scope(), to));
  }

  private MovedScope moved(MovedScope present, ScopeId scope, Region to) {
    return present.movedTo(
        scope, to, state.homes().versions().next().current(), MoveReason.OPERATOR, time, List.of());
  }

  /**
   * Adds the scopes at the next home version, each with an entry in the history of homes. The entry
   * names the regions that lose the rows by this move, or else the home itself.
   */
  private GlobalDirectoryState withMoved(GlobalDirectoryState changed, List<MovedScope> moved) {
    if (moved.isEmpty()) {
      return changed;
    }
    HomeVersions versions = state.homes().versions().next();
    MovedHomes homes = changed.homes();
    for (MovedScope each : moved) {
      List<Region> from =
          List.copyOf(Maps.filterValues(each.former(), lostAt -> lostAt == each.epoch()).keySet());
      Optional<HomeChange.Rows> rows = Optional.of(new HomeChange.Rows(each.table(), each.scope()));
      homes =
          homes.with(
              versions,
              List.of(each),
              new HomeChange(
                  each.epoch(),
                  "relocation-" + each.epoch(),
                  time,
                  MoveReason.OPERATOR,
                  rows,
                  from.isEmpty() ? List.of(each.home()) : from,
                  List.of(each.home())));
    }
    MovedHomes all = homes;
    return changed.copy(next -> next.homes = all);
  }

  /**
   * Forgets the recorded holders of these tables, so that their copies go to the nearest regions.
   */
  private static void planAgain(List<TableSpec> tables, GlobalDraft next) {
    Set<Integer> ids = tables.stream().map(TableSpec::id).collect(Collectors.toSet());
    next.copyPlan = new CopyPlan(Maps.filterKeys(next.copyPlan.byTable(), id -> !ids.contains(id)));
  }

  private HomeScopes scopes() {
    return new HomeScopes(state);
  }

  private static void require(boolean condition, String otherwise) throws RefusedException {
    if (!condition) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, otherwise).asException();
    }
  }
}
