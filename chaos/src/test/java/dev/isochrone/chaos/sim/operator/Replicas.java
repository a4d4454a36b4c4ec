package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.entry;

import com.google.common.collect.Maps;
import dev.isochrone.chaos.sim.FlushedRecoveryPoints;
import dev.isochrone.chaos.sim.SimulatedLoop;
import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.consensus.leadership.MemberMover;
import dev.isochrone.consensus.shared.SharedLog;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.driver.RegionInbox;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.health.stats.ReplicaStats;
import dev.isochrone.zone.links.LocalPartitionDelivery;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.retention.TableClearer;
import dev.isochrone.zone.replicas.Preambles;
import dev.isochrone.zone.replicas.SplitRunner;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.StoreLoader;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.HistoryFetch;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.MemoryHistoryFiles;
import dev.isochrone.zone.store.history.TableWindows;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a running node. They replace {@code ReplicaManager} and {@code LogMover}, which
 * need Ratis and files.
 */
final class Replicas implements LocalReplicas {
  private static final StoreConfig STORE =
      new StoreConfig(16 << 10, 256 << 10, Duration.ofSeconds(2), 1 << 20, 1 << 30);
  private static final ReplicaStats NO_STATS =
      new ReplicaStats(
          new ReplicaStatus.Queue(0, 0, 0),
          new ReplicaStatus.RowCache(0, 0, 0),
          0,
          0,
          0,
          ReplicaStatus.Overdue.NONE,
          ReplicaStatus.Content.EMPTY);

  /**
   * The files of one partition.
   *
   * @param left where it has left its log, until it follows the next one
   */
  record Disk(
      MemoryEngine engine, MemoryHistoryFiles history, int log, Optional<LogPosition> left) {
    static Disk empty(int log) {
      return new Disk(new MemoryEngine(), new MemoryHistoryFiles(), log, Optional.empty());
    }

    /** A copy without what was not synced. */
    Disk reopened() {
      return new Disk(engine.reopened(), history.reopened(), log, left);
    }

    Disk following(int next, Optional<LogPosition> end) {
      return new Disk(engine, history, next, end);
    }
  }

  private record Open(
      PartitionReplica replica, Links links, MemberMover mover, TableClearer clearer) {}

  private final Node node;
  private @Nullable RegionInbox inbox;
  private final SortedMap<Integer, Disk> stores;
  private final PartitionReplica.Context context;
  private final Preambles preambles;
  private final SplitRunner splits;
  private final HistoryFetch historyFetch;
  private final SortedMap<Integer, Open> open = new TreeMap<>();
  private final Map<Integer, SharedLog> logs = new TreeMap<>();
  private final Set<Integer> failedFetches = new TreeSet<>();
  private RegionEntry region;

  /** The directory that the replicas follow. */
  private Directory followed;

  private boolean isSplitting;
  private boolean isHandingOver;

  /** Opens nothing yet. The stores are those on the node's disk, by partition. */
  Replicas(Node node, SortedMap<Integer, Disk> stores, PartitionReplica.Context context) {
    this.node = node;
    this.stores = stores;
    this.context = context;
    this.followed = node.directory();
    this.region = followed.region(node.site().region()).orElseThrow();
    this.preambles = new Preambles(region, this::region, Optional.of(node::formatLevel));
    this.splits = new SplitRunner(this::find, () -> false, context.ticker());
    this.historyFetch = new HistoryFetch(this::otherHistories, context.ticker());
  }

  boolean hasHandedOver(int partition, List<Departure> departures) {
    return Objects.requireNonNull(open.get(partition)).links().product().hasHandedOver(departures);
  }

  List<SlotRange> relocatedSlots(int homeVersion) {
    return open.values().stream()
        .flatMap(each -> each.links().product().relocatedSlots(homeVersion).stream())
        .toList();
  }

