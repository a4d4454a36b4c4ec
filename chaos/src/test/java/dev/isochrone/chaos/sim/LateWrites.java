package dev.isochrone.chaos.sim;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.placement.Home;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** What failovers have done to the versions of one row. */
final class LateWrites {
  /**
   * The failover of a present or former home of the row. The heir stops waiting for it.
   *
   * @param lostAt the home version at which the region lost the row, by this failover or earlier
   */
  private record Forced(
      int version, Origin region, int lostAt, SimulatedRegion heir, int heirEpoch) {}

  private final SimulatedCluster cluster;
  private final StoredKey key;

  private final List<Forced> failovers = new ArrayList<>();

  private final SortedSet<Stamp> recorded;

  /** Collects the row's conflict records, and checks that all replicas have the same. */
  LateWrites(SimulatedCluster cluster, SimulatedHomes homes, Key row) {
    this.cluster = cluster;
    this.key = homes.place(homes.newest(), row).key();
    for (SimulatedFailovers.Failover failover : homes.failovers().all()) {
      Home home = homes.homeAt(failover.version(), row);
      Integer lostAt = home.former().get(failover.region().peer().region());
      if (lostAt != null) {
        failovers.add(
            new Forced(
                failover.version(),
                failover.region().origin(),
                lostAt,
                homes.region(home.region()),
                home.epoch()));
      }
    }
    List<SortedSet<Stamp>> byReplica =
        cluster.regions().stream()
            .flatMap(region -> partitionIn(region).replicas().stream())
            .map(this::recordsOf)
            .distinct()
            .toList();
    cluster
        .scheduler()
        .require(
            byReplica.size() == 1, () -> "replicas have different conflict records: " + byReplica);
    this.recorded = byReplica.get(0);
  }

  private SimulatedPartition partitionIn(SimulatedRegion region) {
    return region.partition(key.slot().orElseThrow());
  }

  private SortedSet<Stamp> recordsOf(SimulatedReplica replica) {
    SortedSet<Stamp> losers = new TreeSet<>();
    replica.replica().store().conflicts().list(key.tableId(), Optional.empty(), 10_000).stream()
        .filter(conflict -> conflict.id().key().equals(key))
        .forEach(conflict -> losers.add(conflict.id().loser()));
    return losers;
  }

  /**
   * Returns whether the records must be exactly the lost writes. A copy of all rows brings only the
   * newest version of a row, so there can be fewer records. A copy or a second failover can also
   * bring a write that the heir already had, so there can be more.
   */
  boolean isExact() {
    boolean hasCopies = cluster.scheduler().counts().containsKey("copied rows");
    return failovers.isEmpty()
        || (cluster.scenario().homes() != Scenario.Homes.FAIL_OVER_OFTEN && !hasCopies);
  }

  /** Returns whether later homes need not have had the version. */
  boolean isLost(InvariantChecker.WrittenChange change, List<InvariantChecker.WrittenChange> all) {
    Version version = change.row().orElseThrow().version();
    boolean mayBeLate =
        failovers.stream()
            .filter(failover -> version.homeEpoch() < failover.lostAt())
            .anyMatch(failover -> !hadBefore(failover, change));
    if (!isExact()) {
      return mayBeLate;
    } else if (recorded.contains(version.stamp())) {
      cluster.scheduler().count("late writes");
      cluster
          .scheduler()
          .require(
              mayBeLate && failovers.get(0).region().equals(version.stamp().origin()),
              () -> version + " is in the conflict log, but was not late");
      return all.stream()
          .noneMatch(other -> isOfHomeInBetween(other.row().orElseThrow().version()));
    }
    return false;
  }

  /** Such a home has waited for the failed region, but the heir can't know that. */
  private boolean isOfHomeInBetween(Version version) {
    Forced failover = failovers.get(0);
    return failover.lostAt() <= version.homeEpoch() && version.homeEpoch() < failover.heirEpoch();
  }

  /** Returns whether a node with this home version knows of all failovers of the row. */
  boolean isKnownAt(int homeVersion) {
    return failovers.stream().allMatch(failover -> failover.version() <= homeVersion);
  }

  private boolean hadBefore(Forced failover, InvariantChecker.WrittenChange change) {
    SimulatedPartition heir = partitionIn(failover.heir());
    Stamp stamp = change.row().orElseThrow().version().stamp();
    if (stamp.origin().equals(heir.self().origin())) {
      return true;
    }
    Cursor cursor =
        cursor(cluster.invariantChecker().beforeFreeze(heir.self(), failover.version()), change);
    return isExact()
        ? cursor.sequence() >= change.change().sequence()
        : !stamp.at().isAfter(cursor.frontier());
  }

  /** Returns how far a partition in this state had received the writer of a change. */
  static Cursor cursor(PartitionMetadata receiver, InvariantChecker.WrittenChange change) {
    return receiver
        .parts()
        .cursors()
        .getOrDefault(change.metadata().identity().orElseThrow().self(), Cursor.NONE);
  }

  /**
   * Returns whether a failed region lost the row after the first home version, up to the second.
   */
  boolean hasFailoverBetween(int after, int upTo) {
    return failovers.stream()
        .anyMatch(failover -> after < failover.lostAt() && failover.lostAt() <= upTo);
  }
}
