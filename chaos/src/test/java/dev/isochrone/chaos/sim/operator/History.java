package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.client.FailoverPreview;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the clients and the operator were told, and when regions lost their rows. */
final class History {
  /**
   * A served request.
   *
   * @param heardOf the newest home version that had reached the serving replica before the request,
   *     by a directory or a link
   */
  record Answer(
      Node node,
      int epoch,
      Optional<Version> version,
      int heardOf,
      long beganMillis,
      long endedMillis) {
    Region region() {
      return node.site().region();
    }

    @Override
    public String toString() {
      return "%s at epoch %s, which had heard of %s, from %s to %s ms"
          .formatted(node, epoch, heardOf, beganMillis, endedMillis);
    }
  }

  /**
   * A failover or removal: other regions serve the region's rows from now on.
   *
   * @param version the home version of a failover; the maximum for a removal
   * @param isFenced whether leases, or a planned departure, have stopped the region
   */
  record Ouster(Region region, int version, long millis, boolean isFenced) {
    /** Whether the region has served a request with rows that it had lost. */
    boolean precedes(Answer answer) {
      return answer.region().equals(region)
          && answer.epoch() < version
          && millis < answer.beganMillis();
    }
  }

  /** The preview that an operator has seen before a failover. */
  record Preview(Region region, int homeVersion, long beganMillis, FailoverPreview said) {
    Optional<FailoverPreview.TableChange> of(TableName table) {
      return said.tables().stream().filter(each -> each.table().equals(table)).findAny();
    }
  }

  /**
   * A region went back to older disks.
   *
   * @param elsewhere for each other region of the cluster, the writes that its running nodes had
   */
  record Rollback(
      Region region, long copiedMillis, long millis, SortedMap<Region, List<Write>> elsewhere) {
    /** Whether a write may have been only on the discarded disks, and in regions that are gone. */
    boolean mayHaveDestroyed(Write write, Set<Region> forgotten) {
      Answer answer = write.answer().orElseThrow();
      Map<Region, List<Write>> others =
          Maps.filterKeys(elsewhere, other -> !forgotten.contains(other));
      boolean mayLackOnCopies =
          answer.region().equals(region)
              ? copiedMillis < answer.endedMillis()
              : !elsewhere.containsKey(answer.region());
      return mayLackOnCopies
          && answer.beganMillis() < millis
          && (others.isEmpty() || !write.concern().equals(WriteConcern.ALL))
          && others.values().stream().noneMatch(writes -> writes.contains(write));
    }
  }

  private final SimulationScheduler scheduler;
  private final List<Row> rows = new ArrayList<>();
  private final List<Ouster> ousters = new ArrayList<>();
  private final SortedMap<Integer, Long> failoverEnds = new TreeMap<>();
  private final SetMultimap<Region, Integer> olderOrders = HashMultimap.create();
  private final List<Preview> previews = new ArrayList<>();
  private final SortedMap<Region, HlcTimestamp> lostAfter = new TreeMap<>();
  private final Set<Region> forgottenUnfenced = new TreeSet<>();
  private final Map<Stamp, Directory> firstArrivals = new TreeMap<>();
  private Optional<Rollback> rollback = Optional.empty();

  History(SimulationScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Notes a change of the global directory. */
  void onChange(GlobalDirectoryState before, GlobalDirectoryState after) {
    boolean hasLeases = before.leases().isInForce();
    HomeVersions homes = after.homes().versions();
    homes
        .failovers()
        .forEach(
            (region, version) -> {
              if (!before.homes().versions().isForced(region, version)) {
                scheduler.count(hasLeases ? "failovers with leases" : "failovers without leases");
                ousters.add(new Ouster(region, version, scheduler.millis(), hasLeases));
              }
            });
    before.homes().versions().failovers().values().stream()
        .filter(version -> !homes.failovers().containsValue(version))
        .forEach(version -> failoverEnds.put(version, scheduler.millis()));
    for (Departure departure : after.departures().all()) {
      Region region = departure.region();
      if (departure.wasLost() && !before.departures().isRemoved(region) && !hasLeases) {
        forgottenUnfenced.add(region);
      }
      if (after.departures().isRemoved(region) && !before.departures().isRemoved(region)) {
        scheduler.count(departure.wasLost() ? "forgotten regions" : "removed regions");
        ousters.add(
            new Ouster(
                region,
                Integer.MAX_VALUE,
                scheduler.millis(),
                !forgottenUnfenced.contains(region)));
      }
    }
    if (!homes.equals(before.homes().versions())
        || !after.departures().equals(before.departures())
        || !after.leases().equals(before.leases())) {
      scheduler.trace(
          "directory %s: home version %s, failovers %s, cuts %s, departures %s, leases %s%s"
              .formatted(
                  after.version(),
                  homes.current(),
                  homes.failovers(),
                  homes.openCuts(),
                  after.departures().all().stream()
                      .map(each -> each.region() + " " + each.stage())
                      .toList(),
                  after.leases().settings().length(),
                  after.leases().isInForce() ? " in force" : ""));
    }
  }

  /** Notes that a batch has reached a node with this directory. */
  void onArrival(ChangeBatch batch, Directory directory) {
    for (Change change : batch.changes()) {
      if (change.kind() == Change.Kind.ROW) {
        try {
          firstArrivals.putIfAbsent(change.subject().version(), directory);
        } catch (FormatException e) {
          throw new AssertionError(e);
        }
      }
    }
  }

  /** The directory of the first node of another region that got an acknowledged write. */
  Optional<Directory> firstArrival(Write write) {
    return write
        .answer()
        .flatMap(Answer::version)
        .map(version -> firstArrivals.get(version.stamp()));
  }

  void onRollback(Rollback done) {
    rollback = Optional.of(done);
  }

  Optional<Rollback> rollback() {
    return rollback;
  }

  List<Row> rows() {
    return rows;
  }

  List<Ouster> ousters() {
    return ousters;
  }

  /** Whether nothing else took rows away before all regions had the late writes of a failover. */
  boolean wasAlone(Ouster failover) {
    long end = failoverEnds.getOrDefault(failover.version(), Long.MAX_VALUE);
    return rollback.isEmpty()
        && ousters.stream()
            .noneMatch(other -> failover.millis() < other.millis() && other.millis() <= end);
  }

  void onPreview(Preview preview) {
    previews.add(preview);
  }

  /** An order from before this home version waits for a lease, and precedes all later orders. */
  void onOlderOrderWaits(Region region, int homeVersion) {
    olderOrders.put(region, homeVersion);
  }

  /** The previews that may have led to a failover, and have seen the homes that it changes. */
  List<Preview> previews(Ouster failover) {
    return previews.stream()
        .filter(preview -> !olderOrders.containsEntry(preview.region(), preview.homeVersion()))
        .filter(preview -> preview.region().equals(failover.region()))
        .filter(
            preview ->
                Math.max(HomeVersions.FIRST, preview.homeVersion() + 1) == failover.version())
        .toList();
  }

  /** By forgotten region, the time after which its preview has given up its writes. */
  SortedMap<Region, HlcTimestamp> lostAfter() {
    return lostAfter;
  }
}