  @Override
  public Optional<PartitionReplica> find(int partition) {
    return Optional.ofNullable(open.get(partition)).map(Open::replica);
  }

  /** The region in the newest directory that has it. */
  RegionEntry region() {
    region = node.directory().region(region.region()).orElse(region);
    return region;
  }

  private RegionEntry planned() {
    return SlotChanges.withPlannedChild(region());
  }

  void tick() {
    if (node.directory().version() != followed.version()) {
      followed = node.directory();
      open.forEach((partition, each) -> each.replica().follow(preambles.of(partition, followed)));
    }
    planned().layout().entries().stream()
        .filter(each -> each.log() == each.id())
        .forEach(this::move);
    context.responseBatch().run(() -> open.values().forEach(each -> each.replica().tick()));
    for (Open each : open.values()) {
      boolean unused = each.replica().store().flushStep();
      each.links().tick();
      if (each.replica().isReadyForWrites()) {
        each.clearer().step();
      }
      if (node.scheduler.chance(2)) {
        raft(logOf(each.replica())).group().purge(node.member());
      }
    }
    split();
    splits
        .findHandOver(region)
        .filter(log -> !isHandingOver && haveChild(log))
        .ifPresent(
            log -> {
              isHandingOver = true;
              node.whenDone(
                  end(log, Objects.requireNonNull(region.moves().get(log))),
                  outcome -> isHandingOver = false);
            });
    boolean unused = historyFetch.run(histories());
  }

  private SortedMap<Integer, HistoryLog> histories() {
    return Maps.transformValues(open, each -> each.replica().store().historyLog());
  }

  /** The network is left out: a copy takes no time, and never fails. */
  private List<HistoryFetch.Candidate> otherHistories(int partition) {
    return node.site().nodes().stream()
        .filter(other -> !other.equals(node) && other.isOpen())
        .flatMap(
            other ->
                other.replicas().find(partition).stream()
                    .map(
                        it ->
                            other
                                .replicas()
                                .historyFetch
                                .candidate(other.toString(), it.store().historyLog())))
        .toList();
  }

  void closeTimestamps() {
    context
        .responseBatch()
        .run(() -> open.values().forEach(each -> each.replica().closeTimestamp()));
  }

  private void split() {
    if (!isSplitting) {
      splits
          .next(region)
          .ifPresent(
              step -> {
                isSplitting = true;
                node.whenDone(
                    step.propose(),
                    isApplied -> {
                      isSplitting = false;
                      if (isApplied) {
                        node.scheduler.count("steps " + step.step().getClass().getSimpleName());
                        step.onApplied().run();
                      }
                    });
              });
    }
  }

  /** Opens, hands over or deletes the log that begins with this partition. */
  private void move(PartitionEntry first) {
    int log = first.log();
    Open own = open.get(log);
    if (logOf(first) != log) {
      return;
    }
    if (own != null) {
      sharing(log).stream().filter(id -> !open.containsKey(id)).forEach(id -> add(id, log));
    }
    NavigableSet<Integer> leaving = leaving(log);
    Optional<Integer> orphan =
        sharing(log).stream().filter(id -> splits.isOrphan(entry(id))).findFirst();
    if (own != null && !leaving.isEmpty() && leaving.stream().allMatch(this::hasLeftDurably)) {
      follow(log, leaving);
    } else if (!planned().hosts(log).contains(node.id())) {
      if (stores.containsKey(log)
          && (first.isMerged()
              ? splits.mayDelete(region.layout(), first)
                  && !HistoryFetch.needs(histories().values(), log)
              : !node.site().log(first).hasMember(node))) {
        delete(first);
      }
    } else if (own == null) {
      open(log);
    } else if (!leaving.isEmpty()) {
      divide(log, own.replica().group(), leaving);
    } else if (orphan.isPresent()) {
      recover(log, own.replica().group(), orphan.get());
    } else if (own.replica().isLeader()
        && region.moves().containsKey(log)
        && !splits.mustKeepMembers(region, log)) {
      lead(log, Objects.requireNonNull(region.moves().get(log)), own);
    }
  }

