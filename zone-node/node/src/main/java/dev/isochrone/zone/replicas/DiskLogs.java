package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.disk.LogGroup;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads how far the logs of a node reach on its disk, before the node joins any Raft group. */
public final class DiskLogs {
  private DiskLogs() {}

  /**
   * The last position on this disk, by partition; a partition without entries is omitted. The
   * controllers compare these positions with those that the node had reached, to recognise older
   * disks.
   *
   * <p>A position is the end of the partition's log, or its checkpoint if that is later, as after a
   * state was fetched from another member. For a replica that the node has deleted on purpose, to
   * fetch it again, it is at least the position that the node noted then. Empty if there are logs,
   * but no directory that says which partitions they have.
   *
   * @param directory the node's copy of the cluster directory, if any
   */
  public static Optional<SortedMap<Integer, LogPosition>> read(
      DataDirectory data, Optional<Directory> directory, Region region) throws IOException {
    SortedMap<Integer, LogPosition> ends = new TreeMap<>();
    Optional<RegionEntry> entry = directory.flatMap(known -> known.region(region));
    if (!data.hasLogs()) {
      return Optional.of(ends);
    } else if (entry.isEmpty()) {
      return Optional.empty();
    }
    try {
      Map<GroupId, OfflineLog> logs = new HashMap<>();
      OfflineLog.list(data.raft()).forEach(log -> logs.put(log.group(), log));
      for (PartitionEntry partition : entry.get().layout().partitions()) {
        // The directory may already name a new log for the partition, to which this node has not
        // switched yet. So the node's own note comes first.
        PartitionEntry local =
            partition.withLog(data.logNotes().log(partition.id()).orElse(partition.log()));
        OfflineLog log = logs.get(groupOf(directory.get().cluster().id(), entry.get(), local));
        LogPosition end = log == null ? LogPosition.START : log.reached();
        LogPosition checkpoint = CheckpointManager.newestCheckpoint(data.partition(partition.id()));
        LogPosition reached = data.logNotes().reached(partition.id()).orElse(LogPosition.START);
        LogPosition last = Collections.max(List.of(end, checkpoint, reached));
        if (last.isAfter(LogPosition.START)) {
          ends.put(partition.id(), last);
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return Optional.of(ends);
  }

  /** The Raft group of a partition's log. */
  static GroupId groupOf(ClusterId cluster, RegionEntry region, PartitionEntry partition) {
    return LogGroup.of(cluster, region.region(), region.origin(), partition.log());
  }
}
