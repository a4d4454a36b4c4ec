package dev.isochrone.placement;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Records which regions store the rows of tables that have a limited number of copies. Without a
 * record, the copies of a home are in the regions nearest to it. When regions come or go, the
 * nearest regions can be others, which lack the rows. So the holders are recorded before such a
 * change, and only a relocation takes a copy away from a region.
 *
 * <p>For example, a table has two copies, and the rows of eu-west are also in us-east. If eu-north
 * joins, the plan keeps them in us-east, although eu-north is nearer. If us-east then departs,
 * eu-north becomes a <b>learner</b>: it gets the rows, but serves none yet. At the end of the
 * departure it becomes a holder.
 *
 * <p>In this class, the holders of a home don't include the home itself.
 *
 * @param byTable by table id and home. A home without an entry has its copies in the nearest
 *     regions
 */
public record CopyPlan(SortedMap<Integer, SortedMap<Region, Entry>> byTable) {
  public static final CopyPlan NONE = new CopyPlan(new TreeMap<>());

  /**
   * The other regions that get the changes of a home.
   *
   * @param holders have all rows of the home
   * @param learners get the rows during a departure, and serve none yet
   */
  public record Entry(SortedSet<Region> holders, SortedSet<Region> learners) {
    private static final Entry EMPTY = new Entry(new TreeSet<>(), new TreeSet<>());

    public Entry {
      holders = Collections.unmodifiableSortedSet(new TreeSet<>(holders));
      learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
    }
  }

  public CopyPlan {
    SortedMap<Integer, SortedMap<Region, Entry>> copy = new TreeMap<>(byTable);
    copy.replaceAll((table, homes) -> Collections.unmodifiableSortedMap(new TreeMap<>(homes)));
    byTable = Collections.unmodifiableSortedMap(copy);
  }

  /** Forgets all other tables. */
  public CopyPlan retaining(Collection<TableSpec> tables) {
    SortedMap<Integer, SortedMap<Region, Entry>> kept = new TreeMap<>(byTable);
    kept.keySet().retainAll(new SqlTables(tables).byId().keySet());
    return new CopyPlan(kept);
  }

  /** Records the present holders, so that a region that joins displaces none. */
  public static CopyPlan beforeJoin(Directory directory) {
    return forEachTable(directory, table -> withLearners(directory, table, Map.of()));
  }

  /**
   * Adds the learners that the pending departures need.
   *
   * @param preferredHeirs the operator's choice for each departing region
   */
  public static CopyPlan duringDepartures(
      Directory directory, Function<Region, Optional<Region>> preferredHeirs) {
    return forEachTable(
        directory,
        table -> {
          Map<Region, SortedSet<Region>> next = nextHolders(directory, table, preferredHeirs);
          // The rows of a departing home must reach its heir and the heir's next holders. If the
          // rule spreads the rows over several new homes instead, each row goes to the recipients
          // of its own new home, and Recipients decides that row by row.
          if (!Succession.spreads(directory, table)) {
            for (Region home : departingHomes(directory, table)) {
              Region heir = Succession.newHomes(directory, table, home, preferredHeirs).first();
              SortedSet<Region> regions = new TreeSet<>(next.getOrDefault(heir, new TreeSet<>()));
              regions.add(heir);
              next.put(home, regions);
            }
          }
          return withLearners(directory, table, next);
        });
  }

  /** The plan once the pending departures have ended: the learners have become holders. */
  public static CopyPlan afterDepartures(
      Directory directory, Function<Region, Optional<Region>> preferredHeirs) {
    return forEachTable(
        directory,
        table -> {
          SortedMap<Region, Entry> entries = new TreeMap<>();
          nextHolders(directory, table, preferredHeirs)
              .forEach((home, holders) -> entries.put(home, new Entry(holders, new TreeSet<>())));
          return entries;
        });
  }

