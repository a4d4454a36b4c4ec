package dev.isochrone.zone.replicas;

import dev.isochrone.server.Stalls;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.kv.RunStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports the background work on a node's stores to metrics, status and the disk's monitor. A
 * <b>merge</b> combines runs, and needs free disk space for its result. A <b>scrub</b> reads all
 * runs to find damage. A <b>conversion</b> moves the rows of an earlier release into runs.
 */
public final class StoreMonitor implements NodeFeature {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final NodeParts node;
  private final ReplicaManager replicas;

  public StoreMonitor(NodeParts node, ReplicaManager replicas) {
    this.node = node;
    this.replicas = replicas;
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(PAUSE, () -> node.stalls().run("the check of the stores", this::check));
  }

  /** Registers the metrics of the stores. */
  @Override
  public void bind(MeterRegistry registry) {
    Gauge.builder(
            "isochrone_store_unconverted_bytes",
            () -> stores().mapToLong(RunStatus::unconvertedBytes).sum())
        .description("Estimated size of the rows that are not in sorted files yet")
        .register(registry);
    Gauge.builder("isochrone_store_scrub_age_seconds", this::scrubAgeSeconds)
        .description("The longest time since a store's scrub has ended")
        .register(registry);
  }

  private long scrubAgeSeconds() {
    long now = node.physicalClock().millis();
    return Duration.ofMillis(
            now
                - stores()
                    .mapToLong(store -> store.scrubbedMillis().orElse(now))
                    .reduce(now, Math::min))
        .toSeconds();
  }

  private Stream<RunStatus> stores() {
    return replicas.all().stream().map(replica -> replica.store().runStatus());
  }

  /**
   * Shows in the node's status, as a stall, each store whose background work can't advance. Also
   * tells the disk's monitor which fraction of the disk the largest merge needs.
   */
  private void check() {
    double mergeBytes = 0;
    for (Map.Entry<Integer, PartitionReplica> replica : replicas.byPartition().entrySet()) {
      RunStatus status = replica.getValue().store().runStatus();
      report("the upkeep of the store of partition " + replica.getKey(), status.obstacle());
      mergeBytes = Math.max(mergeBytes, (double) status.mergeBytesMax());
    }
    long diskBytes = node.config().dataDir().toFile().getTotalSpace();
    replicas.disk().reserveForMerge(diskBytes > 0 ? mergeBytes / diskBytes : 0);
  }

  private void report(String work, Optional<String> obstacle) {
    if (obstacle.isEmpty()) {
      node.stalls().clear(work);
    } else {
      String next =
          "make room on that disk, or see 'A damaged replica' in docs/recovery/failures.md";
      node.stalls().onFailure(work, new Stalls.Cause(obstacle.get(), next, /* isFailure= */ true));
    }
  }
}
