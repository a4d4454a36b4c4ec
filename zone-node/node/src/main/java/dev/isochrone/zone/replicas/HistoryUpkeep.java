package dev.isochrone.zone.replicas;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.disk.DiskSpace;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.replicas.grpc.GroupMembers;
import dev.isochrone.zone.replicas.grpc.HistoryCalls;
import dev.isochrone.zone.replicas.grpc.HistoryCopiesService;
import dev.isochrone.zone.store.history.HistoryFetch;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.record.PartitionMetadata;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Syncs and expires the history of this node's replicas, and bounds its size. It also fills
 * <b>gaps</b>: a replica that has got its rows from another replica lacks their history, and copies
 * it from other nodes. It has its own thread, because it waits for disks and other nodes.
 */
public final class HistoryUpkeep implements NodeFeature {

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final NodeParts node;
  private final ReplicaManager replicas;
  private final Supplier<Directory> directory;
  private final HistoryCopiesService service;
  private final HistoryFetch fetch;
  private final ScheduledExecutorService thread;
  private final AtomicLong evictedBytes = new AtomicLong();

  /**
   * The directory version with which all histories were last expired. A new version may have
   * changed a table's window, so all are then expired again. Only the thread uses it.
   */
  private long expiredVersion = -1;

  public HistoryUpkeep(NodeParts node, ReplicaManager replicas, Supplier<Directory> directory) {
    this.node = node;
    this.directory = directory;
    this.replicas = replicas;
    HistoryCalls calls = new HistoryCalls(node.cluster(), node.self().id(), node.channels());
    // Ask all nodes of the region, not only the partition's present ones. A node that the partition
    // has left keeps its replica until the history is copied.
    this.fetch =
        new HistoryFetch(
            partition ->
                replicas
                    .find(partition)
                    .map(own ->
                        calls.ask(partition, own.groupId(), replicas.region().nodes().values()))
                    .orElse(List.of()),
            node.ticker(),
            node.work());
    this.service =
        new HistoryCopiesService(
            new GroupMembers(node.cluster(), node.self().id(), replicas), fetch);
    this.thread = Threads.scheduler("history-" + node.self().id());
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(service);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    Threads.every(thread, PAUSE, () -> node.stalls().run("the upkeep of history", this::run));
  }

  /** Registers the metrics of history. */
  @Override
  public void bind(MeterRegistry registry) {
    Gauge.builder(
            "isochrone_history_bytes",
            this,
            upkeep -> HistoryLog.bytesOf(upkeep.replicas.histories().values()))
        .description("Size of the old versions of rows on disk")
        .register(registry);
    Gauge.builder(
            "isochrone_history_pending_copies",
            replicas,
            all -> all.histories().values().stream().mapToInt(log -> log.gaps().size()).sum())
        .description("Copies of history that this node has yet to finish")
        .register(registry);
    FunctionCounter.builder("isochrone_history_evicted_bytes", evictedBytes, AtomicLong::get)
        .description("History that was deleted within its window, for lack of disk space")
        .register(registry);
    FunctionCounter.builder(
            "isochrone_history_failures", replicas.stores(), ReplicaStores::historyFailures)
        .description("Segments of history that were damaged, or that the disk could not take")
        .register(registry);
  }

  /**
   * Expires, limits and syncs the histories, and then copies missing history for about a second. It
   * repeats all of that without a pause while a copy has more pages.
   */
  private void run() throws IOException {
    do {
      Collection<HistoryLog> logs = replicas.histories().values();
      HlcTimestamp now = HlcTimestamp.of(node.clockProber().clock().millis(), 0);
      Directory current = directory.get();
      boolean hasChanged = current.version() != expiredVersion;
      expire(
          logs.stream().filter(log -> hasChanged || log.isExpiryDue(now)).toList(), current, now);
      expiredVersion = current.version();
      limitDisk(logs);
      logs.forEach(HistoryLog::syncBacklog);
    } while (fetch.run(replicas.histories()) && !thread.isShutdown());
  }

  private static void expire(Collection<HistoryLog> logs, Directory directory, HlcTimestamp now) {

    for (HistoryLog log : logs) {
      HlcTimestamp end = transactionalWindowEnd(directory, log.applied(), now);
      // Only the windows of transactional tables can end before now.
      log.expire(id ->
          directory
              .table(id)
              .filter(table -> table.attributes().isTransactional())
              .map(table -> withWholePatches(table, end))
              .orElse(now));
    }
  }

  /**
   * Moves the end of a history window back, so that the window does not begin in the middle of a
   * patch. A patch is written over some time, but must appear at one moment. So a read within that
   * time sees the rows as of the patch's start, and needs the history from there. The result is
   * that earliest needed time plus the window's length.
   */
  static HlcTimestamp withWholePatches(TableSpec table, HlcTimestamp end) {
    long windowMillis = table.attributes().history().toMillis();
    HlcTimestamp start = HlcTimestamp.of(Math.max(0, end.millis() - windowMillis), 0);
    return HlcTimestamp.of(
        new Visibility(table).storedAt(start).earliest().millis() + windowMillis, 0);
  }

  /**
   * The time from which the window of a transactional table is counted back: the earliest resolved
   * timestamp of the other regions, instead of now. So history stops expiring while a region is
   * away. Its failover may come much later, and needs the history since the region stopped. A
   * failed-over region no longer counts once its cut has ended.
   */
  private static HlcTimestamp transactionalWindowEnd(
      Directory directory, PartitionMetadata applied, HlcTimestamp now) {
    if (applied.identity().isEmpty()) {
      return now;
    }
    HomeVersions versions = directory.overrides().versions();
    return directory.regions().values().stream()
        .filter(region -> !region.origin().equals(applied.identity().get().self().origin()))
        .filter(region ->
            !versions.isFailedOver(region.region())
                || versions.openCut(region.region()).isPresent())
        .map(region -> OriginFrontier.resolved(applied, region.origin()))
        .reduce(now, HlcTimestamp::min);
  }

  private void limitDisk(Collection<HistoryLog> logs) throws IOException {
    if (logs.stream().anyMatch(log -> log.bytes() > 0)) {
      Path disk = node.config().dataDir();
      long diskBytes = Files.getFileStore(disk).getTotalSpace();
      if (diskBytes > 0) { // A file store without a size has no known limit.
        evictedBytes.addAndGet(
            new HistoryDiskLimit(diskBytes, node.config().disk().resume())
                .enforce(logs, DiskSpace.of(disk).usedFraction()));
      }
    }
  }

  @Override
  public void close() {
    thread.shutdown(); // An interrupt would fail a sync, and so raise floors.
    service.close();
  }

  @Override
  public void kill() {
    close();
  }
}
