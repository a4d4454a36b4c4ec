package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.leadership.MemberMover;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.Threads;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.replicas.grpc.HistoryCalls;
import dev.isochrone.zone.replicas.grpc.MoveCalls;
import dev.isochrone.zone.replicas.grpc.TermsService;
import dev.isochrone.zone.store.history.HistoryFetch;
import dev.isochrone.zone.store.history.HistoryLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out this node's part in the changes of the layout that the region directory plans: moves
 * and divisions of logs, splits and merges. It also spreads leaders.
 *
 * <p>Several partitions can share one Raft log, which has the number of its first partition. A
 * <b>division</b> gives some of them a log of their own. A split creates a <b>child</b> partition.
 * From format level 4 on, it does so by a <b>fork</b>: each member takes the child's rows from its
 * own files of the parent. A child that has no rows on this node, for example because the node has
 * missed the fork, is an <b>orphan</b>.
 *
 * <p>A <b>move</b> gives a log other nodes. Its <b>target</b> is the nodes that shall store the
 * log, and its <b>hosts</b> are all nodes that may be members until the move ends. For example, a
 * log moves from {a, b, c} to {a, b, d}:
 *
 * <ol>
 *   <li>Node d finds itself among the hosts, and opens the log.
 *   <li>The leader adds d to the Raft group, removes c, and reports the end to the controllers.
 *   <li>Node c is no host any more. It deletes its files once the group confirms that it has left.
 * </ol>
 *
 * <p>The mover polls, and derives each step from the directory and the logs, so steps may be
 * repeated. It has its own thread, because it waits for disks and other nodes.
 */
