package dev.isochrone.chaos.disk;

import static dev.isochrone.chaos.result.CheckResult.CLUSTER;

import dev.isochrone.chaos.check.ConvergenceChecker;
import dev.isochrone.chaos.check.LogChecker;
import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.zone.disk.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares logs and rows on the disks of a stopped cluster.
 *
 * <p>Replicas of a partition may have stopped at different log positions. Before its rows are read,
 * each replica is advanced to the end of the partition's longest log. Regions are not advanced:
 * they are only identical if each had received all changes of the others before the first server
 * was stopped.
 *
 * <p>The partitions of a region are combined, so that regions with different partition counts can
 * be compared. Regions are compared by the tables of which every region has all rows. Tables of
 * which some region lacks rows, because of a residency domain or {@code copies}, and dropped tables
 * are only compared between the replicas of one region.
 */
public final class DiskChecker {

  private final List<PartitionLog> logs;

  /**
   * For each region, its rows once for each set of replicas. Copy i combines the i-th replica of
   * every partition.
   */
  private final SortedMap<Region, List<RegionDump>> copies;

  private DiskChecker(List<PartitionLog> logs, SortedMap<Region, List<RegionDump>> copies) {
    this.logs = List.copyOf(logs);
    this.copies = Collections.unmodifiableSortedMap(copies);
  }

  /**
   * Reads the disks of all nodes without changing them.
   *
   * @param scratch a directory with room for a copy of the largest replica's state
   * @throws IOException if a server is still running, or a disk can't be read or lacks a replica
   */
  public static DiskChecker of(LocalDeployment deployment, Path scratch) throws IOException {
    try {
      SortedMap<Region, SortedMap<String, DataDirectory>> disks = disks(deployment);
      Directory directory = directory(disks.values());
      CheckerModel model = new CheckerModel(directory);
      List<PartitionLog> logs = new ArrayList<>();
      SortedMap<Region, List<RegionDump>> copies = new TreeMap<>();
      for (Region region : disks.keySet()) {
        RegionDiskReader reader = new RegionDiskReader(region, model, scratch);
        reader.read(disks.get(region));
        for (RegionEntry entry : directory.region(region).stream().toList()) {
          reader.requireAll(entry.layout(), disks.get(region));
        }
        logs.addAll(reader.logs());
        copies.put(region, reader.copies());
      }
      return new DiskChecker(logs, copies);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static SortedMap<Region, SortedMap<String, DataDirectory>> disks(
      LocalDeployment deployment) throws IOException {
    SortedMap<Region, SortedMap<String, DataDirectory>> disks = new TreeMap<>();
    for (LocalDeployment.ServerState serverState : deployment.serverStates()) {
      LocalDeployment.Server server = serverState.server();
      if (serverState.pid().isPresent()) {
        throw new IOException(server.name() + " is still running; stop the cluster first");
      }
      if (server.isNode()) {
        disks
            .computeIfAbsent(server.region(), none -> new TreeMap<>())
            .put(server.name(), DataDirectory.openOffline(deployment.data(server.name())));
      }
    }
    return disks;
  }

  /** Returns the newest cluster directory that any node had stored. */
  private static Directory directory(Collection<SortedMap<String, DataDirectory>> disks)
      throws IOException {
    List<Directory> directories = new ArrayList<>();
    for (SortedMap<String, DataDirectory> region : disks) {
      for (DataDirectory disk : region.values()) {
        Optional<FetchedDirectory> stored = DirectoryCache.readSaved(disk.fetchedDirectoryFile());
        stored.map(FetchedDirectory::directory).ifPresent(directories::add);
      }
    }
    return directories.stream()
        .max(Comparator.comparingLong(Directory::version))
        .orElseThrow(() -> new IOException("no node has stored a cluster directory"));
  }

  /**
   * Returns the name of a partition in {@link #logs} and in the leaderships that belong to them.
   */
  public static String partition(Region region, int partition) {
    return region + "/" + partition;
  }

  /** Returns the log of each replica of each partition. */
  public List<PartitionLog> logs() {
    return logs;
  }

  /** Returns all rows of each copy of a region, named after the nodes that store them. */
  public List<ReplicaDump> dumps() {
    return copies.values().stream().flatMap(List::stream).map(RegionDump::all).toList();
  }

  /**
   * Checks the logs, and that replicas and regions are identical.
   *
   * @param leaderships observed leaders; may be empty
   */
  public List<CheckResult> check(List<PartitionLog.Leadership> leaderships) {
    List<CheckResult> results = new ArrayList<>();
    results.add(
        new CheckResult(CLUSTER, "logs are consistent", LogChecker.check(logs, leaderships)));
    copies.forEach((region, ofRegion) -> {
      if (ofRegion.size() > 1) {
        List<ReplicaDump> replicaDumps = ofRegion.stream().map(RegionDump::all).toList();
        results.add(
            new CheckResult(
                CLUSTER,
                "replicas of " + region + " are identical",
                ConvergenceChecker.check(replicaDumps)));
      }
    });
    if (copies.size() > 1) {
      List<ReplicaDump> shared =
          copies.values().stream().flatMap(List::stream).map(RegionDump::shared).toList();
      results.add(
          new CheckResult(CLUSTER, "regions are identical", ConvergenceChecker.check(shared)));
    }
    return results;
  }
}
