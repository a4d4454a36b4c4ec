package dev.isochrone.region.directory;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the present home of rows in a global directory whose cluster has been created. Pure
 * functions.
 *
 * <p>A table's <b>home rule</b> gives each row a home, for example NL and DE to eu-west. Moves
 * override the rule for a <b>scope</b>, which is one partition key, one value of the home column
 * (NL), or all rows that the rule gives to one region (eu-west). The narrowest moved scope that
 * contains a row decides its home. A {@link MovedScope} describes the home of a scope, here also of
 * one that has never moved. A {@code ScopePath} is a scope together with the wider scopes that
 * contain it.
 *
 * <p>The directory names a scope by its <b>token</b>, a keyed hash that depends on the table's id.
 * Regions, and the values of a rule by value or by region column, also have a name. Keys have none,
 * so their tokens can't be computed for another table.
 */
public record HomeScopes(GlobalDirectoryState state) {
  /** The epoch of rows at the home that their rule gives. */
  private static final int FIRST_EPOCH = 1;

  /** The epoch of rows whose region column names a removed region. */
  private static final int INHERITED_EPOCH = 2;

  private static final Function<HomeScopes, HomeOverrides> OVERRIDES =
      LastResult.dependingOn(HomeScopes::inputsOfOverrides, HomeScopes::listOverrides);

  /**
   * The table's moved scopes by their tokens. If the table's region column can name a region that
   * was removed, that value counts as moved to the region's heir.
   */
  public SortedMap<Bytes, MovedScope> moved(TableSpec table) {
    SortedMap<Bytes, MovedScope> moved = new TreeMap<>(state.homes().of(table.name()));
    state
        .departures()
        .heirs(table)
        .forEach((removed, heir) -> {
          ScopeId value = value(table, removed.name());
          moved.putIfAbsent(value.token(), unmoved(table, value, heir, INHERITED_EPOCH));
        });
    return moved;
  }

  /**
   * The narrowest scope that gives these rows their home: their own, that of their home value, or
   * that of the region which the rule names. Empty if the rule gives them no home.
   */
  public Optional<MovedScope> find(TableSpec table, ScopePath path) {
    SortedMap<Bytes, MovedScope> moved = moved(table);
    return Optional.ofNullable(moved.get(path.scope().token()))
        .or(() -> path.value().map(token -> moved.get(token)))
        .or(() ->
            path.ruleHome()
                .filter(region -> ruleHomes(table).contains(region))
                .map(region -> ofRuleHome(table, region)));
  }

  /**
   * Notes the token of a moved key's home value in its scope, if the format level allows it. Scans
   * for other values can then leave the key out.
   */
  public MovedScope locate(MovedScope moved, ScopePath path) {
    return FormatFeature.VALUES_OF_MOVED_KEYS.isOn(state.formatLevel())
        ? moved.withValue(path.value())
        : moved;
  }

  /**
   * For each home value that a table's rule can have, maps its token in that table to its token in
   * another table with the same rule.
   */
  public Map<Bytes, Bytes> translateValues(TableSpec from, TableSpec to) {
    Stream<String> values =
        from.placement().rule() instanceof HomeRule.ByValue rule
            ? rule.regions().keySet().stream()
            : Stream.concat(
                    state.regions().keySet().stream(),
                    state.departures().byRegion().keySet().stream())
                .distinct()
                .map(Region::name);
    return values.collect(
        Collectors.toMap(name -> value(from, name).token(), name -> value(to, name).token()));
  }

  /** The table's scopes whose home is this region, moved or not. */
  public List<MovedScope> homedIn(TableSpec table, Region region) {
    SortedMap<Bytes, MovedScope> scopes = moved(table);
    if (table.placement().locality().isHomed() && ruleHomes(table).contains(region)) {
      MovedScope own = ofRuleHome(table, region);
      scopes.put(own.scope().token(), own);
    }
    return scopes.values().stream().filter(each -> each.home().equals(region)).toList();
  }