  private void lead(int log, Move move, Open own) {
    Group<?> group = own.replica().group();
    if (move.hosts().equals(move.to()) || own.mover().advance(group, RaftLog.members(move.to()))) {
      node.whenDone(
          group.confirmLeadership(),
          confirmation -> {
            if (confirmation == Confirmation.CONFIRMED
                && raft(log)
                    .group()
                    .members()
                    .equals(move.to().stream().map(PartitionReplica::member).toList())) {
              var unused = end(log, move);
            }
          });
    }
  }

  private CompletableFuture<?> end(int log, Move move) {
    Controller controller = node.site().controller();
    var command = new LayoutCommand.EndMove(log, move.version());
    return node.call(controller, () -> controller.parts().nodes().change(World.CLUSTER, command));
  }

  /** Unlike the product, it waits only for a majority, so that more nodes miss a fork. */
  private boolean haveChild(int log) {
    Move.Transfer copy = SlotChanges.findCopy(region.moves()).orElseThrow();
    List<MemberId> members = raft(log).group().members();
    return !copy.isFork()
        || 2
                * members.stream()
                    .filter(member -> findAt(member, copy.taker(), log).isPresent())
                    .count()
            > members.size();
  }

  private Optional<PartitionReplica> findAt(MemberId member, int partition, int log) {
    return node.site().openNodes().stream()
        .filter(other -> other.member().equals(member) && node.reaches(other))
        .filter(other -> other.replicas().left(partition).isEmpty())
        .flatMap(other -> other.replicas().find(partition).stream())
        .filter(replica -> logOf(replica) == log)
        .findAny();
  }

  private StateSource fetch(int partition, MemberId from) throws IOException {
    Optional<PartitionReplica> sender = findAt(from, partition, logOf(entry(partition)));
    if (sender.isEmpty()) {
      failedFetches.add(partition);
      throw new IOException(from + " does not have this replica");
    }
    failedFetches.remove(partition);
    sender.get().store().requestFlush();
    return sender.get().store().exports().open();
  }

  /** As {@code OrphanRecovery}. */
  private void recover(int log, Group<?> group, int orphan) {
    if (group.isLeader()) {
      group.resign();
    } else if (group.leader().isPresent()) {
      try (StateSource state = fetch(orphan, group.leader().get())) {
        if (state.position().isAfter(shared(log).purgeableUpTo())
            && state.position().index() <= group.status().appliedIndex()) {
          node.scheduler.count("orphans");
          var unused = find(orphan).orElseThrow().store().install(state.open());
          close(log);
        }
      } catch (IOException e) {
        node.scheduler.trace(node + " gets no state of " + orphan);
      }
    }
  }

  /** As {@code LogDivision}. */
  private NavigableSet<Integer> leaving(int log) {
    Map<LogPosition, NavigableSet<Integer>> left = new TreeMap<>();
    Map<Integer, NavigableSet<Integer>> next = new TreeMap<>();
    for (int id : sharing(log)) {
      if (left(id).isPresent()) {
        left.computeIfAbsent(left(id).get(), any -> new TreeSet<>()).add(id);
      } else if (entry(id).log() != log) {
        next.computeIfAbsent(entry(id).log(), any -> new TreeSet<>()).add(id);
      }
    }
    return Stream.concat(left.values().stream(), next.values().stream())
        .findFirst()
        .orElseGet(TreeSet::new);
  }

  private void divide(int log, Group<?> group, NavigableSet<Integer> leaving) {
    int next = leaving.first();
    if (left(next).isEmpty() && group.isLeader() && find(next).orElseThrow().isLeader()) {
      var unused = shared(log).leave(leaving);
    } else if (!group.isLeader()
        && !Collections.disjoint(failedFetches, leaving)
        && (entry(next).isMerged()
            || planned().hosts(next).stream()
                .anyMatch(host -> findAt(PartitionReplica.member(host), next, next).isPresent()))) {
      node.scheduler.count("missed divisions");
      close(log);
      leaving.forEach(id -> stores.put(id, Disk.empty(next)));
    }
  }

