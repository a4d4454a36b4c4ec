package dev.isochrone.zone.replicas;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DiskUsageMonitor;
import dev.isochrone.zone.store.PartitionStore;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each store and log of a node its share of the {@link MemoryBudget}, and keeps the logs
 * short while the disk is full. Thread-safe.
 */
final class ReplicaLimits {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLimits.class);

  /**
   * How many entries a log keeps for lagging members while the disk is full. That is enough for
   * members that run. A member that is away fetches the state when it is back.
   */
  private static final long KEPT_ENTRIES_ON_FULL_DISK = 64;

  /**
   * How many calls of {@code divide} in a row may do nothing because the demand is unchanged.
   * Without writes only the caches change, and they can wait.
   */
  private static final int SKIPPED_DIVISIONS_MAX = 15;

  private final NodeId self;
  private final MemoryBudget budget;
  private final RatisNode ratis;
  private final DiskUsageMonitor disk;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  @GuardedBy("this") private @Nullable Demand lastDemand;

  @GuardedBy("this") private int skippedDivisions;

  private record Demand(int stores, long memtableBytes, long scanBytes, boolean isDiskFull) {}

  /**
   * How many partitions and Raft logs the directory gives to this node; at least one of each.
   * Partitions can share a log, which has the id of the first of them.
   */
  private record Hosted(int partitions, int logs) {}

  ReplicaLimits(ZoneNodeConfig config, RatisNode ratis, DiskUsageMonitor disk) {
    this.self = config.node();
    this.budget = config.memory();
    this.ratis = ratis;
    this.disk = disk;
  }

  /** Gives an equal share to a store before it joins its log, whose replay already needs limits. */
  void onOpened(RegionEntry region, PartitionStore store) {
    Hosted hosted = hosted(region);
    limitLogs(hosted.logs(), List.of(store));
    store.limitMemory(
        budget.memtableBytes(hosted.logs(), /* scanBytes= */ 0) / hosted.partitions(),
        budget.rowCacheBytes() / hosted.partitions());
  }

  /**
   * Divides the budget by what the stores use now.
   *
   * @param scanBytes what scans keep of flushed memtables
   */
  synchronized void divide(RegionEntry region, List<PartitionStore> stores, long scanBytes) {
    long[] used = stores.stream().mapToLong(PartitionStore::memoryBytes).toArray();
    Demand demand = new Demand(stores.size(), Arrays.stream(used).sum(), scanBytes, disk.isFull());
    if (demand.equals(lastDemand) && ++skippedDivisions <= SKIPPED_DIVISIONS_MAX) {
      return;
    }
    lastDemand = demand;
    skippedDivisions = 0;
    int logs = hosted(region).logs();
    limitLogs(logs, stores);
    long[] memtables = MemoryBudget.divide(budget.memtableBytes(logs, scanBytes), used);
    long[] caches =
        MemoryBudget.divide(
            budget.rowCacheBytes(),
            stores.stream().mapToLong(store -> store.cacheCounts().bytes()).toArray());
    for (int i = 0; i < stores.size(); i++) {
      stores.get(i).limitMemory(memtables[i], caches[i]);
    }
  }

  /**
   * Limits the length of the logs. A log is purged only up to its checkpoint, so it grows to twice
   * the entries between two checkpoints. The stores therefore get half of the limit as their
   * interval.
   */
  private void limitLogs(int logs, List<PartitionStore> stores) {
    long entries = budget.logEntries(logs);
    boolean isDiskFull = disk.isFull();
    ratis.limitLogs(logs, budget.segmentBytes(), isDiskFull ? KEPT_ENTRIES_ON_FULL_DISK : entries);
    stores.forEach(store -> store.recoveryPoints().limitLog(entries / 2, isDiskFull));
    if (logs > budget.logsMax() && !hasWarned.getAndSet(true)) {
      LOG.warn(
          "this node has {} logs, but its heap has room for {}; enlarge the heap, add nodes or merge"
              + " partitions",
          logs,
          budget.logsMax());
    }
  }

  private Hosted hosted(RegionEntry region) {
    int partitions = 0;
    int logs = 0;
    for (PartitionEntry partition : region.layout().partitions()) {
      if (region.hosts(partition.log()).contains(self)) {
        partitions++;
        logs += partition.id() == partition.log() ? 1 : 0;
      }
    }
    return new Hosted(Math.max(1, partitions), Math.max(1, logs));
  }
}