public final class LogMover implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogMover.class);

  /**
   * The time between two polls while there is work. Each step of a move waits for the next poll.
   */
  private static final Duration INTERVAL = Duration.ofMillis(50);

  private static final Duration DELETE_RETRY_INTERVAL = Duration.ofSeconds(5);

  private final NodeId self;
  private final ReplicaManager replicas;
  private final MoveCalls calls;
  private final HistoryCalls histories;
  private final Ticker ticker;
  private final Stalls stalls;
  private final LongWork work;
  private final ScheduledExecutorService scheduler;
  private final QuietWait quiet = new QuietWait();
  private volatile RegionEntry lastRegion;

  // Accessed by the scheduler's thread only.
  private final LogDivision division;
  private final SplitRunner splits;
  private final OrphanRecovery orphans;
  private final Map<Integer, MemberMover> movers = new HashMap<>();
  private final LeaderSpreading leaders;

  /** By log, the last report to the controllers that its move has ended. */
  private final Map<Integer, CompletableFuture<?>> reports = new HashMap<>();

  private final Map<Integer, Long> lastDeletion = new HashMap<>();

  /** By log, the last event; written by any thread. */
  private final Map<Integer, String> lastLogged = new ConcurrentHashMap<>();

  private LogMover(NodeParts node, ReplicaManager replicas) {
    this.self = node.self().id();
    this.replicas = replicas;
    this.lastRegion = replicas.region();
    this.calls = new MoveCalls(node.cluster(), node.controllers(), node.channels());
    this.histories = new HistoryCalls(node.cluster(), self, node.channels());
    this.ticker = node.ticker();
    this.stalls = node.stalls();
    this.work = node.work();
    this.scheduler = Threads.scheduler("moves-" + self);
    this.division = new LogDivision(replicas.logs(), node.data().logNotes(), replicas::find);
    this.splits = new SplitRunner(replicas::find, replicas.disk()::isFull, ticker);
    this.orphans = new OrphanRecovery(replicas.logs(), ticker);
    this.leaders = new LeaderSpreading(self, ticker);
  }

  /** Starts to follow the directory. */
  public static LogMover start(NodeParts node, ReplicaManager replicas) {
    LogMover mover = new LogMover(node, replicas);
    node.controllers().onChange(mover::wakeIfRegionChanged);
    Threads.every(mover.scheduler, INTERVAL, mover::run);
    return mover;
  }

  private void wakeIfRegionChanged() {
    if (!replicas.region().equals(lastRegion)) {
      quiet.wake();
    }
  }

  /** Waits until no replica is being opened or closed. */
  @Override
  public void close() {
    scheduler.shutdown();
    quiet.wake();
    Threads.awaitEnd(
        scheduler,
        Duration.ofSeconds(30),
        () -> {
          LOG.warn("a replica is still being opened or closed");
          scheduler.shutdownNow();
        });
  }

  /** Starts what is due now. */
  private void run() {
    RegionEntry region = replicas.region();
    lastRegion = region;
    // The child of a split that is still being prepared is not in the layout yet, but its replicas
    // must already be opened.
    RegionEntry planned = SlotChanges.withPlannedChild(region);
    for (PartitionEntry partition : planned.layout().entries()) {
      // A log has the number of its first partition, so this visits each log once.
      if (partition.log() == partition.id()) {
        stalls.run("the move of log " + partition.log(), () -> run(planned, partition.log()));
      }
    }
    stalls.run("a split or merge", () -> splitOrMerge(region));
    if (region.moves().isEmpty()) {
      stalls.run("the spreading of leaders", () -> spreadLeaders(region));
    }
    quiet.after(!region.moves().isEmpty());
  }

  /**
   * Advances the region's split or merge. The directory lists it as a move of the parent's log.
   * Once it is prepared, this node reports the end of that move, and the slots change hands.
   */
  private void splitOrMerge(RegionEntry region) {
    splits.run(region, work);
    splits
        .findHandOver(region)
        .filter(log -> haveChild(region, log))
        .ifPresent(log -> report(region, log, move -> calls.endMove(log, move.version())));
  }

  /**
   * Whether enough members have opened the child of a split: all members that answer, who must be a
   * majority. Only members with the child keep its rows when they apply the fork. Only the log's
   * leader can tell: its {@code followers()} are the other members that answer it. Always true for
   * a transfer that is no fork, such as a merge.
   */
  private boolean haveChild(RegionEntry region, int log) {
    Move.Transfer copy = SlotChanges.findCopy(region.moves()).orElseThrow();
    Group<?> group = replicas.find(log).orElseThrow().group();
    return !copy.isFork()
        || (group.status().role() instanceof MemberStatus.Leader leader
            && 2 * (leader.followers().size() + 1) > group.members().size()
            && leader.followers().keySet().stream()
                .allMatch(member ->
                    ask(region, log, copy.taker(), member).join() instanceof Outcome.Done<?>));
  }

  private void spreadLeaders(RegionEntry region) {
    SortedMap<Integer, Set<NodeId>> led = new TreeMap<>();
    region.layout().partitions().stream()
        .filter(partition -> partition.log() == partition.id())
        .forEach(partition ->
            findFollowers(partition.log()).ifPresent(nodes -> led.put(partition.log(), nodes)));
    leaders
        .next(region.layout(), led)
        .ifPresent(transfer -> {
          LOG.info(
              "this node leads {} logs; {} shall lead log {}",
              led.size(),
              transfer.to(),
              transfer.log());
          var _ =
              replicas
                  .find(transfer.log())
                  .map(replica -> replica.transferLeadership(transfer.to()));
        });
  }

  /**
   * The members with room on their disks that answer this node as the leader of the log; empty if
   * it does not lead.
   */
  private Optional<Set<NodeId>> findFollowers(int log) {
    return replicas
        .find(log)
        .flatMap(replica ->
            replica.status().role() instanceof MemberStatus.Leader leader
                ? Optional.of(
                    leader.followers().keySet().stream()
                        .map(member -> new NodeId(member.name()))
                        .filter(replicas.disks()::hasRoom)
                        .collect(Collectors.toSet()))
                : Optional.empty());
  }

  /**
   * Takes the next step for one log. The first case that applies wins:
   *
   * <ol>
   *   <li>The Raft group has dismissed this member, which belongs to the target: close the log.
   *   <li>A split's child can't join the running log: close the log, so that a later poll opens it
   *       together with the child.
   *   <li>Some partitions have left the log in a division, and their stores durably have all
   *       entries up to there: they continue in their next log.
   *   <li>Some partitions have yet to leave: advance the division.
   *   <li>This node is a host, and has not opened the log: open it.
   *   <li>This node is no host, but still has the log: leave it.
   *   <li>The log has orphans: fetch their states, and then close the log, because opening it again
   *       installs them.
   *   <li>This node leads the log, which shall move: lead the move, unless a split or merge needs
   *       the log on its present nodes.
   * </ol>
   */
  private void run(RegionEntry region, int log) throws IOException {
    PartitionLogs logs = replicas.logs();
    if (logs.logOf(region.layout().partition(log)) != log) {
      return; // It begins when its partitions have left their former log on this node.
    }
    Optional<PartitionReplica> replica = replicas.find(log);
    boolean isHost = region.hosts(log).contains(self);
    NavigableSet<Integer> leaving = division.leaving(region, log);
    boolean isStopped = replica.filter(open -> !open.status().alive()).isPresent();
    if (isStopped && region.target(log).contains(self)) {
      // The group has dismissed this member, but the directory wants it there. Close the log, so
      // that a later poll opens it and it joins again. Any other cause of a stop would have ended
      // the process.
      var _ = replicas.tryClose(log);
    } else if (isHost && replica.isPresent() && !replicas.tryOpenChildren(log)) {
      var _ = replicas.tryClose(log);
    } else if (!leaving.isEmpty() && division.follow(log, leaving)) {
      log(log, "has lost the partitions " + leaving + ", which have their own now");
    } else if (isHost && replica.isPresent() && !leaving.isEmpty()) {
      divide(region, log, replica.get().group(), leaving);
    } else if (isHost && replica.isEmpty()) {
      log(log, "opens on this node, which is about to store it");
      replicas.open(log);
    } else if (!isHost && (replica.isPresent() || logs.hasFiles(log))) {
      leave(region, log);
    } else if (isHost) {
      Group<?> group = replica.orElseThrow().group();
      List<Integer> empty =
          logs.sharing(log).stream().filter(splits::isOrphan).map(PartitionEntry::id).toList();
      if (!empty.isEmpty()) {
        if (orphans.tryFetch(log, empty, group)) {
          var _ = replicas.tryClose(log);
        }
      } else if (group.isLeader()
          && region.moves().containsKey(log)
          && !splits.mustKeepMembers(region, log)) {
        lead(region, log, group);
      }
    }
  }

  /**
   * Takes the next step of a division. The log's members change only after the division, because
   * they become the first members of the new log's group.
   */
  private void divide(RegionEntry region, int log, Group<?> group, NavigableSet<Integer> partitions)
      throws IOException {
    if (group.isLeader()) {
      division.propose(region, log, group, partitions);
    } else if (isMissed(region, partitions)) {
      LOG.warn("log {}: fetching the partitions {}, which left it long ago", log, partitions);
      replicas.abandon(log, partitions);
    }
  }

  /**
   * Whether this node has missed the division and can't catch up in the former log. Two things must
   * hold. This node's attempts to fetch the partitions' states in the former log are failing. And
   * the division has happened without this node: either another host of the next log answers that
   * it has that log, or the next log's first partition has since merged, and so has left the
   * layout.
   */
  private boolean isMissed(RegionEntry region, NavigableSet<Integer> partitions) {
    int next = partitions.first();
    return replicas.logs().isFetchFailing(partitions)
        && (!region.layout().contains(next)
            || region.hosts(next).stream()
                .filter(node -> !node.equals(self))
                .map(node -> ask(region, next, PartitionReplica.member(node)).join())
                .anyMatch(answer -> answer instanceof Outcome.Done<?>));
  }

  // Leading a group whose members change

  private void lead(RegionEntry region, int log, Group<?> group) {
    MemberMover mover =
        movers.computeIfAbsent(
            log,
            number -> new MemberMover(member -> checkReady(number, member), e -> log(number, e)));
    // The move of a split or merge changes no members, so it does not wait for one that is down.
    boolean hasMoved =
        region.hosts(log).equals(region.target(log))
            || mover.advance(
                group,
                PartitionLogs.members(region, region.target(log)),
                member -> mayLackChildren(region, log, group, new NodeId(member.name())));
    if (hasMoved) {
      report(region, log, move -> end(move, log, group));
    }
  }

  /**
   * Whether a new member may still lack the rows of a split's child. The move takes no further step
   * until it has them. A member that has caught up from the log instead of a state must fetch those
   * rows separately, because no log has them.
   *
   * <p>A member is new if the layout does not list it among the replicas yet. For each forked
   * partition of the log, this asks for the status of the member's history, whose applied time is
   * MIN while the child is empty. The member gives no status while it installs a state, so a
   * missing answer counts as lacking.
   */
  private boolean mayLackChildren(RegionEntry region, int log, Group<?> group, NodeId member) {
    List<NodeEntry> node = List.of(Objects.requireNonNull(region.nodes().get(member)));
    return !region.layout().partition(log).replicas().contains(member)
        && replicas.logs().sharing(log).stream()
            .filter(PartitionEntry::isForked)
            .map(child -> histories.ask(child.id(), group.id(), node))
            .anyMatch(answers ->
                answers.isEmpty() || answers.get(0).status().applied().equals(HlcTimestamp.MIN));
  }

  /** Reports the end of a log's move, unless the last report is still on its way. */
  private void report(RegionEntry region, int log, Function<Move, CompletableFuture<?>> report) {
    CompletableFuture<?> last = reports.get(log);
    if (last == null || last.isDone()) {
      reports.put(log, report.apply(Objects.requireNonNull(region.moves().get(log))));
    }
  }

  /** Asks whether a member has opened the log. Completes with the reason if it has not. */
  private CompletableFuture<Optional<String>> checkReady(int log, MemberId member) {
    return ask(replicas.region(), log, member)
        .thenApply(answer ->
            answer instanceof Outcome.Refused<Set<MemberId>> refused
                ? Optional.of(refused.refusal().message())
                : Optional.empty());
  }

  /**
   * Tells the controllers that the move has ended, if a majority still confirms this leader, and
   * the group's committed members are exactly the target. Otherwise a later poll tries again.
   */
  private CompletableFuture<?> end(Move move, int log, Group<?> group) {
    Set<MemberId> target =
        move.to().stream().map(PartitionReplica::member).collect(Collectors.toSet());
    return TermsService.confirmed(group)
        .thenCompose(members ->
            members.equals(target)
                ? calls.endMove(log, move.version())
                : CompletableFuture.completedFuture(null));
  }

  // Leaving a group

  /**
   * Deletes a log that the directory no longer assigns to this node, after its group confirmed that
   * this node is no member: the directory may be older than the group.
   */
  private void leave(RegionEntry region, int log) throws IOException {
    Long last = lastDeletion.get(log);
    if (last != null && ticker.nanos() - last < DELETE_RETRY_INTERVAL.toNanos()) {
      return;
    }
    lastDeletion.put(log, ticker.nanos());
    String why = region.layout().contains(log) ? "has moved away" : "has merged";
    if (!isRemoved(region, log)) {
      log(log, "stays on this node until its other members confirm that they have it");
      return;
    }
    if (isHistoryNeeded(region, log)) {
      log(log, why + "; its history is still being copied");
    } else if (!replicas.tryClose(log)) {
      log(log, why + "; its replica is still being read");
    } else if (isRemoved(region, log)) { // Again: it could join once more before it was closed.
      replicas.delete(log);
      log(log, why + "; its files are deleted");
    }
  }

  /**
   * Whether another replica may still need to copy history from this log's replicas, which must
   * then not be deleted. It asks all nodes of the region for gaps in their history, because the
   * partition may already be leaving the node that still copies.
   */
  private boolean isHistoryNeeded(RegionEntry region, int log) {
    Collection<HistoryLog> local = replicas.histories().values();
    for (PartitionEntry partition : replicas.logs().sharing(log)) {
      if (HistoryFetch.needs(local, partition.id())) {
        return true;
      }
      Optional<PartitionReplica> own = replicas.find(partition.id());
      if (own.isPresent()
          && histories.ask(partition.id(), own.get().groupId(), region.nodes().values()).stream()
              .anyMatch(other -> other.status().hasGap())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether this node may delete the log: its confirmed leader names members without this node, or
   * the log has merged and this node's replica of the parent has taken the rows.
   */
  private boolean isRemoved(RegionEntry region, int log) {
    if (region.layout().partition(log).isMerged()) {
      return splits.mayDelete(region.layout(), region.layout().partition(log));
    }
    MemberId member = PartitionReplica.member(self);
    List<CompletableFuture<Outcome<Set<MemberId>>>> answers =
        region.target(log).stream()
            .map(node -> ask(region, log, PartitionReplica.member(node)))
            .toList();
    return answers.stream()
        .map(CompletableFuture::join)
        .anyMatch(answer ->
            answer instanceof Outcome.Done<Set<MemberId>> done
                && !done.value().isEmpty()
                && !done.value().contains(member));
  }

  /**
   * Asks a member of a log for the members of its group. A refusal means that the member has not
   * opened the log, or does not answer. An empty set means that it has the log, but can't vouch for
   * the members: only a leader that a majority confirms names them, and only once their last change
   * is committed.
   */
  private CompletableFuture<Outcome<Set<MemberId>>> ask(
      RegionEntry region, int log, MemberId member) {
    return ask(region, log, log, member);
  }

  /** The same question for one partition of the log. Any answer shows that the member has it. */
  private CompletableFuture<Outcome<Set<MemberId>>> ask(
      RegionEntry region, int log, int partition, MemberId member) {
    NodeEntry node = region.nodes().get(new NodeId(member.name()));
    return node == null
        ? CompletableFuture.completedFuture(
            Outcome.refused(Refusal.of(RefusalCode.NOT_READY, member + " is not in the directory")))
        : calls.members(replicas.logs().subject(log, partition), member, node.internal());
  }

  /** Logs an event once, however often it is repeated. */
  private void log(int log, String event) {
    if (!event.equals(lastLogged.put(log, event))) {
      LOG.info("log {} {}", log, event);
    }
  }
}
