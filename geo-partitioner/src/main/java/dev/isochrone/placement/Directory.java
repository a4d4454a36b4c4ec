package dev.isochrone.placement;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.geography.GreatCircle;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster directory: an immutable version of the cluster's metadata, with its regions, nodes,
 * tables and partition layouts. Servers and clients keep a copy; a refusal tells them when it is
 * outdated.
 *
 * <p>Two families of methods say where rows are. {@code mayHold} asks whether residency
 * <b>allows</b> a region to store rows. {@code holds} asks whether the region <b>does</b> store
 * them, which also depends on the table's number of copies.
 *
 * @param version incremented by every change; at least 1
 * @param cluster the id and name of the cluster
 * @param domains the residency domains: regions that may store certain rows
 * @param overrides rows whose home was moved away from the one that their table's rule gives
 * @param lastTableId the greatest table id ever assigned. A table id up to this one that is not
 *     among the tables was dropped; a greater one is not known here yet.
 * @param joinedLater regions that began without the rows that the others had
 * @param departures regions that leave or have left; those that were removed are not among the
 *     regions
 * @param copyPlan which regions have the copies of tables with a limited number of copies, once
 *     regions have joined or left
 * @param relocation the relocation that is under way
 */
public record Directory(
    long version,
    Cluster cluster,
    SortedMap<Region, RegionEntry> regions,
    SortedMap<TableName, TableSpec> tables,
    SortedMap<DomainName, ResidencyDomain> domains,
    HomeOverrides overrides,
    int lastTableId,
    List<Departure> departures,
    Set<Region> joinedLater,
    CopyPlan copyPlan,
    Optional<Relocation> relocation) {

  /** The id of the cluster, and its name for people. */
  public record Cluster(ClusterId id, String name) {}

  /**
   * A warning: a residency domain has only one region, so the rows bound to it are lost if that
   * region is destroyed.
   *
   * @param tables the tables bound to the domain; may be empty
   */
  public record LoneRegion(DomainName domain, Region region, List<TableName> tables) {
    public LoneRegion {
      tables = List.copyOf(tables);
    }

    /** The warning as text for an operator. */
    @Override
    public String toString() {
      return "residency domain %s has only the region %s: %s no copy in another region, and are lost if this region is destroyed"
          .formatted(
              domain, region, tables.isEmpty() ? "tables bound to it have" : tables + " have");
    }
  }

  public Directory {
    regions = Collections.unmodifiableSortedMap(new TreeMap<>(regions));
    if (!(tables instanceof SharedMap)) { // Servers key those by name, and change them often.
      tables.forEach((name, table) -> checkListedUnderOwnName(name, table.name()));
    }
    tables = SharedMap.copyOf(tables);
    domains = Collections.unmodifiableSortedMap(new TreeMap<>(domains));
    departures = List.copyOf(departures);
    joinedLater = Collections.unmodifiableSortedSet(new TreeSet<>(joinedLater));
    if (version < 1) {
      throw new IllegalArgumentException("directory version " + version);
    }
    regions.forEach((name, entry) -> checkListedUnderOwnName(name, entry.region()));
    domains.forEach((name, domain) -> checkListedUnderOwnName(name, domain.name()));

    if (lastTableId < greatestId(tables)) {
      throw new IllegalArgumentException(
          "a table has a greater id than the last one assigned, " + lastTableId);
    }
    checkDistinct(regions.values().stream().map(RegionEntry::origin), "%s names two regions");
    checkDistinct(
        regions.values().stream().flatMap(region -> region.nodes().keySet().stream()),
        "two nodes are called %s");
    for (ResidencyDomain domain : domains.values()) {
      checkRegionsExist(domain.regions(), regions.keySet(), "residency domain " + domain.name());
    }
    for (TableSpec table : new SqlTables(tables.values()).withDistinctHomes()) {
      checkRegionsExist(table.placement().rule().homes(), regions.keySet(), "" + table.label());
      checkResidency(table, table.placement().rule().homes(), domains);
    }
    for (int id : overrides.byTable().keySet()) {
      TableSpec table = findHomedTable(id, tables);
      Set<Region> homes = overrides.formerHomes(table).keySet();
      checkRegionsExist(homes, regions.keySet(), "a moved home of " + table.label());
      checkResidency(table, homes, domains);
    }
  }

  /** A directory without a relocation. */
  public Directory(
      long version,
      Cluster cluster,
      SortedMap<Region, RegionEntry> regions,
      SortedMap<TableName, TableSpec> tables,
      SortedMap<DomainName, ResidencyDomain> domains,
      HomeOverrides overrides,
      int lastTableId,
      List<Departure> departures,
      Set<Region> joinedLater,
      CopyPlan copyPlan) {
    this(
        version,
        cluster,
        regions,
        tables,
        domains,
        overrides,
        lastTableId,
        departures,
        joinedLater,
        copyPlan,
        Optional.empty());
  }

  /** A directory that no region has joined or left. */
  public Directory(
      long version,
      Cluster cluster,
      SortedMap<Region, RegionEntry> regions,
      SortedMap<TableName, TableSpec> tables,
      SortedMap<DomainName, ResidencyDomain> domains,
      HomeOverrides overrides,
      int lastTableId) {
    this(
        version,
        cluster,
        regions,
        tables,
        domains,
        overrides,
        lastTableId,
        List.of(),
        Set.of(),
        CopyPlan.NONE);
  }

  /** A directory in which no table with the greatest id was dropped. */
  public Directory(
      long version,
      Cluster cluster,
      SortedMap<Region, RegionEntry> regions,
      SortedMap<TableName, TableSpec> tables,
      SortedMap<DomainName, ResidencyDomain> domains,
      HomeOverrides overrides) {
    this(version, cluster, regions, tables, domains, overrides, greatestId(tables));
  }

  /** A directory without moved homes. */
  public Directory(
      long version,
      Cluster cluster,
      SortedMap<Region, RegionEntry> regions,
      SortedMap<TableName, TableSpec> tables,
      SortedMap<DomainName, ResidencyDomain> domains) {
    this(version, cluster, regions, tables, domains, HomeOverrides.NONE);
  }

  /** A directory without residency domains. */
  public Directory(
      long version,
      Cluster cluster,
      SortedMap<Region, RegionEntry> regions,
      SortedMap<TableName, TableSpec> tables) {
    this(version, cluster, regions, tables, Collections.emptySortedMap());
  }

  /**
   * Whether the region may store any rows of the table. It may if the table is bound to no
   * residency domain, or if one of the table's domains has the region.
   */
  public boolean mayHold(TableSpec table, Region region) {
    return table.placement().domains().isEmpty() || domain(table, region).isPresent();
  }

  /**
   * Whether the region may store the table's rows with this home, or pass them on. With
   * <b>residency by home</b>, a table has several domains, and each row stays in the domain of its
   * home. The region and the home must then be in the same domain. For any other table the home
   * does not matter.
   */
  public boolean mayHold(TableSpec table, Region home, Region region) {
    return table.placement().isResidentByHome()
        ? domain(table, region).filter(domain -> domain.regions().contains(home)).isPresent()
        : mayHold(table, region);
  }

  /** The one of the table's residency domains that has the region. */
  public Optional<ResidencyDomain> domain(TableSpec table, Region region) {
    for (DomainName name : table.placement().domains()) {
      ResidencyDomain domain = domains.get(name);
      if (domain != null && domain.regions().contains(region)) {
        return Optional.of(domain);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the region stores a copy of the table's rows with this home. It does if it may, and if
   * it is among the regions chosen for copies. At first these are the regions nearest to the home;
   * ties, and regions without coordinates, are ordered by name. After a change of regions, {@link
   * CopyPlan} names them.
   *
   * @param home the home region of the rows; any region for multi-master tables
   */
  public boolean holds(TableSpec table, Region home, Region region) {
    Copies copies = table.placement().copies();
    if (!mayHold(table, home, region)) {
      return false;
    } else if (copies.isAll() || region.equals(home)) {
      return true;
    }
    return regions.containsKey(home) && CopyPlan.holders(this, table, home).contains(region);
  }

  /** The regions that {@linkplain #holds hold} the table's rows with this home. */
  public SortedSet<Region> holders(TableSpec table, Region home) {
    return new TreeSet<>(
        regions.keySet().stream().filter(each -> holds(table, home, each)).toList());
  }

  /**
   * Whether the region must not keep a row, because it is no holder of the row. A row to which the
   * table's rule gives no home is foreign everywhere if the table has residency by home: the row's
   * domain was lost. In any other table, such a row is foreign only outside of the table's domain.
   */
  public boolean isForeign(TableSpec table, StoredKey key, Region region) {
    return !mayHold(table, region)
        || Succession.home(this, table, key)
            .map(home -> !holds(table, home, region))
            .orElse(table.placement().isResidentByHome());
  }

  /** The relocation in which the table takes part. */
  public Optional<Relocation> relocation(TableSpec table) {
    return relocation.filter(open -> open.covers(table.id()));
  }

  /**
   * Whether a relocation sends a row to the region, because the region is among the row's {@code
   * otherHolders}.
   */
  public boolean relocatesTo(TableSpec table, StoredKey key, Region region) {
    return relocation.filter(Relocation::isSending).isPresent()
        && otherHolders(table, key).contains(region);
  }

  /**
   * The holders of a row in the placement of a relocation that is not in force: before the switch
   * the regions that get the row, and after it the regions that lose the row. Empty if the row is
   * not being relocated.
   *
   * <p>A relocation lists these regions by scope, and the first scope that it has for the row
   * decides: the row's partition key, its home value, the whole table (the empty token), or the
   * region that the rule gives to the row.
   */
  public Set<Region> otherHolders(TableSpec table, StoredKey stored) {
    Map<Bytes, SortedSet<Region>> scopes =
        relocation.map(open -> open.scopes(table.id())).orElse(Map.of());
    if (scopes.isEmpty()) {
      return Set.of();
    }
    Key key = Succession.decode(table, stored);
    return Optional.<Set<Region>>ofNullable(scopes.get(overrides.tokenOfPartitionKey(table, key)))
        .or(() -> overrides.tokenOfHomeValue(table, key).map(scopes::get))
        .or(() -> Optional.ofNullable(scopes.get(Bytes.EMPTY)))
        .or(() ->
            HomeResolver.applyRule(this, table, key)
                .toOptional()
                .map(home -> scopes.get(overrides.tokenOfRuleHome(table, home))))
        .orElse(Set.of());
  }

  /**
   * The other regions that may store the home's rows, the nearest first. If {@code home} is outside
   * the table's domains, it has no rows, so every region inside the domains is a candidate.
   */
  List<Region> nearestCandidates(TableSpec table, Region home) {
    return regions.values().stream()
        .filter(entry -> !entry.region().equals(home) && mayHold(table, entry.region()))
        .filter(entry -> !mayHold(table, home) || mayHold(table, home, entry.region()))
        .sorted(
            Comparator.<RegionEntry>comparingDouble(entry -> distance(home, entry))
                .thenComparing(RegionEntry::region))
        .map(RegionEntry::region)
        .toList();
  }

  /**
   * Whether the region stores a copy of all rows of the table, whatever their home. Either the
   * table is stored whole, without a limit of copies and without residency by home, or the region
   * holds the rows of each possible home.
   */
  public boolean holdsAll(TableSpec table, Region region) {
    return mayHold(table, region)
        && (table.placement().isStoredWhole()
            || homes(table).stream().allMatch(home -> holds(table, home, region)));
  }

  /**
   * Whether the region stores a copy of all rows of its own residency domain. One scan reads no
   * more than these. Unlike {@code holdsAll}, this ignores the homes whose rows the region may not
   * store, because they are in another domain.
   */
  public boolean holdsDomain(TableSpec table, Region region) {
    return mayHold(table, region)
        && (table.placement().copies().isAll()
            || homes(table).stream()
                .allMatch(home -> holds(table, home, region) || !mayHold(table, home, region)));
  }

  /** A measure that grows with the distance; infinite if one of the regions has no coordinates. */
  private double distance(Region home, RegionEntry to) {
    Optional<Coordinates> from = region(home).flatMap(RegionEntry::coordinates);
    return from.isPresent() && to.coordinates().isPresent()
        ? GreatCircle.haversine(from.get(), to.coordinates().get())
        : Double.POSITIVE_INFINITY;
  }

  /**
   * The possible home regions of the table's rows; for a multi-master table, the regions that may
   * write it. These are the regions that the table's rule names, or all regions if it names none,
   * as far as residency allows them. The present homes of moved rows count too.
   */
  public SortedSet<Region> homes(TableSpec table) {
    SortedSet<Region> named = table.placement().rule().homes();
    NavigableSet<Region> homes = new TreeSet<>(named.isEmpty() ? regions.keySet() : named);
    homes.removeIf(region -> !mayHold(table, region));
    // The map leads from each present home of moved rows to their former homes, so its keys are
    // present homes.
    homes.addAll(overrides.formerHomes(table).keySet());
    return Collections.unmodifiableSortedSet(homes);
  }

  /** Warnings about valid but risky settings. */
  public List<LoneRegion> warnings() {
    return domains.values().stream()
        .filter(domain -> domain.regions().size() == 1)
        .map(domain ->
            new LoneRegion(domain.name(), domain.regions().first(), tablesBoundTo(domain)))
        .toList();
  }

  /**
   * The region that serves a caller's requests if any region with the table's rows can serve them.
   * This is the caller's own region if it may store the rows, otherwise the first region by name
   * that may. It also accepts the caller's writes to multi-master rows.
   *
   * @param callerRegion the caller's region; it need not be in this directory
   */
  public Region servingRegion(TableSpec table, Region callerRegion) {
    return regions.containsKey(callerRegion) && mayHold(table, callerRegion)
        ? callerRegion
        : regions.keySet().stream()
            .filter(region -> mayHold(table, region))
            .findFirst()
            .orElseThrow(); // every domain has at least one region, and the directory contains it
  }

  /**
   * The region that serves rows with this home to a caller, in a table that may have fewer copies
   * than regions. It is the region that {@link #servingRegion(TableSpec, Region)} chooses if that
   * has a copy, and otherwise the home.
   */
  public Region servingRegion(TableSpec table, Region home, Region callerRegion) {
    Region servingRegion = servingRegion(table, callerRegion);
    return !table.placement().locality().isHomed() || holds(table, home, servingRegion)
        ? servingRegion
        : home;
  }

  /** Finds a region by name. */
  public Optional<RegionEntry> region(Region region) {
    return Optional.ofNullable(regions.get(region));
  }

  public SqlTables sqlTables() {
    return new SqlTables(tables.values());
  }

  /** Finds a table by name. */
  public Optional<TableSpec> table(TableName name) {
    return Optional.ofNullable(tables.get(name));
  }

  /** Finds a table by id. */
  public Optional<TableSpec> table(int id) {
    return Optional.ofNullable(sqlTables().byId().get(id));
  }

  /** Finds a table by the id that it had before its first load. */
  public Optional<TableSpec> tableByFirstId(int firstId) {
    return tables.values().stream()
        .filter(
            table -> table.firstId() == firstId && !table.isHidden() && table.dropped().isEmpty())
        .findAny();
  }

  /** Whether a table with this id existed and was dropped. Table ids are never reused. */
  public boolean wasDropped(int tableId) {
    return tableId <= lastTableId && table(tableId).isEmpty();
  }

  /** Finds the region whose current incarnation has this origin. */
  public Optional<RegionEntry> origin(Origin origin) {
    return regions.values().stream().filter(entry -> entry.origin().equals(origin)).findAny();
  }

  /** Finds the departure of a region. Called for every request, so it creates no stream. */
  public Optional<Departure> departure(Region region) {
    for (Departure departure : departures) {
      if (departure.region().equals(region)) {
        return Optional.of(departure);
      }
    }
    return Optional.empty();
  }

  /** Finds the departure of the region with this origin. */
  public Optional<Departure> departure(Origin origin) {
    return departures.stream().filter(departure -> departure.origin().equals(origin)).findAny();
  }

  /** The name of the region with this origin, also if it was removed. */
  public Optional<Region> regionName(Origin origin) {
    return origin(origin)
        .map(RegionEntry::region)
        .or(() -> departure(origin).map(Departure::region));
  }

  private static void checkListedUnderOwnName(Object name, Object own) {
    if (!name.equals(own)) {
      throw new IllegalArgumentException(own + " is listed under the name " + name);
    }
  }

  private static int greatestId(SortedMap<TableName, TableSpec> tables) {
    return tables.isEmpty() ? 0 : new SqlTables(tables.values()).byId().lastKey();
  }

  private static void checkDistinct(Stream<?> values, String problem) {
    Set<Object> seen = new HashSet<>();
    for (Object value : values.toList()) {
      if (!seen.add(value)) {
        throw new IllegalArgumentException(String.format(Locale.ROOT, problem, value));
      }
    }
  }

  private static void checkRegionsExist(
      Collection<Region> named, Set<Region> regions, String owner) {
    for (Region region : named) {
      if (!regions.contains(region)) {
        throw new IllegalArgumentException(
            owner + " names the unknown region " + region + "; the regions are " + regions);
      }
    }
  }

  /**
   * Checks that the table's domains exist, don't overlap, and contain these homes. Writes to a home
   * outside the domains could never be accepted.
   */
  private static void checkResidency(
      TableSpec table, Collection<Region> homes, Map<DomainName, ResidencyDomain> domains) {
    Map<Region, DomainName> inside = new TreeMap<>();
    for (DomainName name : table.placement().domains()) {
      ResidencyDomain domain = domains.get(name);
      if (domain == null) {
        throw new IllegalArgumentException(
            "%s is bound to the residency domain %s, which is not known; the domains are %s"
                .formatted(table.label(), name, domains.keySet()));
      }
      for (Region region : domain.regions()) {
        DomainName other = inside.put(region, name);
        if (other != null) {
          throw new IllegalArgumentException(
              "%s: %s is in the domains %s and %s, but a home needs exactly one; name domains that don't overlap, as in by-home:eu,us"
                  .formatted(table.label(), region, other, name));
        }
      }
    }
    for (Region home : homes) {
      if (!inside.isEmpty() && !inside.containsKey(home)) {
        throw new IllegalArgumentException(
            "%s has homes in %s, outside of its domain %s, which is %s"
                .formatted(
                    table.label(),
                    home,
                    table.placement().domains().stream()
                        .map(DomainName::name)
                        .collect(Collectors.joining(" or ")),
                    inside.keySet()));
      }
    }
  }

  private static TableSpec findHomedTable(int id, SortedMap<TableName, TableSpec> tables) {
    String problem = "homes of table %s were moved, but it does not exist or has no home regions";
    return Optional.ofNullable(new SqlTables(tables.values()).byId().get(id))
        .filter(table -> table.placement().locality().isHomed())
        .orElseThrow(() -> new IllegalArgumentException(problem.formatted(id)));
  }

  private List<TableName> tablesBoundTo(ResidencyDomain domain) {
    return tables.values().stream()
        .filter(table -> table.placement().domains().contains(domain.name()))
        .map(TableSpec::name)
        .toList();
  }

  /**
   * Returns the region that serves a table to a caller.
   *
   * @deprecated use {@link #servingRegion(TableSpec, Region)}
   */
  @Deprecated
  public Region taking(TableSpec table, Region callerRegion) {
    return servingRegion(table, callerRegion);
  }

  /**
   * Returns the region that serves rows with this home to a caller.
   *
   * @deprecated use {@link #servingRegion(TableSpec, Region, Region)}
   */
  @Deprecated
  public Region taking(TableSpec table, Region home, Region callerRegion) {
    return servingRegion(table, home, callerRegion);
  }
}
