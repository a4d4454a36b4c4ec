package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.FreezeSurvey.Frozen;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Finds out whether the fence of a home version has ended: regions refuse what older directories
 * have routed, and have each other's earlier writes. The result is a time after all those writes.
 */
record Fences(FreezeSurvey survey, GlobalDirectoryState state) {

  /** Asks the regions that may hold the tables. */
  CompletableFuture<Outcome<HlcTimestamp>> checkObeyed(List<TableSpec> tables, int homeVersion) {
    Directory directory = state.directory();
    return check(directory, holders(directory, tables), homeVersion);
  }

  /**
   * Also makes sure that no failover reverts these writes. A cut is as early as the slowest heir of
   * any table requires, so the holders of other tables count, too.
   */
  CompletableFuture<Outcome<HlcTimestamp>> checkDurable(List<TableSpec> tables, int homeVersion) {
    Directory directory = state.directory();
    return check(directory, neededForDurability(directory, tables), homeVersion);
  }

  Set<Region> neededForDurability(Directory directory, List<TableSpec> tables) {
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

  private CompletableFuture<Outcome<HlcTimestamp>> check(
      Directory directory, Set<Region> names, int homeVersion) {
    List<RegionEntry> regions =
        names.stream().map(name -> directory.region(name).orElseThrow()).toList();
    return survey
        .ask(directory.cluster().id(), regions, homeVersion)
        .thenApply(answers -> checkAllSlots(regions, answers));
  }

  /** A region that is failed over counts only for a table that had no heir. */
  private boolean mustAnswer(Directory directory, TableSpec table, Region region) {
    return directory.mayHold(table, region)
        && (!state.homes().isFailedOver(region) || directory.homes(table).equals(Set.of(region)));
  }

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
