package dev.isochrone.region.directory;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * All regions that leave the cluster or have left it. Their names are never used again.
 *
 * <p>In a table with a region column, rows can still name a region after its removal. So a removed
 * region has an <b>heir</b> in each such table: the region that is now the home of these rows.
 */
public record DepartureRecords(SortedMap<Region, DepartureRecord> byRegion) {
  public static final DepartureRecords NONE = new DepartureRecords(new TreeMap<>());

  public DepartureRecords {
    byRegion = Collections.unmodifiableSortedMap(new TreeMap<>(byRegion));
  }

  /** All departures, ascending by region. */
  public List<Departure> all() {
    return byRegion.values().stream().map(DepartureRecord::departure).toList();
  }

  /** The departures that have not ended, ascending by region. */
  public List<Departure> pending() {
    return all().stream().filter(Departure::isPending).toList();
  }

  /** Whether the region has begun to depart. */
  public boolean contains(Region region) {
    return byRegion.containsKey(region);
  }

  /** Whether the region's departure has reached this stage or a later one. */
  public boolean hasReached(Region region, Departure.Stage stage) {
    DepartureRecord known = byRegion.get(region);
    return known != null && known.departure().stage().compareTo(stage) >= 0;
  }

  /** Whether the region's departure has ended. */
  public boolean isRemoved(Region region) {
    return hasReached(region, Departure.Stage.REMOVED);
  }

  /** The heir that the operator chose for a pending departure. */
  public Optional<Region> preferredHeir(Region region) {
    return Optional.ofNullable(byRegion.get(region)).flatMap(DepartureRecord::preferredHeir);
  }

  /** Adds or replaces the record of a departure. The new record has no heirs. */
  public DepartureRecords with(Departure departure, Optional<Region> preferredHeir) {
    SortedMap<Region, DepartureRecord> next = new TreeMap<>(byRegion);
    next.put(departure.region(), new DepartureRecord(departure, preferredHeir, new TreeMap<>()));
    return new DepartureRecords(next);
  }

  /**
   * Records the heir of a removed region's rows in a table. The heir also gets the rows that this
   * region had inherited from regions that were removed earlier.
   */
  public DepartureRecords withHeir(int table, Region region, Region heir) {
    return map(each ->
        each.departure().region().equals(region) || region.equals(each.heirs().get(table))
            ? each.withHeirs(heirs -> heirs.put(table, heir))
            : each);
  }

  /** Gives a new table the heirs that another one has. */
  public DepartureRecords withHeirsOf(int table, int newTable) {
    return map(
        each -> each.withHeirs(heirs -> heirs.computeIfAbsent(newTable, id -> heirs.get(table))));
  }

  /** Forgets the entries of a table that name one of these regions as the heir. */
  public DepartureRecords withoutHeirs(int table, Set<Region> regions) {
    return map(each -> each.withHeirs(heirs -> regions.forEach(heir -> heirs.remove(table, heir))));
  }

  /** Keeps only the heirs in these tables. */
  public DepartureRecords retaining(Collection<TableSpec> tables) {
    Set<Integer> ids = new SqlTables(tables).byId().keySet();
    return map(each -> each.withHeirs(heirs -> heirs.keySet().retainAll(ids)));
  }

  /** For each removed region, the home of a table's rows whose region column names it. */
  public SortedMap<Region, Region> heirs(TableSpec table) {
    SortedMap<Region, Region> heirs = new TreeMap<>();
    byRegion.forEach((region, each) ->
        Optional.ofNullable(each.heirs().get(table.id()))
            .ifPresent(heir -> heirs.put(region, heir)));
    return heirs;
  }

  private DepartureRecords map(UnaryOperator<DepartureRecord> change) {
    SortedMap<Region, DepartureRecord> next = new TreeMap<>(byRegion);
    next.replaceAll((region, each) -> change.apply(each));
    return new DepartureRecords(next);
  }
}