  private Optional<LogPosition> left(int partition) {
    return Optional.ofNullable(stores.get(partition)).flatMap(Disk::left);
  }

  private boolean isUnborn(int partition) {
    return SharedLog.isUnborn(find(partition).orElseThrow().group());
  }

  private boolean hasLeftDurably(int partition) {
    return left(partition)
        .filter(end -> isUnborn(partition) || !end.isAfter(find(partition).orElseThrow().durable()))
        .isPresent();
  }

  private void follow(int log, NavigableSet<Integer> leaving) {
    node.scheduler.count("divided logs");
    int next = leaving.first();
    RaftLog founded = node.site().divided(next, raft(log));
    if (!leaving.stream().allMatch(this::isUnborn)) {
      founded.group().found(node.member(), raft(log).group(), left(next).orElseThrow());
    }
    note(leaving, next, Optional.empty());
    create(next).adopt(shared(log), leaving);
    start(next);
  }

  private void note(Set<Integer> partitions, int log, Optional<LogPosition> left) {
    partitions.forEach(id -> stores.computeIfPresent(id, (any, disk) -> disk.following(log, left)));
  }

  private SharedLog create(int log) {
    logs.put(
        log,
        new SharedLog(
            new GroupId(new UUID(0, log)),
            log,
            node.member(),
            RaftLog.CONFIG.entryBytesMax(),
            context.responseBatch(),
            (position, leaving) -> note(leaving, log, Optional.of(position))));
    return shared(log);
  }

  private SharedLog shared(int log) {
    return Objects.requireNonNull(logs.get(log));
  }

  private RaftLog raft(int log) {
    return node.site().log(entry(log).withLog(log));
  }

  private PartitionEntry entry(int partition) {
    return planned().layout().partition(partition);
  }

  private int logOf(PartitionEntry partition) {
    return Optional.ofNullable(stores.get(partition.id())).map(Disk::log).orElse(partition.log());
  }

  private static int logOf(PartitionReplica replica) {
    return (int) replica.groupId().value().getLeastSignificantBits();
  }

  private void open(int log) {
    SharedLog shared = create(log);
    for (int partition : sharing(log)) {
      add(partition, log);
      left(partition).ifPresent(end -> shared.setLeft(partition));
    }
    start(log);
  }

