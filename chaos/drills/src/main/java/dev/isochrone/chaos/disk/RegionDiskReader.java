package dev.isochrone.chaos.disk;

import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.offline.OfflineReplica;
import dev.isochrone.zone.offline.OfflineState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the replicas of one region from the disks of its stopped nodes, so that a drill can compare
 * their logs and rows. Replicas stop at different positions, so a copy of each replica's state
 * first applies the rest of the partition's most complete log. Call {@code read} first. Not
 * thread-safe.
 */
final class RegionDiskReader {
  /**
   * The order in which Raft compares the logs of candidates: the greatest log contains all
   * committed entries.
   */
  private static final Comparator<LogPosition> BY_TERM =
      Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

  private final Region region;
  private final CheckerModel model;
  private final Path scratch;
  private final List<PartitionLog> logs = new ArrayList<>();

  /** Rows by partition and node. */
  private final SortedMap<Integer, SortedMap<String, List<CheckerModel.Row>>> rows =
      new TreeMap<>();

  RegionDiskReader(Region region, CheckerModel model, Path scratch) {
    this.region = region;
    this.model = model;
    this.scratch = scratch;
  }

  void read(SortedMap<String, DataDirectory> nodes) throws IOException {
    SortedMap<Integer, SortedMap<String, OfflineReplica>> partitions = new TreeMap<>();
    for (String node : nodes.keySet()) {
      for (OfflineReplica replica : OfflineReplica.of(nodes.get(node))) {
        partitions
            .computeIfAbsent(replica.self().partition(), none -> new TreeMap<>())
            .put(node, replica);
      }
    }
    for (SortedMap<String, OfflineReplica> replicas : partitions.values()) {
      OfflineReplica longest = longest(replicas);
      for (String node : replicas.keySet()) {
        read(node, replicas.get(node), longest);
      }
    }
  }

  /** Fails if a replica was not read although the layout has it on one of these nodes. */
  void requireAll(Layout layout, SortedMap<String, DataDirectory> nodes) throws IOException {
    for (PartitionEntry partition : layout.partitions()) {
      for (Map.Entry<String, DataDirectory> node : nodes.entrySet()) {
        boolean wasRead =
            rows.containsKey(partition.id()) && rows.get(partition.id()).containsKey(node.getKey());
        if (!wasRead && partition.replicas().contains(node.getValue().node())) {
          throw new IOException(
              "the disk of %s has no replica of partition %s"
                  .formatted(node.getKey(), partition.id()));
        }
      }
    }
  }

  private static OfflineReplica longest(SortedMap<String, OfflineReplica> replicas)
      throws IOException {
    OfflineReplica longest = replicas.values().iterator().next();
    for (OfflineReplica replica : replicas.values()) {
      if (BY_TERM.compare(replica.end(), longest.end()) > 0) {
        longest = replica;
      }
    }
    return longest;
  }

  private void read(String node, OfflineReplica replica, OfflineReplica longest)
      throws IOException {
    int partition = replica.self().partition();
    int origin = replica.self().origin().number();
    List<CheckerModel.Row> replicaRows = new ArrayList<>();
    try (OfflineState state = replica.state(scratch)) {
      long applied = state.position().index();
      logs.add(
          new PartitionLog(
              DiskChecker.partition(region, partition),
              node,
              origin,
              applied,
              replica.log(0).map(logged -> CheckerModel.entry(logged, origin)).toList()));
      longest.log(applied + 1).forEach(state::apply);
      state.rows(row -> replicaRows.add(model.row(row)));
    }
    rows.computeIfAbsent(partition, none -> new TreeMap<>()).put(node, replicaRows);
  }

  List<PartitionLog> logs() {
    return logs;
  }

  /**
   * Combines the replicas to whole copies of the region, as many as the partition with the most
   * replicas has. Copy i takes the i-th replica of each partition, or its last one if it has fewer.
   */
  List<RegionDump> copies() {
    int count = rows.values().stream().mapToInt(Map::size).max().orElse(0);
    List<RegionDump> copies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      SortedSet<String> nodes = new TreeSet<>();
      List<CheckerModel.Row> merged = new ArrayList<>();
      for (SortedMap<String, List<CheckerModel.Row>> partition : rows.values()) {
        String node = List.copyOf(partition.keySet()).get(Math.min(i, partition.size() - 1));
        nodes.add(node);
        merged.addAll(partition.get(node));
      }
      copies.add(dump(String.join("+", nodes), merged));
    }
    return copies;
  }

  private static RegionDump dump(String name, List<CheckerModel.Row> rows) {
    rows.sort(Comparator.comparing(row -> row.row().key()));
    List<ReplicaDump.Row> allRows = rows.stream().map(CheckerModel.Row::row).toList();
    List<ReplicaDump.Row> shared =
        rows.stream().filter(CheckerModel.Row::shared).map(CheckerModel.Row::row).toList();
    return new RegionDump(new ReplicaDump(name, allRows), new ReplicaDump(name, shared));
  }
}
