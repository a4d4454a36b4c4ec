package dev.isochrone.zone.links;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Residency;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.driver.LinkDependencies;
import dev.isochrone.replication.driver.LinkListener;
import dev.isochrone.replication.driver.LinkSet;
import dev.isochrone.replication.driver.LinkStatus;
import dev.isochrone.replication.driver.LinkTransport;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.homes.DepartureRelay;
import dev.isochrone.zone.partition.homes.HeirsFirst;
import dev.isochrone.zone.partition.homes.LateWriteSearch;
import dev.isochrone.zone.partition.homes.RelocationWork;
import dev.isochrone.zone.partition.homes.RowHandOver;
import dev.isochrone.zone.partition.loss.LossRestorer;
import dev.isochrone.zone.partition.loss.RowPull;
import dev.isochrone.zone.partition.outbox.PeerCopier;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replication links of one partition to all peer regions, and the background work that feeds
 * its outbox. Both run only while this node leads the partition.
 *
 * <p>{@link #tick} keeps the links in step with the log and the directory, and gives up the changes
 * for a peer that is too far behind. {@code copyRows} puts stored rows into the outbox: for a peer
 * that needs a copy of all rows, for regions that get rows through a departure or relocation, and
 * to relay the last versions of a departed region.
 *
 * <p>Thread-safe. Only {@code copyRows} and {@link #close} block.
 */
public final class PartitionLinks implements PartitionReplica.Listener, AutoCloseable {
  private static final Duration LIMIT_CHECK_INTERVAL = Duration.ofSeconds(5);

  /** How long one partition may copy rows before the next one continues. */
  private static final Duration COPY_TURN = Duration.ofMillis(200);

  /**
   * What the links of all partitions of a node share.
   *
   * @param outboxLimits what the outboxes keep for peers that are away; empty while nothing may be
   *     dropped, because servers of the first release can't read what follows
   * @param deletionsKept how long regions remember deletions; zero for no limit. It is empty below
   *     format level 3, and then no lost rows are restored, and no late writes are corrected
   * @param lostRows reads rows from other regions, for a partition that runs on older disks, and
   *     for the search for late writes
   * @param losses tells the controllers that the partition has lost or given up changes
   */
  public record Context(
      LinkTransport transport,
      Residency residency,
      PeerCopier.Owners owners,
      HybridClock clock,
      Ticker ticker,
      LinkListener listener,
      Supplier<Optional<OutboxLimits>> outboxLimits,
      Supplier<Optional<Duration>> deletionsKept,
      RowPull.Source lostRows,
      LossRestorer.Reporter losses) {}

  /**
   * Work that puts rows into the outbox.
   *
   * @param givesWay whether the work pauses in favour of requests; false if a departure waits for
   *     it
   * @param next proposes a step, like {@link PeerCopier#next}
   */
  private record CopyTask(
      String name,
      boolean givesWay,
      Supplier<Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>>> next) {}

  private static final Logger LOG = LoggerFactory.getLogger(PartitionLinks.class);

  private final PartitionReplica replica;
  private final LinkedOutbox outbox;
  private final LinkSource source;
  private final Supplier<List<Peer>> peers;
  private final Context context;
  private final LinkConfig config;

  /** Used by the thread that copies rows. */
  private final Map<Origin, PeerCopier> copiers = new HashMap<>();

  /**
   * The state up to which {@code logSteps} has written events to the server's log. Used by the
   * thread that copies rows.
   */
  private PartitionMetadata.Parts logged;

  private final Supplier<Directory> directory;
  private final DepartureRelay relay;
  private final RowHandOver handOver;
  private final RelocationWork relocation;
  private final LossRestorer restorer;
  private final LateWriteSearch lateWrites;
  private final Residency residency;
  private final CopyRates rates = new CopyRates();

  /** Used by the thread that calls {@link #tick}. */
  private long limitsCheckedNanos;

  @GuardedBy("this") private @Nullable LinkSet links;

  @GuardedBy("this") private List<Peer> linked = List.of();

  @GuardedBy("this") private boolean closed;

  /**
   * Creates the links of a partition.
   *
   * @param peers the other regions; they can join and leave
   */
  public PartitionLinks(
      PartitionReplica replica,
      LinkSource source,
      Supplier<List<Peer>> peers,
      Supplier<Directory> directory,
      Context context,
      LinkConfig config) {
    this.config = config;
    this.replica = replica;
    this.outbox =
        new LinkedOutbox(
            replica, () -> context.outboxLimits().get().isPresent(), context.deletionsKept());
    this.restorer = new LossRestorer(replica, directory, context.lostRows(), context.losses());
    this.lateWrites = new LateWriteSearch(replica, directory, source.region(), context.lostRows());
    this.limitsCheckedNanos = context.ticker().nanos();
    this.directory = directory;
    this.relay = new DepartureRelay(replica);
    this.logged = replica.metadata().parts();
    this.handOver = new RowHandOver(replica, directory, source.region());
    this.relocation = new RelocationWork(replica, directory, source.region());
    this.residency = handOver.waitingForDirectory(context.residency());
    this.source = source;
    // The child of a split has nothing to send until it has copied all its rows from its parent.
    this.peers = () -> replica.splitPlan().isAdopting(replica.metadata()) ? List.of() : peers.get();
    this.context = context;
  }

  @Override
  public synchronized void onAnnounced() {
    if (links != null) {
      links.onOutboxAdvanced();
    }
  }

  @Override
  public void onLeadershipChange(boolean isLeader) {
    if (isLeader) {
      LOG.info("partition {}: this node leads", source.source().origin().partition());
    }
    restartLinks(isLeader);
  }

  private synchronized void restartLinks(boolean isLeader) {
    if (links != null) {
      links.stop();
      links = null;
    }
    linked = isLeader ? peers.get() : List.of();
    if (!closed && !linked.isEmpty()) {
      LinkDependencies dependencies =
          new LinkDependencies(
              this::outboxFor,
              outbox,
              residency,
              context.transport(),
              context.ticker(),
              context.listener());
      links =
          LinkSet.start(
              source, linked, pausedPeers(), dependencies, config, context.clock().now().packed());
    }
  }

  private Outbox outboxFor(Origin peer) {
    return outbox.forPeer(peer, slice -> findWait(peer, slice.changes()));
  }

  /**
   * Why the link to a peer must wait before it sends these changes; empty if it need not. A
   * failed-over region sends its last writes to their heirs first, because only an heir can tell
   * whether a write is late.
   *
   * <p>An heir that gets a copy of all rows instead of the changes misses some late writes, because
   * a copy has only the last write of each row. The controllers must record that before the link
   * goes on, because the failover must not end without that record. {@code report} tells them
   * without blocking, and returns true once the link may go on.
   */
  private Optional<String> findWait(Origin peer, List<Change> changes) {
    PartitionMetadata log = replica.metadata();
    HeirsFirst order = new HeirsFirst(source.region(), directory.get(), log);
    if (order.skipsLateWrites(peer) && !context.losses().report(log.time().closed(), log)) {
      return Optional.of(
          "this region is failed over, and the controllers must first record that it has given up changes");
    }
    return order.findWait(peer, changes);
  }

  /**
   * The peers whose links are paused according to the partition's log: those that an operator has
   * paused, and departed regions that the partition has sealed, that is, cut off for good. If the
   * partition has lost changes, all links are paused.
   */
  private Set<Origin> pausedPeers() {
    PartitionMetadata metadata = replica.metadata();
    return metadata.parts().peers().entrySet().stream()
        .filter(peer ->
            peer.getValue().paused()
                || metadata.parts().departures().isSealed(peer.getKey())
                || metadata.lineage().loss().isPresent())
        .map(Map.Entry<Origin, PeerProgress>::getKey)
        .collect(Collectors.toSet());
  }

  /** The status of the links; empty if this node does not lead the partition. */
  public List<ReplicaStatus.Link> statuses() {
    @Nullable LinkSet running = runningLinks();
    return running == null
        ? List.of()
        : new PeerLagReport(replica, context.clock(), context.ticker(), rates)
            .links(running.statuses());
  }

  /** Pauses and resumes the links as the partition's log says. */
  public void applyPauses() {
    @Nullable LinkSet running = runningLinks();
    if (running == null) {
      return;
    }
    Set<Origin> pausedPeers = pausedPeers();
    for (Peer peer : peers.get()) {
      if (pausedPeers.contains(peer.origin())) {
        running.pause(peer.origin());
      } else {
        running.resume(peer.origin());
      }
    }
  }

  private synchronized @Nullable LinkSet runningLinks() {
    return links;
  }

  /**
   * Does the periodic work: restarts the links if the peers have changed, applies pauses, continues
   * to restore lost rows, and checks the limits of the outbox. It also proposes the peers'
   * acknowledgements that the log does not contain yet, because an earlier proposal may have been
   * refused.
   */
  public void tick() {
    if (hasMissingLinks()) {
      restartLinks(replica.isLeader());
    }
    applyPauses();
    // deletionsKept is present from format level 3 on, which restoring lost rows needs.
    if (context.deletionsKept().get().isPresent()) {
      restorer.advance();
    }
    @Nullable LinkSet running = runningLinks();
    if (running == null) {
      return;
    }
    if (context.outboxLimits().get().isPresent()) {
      // No server of the first release reads the log any more, so the partition may begin to keep
      // the conflict records that it needs if a region is lost.
      relay.prepare();
    }
    for (LinkStatus status : running.statuses()) {
      PeerProgress peerProgress = replica.metadata().parts().peers().get(status.peer().origin());
      if (peerProgress != null) {
        rates.observe(
            status.peer().origin(), peerProgress, status.isStreaming(), context.ticker().nanos());
      }
      // A peer acknowledges a position, and the log records a sequence of the outbox. The two
      // differ after a loss has renumbered the outbox.
      long acknowledged = outbox.acknowledged(status.acknowledged());
      if (peerProgress != null
          && peerProgress.state() != PeerProgress.State.REMOVED
          && acknowledged > peerProgress.acknowledged()) {
        replica.recordAck(status.peer().origin(), acknowledged);
      }
    }
    long now = context.ticker().nanos();
    if (now - limitsCheckedNanos >= LIMIT_CHECK_INTERVAL.toNanos()) {
      limitsCheckedNanos = now;
      Set<Origin> streaming =
          running.statuses().stream()
              .filter(LinkStatus::isStreaming)
              .map(status -> status.peer().origin())
              .collect(Collectors.toSet());
      try {
        context.outboxLimits().get().ifPresent(limits -> checkLimits(limits, streaming));
      } catch (StoreException e) { // The replica is being closed.
        LOG.debug("the outbox can't be read now: {}", e.getMessage());
      }
    }
  }

  /** Whether a region has joined or left since the links were started. */
  private synchronized boolean hasMissingLinks() {
    return !closed && replica.isLeader() && !linked.equals(peers.get());
  }

  /**
   * Drops the changes that a peer lacks if they are too many or too old; the peer later gets a copy
   * of all rows instead. Spares a connected peer that is getting such a copy, because it would only
   * need another one.
   */
  private void checkLimits(OutboxLimits limits, Set<Origin> streaming) {
    PeerLagReport lags = new PeerLagReport(replica, context.clock(), context.ticker(), rates);
    replica
        .metadata()
        .parts()
        .peers()
        .forEach((peer, progress) -> {
          boolean isGettingCopy = progress.lacksRows() && streaming.contains(peer);
          if (progress.state() == PeerProgress.State.ACTIVE
              && !isGettingCopy
              && lags.isBeyond(limits, progress.acknowledged())) {
            LOG.warn(
                "partition {}: {} lacks too many changes, and gets a copy of all rows when it"
                    + " is back",
                source.source().origin().partition(),
                peer);
            outbox.dropChanges(peer);
          }
        });
  }

  /**
   * Continues to copy rows to peers that lacked changes, and to relay those of departed regions.
   * Blocks; called by one thread. Never throws, so that other partitions continue.
   *
   * @return whether there was a step to take
   */
  public boolean copyRows(Stalls stalls, LongWork longWork) {
    boolean hadWork = false;
    for (CopyTask task : copyTasks()) {
      hadWork |= takeTurn(task, stalls, longWork);
    }
    return hadWork;
  }

  /**
   * Continues an heir's search for late writes that have reached only other regions, and overrides
   * them, so that no later heir serves them. Never blocks or throws; called by one thread.
   *
   * @param disk may block
   */
  public void correctLateWrites(Executor disk, Stalls stalls) {
    // deletionsKept is empty below format level 3, at which late writes are not corrected.
    if (context.deletionsKept().get().isEmpty()) {
      return;
    }
    String work =
        "the search of partition " + source.source().origin().partition() + " for late writes";
    try {
      lateWrites
          .advance(disk)
          .ifPresentOrElse(
              why -> stalls.onFailure(work, Stalls.Cause.waiting("it " + why)),
              () -> stalls.clear(work));
    } catch (RuntimeException e) {
      stalls.onFailure(work, e);
    }
  }

  private List<CopyTask> copyTasks() {
    List<CopyTask> tasks = new ArrayList<>();
    tasks.add(
        new CopyTask(
            "relay rows of departed regions",
            /* givesWay= */ false,
            // The relay waits while a failover's cut may be open, because an heir refuses the
            // failed region's versions then.
            () ->
                DepartureRelay.mayMeetCut(directory.get(), replica)
                    ? Optional.empty()
                    : relay.next()));
    tasks.add(new CopyTask("hand over rows", /* givesWay= */ false, handOver::next));
    tasks.add(new CopyTask("relocate rows", /* givesWay= */ true, relocation::next));
    for (Peer peer : peers.get()) {
      PeerCopier copier =
          copiers.computeIfAbsent(
              peer.origin(), origin -> new PeerCopier(replica, peer, residency, context.owners()));
      tasks.add(new CopyTask("copy rows to another region", /* givesWay= */ true, copier::next));
    }
    return tasks;
  }

  /**
   * Whether the outbox has got all rows that other regions must newly store because of these
   * departures.
   */
  public boolean hasHandedOver(List<Departure> departures) {
    return handOver.isComplete(departures);
  }

  /**
   * The slots for which this partition has finished the relocation's stage that began at this home
   * version.
   */
  public List<SlotRange> relocatedSlots(int homeVersion) {
    return relocation.finishedSlots(homeVersion);
  }

  /**
   * Takes steps of a task until it has none, one is refused, or the turn is over. Returns whether
   * any step has succeeded.
   */
  private boolean takeTurn(CopyTask task, Stalls stalls, LongWork longWork) {
    String work =
        "the task of partition " + source.source().origin().partition() + " to " + task.name();
    TimeLimit turn = TimeLimit.in(COPY_TURN, context.ticker());
    boolean hadWork = false;
    try {
      boolean isAdvancing = true;
      while (isAdvancing && !turn.isExpired()) {
        logSteps();
        isAdvancing =
            task.next()
                .get()
                .filter(step -> await(step, task, longWork.resume(work, "batches")))
                .isPresent();
        hadWork |= isAdvancing;
      }
      if (hadWork) {
        stalls.clear(work);
      }
    } catch (RuntimeException e) {
      stalls.onFailure(work, e);
    }
    return hadWork;
  }

  private static boolean await(
      CompletableFuture<Outcome<ApplyResult.Acknowledged>> step,
      CopyTask task,
      LongWork.Task shown) {
    if (!(step.join() instanceof Outcome.Done<?>)) {
      return false;
    }
    shown.add(1);
    if (task.givesWay()) {
      shown.giveWay();
    }
    return true;
  }

  /** Only the leader logs, so that a step appears once in each region. */
  private void logSteps() {
    PartitionMetadata.Parts before = logged;
    logged = replica.metadata().parts();
    if (LOG.isInfoEnabled() && replica.isLeader()) {
      OriginPartition self = source.source().origin();
      PartitionEvents.between(before, logged, self.origin(), peers.get())
          .forEach(event -> LOG.info("partition {}: {}", self.partition(), event));
    }
  }

  /** Waits for the links, without holding the lock that the log's threads need. */
  @Override
  public void close() {
    @Nullable LinkSet running;
    synchronized (this) {
      running = links;
      links = null;
      closed = true;
    }
    if (running != null) {
      running.close();
    }
  }
}
