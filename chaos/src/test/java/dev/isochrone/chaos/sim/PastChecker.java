package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that all replicas of all regions agree on the past of each row, as far as they answer. A
 * replica that has missed a version must refuse the times of that version.
 */
record PastChecker(SimulatedCluster cluster) {
  /** Compares the row as of the time of each version that was written. */
  void check(StoredKey key) {
    List<SimulatedReplica> holders =
        cluster.directory().members().stream()
            .flatMap(region -> region.partition(key.slot().orElseThrow()).replicas().stream())
            .filter(replica -> replica.mustHold(key))
            .toList();
    for (RowVersion version : cluster.invariantChecker().versions(key)) {
      Map<Version, SimulatedReplica> answers = new TreeMap<>();
      holders.forEach(
          replica -> read(replica, key, version.time()).ifPresent(it -> answers.put(it, replica)));
      cluster
          .scheduler()
          .require(
              answers.size() <= 1,
              () -> "as of " + version.version() + " replicas have different versions: " + answers);
    }
  }

  /** Deletions are forgotten within the window here, so a row without a version says nothing. */
  private Optional<Version> read(SimulatedReplica replica, StoredKey key, HlcTimestamp at) {
    PartitionStore store = replica.replica().store();
    Optional<StoredRow> newest = store.newest(key);
    Optional<StoredRow> row = store.history().asOf(key, newest, at).toOptional().flatMap(it -> it);
    if (row.isPresent() && !row.equals(newest)) {
      cluster.scheduler().count("old versions read");
    }
    return row.map(StoredRow::version);
  }
}