  /**
   * The tables that move with a table: its indexes, its sequences, and the state of a materialized
   * view. There are none while the format level does not let them move.
   */
  public List<TableSpec> ownedBy(TableSpec table) {
    return state.sqlTables().linkedTo(table.name()).stream()
        .filter(each -> each.attributes().links().isOwnedBy(table.name()))
        .filter(any -> FormatFeature.OWNED_TABLES_MOVE.isOn(state.formatLevel()))
        .toList();
  }

  /**
   * Whether two tables have the same home rule, apart from the name of its column. Two rules by
   * region column always count as the same. Two rules by value do if they give the same values to
   * the same regions.
   *
   * <p>There is one exception. If the second table is an index, and its rule by value differs from
   * the first table's in the column, that rule must be exactly the rule of the index's owner. The
   * first table stands in for an owner that the directory lacks.
   */
  public boolean haveSameRule(TableSpec first, TableSpec second) {
    HomeRule rule = first.placement().rule();
    HomeRule other = second.placement().rule();
    if (rule instanceof HomeRule.ByValue left
        && other instanceof HomeRule.ByValue right
        && !left.equals(right)) {
      return left.regions().equals(right.regions())
          && (second.attributes().links().kind() != Links.Kind.INDEX
              || other.equals(
                  state.tables().getOrDefault(second.visibleName(), first).placement().rule()));
    }
    return rule.equals(other)
        || (rule instanceof HomeRule.ByRegionColumn && other instanceof HomeRule.ByRegionColumn);
  }

  /**
   * The scope with the same name in another table. Empty if the tables' rules differ, or if the
   * scope has no name, so that its token in the other table is unknown.
   */
  public Optional<ScopePath> translate(ScopeId scope, TableSpec from, TableSpec to) {
    return scope
        .name()
        .filter(any -> haveSameRule(from, to))
        .map(name ->
            scope.kind() == ScopeId.Kind.REGION
                ? ofRuleHome(to, new Region(name)).scope()
                : value(to, name))
        .map(same -> new ScopePath(same, Optional.empty(), ruleHome(to, same)));
  }

  public boolean isTransactional(MovedScope scope) {
    return Objects.requireNonNull(state.tables().get(scope.table())).attributes().isTransactional();
  }

  /**
   * Whether the rule alone might place the rows of a moved scope outside their present residency
   * domain, as it would if the move were forgotten. For a scope with a name, the rule's region is
   * known. The directory can't tell where the rule places a single key, so it checks all former
   * homes of the key instead. Regions that have left the cluster don't count.
   *
   * <p>{@code mayHold(table, a, b)} asks whether region b may store the rows whose home is a.
   */
  public boolean mayBeOutsideRule(TableSpec table, MovedScope moved) {
    Directory directory = state.directory();
    return ruleHome(table, moved.scope()).map(Set::of).orElse(moved.former().keySet()).stream()
        .filter(home -> directory.region(home).isPresent())
        .anyMatch(home -> !directory.mayHold(table, moved.home(), home));
  }

  /** The region that the rule names for a scope; empty if the scope has only a token. */
  public static Optional<Region> ruleHome(TableSpec table, ScopeId scope) {
    return scope.kind() == ScopeId.Kind.VALUE
            && table.placement().rule() instanceof HomeRule.ByValue byValue
        ? scope.name().map(value -> byValue.regions().get(value))
        : scope.name().map(Region::new);
  }

  /**
   * The regions to which the table's rule gives rows. A rule by region column lists none, because
   * each row names its own. Then these are all regions that have published their nodes and
   * partitions. If the table has residency domains, only the regions within them count.
   */
  public SortedSet<Region> ruleHomes(TableSpec table) {
    SortedSet<Region> homes = new TreeSet<>(table.placement().rule().homes());
    if (table.placement().rule() instanceof HomeRule.ByRegionColumn) {
      state.regions().values().stream()
          .filter(region -> region.published().isPresent())
          .forEach(region -> homes.add(region.spec().region()));
      Set<DomainName> domains = table.placement().domains();
      homes.removeIf(home ->
          !domains.isEmpty()
              && domains.stream()
                  .map(name -> state.domains().get(name))
                  .noneMatch(domain -> domain != null && domain.regions().contains(home)));
    }
    return homes;
  }

