package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.FreezeSurvey.Frozen;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds out whether the fence of a home version has ended: regions refuse what older directories
 * have routed, and have each other's earlier writes. The result is a time after all those writes,
 * or a refusal that names the regions that are behind.
 *
 * <p>Each home has a {@link StandbyChoice}, which can <b>bar</b> a region that is away from
 * becoming its heir. The home then <b>skips</b> that region, until a change begins that will end
 * the bar. A fence goes on without a region that is no home of its tables, and that all their homes
 * skip. That is safe because the region takes no writes of these tables, and inherits none of their
 * rows until it has caught up.
 *
 * @param survey asks the partitions of regions which freezes they have
 */
record Fences(FreezeSurvey survey, GlobalDirectoryState state) {

  /** Checks the fence in the regions that may hold the tables. */
  CompletableFuture<Outcome<HlcTimestamp>> checkObeyed(List<TableSpec> tables, int homeVersion) {
    Directory directory = state.directory();
    return check(directory, tables, holders(directory, tables), homeVersion);
  }

  /**
   * Like {@code checkObeyed}, and also makes sure that no failover reverts the earlier writes. All
   * transactional tables of a home share one cut, which is as early as the slowest heir of any of
   * them requires. So the holders of those other tables must pass the fence too.
   */
  CompletableFuture<Outcome<HlcTimestamp>> checkDurable(List<TableSpec> tables, int homeVersion) {
    Directory directory = state.directory();
    return check(directory, tables, neededForDurability(directory, tables), homeVersion);
  }

  /**
   * The regions that a decided commit waits for under this and all later directories. It leaves out
   * the regions that all homes have barred, even if a bar is about to end. It also leaves out those
   * that are returning from a failover, because they can fall behind again. A home of the tables is
   * never left out for these reasons.
   */
  Set<Region> alwaysAwaited(Directory directory, List<TableSpec> tables) {
    List<Home> homes = homesOf(directory, tables);
    Set<Region> regions = neededForDurability(directory, tables);
    regions.removeIf(region ->
        isDispensable(
            region,
            homes,
            choice -> choice.barred().contains(region) || versions().returning().contains(region)));
    return regions;
  }

  /**
   * The holders of these tables, and of all transactional tables that share a cut with them. Two
   * transactional tables share a cut if they have a common home that is not failed over already.
   *
   * <p>The search for those other tables is left out in two cases. With a single holder, no other
   * region can inherit the rows. And if all regions are holders, there is none to add.
   */
  private Set<Region> neededForDurability(Directory directory, List<TableSpec> tables) {
    Set<Region> regions = holders(directory, tables);
    if (regions.size() > 1 && regions.size() < directory.regions().size()) {
      Set<Region> homes = new HashSet<>();
      tables.stream()
          .filter(table -> table.attributes().isTransactional())
          .forEach(table -> homes.addAll(directory.homes(table)));
      homes.removeIf(state.homes()::isFailedOver);
      List<TableSpec> cutTogether =
          state.tables().values().stream()
              .filter(table -> table.attributes().isTransactional())
              .filter(table -> !Collections.disjoint(directory.homes(table), homes))
              .toList();
      regions.addAll(holders(directory, cutTogether));
    }
    return regions;
  }

  private Set<Region> holders(Directory directory, List<TableSpec> tables) {
    return directory.regions().keySet().stream()
        .filter(region -> tables.stream().anyMatch(table -> mustAnswer(directory, table, region)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Checks that each awaited region has the freezes of all awaited regions at this home version.
   * The awaited regions are the needed ones without those that all homes of the tables skip.
   */
  private CompletableFuture<Outcome<HlcTimestamp>> check(
      Directory directory, List<TableSpec> tables, Set<Region> needed, int homeVersion) {
    List<Home> homes = homesOf(directory, tables);
    Set<Region> awaited = new TreeSet<>(needed);
    awaited.removeIf(region -> isDispensable(region, homes, choice -> choice.skips(region)));
    CompletableFuture<Outcome<HlcTimestamp>> time = ask(directory, awaited, awaited, homeVersion);
    for (Region region : needed) {
      // A skipped region may be a former home of these rows. If it has not learned of that move, it
      // still takes writes by its old directory. So the awaited regions must at least have its
      // freeze of that move, which shows that it has stopped, and that its writes have arrived.
      // movedAt is the last home version at which it lost any of these rows; 0 if it never did.
      // This second question can only refuse. The returned time is that of the first one.
      int movedAt =
          homes.stream()
              .mapToInt(home -> home.former().getOrDefault(region, 0))
              .reduce(0, Math::max);
      if (movedAt > 0 && !awaited.contains(region)) {
        Set<Region> senders = new TreeSet<>(awaited);
        senders.add(region);
        time =
            time.thenCombine(
                ask(directory, senders, awaited, movedAt),
                (fenced, moved) -> moved.flatMap(any -> fenced));
      }
    }
    return time;
  }

  private static List<Home> homesOf(Directory directory, List<TableSpec> tables) {
    return tables.stream().flatMap(table -> TableHomes.of(directory, table).stream()).toList();
  }

  /** Whether a region is none of these homes, and each home's choice of standbys leaves it out. */
  private boolean isDispensable(
      Region region, List<Home> homes, Predicate<StandbyChoice> isLeftOut) {
    return homes.stream()
        .map(Home::region)
        .allMatch(home -> !home.equals(region) && isLeftOut.test(versions().standbysOf(home)));
  }

  /** Asks whether the receivers, which are among the senders, have the freezes of all senders. */
  private CompletableFuture<Outcome<HlcTimestamp>> ask(
      Directory directory, Set<Region> senders, Set<Region> receivers, int homeVersion) {
    return survey
        .ask(directory.cluster().id(), entries(directory, senders), homeVersion)
        .thenApply(answers -> checkAllSlots(entries(directory, receivers), answers));
  }

  private static List<RegionEntry> entries(Directory directory, Set<Region> names) {
    return names.stream().map(name -> directory.region(name).orElseThrow()).toList();
  }

  private HomeVersions versions() {
    return state.homes().versions();
  }

  /**
   * Whether a region must pass the fence of a table, because it may hold its rows. A failed-over
   * region does not <b>count</b> until it is back and keeps up. Until then it is awaited only if it
   * is still the table's only home, because the table had no heir.
   */
  private boolean mustAnswer(Directory directory, TableSpec table, Region region) {
    return directory.mayHold(table, region)
        && (versions().counts(region) || directory.homes(table).equals(Set.of(region)));
  }

  /**
   * Succeeds if the answers from each of these regions cover all its slots. A node names the slots
   * whose replicas have all the freezes, with a time at or after every version that its region
   * wrote there before its freeze. The result is the latest of these times.
   */
  private static Outcome<HlcTimestamp> checkAllSlots(
      List<RegionEntry> regions, List<Frozen> answers) {
    List<Region> behind = FreezeSurvey.behind(regions, answers);

    return behind.isEmpty()
        ? Outcome.done(
            answers.stream().map(Frozen::time).reduce(HlcTimestamp.MIN, HlcTimestamp::max))
        : Outcome.refused(
            Refusal.later(
                RefusalCode.REGION_BUSY,
                "the change waits until %s have the writes of all regions; if that lasts, 'isochrone status' says why"
                    .formatted(behind),
                Duration.ofMillis(200)));
  }
}
