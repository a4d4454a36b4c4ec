package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Regions of one partition each, which learn of the directory and of each other's writes late. */
final class ModelRegions implements FreezeSurvey {

  /** A row's place gives its home. */
  record Row(int table, String place) {}

  /** A write as a directory has routed it. */
  record Write(Row row, int value, Home home, int homeVersion) {}

  private record Version(int value, int epoch) {}

  private static final class Replica {
    final Map<Row, Version> rows = new HashMap<>();
    final Map<Region, Integer> freezes = new HashMap<>();
    final Map<Region, List<Consumer<Replica>>> inboxes = new HashMap<>();
  }

  private final Map<Region, Replica> live = new TreeMap<>();

  ModelRegions(List<Region> regions) {
    regions.forEach(region -> live.put(region, new Replica()));
  }

  void freeze(Region region, int homeVersion) {
    if (live.containsKey(region)
        && live.get(region).freezes.getOrDefault(region, 0) < homeVersion) {
      log(region, replica -> replica.freezes.put(region, homeVersion));
    }
  }

  /** Whether the home acknowledges the write. */
  boolean write(Write write) {
    Region home = write.home().region();
    if (!live.containsKey(home)
        || live.get(home).freezes.getOrDefault(home, 0) != write.homeVersion()) {
      return false;
    }
    Version version = new Version(write.value(), write.home().epoch());
    log(
        home,
        replica ->
            replica.rows.merge(
                write.row(), version, (old, next) -> next.epoch() < old.epoch() ? old : next));
    return true;
  }

  /** The value of a row; 0 if it has none. */
  int read(Region region, Row row) {
    return Objects.requireNonNull(live.get(region))
        .rows
        .getOrDefault(row, new Version(0, 0))
        .value();
  }

  void replicate(Region from, Region to) {
    Replica replica = live.get(to);
    if (replica != null && live.containsKey(from)) {
      replica.inboxes.getOrDefault(from, List.of()).forEach(change -> change.accept(replica));
      replica.inboxes.remove(from);
    }
  }

  /** Loses a region, with all that it has not sent. */
  void fail(Region region) {
    live.remove(region);
  }

  @Override
  public CompletableFuture<List<Frozen>> ask(
      ClusterId cluster, List<RegionEntry> regions, int homeVersion) {
    List<Frozen> answers = new ArrayList<>();
    for (RegionEntry region : regions) {
      Replica replica = live.get(region.region());
      if (replica != null
          && regions.stream()
              .allMatch(other -> replica.freezes.getOrDefault(other.region(), 0) >= homeVersion)) {
        answers.add(
            new Frozen(region.origin(), List.of(SlotRange.ALL), HlcTimestamp.of(homeVersion, 0)));
      }
    }
    return CompletableFuture.completedFuture(answers);
  }

  private void log(Region origin, Consumer<Replica> change) {
    live.forEach((region, replica) -> {
      if (region.equals(origin)) {
        change.accept(replica);
      } else {
        replica.inboxes.computeIfAbsent(origin, any -> new ArrayList<>()).add(change);
      }
    });
  }
}