  /**
   * The other regions that have all rows of a home: the recorded holders, filled up with the
   * nearest regions if they are too few.
   */
  static SortedSet<Region> holders(Directory directory, TableSpec table, Region home) {
    SortedSet<Region> kept = entry(directory, table, home).holders();
    return kept.size() >= table.placement().copies().elsewhere()
        ? kept
        : filled(kept, directory.nearestCandidates(table, home), table);
  }

  /** The home, its holders and its learners. */
  static SortedSet<Region> recipients(Directory directory, TableSpec table, Region home) {
    SortedSet<Region> regions = new TreeSet<>(holders(directory, table, home));
    regions.addAll(entry(directory, table, home).learners());
    regions.add(home);
    return regions;
  }

  /** The other regions that hold a home's rows once the pending departures have ended. */
  public static List<Region> stayingRecipients(Directory directory, TableSpec table, Region home) {
    return recipients(directory, table, home).stream()
        .filter(region -> !region.equals(home) && directory.departure(region).isEmpty())
        .toList();
  }

  private static Entry entry(Directory directory, TableSpec table, Region home) {
    SortedMap<Region, Entry> homes = directory.copyPlan().byTable().get(table.id());
    return homes == null ? Entry.EMPTY : homes.getOrDefault(home, Entry.EMPTY);
  }

  /**
   * Computes the holders of each home after the pending departures. A home will have its own rows
   * and those that it inherits. Each staying region that now gets any of these rows is a holder,
   * even if that makes more than the table's number of copies. If they are too few, the nearest
   * staying regions are added.
   */
  private static Map<Region, SortedSet<Region>> nextHolders(
      Directory directory, TableSpec table, Function<Region, Optional<Region>> preferredHeirs) {
    Map<Region, SortedSet<Region>> next = new TreeMap<>();
    for (Region home : directory.homes(table)) {
      for (Region newHome : Succession.newHomes(directory, table, home, preferredHeirs)) {
        next.computeIfAbsent(newHome, key -> new TreeSet<>())
            .addAll(recipients(directory, table, home));
      }
    }
    next.replaceAll((home, regions) -> {
      List<Region> staying =
          directory.nearestCandidates(table, home).stream()
              .filter(region -> directory.departure(region).isEmpty())
              .toList();
      return filled(regions.stream().filter(staying::contains).toList(), staying, table);
    });
    return next;
  }

  private static List<Region> departingHomes(Directory directory, TableSpec table) {
    return directory.homes(table).stream()
        .filter(home -> directory.departure(home).isPresent())
        .toList();
  }

  /**
   * Records the present holders of each home, and adds these regions to its learners unless they
   * are holders.
   */
  private static SortedMap<Region, Entry> withLearners(
      Directory directory, TableSpec table, Map<Region, SortedSet<Region>> added) {
    SortedMap<Region, Entry> entries = new TreeMap<>();
    for (Region home : directory.homes(table)) {
      SortedSet<Region> holders = holders(directory, table, home);
      SortedSet<Region> learners = new TreeSet<>(entry(directory, table, home).learners());
      learners.addAll(added.getOrDefault(home, Collections.emptySortedSet()));
      learners.removeAll(holders);
      entries.put(home, new Entry(holders, learners));
    }
    return entries;
  }

  /** These regions, and the first candidates up to the table's number of copies. */
  private static SortedSet<Region> filled(
      Collection<Region> kept, List<Region> candidates, TableSpec table) {
    SortedSet<Region> regions = new TreeSet<>(kept);
    for (Region candidate : candidates) {
      if (regions.size() < table.placement().copies().elsewhere()) {
        regions.add(candidate);
      }
    }
    return regions;
  }

  private static CopyPlan forEachTable(
      Directory directory, Function<TableSpec, SortedMap<Region, Entry>> plan) {
    SortedMap<Integer, SortedMap<Region, Entry>> byTable = new TreeMap<>();
    for (TableSpec table : directory.tables().values()) {
      if (!table.placement().copies().isAll()) {
        byTable.put(table.id(), plan.apply(table));
      }
    }
    return new CopyPlan(byTable);
  }
}
