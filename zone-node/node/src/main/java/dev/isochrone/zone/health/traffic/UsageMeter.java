package dev.isochrone.zone.health.traffic;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.wire.traffic.NodeUsage;
import dev.isochrone.zone.disk.DiskUsageMonitor;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.function.Supplier;

/** Measures how much of its machine this node uses. Used by one thread. */
public final class UsageMeter {
  /** A longer outbox delays a split or merge, which would have to copy it during its pause. */
  private static final long UNSENT_MAX = 20_000;

  private final Supplier<SortedMap<Integer, PartitionReplica>> replicas;
  private final DiskUsageMonitor disk;
  private final File directory;
  private final Ticker ticker;

  private long lastNanos;
  private long lastProcessorNanos;

  public UsageMeter(
      Supplier<SortedMap<Integer, PartitionReplica>> replicas,
      DiskUsageMonitor disk,
      Path directory,
      Ticker ticker) {
    this.replicas = replicas;
    this.disk = disk;
    this.directory = directory.toFile();
    this.ticker = ticker;
    this.lastNanos = ticker.nanos();
    this.lastProcessorNanos = processorNanos();
  }

  /** The usage now; for the processors, since the last call. */
  public NodeUsage take() {
    SortedMap<Integer, PartitionReplica> open = replicas.get();
    return new NodeUsage(
        takeProcessor(),
        open.values().stream().mapToLong(replica -> replica.queue().commands()).sum(),
        (long) (disk.roomFraction() * directory.getTotalSpace()),
        Maps.transformValues(open, replica -> replica.store().storedBytes()),
        open.values().stream().anyMatch(UsageMeter::awaitsPeers));
  }

  /**
   * Whether a split or merge of the partition should wait: it can't give slots away at once, or
   * other regions lack too many of its changes.
   */
  private static boolean awaitsPeers(PartitionReplica replica) {
    PartitionMetadata.OutboxMarks outbox = replica.metadata().outbox();
    return !replica.canGive() || outbox.last() - outbox.trimmed() > UNSENT_MAX;
  }

  /**
   * The fraction of the processors' time that the process has used since the last call. The number
   * of processors respects the limits of a container.
   */
  private double takeProcessor() {
    long now = ticker.nanos();
    long used = processorNanos();
    double available =
        (double) Math.max(1, now - lastNanos) * Runtime.getRuntime().availableProcessors();
    double fraction = Math.min(1, (used - lastProcessorNanos) / available);
    lastNanos = now;
    lastProcessorNanos = used;
    return fraction;
  }

  private static long processorNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }
}