  private void start(int log) {
    try {
      shared(log).start((state, transfer) -> raft(log).join(node, state, transfer));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void add(int partition, int log) {
    StateTransfer transfer = from -> fetch(partition, from);
    try {
      open(
          partition,
          log,
          new PartitionReplica.GroupFactory() {
            @Override
            public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
              return entry(partition).isForked()
                  ? shared(log).addFork(partition, state, transfer)
                  : shared(log).add(partition, state, transfer);
            }
          });
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void open(int partition, int log, PartitionReplica.GroupFactory factory)
      throws IOException {
    Disk disk = stores.getOrDefault(partition, Disk.empty(log)).reopened();
    stores.put(partition, disk);
    FlushedRecoveryPoints recoveryPoints = new FlushedRecoveryPoints();
    recoveryPoints.onInstalled(StoreLoader.loadMetadata(disk.engine()));
    try (KvSnapshot stored = disk.engine().snapshot()) {
      StoreVerifier.verify(stored, () -> true);
    }
    PartitionStore store =
        PartitionStore.openWithoutThread(
            disk.engine(),
            HistoryConfig.inMemory(
                disk.history(),
                new TableWindows(node::directory, FormatFeature.EXACT_LOSSES::level)),
            STORE,
            context.ticker(),
            recoveryPoints,
            node + "-" + partition,
            fault -> node.scheduler.fail(node + " can't flush", fault));
    Layout layout = preambles.regionOf(partition).layout();
    LinkSource source =
        new LinkSource(
            World.CLUSTER,
            region.region(),
            new ChangeBatch.Source(
                new OriginPartition(region.origin(), partition),
                layout.version(),
                layout.entries().size()),
            FeatureLevels.SUPPORTED);
    PartitionReplica unused =
        PartitionReplica.open(
            store,
            context,
            preambles.of(partition, followed),
            factory,
            () -> false,
            replica -> {
              Links links = new Links(node, replica, source, () -> preambles.peers(followed));
              MemberMover mover = RaftLog.mover(member -> isReady(member, partition));
              open.put(
                  partition,
                  new Open(
                      replica,
                      links,
                      mover,
                      new TableClearer(replica, context.ticker(), new LongAdder())));
              return links;
            });
  }

  /** Whether a new member would answer now that it has opened the log. */
  private boolean isReady(MemberId member, int log) {
    boolean isReady =
        node.site().openNodes().stream()
            .filter(other -> other.member().equals(member) && node.reaches(other))
            .anyMatch(other -> other.replicas().find(log).isPresent());
    if (!isReady) {
      node.scheduler.count("waits for new members");
    }
    return isReady;
  }

  private void delete(PartitionEntry first) {
    node.scheduler.trace(node + " deletes log " + first.log());
    node.scheduler.count(first.isMerged() ? "merged replicas" : "moved replicas");
    close(first.log());
    stores.keySet().removeAll(sharing(first.log()));
    node.site().log(first).group().erase(node.member());
  }

  private void close(int log) {
    for (int partition : sharing(log)) {
      failedFetches.remove(partition);
      Optional.ofNullable(open.remove(partition))
          .ifPresent(
              each -> {
                each.links().close();
                each.replica().close();
              });
    }
  }

  private List<Integer> sharing(int log) {
    return planned().layout().entries().stream()
        .filter(each -> logOf(each) == log)
        .map(PartitionEntry::id)
        .toList();
  }

  /** Loses what was not synced or flushed. */
  void crash() {
    open.values().forEach(this::stop);
  }

  private void stop(Open each) {
    raft(logOf(each.replica())).group().crash(node.member());
    each.links().close();
    each.replica().store().abandon();
  }

  /**
   * Delivers the batches of a new stream by the present layout, as {@code
   * ReplicationServiceFactory} does.
   */
  Inbox inbox(OriginPartition origin) {
    if (inbox == null) {
      inbox =
          new RegionInbox(
              () ->
                  localDelivery()
                      .route(new RemoteDelivery(node, region().layout()), node.formatLevel()),
              new SimulatedLoop(node.timer()));
    }
    return inbox.open(origin);
  }

  LocalPartitionDelivery localDelivery() {
    return new LocalPartitionDelivery(
        region.region(), region().layout(), node::directory, this, partition -> Optional.empty());
  }

  Stream<PartitionStore> stores() {
    return open.values().stream().map(each -> each.replica().store());
  }

  SortedMap<Integer, LogPosition> applied() {
    return new TreeMap<>(
        Maps.transformValues(published(), each -> each.replica().metadata().applied()));
  }

  SortedMap<Integer, ReplicaStats> stats() {
    return Maps.transformValues(published(), each -> NO_STATS);
  }

  private SortedMap<Integer, Open> published() {
    return open.headMap(region().layout().entries().size());
  }

  SortedMap<MemberId, Duration> silentMembers(int partition) {
    return find(partition).orElseThrow().status().role() instanceof MemberStatus.Leader leader
        ? leader.unresponsive()
        : new TreeMap<>();
  }

  List<ReplicaStatus.Link> links(int partition) {
    return Objects.requireNonNull(open.get(partition)).links().statuses();
  }
}
