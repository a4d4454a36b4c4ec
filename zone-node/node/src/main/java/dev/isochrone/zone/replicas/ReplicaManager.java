package dev.isochrone.zone.replicas;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.isochrone.consensus.DismissedException;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Peer;
import dev.isochrone.server.Threads;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.comparison.grpc.GrpcSurvey;
import dev.isochrone.zone.disk.DiskUsageMonitor;
import dev.isochrone.zone.disk.RegionDisks;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.health.stats.ReplicaStats;
import dev.isochrone.zone.health.watchdog.ProgressSample;
import dev.isochrone.zone.health.watchdog.SafeguardMonitor;
import dev.isochrone.zone.health.watchdog.Watchdog;
import dev.isochrone.zone.links.PartitionLinks;
import dev.isochrone.zone.partition.replica.DiskRoom;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.retention.RetentionThread;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.transfer.StateArrival;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, holds and closes this node's partition replicas and their replication links, and runs
 * their periodic work. Replicas that share a Raft log open and close together. {@link LogMover}
 * decides when that happens after the start.
 *
 * <p>A log has the id of its first partition. The region's <b>layout</b>, in the directory, lists
 * the partitions with their logs and nodes. A <b>fork</b> is the child of a split that begins in
 * its parent's log, with its parent's files.
 *
 * <p>One thread at a time opens and closes replicas; all other methods are thread-safe, except
 * {@link #tick}.
 */
public final class ReplicaManager implements LocalReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaManager.class);

  /** The log may keep this many entries that it could purge, since it purges in steps of 1,024. */
  private static final long UNPURGED_ENTRIES_MAX = 2_048;

  private static final Duration COPY_PAUSE = Duration.ofMillis(20);
  private static final Duration SEARCH_PAUSE = Duration.ofMillis(250);

  private record OpenReplica(
      PartitionReplica replica,
      PartitionLinks links,
      StateArrival arrival,
      SafeguardMonitor safeguards,
      Watchdog.Target watchdogTarget) {}

  private final NodeParts context;

  /**
   * The last entry of this region that a directory had. It stays in use after the region's removal,
   * because an older layout would make the node delete or open replicas.
   */
  private volatile RegionEntry lastRegion;

  private final PartitionLinks.Context linkContext;
  private final PartitionLogs logs;
  private final ReplicaStores stores;
  private final ReplicaLimits limits;

  /**
   * Derives from the directory what each partition's log must contain before it takes writes: its
   * identity, its peers and the routing rules of the tables.
   */
  private final Preambles preambles;

  /** Copies rows to regions that lacked changes, one partition after the other. */
  private final ScheduledExecutorService copies;

  /** Slows the polling of the thread {@code copies} down while it finds no work. */
  private final QuietWait quietCopies = new QuietWait();

  private final Optional<RetentionThread> retention;
  private final Map<Integer, OpenReplica> openReplicas = new ConcurrentHashMap<>();

  /** Replicas that moved to other nodes, while scans still read them. */
  private final Map<Integer, OpenReplica> retiredReplicas = new ConcurrentHashMap<>();

  /**
   * The partitions whose Raft groups have told this node that it is no member, until {@link
   * LogMover} opens them again.
   */
  private final Set<Integer> dismissed = ConcurrentHashMap.newKeySet();

  /**
   * The directory whose routing rules the replicas use. After startup only {@link #tick} changes
   * it.
   */
  private volatile Directory directory;

  public ReplicaManager(NodeParts context, PartitionLinks.Context linkContext) {
    this.context = context;
    this.lastRegion = context.region();
    this.linkContext = linkContext;
    this.stores = new ReplicaStores(context);
    this.limits = new ReplicaLimits(context.config(), context.ratis(), context.disks().own());
    Optional<IntSupplier> formatLevel =
        context.controllers().hasControllers()
            ? Optional.of(context::formatLevel)
            : Optional.empty();
    this.preambles = new Preambles(context.region(), this::region, formatLevel);
    this.directory = context.directory().get();
    this.logs = new PartitionLogs(context, this::planned, this::onLogStopped);
    this.copies = Threads.scheduler("copies-" + context.config().node());
    Threads.every(copies, COPY_PAUSE, this::copyRows);
    Threads.every(copies, SEARCH_PAUSE, this::correctLateWrites);
    this.retention = formatLevel.map(this::startRetention);
  }

  private RetentionThread startRetention(IntSupplier formatLevel) {
    return new RetentionThread(
        context.config().node().name(),
        this::all,
        formatLevel,
        context.config().retention(),
        new GrpcSurvey(context.directory(), context.channels()),
        context.clock(),
        context.ticker(),
        context.stalls());
  }

  @Override
  public Optional<PartitionReplica> find(int partition) {
    return Optional.ofNullable(openReplicas.get(partition)).map(OpenReplica::replica);
  }

  public List<PartitionReplica> all() {
    // A stream of the filtered view would fail if a replica opens or closes meanwhile.
    return ImmutableList.copyOf(
        Iterators.transform(published().values().iterator(), OpenReplica::replica));
  }

  public SortedMap<Integer, PartitionReplica> byPartition() {
    return new TreeMap<>(Maps.transformValues(published(), OpenReplica::replica));
  }

  /** Refuses work on all of this node's stores while one is not open, or still replays its log. */
  public void requireReplayed() throws RefusedException {
    NodeId self = context.config().node();
    if (region().layout().partitions().stream()
        .anyMatch(each -> each.replicas().contains(self) && find(each.id()).isEmpty())) {
      throw Refusal.of(
              RefusalCode.REGION_BUSY,
              "not all replicas of this node are open; see 'isochrone status'")
          .asException();
    } else if (!all().stream().allMatch(PartitionReplica::hasReplayed)) {
      throw Refusal.later(
              RefusalCode.NOT_READY,
              "this node has not replayed its logs since its start; retry, or see 'isochrone status'",
              Duration.ofMillis(200))
          .asException();
    }
  }

  /** The open replicas, without the child of a split that the layout does not have yet. */
  private Map<Integer, OpenReplica> published() {
    int ids = region().layout().entries().size();
    return Maps.filterKeys(openReplicas, partition -> partition < ids);
  }

  /** This region, including the child of a split that is planned but not in the layout yet. */
  private RegionEntry planned() {
    return SlotChanges.withPlannedChild(region());
  }

  /** The histories of this node's replicas, by partition. */
  SortedMap<Integer, HistoryLog> histories() {
    return new TreeMap<>(
        Maps.transformValues(openReplicas, open -> open.replica().store().historyLog()));
  }

  /** This node's region as the newest directory has it. Its origin never changes. */
  public RegionEntry region() {
    RegionEntry newest =
        context.directory().get().region(context.config().region()).orElse(lastRegion);
    lastRegion = newest;
    return newest;
  }

  /**
   * Opens this node's replicas of the partitions with this log, and joins the log's Raft group. If
   * the log is only moving to this node, the group has yet to accept it.
   */
  public void open(int log) throws IOException {
    if (logs.logOf(planned().layout().partition(log)) != log) {
      return; // Its partitions have yet to leave their former log on this node.
    } else if (!tryClose(log)) {
      throw new IOException("the former replicas with log " + log + " are still being read");
    }
    try {
      // Finish deletions that were noted on disk but not completed: first that of the whole log,
      // and then those of abandoned replicas. Such a replica lacks the entries with which its new
      // log was founded, so it joins with an empty log, and votes only for a member that has
      // entries.
      if (context.ratis().isDeleting(logs.subject(log).group())) {
        delete(log);
      }
      for (PartitionEntry partition : logs.beginOpening(log)) {
        if (context.data().logNotes().isDeleting(partition.id())) {
          context.ratis().noteMissedFounding(logs.subject(log).group());
          deleteFiles(partition.id());
          context.data().logNotes().onDeleted(partition.id());
        }
        open(partition, context.data().partition(partition.id()));
      }
      logs.start();
    } catch (IOException | RuntimeException e) {
      logs.abandon();
      var _ = tryClose(log);
      throw e;
    }
  }

  /**
   * Adds the children of new splits to a running log. A child is not opened while its parent's
   * store is still being converted to runs, and the split waits for the child. A later call opens
   * it. A child whose parent is not open on this node does not wait.
   *
   * @return false if the log must be closed and opened again instead
   */
  boolean tryOpenChildren(int log) throws IOException {
    for (PartitionEntry child : logs.sharing(log)) {
      if (find(child.id()).isEmpty()
          && find(child.parent()).stream()
              .allMatch(parent -> parent.store().runStatus().isConverted())) {
        Path files = context.data().partition(child.id());
        // Only a new, empty fork can join a running log. Any other child may have a state, and the
        // running log has skipped its entries.
        if (!child.isForked() || Files.exists(files)) {
          return false;
        }
        context.data().logNotes().follow(List.of(child.id()), log);
        open(child, files);
      }
    }
    return true;
  }

  /**
   * Stops serving the replicas with this log, and closes them once they have no readers. Returns
   * whether they are closed; repeat the call until then.
   */
  boolean tryClose(int log) {
    List<Integer> partitions = logs.sharing(log).stream().map(PartitionEntry::id).toList();
    for (int partition : partitions) {
      Optional.ofNullable(openReplicas.remove(partition))
          .ifPresent(replica -> retiredReplicas.put(partition, replica));
    }
    List<OpenReplica> retired =
        partitions.stream()
            .flatMap(partition -> Optional.ofNullable(retiredReplicas.get(partition)).stream())
            .toList();
    retired.forEach(partition -> partition.links().close());
    if (retired.stream().anyMatch(partition -> partition.replica().store().openSnapshots() > 0)) {
      return false;
    }
    retired.forEach(partition -> partition.replica().close());
    partitions.forEach(retiredReplicas::remove);
    logs.onClosed(log);
    return true;
  }

  /**
   * Gives up partitions that left their log while this node was away. They begin anew with their
   * next log, which has the id of the first of them, and fetch their states from the others. The
   * position that each had applied is noted, because the controllers still expect this disk to have
   * reached it. The call gives up nothing unless all these partitions are open and their log can be
   * closed.
   */
  void abandon(int log, NavigableSet<Integer> partitions) throws IOException {
    Map<Integer, LogPosition> reached = new HashMap<>();
    for (int partition : partitions) {
      find(partition).ifPresent(replica -> reached.put(partition, replica.metadata().applied()));
    }
    if (reached.keySet().equals(partitions) && tryClose(log)) {
      context.data().logNotes().abandon(reached, partitions.first());
      open(log);
    }
  }

  private void deleteFiles(int partition) throws IOException {
    Path directory = context.data().partition(partition);
    if (Files.exists(directory)) {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** Deletes the closed replicas with this log, whose Raft group no longer has this node. */
  void delete(int log) throws IOException {
    context
        .ratis()
        .delete(
            logs.subject(log).group(),
            () -> {
              List<PartitionEntry> partitions = logs.sharing(log);
              for (PartitionEntry partition : partitions) {
                deleteFiles(partition.id());
              }
              logs.forget(partitions);
            });
  }

  public ReplicaStores stores() {
    return stores;
  }

  /** The logs of this node's replicas. */
  PartitionLogs logs() {
    return logs;
  }

  /** Opens this node's replica of a partition: its store, its log, and its links once it leads. */
  private void open(PartitionEntry partition, Path replicaDirectory) throws IOException {
    OriginPartition self = new OriginPartition(context.region().origin(), partition.id());
    Layout layout = preambles.regionOf(partition.id()).layout();
    LinkSource source =
        new LinkSource(
            directory.cluster().id(),
            context.region().region(),
            new ChangeBatch.Source(self, layout.version(), layout.entries().size()),
            FeatureLevels.SUPPORTED);
    Directory known = directory;
    dismissed.remove(partition.id());
    PartitionStore store = stores.open(partition.id(), replicaDirectory);
    limits.onOpened(planned(), store);
    StateArrival arrival =
        new StateArrival(replicaDirectory, context.replicaContext().keys(), context.ticker());
    // The replica creates its links through a callback. The array carries them out of that lambda.
    PartitionLinks[] links = new PartitionLinks[1];
    try {
      PartitionReplica replica =
          PartitionReplica.open(
              store,
              context.replicaContext(),
              preambles.of(partition.id(), known),
              logs.factory(partition, store, arrival),
              diskRoom(partition.id()),
              partitionReplica -> {
                links[0] =
                    new PartitionLinks(
                        partitionReplica,
                        source,
                        this::peers,
                        context.directory(),
                        linkContext,
                        LinkConfig.DEFAULT);
                return links[0];
              });
      openReplicas.put(
          partition.id(),
          new OpenReplica(
              replica,
              links[0],
              arrival,
              new SafeguardMonitor(),
              watchdogTarget(partition.id(), replica)));
      Directory newest = directory;
      if (newest.version() != known.version()) { // The tick may have missed this replica.
        replica.follow(preambles.of(partition.id(), newest));
      }
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /**
   * Handles a log that has stopped by itself. That is a failure of the node, unless the log moves
   * to other nodes, or its group has dismissed this one.
   */
  private void onLogStopped(List<PartitionEntry> partitions, Throwable cause) {
    int log = partitions.get(0).log();
    if (!planned().target(log).contains(context.config().node())) {
      LOG.info("the log {} stopped, because it moves to other nodes", log);
      return;
    }
    for (PartitionEntry partition : partitions) {
      Optional.ofNullable(openReplicas.get(partition.id()))
          .ifPresent(failed -> failed.links().onLeadershipChange(false));
    }
    if (cause instanceof DismissedException) {
      // The directory is behind, or a new leader has undone the admission. LogMover opens it again.
      partitions.forEach(partition -> dismissed.add(partition.id()));
      LOG.info("the log {} stopped, because its other members don't count this node", log);
    } else {
      context.onFailure().accept(cause);
    }
  }

  /** The status of a partition's links to other regions; empty if this node does not lead it. */
  public List<ReplicaStatus.Link> links(int partition) {
    return Optional.ofNullable(openReplicas.get(partition))
        .map(openReplica -> openReplica.links().statuses())
        .orElse(List.of());
  }

  /** The current figures of this node's replicas by partition. */
  public SortedMap<Integer, ReplicaStats> stats() {
    SortedMap<Integer, ReplicaStats> stats = new TreeMap<>();
    Map<GroupId, Long> logSizes = new HashMap<>();
    published().forEach((partition, open) -> stats.put(partition, stats(open, logSizes)));
    return stats;
  }

  /** Lists the files of a log only for the first of its partitions. */
  private static long logBytes(PartitionReplica replica, Map<GroupId, Long> logSizes) {
    return logSizes.computeIfAbsent(replica.groupId(), any -> replica.group().logBytes());
  }

  private static ReplicaStats stats(OpenReplica open, Map<GroupId, Long> logSizes) {
    PartitionReplica replica = open.replica();
    return new ReplicaStats(
        replica.queue(),
        replica.store().cacheCounts(),
        replica.store().memoryBytes(),
        logBytes(replica, logSizes),
        Math.max(0, replica.checkpointed().index()),
        open.safeguards().overdue(),
        open.arrival().content(replica.store().storedBytes()));
  }

  /** The number of expired rows and conflict records that this node removed as a leader. */
  public long removed() {
    return retention.map(RetentionThread::removed).orElse(0L);
  }

  /** Checks whether the replicas flush, make checkpoints and purge; called once a second. */
  public void checkSafeguards() {
    Map<GroupId, Long> logSizes = new HashMap<>();
    long nanos = context.ticker().nanos();
    for (OpenReplica open : openReplicas.values()) {
      PartitionReplica replica = open.replica();
      open.safeguards()
          .check(
              nanos,
              new SafeguardMonitor.Sample(
                  replica.store().isFlushPending(),
                  replica.durable().index(),
                  replica.store().recoveryPoints().isFailing(),
                  isLogTooLarge(open, logSizes)));
    }
  }

  /**
   * Whether the log is so large that purging must be failing. A healthy log has up to twice the
   * bytes between two checkpoints. The limit is four times that interval, to allow for slow
   * checkpoints. So {@code excess} is a quarter of the log's size, without the entries that it may
   * keep unpurged. The interval depends on the store's size, but is at least the configured {@code
   * every}.
   */
  private boolean isLogTooLarge(OpenReplica open, Map<GroupId, Long> logSizes) {
    long unpurgedMax = UNPURGED_ENTRIES_MAX * context.config().group().entryBytesMax();
    try {
      long excess = (logBytes(open.replica(), logSizes) - unpurgedMax) / 4;
      long every = context.config().store().checkpointEveryBytes();
      return excess > every // The store's size takes longer to find.
          && excess
              > CheckpointManager.intervalBytes(
                  every, open.replica().store().runStatus().recordBytes());
    } catch (UncheckedIOException e) { // For example, too many files are open.
      // The size is unknown, so the last finding stays.
      return !open.safeguards().overdue().purge().isZero();
    }
  }

  /**
   * What this node reports to its controllers. It reports the last applied entry of each replica.
   * That entry is committed and on this node's disk, because Ratis commits nothing here that it has
   * not synced.
   */
  public ControllerLink.Report report() {
    SortedMap<Integer, LogPosition> applied = new TreeMap<>();
    Set<NodeId> answering = new TreeSet<>();
    published()
        .forEach((partition, open) -> {
          LogPosition last = open.replica().metadata().applied();
          if (last.isAfter(LogPosition.START)) {
            applied.put(partition, last);
          }
          if (open.replica().status().role() instanceof MemberStatus.Leader leader) {
            leader.followers().keySet().forEach(member -> answering.add(new NodeId(member.name())));
          }
        });
    return new ControllerLink.Report(applied, answering, context.config().memory().logsMax());
  }

  /**
   * Divides the node's memory among its replicas anew; called about every 200 ms.
   *
   * @param scanBytes what scans keep of flushed memtables
   */
  public void divideMemory(long scanBytes) {
    limits.divide(
        planned(),
        openReplicas.values().stream().map(open -> open.replica().store()).toList(),
        scanBytes);
  }

  /** Applies the pauses that the partition logs contain to the running links. */
  public void applyPauses() {
    openReplicas.values().forEach(partition -> partition.links().applyPauses());
  }

  /** Monitors the disk that holds the replicas. */
  public DiskUsageMonitor disk() {
    return context.disks().own();
  }

  /** What this node knows about the disks of its region. */
  RegionDisks disks() {
    return context.disks();
  }

  private DiskRoom diskRoom(int partition) {
    return new DiskRoom() {
      @Override
      public boolean isFull() {
        return disks()
            .refusesWrites(preambles.regionOf(partition).layout().partition(partition).replicas());
      }

      @Override
      public boolean isExhausted() {
        return disk().isExhausted();
      }
    };
  }

  /**
   * Updates routing rules after a directory change and runs the replicas' periodic work. One thread
   * calls this about every 200 ms, and after each such change.
   */
  public void tick() {
    Directory current = context.directory().get();
    if (current.version() != directory.version()) {
      if (mayNeedCopies(current)) {
        quietCopies.wake();
      }
      directory = current;
      openReplicas.forEach(
          (partition, open) -> open.replica().follow(preambles.of(partition, current)));
    }
    Runnable all = () -> openReplicas.values().forEach(open -> open.replica().tick());
    context.replicaContext().responseBatch().run(all); // One entry for all partitions of a log.
    active().forEach(open -> open.links().tick());
  }

  /**
   * The replicas that need periodic work: those that are not idle, or all of them during a
   * relocation, failover or departure.
   */
  private List<OpenReplica> active() {
    Directory current = directory;
    boolean areRowsMoving =
        current.relocation().isPresent()
            || !current.overrides().versions().failovers().isEmpty()
            || current.departures().stream().anyMatch(Departure::isPending);
    return openReplicas.values().stream()
        .filter(open -> areRowsMoving || !open.replica().isIdle())
        .toList();
  }

  /**
   * Whether a new directory may require copies of rows, so that the thread that copies should poll
   * quickly. DDL needs no copies, and quick polls would slow it down.
   */
  private boolean mayNeedCopies(Directory next) {
    return next.relocation().isPresent()
        || !next.departures().equals(directory.departures())
        || !next.regions().equals(directory.regions());
  }

  /** Closes the present time in all partitions that this node leads, with one entry per log. */
  public void closeTimestamps() {
    PartitionReplica.closeTimestamps(
        openReplicas.values().stream().map(OpenReplica::replica).toList());
  }

  /**
   * Whether the partition's outbox has got all rows that other regions must newly store because of
   * these departures.
   */
  public boolean hasHandedOver(int partition, List<Departure> departures) {
    OpenReplica open = openReplicas.get(partition);
    return open != null && open.links().hasHandedOver(departures);
  }

  /**
   * The slots for which this node has finished the relocation's stage that began at this home
   * version.
   */
  public List<SlotRange> relocatedSlots(int homeVersion) {
    return openReplicas.values().stream()
        .flatMap(open -> open.links().relocatedSlots(homeVersion).stream())
        .toList();
  }

  private void copyRows() {
    boolean hadWork = false;
    for (OpenReplica open : active()) {
      hadWork |= open.links().copyRows(context.stalls(), context.work());
    }
    context
        .stalls()
        .run(
            "the cleanup after fetches",
            () -> openReplicas.values().forEach(ReplicaManager::cleanUpAfterFetches));
    quietCopies.after(hadWork);
  }

  /**
   * Continues an heir's search for late writes that have reached only other regions, and overrides
   * them.
   */
  private void correctLateWrites() {
    Executor disk =
        task -> {
          copies.execute(task);
          quietCopies.wake();
        };
    active().forEach(open -> open.links().correctLateWrites(disk, context.stalls()));
  }

  /** Waits for the disk, so the thread of the ticks must not call it. */
  private static void cleanUpAfterFetches(OpenReplica open) {
    open.replica().store().exports().releaseIdle();
    open.arrival()
        .deleteIfAbandoned(
            () -> !(open.replica().status().role() instanceof MemberStatus.Disconnected));
  }

  /** The first open partition with the same log. The watchdog knows the log by that number. */
  public int firstOfLog(int partition) {
    Optional<GroupId> log = find(partition).map(PartitionReplica::groupId);
    int first = 0;
    while (first < partition && !find(first).map(PartitionReplica::groupId).equals(log)) {
      first++;
    }
    return first;
  }

  /** The replicas for the watchdog to monitor: one of each log. */
  public List<Watchdog.Target> watchdogTargets() {
    RegionEntry region = planned();
    boolean lacksKey = context.replicaContext().keys().isAwaited();
    return openReplicas.entrySet().stream()
        .filter(open -> firstOfLog(open.getKey()) == open.getKey())
        // While the node waits for an encryption key, watch only leaders. A restart would not bring
        // a follower the key, but a leader without it must make way.
        .filter(open ->
            !lacksKey || open.getValue().replica().status().role() instanceof MemberStatus.Leader)
        // Leave out members that have left their group (`dismissed`) or are leaving it (the nodes
        // that shall store the log lack this one). The other members stop them, which is no fault.
        .filter(open -> !dismissed.contains(open.getKey()))
        .filter(open ->
            region
                .target(region.layout().partition(open.getKey()).log())
                .contains(context.config().node()))
        .map(open -> open.getValue().watchdogTarget())
        .toList();
  }

  private Watchdog.Target watchdogTarget(int partition, PartitionReplica replica) {
    return new Watchdog.Target(
        partition,
        PartitionReplica.member(context.config().node()),
        () -> sampleLog(replica),
        () -> replica.group().resign());
  }

  /**
   * Samples the progress of a log for the watchdog, over all partitions that share it. The log
   * serves if all of them lead, and has work if any has proposals in flight. It counts as flushing
   * if apply may be waiting for a flush that is not overdue yet. The last figure grows while apply
   * advances within one long entry.
   */
  private ProgressSample sampleLog(PartitionReplica first) {
    List<OpenReplica> sharing =
        openReplicas.values().stream()
            .filter(open -> open.replica().groupId().equals(first.groupId()))
            .toList();
    return new ProgressSample(
        first.status(),
        sharing.stream().allMatch(open -> open.replica().isLeader()),
        sharing.stream().anyMatch(open -> open.replica().queue().entriesInFlight() > 0),
        sharing.stream()
            .anyMatch(open ->
                mayAwaitFlush(open.replica()) && open.safeguards().overdue().flush().isZero()),
        sharing.stream().mapToLong(open -> open.replica().store().slotSum().awaitedSteps()).sum());
  }

  /**
   * Apply waits for a flush if the memtables are full. It also waits for a pending flush in a fork,
   * which shows as a split that is transferring slots.
   */
  private static boolean mayAwaitFlush(PartitionReplica replica) {
    return replica.store().isFull()
        || (replica.store().isFlushPending()
            && replica.metadata().parts().split().transfer().isPresent());
  }

  public void close() {
    stop(PartitionReplica::close);
  }

  /** Releases all resources without flushing, as a crash would. */
  public void kill() {
    stop(PartitionReplica::kill);
  }

  private void stop(Consumer<PartitionReplica> end) {
    copies.shutdownNow();
    Threads.awaitEnd(copies, Duration.ofSeconds(10), () -> LOG.warn("rows are still being copied"));
    retention.ifPresent(RetentionThread::close);
    openReplicas.putAll(retiredReplicas);
    openReplicas.values().forEach(partition -> partition.links().close());
    openReplicas.values().forEach(partition -> end.accept(partition.replica()));
  }

  private List<Peer> peers() {
    return preambles.peers(directory);
  }
}