  /**
   * The scope of all rows that the rule gives to a region, with their present home. They have epoch
   * 1 if they never moved.
   */
  public MovedScope ofRuleHome(TableSpec table, Region region) {
    Bytes token = tokens().tokenOfRuleHome(table, region);
    ScopeId scope = new ScopeId(ScopeId.Kind.REGION, token, Optional.of(region.name()));
    return state
        .homes()
        .of(table.name())
        .getOrDefault(token, unmoved(table, scope, region, FIRST_EPOCH));
  }

  /** The scope of the rows with this value in the table's home column. */
  public ScopeId value(TableSpec table, String value) {
    return new ScopeId(
        ScopeId.Kind.VALUE,
        tokens().tokenOfValue(table, new KeyPart.Text(value)),
        Optional.of(value));
  }

  /** The moved homes as nodes and clients get them. */
  HomeOverrides overrides() {
    HomeOverrides moved = OVERRIDES.apply(this);
    HomeVersions versions = state.homes().versions().with(state.leases());
    return (moved.byTable().isEmpty() && versions.equals(HomeVersions.NONE))
        ? HomeOverrides.NONE
        : new HomeOverrides(moved.secret(), moved.byTable(), versions);
  }

  /** All that {@code listOverrides} depends on. Its last result is reused while this is equal. */
  private List<?> inputsOfOverrides() {
    return List.of(
        state.cluster(),
        state.homes().byTable(),
        state.departures(),
        tablesWithMovedHomes().stream()
            .map(table -> List.of(table.id(), table.name(), table.placement()))
            .toList());
  }

  private HomeOverrides listOverrides() {
    SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> byTable = new TreeMap<>();
    for (TableSpec table : tablesWithMovedHomes()) {
      for (MovedScope moved : moved(table).values()) {
        SortedMap<Bytes, HomeOverrides.MovedHome> homes =
            byTable.computeIfAbsent(table.id(), id -> new TreeMap<>());
        HomeOverrides.MovedHome home =
            new HomeOverrides.MovedHome(moved.home(), moved.epoch(), moved.former(), moved.value());
        homes.put(moved.scope().token(), home);
        // Clients of the first release know only the tokens of keys and values. So a moved region
        // is also listed under each of its values. A value that has moved by itself is the narrower
        // scope, and keeps its own entry: put overwrites, and putIfAbsent does not.
        valuesIn(table, moved.scope())
            .forEach(value -> homes.putIfAbsent(value(table, value).token(), home));
      }
    }
    return new HomeOverrides(tokens().secret(), byTable);
  }

  private List<TableSpec> tablesWithMovedHomes() {
    Map<Integer, TableSpec> byId = state.sqlTables().byId();
    return Stream.concat(
            state.homes().byTable().keySet().stream().map(name -> state.tables().get(name)),
            state.departures().byRegion().values().stream()
                .flatMap(departure -> departure.heirs().keySet().stream())
                .map(byId::get))
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  /** The values that the rule gives to the region of this scope, if they can be listed. */
  private static List<String> valuesIn(TableSpec table, ScopeId scope) {
    HomeRule rule = table.placement().rule();
    if (scope.kind() != ScopeId.Kind.REGION) {
      return List.of();
    }
    String region = scope.name().orElseThrow();
    if (rule instanceof HomeRule.ByValue byValue) {
      return byValue.regions().entrySet().stream()
          .filter(each -> each.getValue().name().equals(region))
          .map(Map.Entry::getKey)
          .toList();
    }
    return rule instanceof HomeRule.ByRegionColumn ? List.of(region) : List.of();
  }

  /** Overrides without any moves, which serve only to compute this cluster's tokens. */
  private HomeOverrides tokens() {
    return HomeOverrides.of(state.cluster().orElseThrow().id());
  }

  /** A scope that no move has recorded. It has no former homes, and no time. */
  private static MovedScope unmoved(TableSpec table, ScopeId scope, Region home, int epoch) {
    return new MovedScope(
        table.name(),
        scope,
        home,
        epoch,
        Collections.emptySortedMap(),
        MoveReason.REMOVAL,
        Optional.empty(),
        List.of());
  }
}
