package dev.isochrone.region.departures;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Succession;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.directory.MovedHomes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the home rules and moved homes that the tables have once departing regions are removed.
 * Pure functions.
 *
 * <p>A table's <b>home rule</b> gives each row a home, for example NL to eu-west and US to us-east.
 * A <b>scope</b> is a set of rows that moves together: one key, one value of the home column, or
 * all rows that the rule gives to one region. A {@link MovedScope} overrides the rule for a scope,
 * and is found by its <b>token</b>, a hash of the scope.
 *
 * <p>A rule can't name a removed region. So if eu-west is removed, the rule gives NL to a
 * replacement, here us-east, and those rows join the scope of us-east. Rules by hash and by
 * location spread the rows over all their other regions instead.
 *
 * <p>The rows of eu-west may have been moved before, and so have a moved scope of their own, called
 * an orphan here. Then the scope that they join moves once more, to the home that it already has.
 * So no row's home epoch falls, and the region that had the rows hands them over as after any move.
 */
public final class HomeSuccession {
  private final GlobalDirectoryState state;
  private final Directory directory;
  private final HomeScopes scopes;

  /** The regions that are removed. */
  private final List<Region> ending;

  /** The next home version, which becomes the home epoch of each scope that moves. */
  private final int version;

  /**
   * Plans the end of departures.
   *
   * @param state still has the regions
   */
  HomeSuccession(GlobalDirectoryState state, List<Departure> ending) {
    this.state = state;
    this.directory = state.directory();
    this.scopes = new HomeScopes(state);
    this.ending = ending.stream().map(Departure::region).toList();
    this.version = state.homes().versions().next().current();
  }

  /** Plans the end of the pending departures. */
  public static HomeSuccession ofPending(GlobalDirectoryState state) {
    return new HomeSuccession(state, state.departures().pending());
  }

  /**
   * The regions that get rows of a table from a departing region. That covers the rows whose home
   * it is now, and those that the table's rule gives it:
   *
   * <ul>
   *   <li>If the rule names the region, its rows join the scopes of the {@code receivers}, and so
   *       go to the present homes of those scopes.
   *   <li>A rule by region column gives it rows without naming it. These keep their present home,
   *       or go to the heir if that home departs.
   *   <li>The other scopes that were moved to the region go to its heir.
   * </ul>
   */
  public List<Region> newHomes(TableSpec table, Region region) {
    if (!table.placement().locality().isHomed()) {
      return List.of();
    }
    SortedSet<Region> homes = new TreeSet<>();
    MovedScope own = scopes.ofRuleHome(table, region);
    if (table.placement().rule().homes().contains(region)) {
      receivers(table, region).forEach(receiver -> homes.add(replacement(table, receiver)));
    } else if (scopes.ruleHomes(table).contains(region)) {
      homes.add(replacement(table, region));
    }
    if (scopes.homedIn(table, region).stream().anyMatch(other -> !other.equals(own))) {
      homes.add(heir(table, region));
    }
    return List.copyOf(homes);
  }

  /**
   * Corrects a plan of copies for the tables whose moved homes send rows elsewhere. Such a plan
   * records, for each home of a table with a limited number of copies, the <b>holders</b> that have
   * its rows, and the <b>learners</b> that get them during a departure. The plan expects the rows
   * of a removed region at its heir, or where the rule spreads them. In a corrected table, every
   * region that has any rows gets all rows, as far as residency allows.
   *
   * @param hasEnded whether the departures have ended, so that those regions have got the rows, and
   *     are holders instead of learners
   */
  CopyPlan correct(CopyPlan plan, boolean hasEnded) {
    SortedMap<Integer, SortedMap<Region, CopyPlan.Entry>> byTable = new TreeMap<>(plan.byTable());
    for (TableSpec table : state.tables().values()) {
      SortedMap<Region, CopyPlan.Entry> entries = byTable.get(table.id());
      if (entries != null && isDiverted(table)) {
        byTable.put(table.id(), pooled(table, entries, hasEnded));
      }
    }
    return new CopyPlan(byTable);
  }

  /**
   * Whether moved homes may send the rows of a removed region to another home than the rewritten
   * rule names. That needs a table with moved scopes, whose rule names a removed region. If the
   * rule spreads the rows, any receiver may have moved, so the answer is yes. Otherwise the rows
   * join the scope of the replacement, and are diverted if that scope has itself moved to another
   * region.
   */
  private boolean isDiverted(TableSpec table) {
    HomeRule rule = table.placement().rule();
    return !state.homes().of(table.name()).isEmpty()
        && ending.stream()
            .filter(region -> rule.homes().contains(region))
            .map(region -> replacement(table, region))
            .anyMatch(
                next -> Succession.isSpreading(rule) || !replacement(table, next).equals(next));
  }

  /**
   * A table's entries in the plan of copies, changed so that each home sends its rows to all
   * remaining regions that the entries name, and to the heirs, as far as residency allows.
   *
   * <p>During the departure, each home keeps its holders, and the rest of those regions are its
   * learners. Afterwards, each of those regions has an entry, with all the others as its holders
   * and no learners.
   */
  private SortedMap<Region, CopyPlan.Entry> pooled(
      TableSpec table, SortedMap<Region, CopyPlan.Entry> entries, boolean hasEnded) {
    SortedSet<Region> all = new TreeSet<>(entries.keySet());
    for (CopyPlan.Entry entry : entries.values()) {
      all.addAll(entry.holders());
      all.addAll(entry.learners());
    }
    ending.forEach(region -> all.add(heir(table, region)));
    all.removeAll(ending);
    SortedMap<Region, CopyPlan.Entry> pooled = new TreeMap<>();
    for (Region home : hasEnded ? all : entries.keySet()) {
      SortedSet<Region> others = new TreeSet<>(all);
      others.removeIf(other -> other.equals(home) || !directory.mayHold(table, home, other));
      SortedSet<Region> holders =
          hasEnded ? new TreeSet<>(others) : Objects.requireNonNull(entries.get(home)).holders();
      others.removeAll(holders);
      pooled.put(home, new CopyPlan.Entry(holders, others));
    }
    return pooled;
  }

  Region heir(TableSpec table, Region region) {
    return Succession.heir(directory, table, region, state.departures().preferredHeir(region))
        .orElseThrow();
  }

  /** The table with a rule that names no removed region. */
  TableSpec rewrite(TableSpec table) {
    TableSpec next = table;
    for (Region region : ending) {
      if (table.placement().rule().homes().contains(region)) {
        next = Succession.without(next, region, replacement(table, region));
      }
    }
    return next;
  }

  /** The moved homes of all tables afterwards. The home version rises only if a scope moves. */
  MovedHomes homes() {
    List<MovedScope> all = new ArrayList<>();
    state.tables().values().forEach(table -> all.addAll(moved(table).values()));
    MovedHomes rest = state.homes().withoutFailovers(ending);
    boolean hasMoved = all.stream().anyMatch(moved -> moved.epoch() == version);
    return MovedHomes.of(hasMoved ? rest.versions().next() : rest.versions(), all, rest.history());
  }

  /**
   * The table's moved scopes afterwards, by their tokens. It first dissolves the orphan of each
   * removed region, if there is one, and then takes the removed regions out of all scopes.
   */
  private SortedMap<Bytes, MovedScope> moved(TableSpec table) {
    SortedMap<Bytes, MovedScope> moved = new TreeMap<>(state.homes().of(table.name()));
    for (Region region : ending) {
      MovedScope orphan = moved.remove(scopes.ofRuleHome(table, region).scope().token());
      if (orphan == null) {
        continue;
      } else if (table.placement().rule() instanceof HomeRule.ByRegionColumn) {
        // The rows still name the removed region in their column, so they keep their home as a
        // moved value.
        ScopeId value = scopes.value(table, region.name());
        moved.putIfAbsent(value.token(), orphan.as(value));
        continue;
      }
      for (Region receiver : receivers(table, region)) {
        MovedScope own = scopes.ofRuleHome(table, receiver);
        Bytes token = own.scope().token();
        moved.put(token, joined(moved.getOrDefault(token, own), orphan));
      }
    }
    moved.replaceAll((token, each) -> withoutEnding(table, each));
    return moved;
  }

  /** The regions to which the rewritten rule gives the rows of a removed one. */
  private Set<Region> receivers(TableSpec table, Region region) {
    return Succession.isSpreading(table.placement().rule())
        ? rewrite(table).placement().rule().homes()
        : Set.of(replacement(table, region));
  }

  /**
   * The region that takes another region's place in a table's rule: the present home of the rows
   * that the rule gives to that region, or the heir if this home departs. So rows that have moved
   * away stay where they are.
   */
  private Region replacement(TableSpec table, Region region) {
    return staying(table, scopes.ofRuleHome(table, region).home());
  }

  /** The home itself if it stays in the cluster, and otherwise its heir. */
  private Region staying(TableSpec table, Region home) {
    return ending.contains(home) ? heir(table, home) : home;
  }

  /**
   * The scope of a receiving region after the rows of a removed region's scope have joined it. It
   * keeps its home, gets a new epoch, and has the former homes of both scopes, each with the home
   * version at which it last lost rows. The orphan's present home loses its rows now, and so
   * becomes a former home too, unless it is also the receiving scope's home.
   */
  private MovedScope joined(MovedScope own, MovedScope orphan) {
    SortedMap<Region, Integer> former = new TreeMap<>(own.former());
    orphan.former().forEach((region, lostAt) -> former.merge(region, lostAt, Math::max));
    former.put(orphan.home(), version);
    former.remove(own.home());
    return new MovedScope(
        own.table(),
        own.scope(),
        own.home(),
        version,
        former,
        MoveReason.REMOVAL,
        Optional.empty(),
        own.takenFrom());
  }

  /**
   * A moved scope without any mention of the removed regions. If its home departs, it goes to the
   * heir with a new epoch. A removed region is no former home to wait for, because all other
   * regions have everything that it wrote.
   *
   * <p>{@code takenFrom} lists the regions whose failovers have moved the rows, the earliest first.
   * If the new home is among them, the rows are back there, so the list ends before that region.
   */
  private MovedScope withoutEnding(TableSpec table, MovedScope moved) {
    Region home = staying(table, moved.home());
    boolean stays = home.equals(moved.home());
    SortedMap<Region, Integer> former = new TreeMap<>(moved.former());
    former.keySet().removeAll(ending);
    former.remove(home);
    return new MovedScope(
        moved.table(),
        moved.scope(),
        home,
        stays ? moved.epoch() : version,
        former,
        stays ? moved.reason() : MoveReason.REMOVAL,
        stays ? moved.time() : Optional.empty(),
        moved.takenFrom().stream()
            .takeWhile(region -> !region.equals(home))
            .filter(region -> !ending.contains(region))
            .toList(),
        moved.value());
  }
}
