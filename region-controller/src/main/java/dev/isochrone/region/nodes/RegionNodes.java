package dev.isochrone.region.nodes;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;
import static dev.isochrone.server.FutureOutcomes.unless;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.wire.cluster.NodeReport;
import dev.isochrone.wire.cluster.PartitionMerge;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.wire.cluster.ReplicaMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Serves the requests that concern the nodes of this controller's region. Nodes register and report
 * their logs here. Operators list and replace nodes, and split and merge partitions. The changes
 * are commands of the region directory. Thread-safe.
 *
 * @see Upkeep what happens without a request
 */
public final class RegionNodes {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final ControlPlane controlPlane;
  private final ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> directory;
  private final SlotHandover handover;
  private final NodePresence presence;
  private final Duration replaceAfter;

  /**
   * Collects how far the nodes' logs reach. The region directory records that, to recognize a node
   * that starts from an older copy of its disk.
   */
  private final LogReports logReports = new LogReports();

  /** By node, how many logs its heap has room for. */
  private final Map<NodeId, Long> logsMax = new ConcurrentHashMap<>();

  private volatile List<String> loadNotes = List.of();
  private volatile Capacity capacity = Capacity.UNKNOWN;

  /**
   * A registered data directory.
   *
   * @param node its name, which differs from the requested one if that belongs to another disk
   */
  public record Registration(ClusterId cluster, NodeId node) {}

  /**
   * What a node says when it registers.
   *
   * @param cluster the cluster that its disk is bound to, if any
   * @param logs where the logs on its disk end, by partition; empty if unknown
   * @param isNewDisk whether the disk never had a log
   * @param readableLevel the highest format level that the node can read
   */
  public record Introduction(
      Optional<ClusterId> cluster,
      Region region,
      RegisteredNode node,
      Optional<SortedMap<Integer, LogPosition>> logs,
      boolean isNewDisk,
      int readableLevel) {}

  /**
   * What a running node reports.
   *
   * @param logs by partition, the last entry that is committed and on the node's disk
   * @param answering the nodes that answer it as members of the groups that it leads
   * @param logsMax how many logs its heap has room for; 0 if it does not say
   */
  public record Report(
      NodeId node,
      InstanceId instance,
      SortedMap<Integer, LogPosition> logs,
      Collection<NodeId> answering,
      long logsMax) {}

  /**
   * Creates the service.
   *
   * @param replaceAfter the silence after which a node is replaced; zero: never
   */
  public RegionNodes(
      ControlPlane controlPlane,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> directory,
      SplitCalls calls,
      Ticker ticker,
      Duration replaceAfter) {
    this.handover = new SlotHandover(calls);
    this.controlPlane = controlPlane;
    this.directory = directory;
    this.presence = new NodePresence(ticker);
    this.replaceAfter = replaceAfter;
  }

  // Requests of nodes

  /** Registers a node. A new disk of a known server becomes a node of its own. */
  public CompletableFuture<Outcome<Registration>> register(Introduction introduction) {
    Optional<Refusal> refusal = introduction.cluster().flatMap(controlPlane::checkCluster);
    if (refusal.isPresent()) {
      return refused(refusal.get());
    } else if (!introduction.region().equals(controlPlane.region())) {
      return refused(
          Refusal.of(
              RefusalCode.WRONG_CLUSTER,
              "this controller belongs to region "
                  + controlPlane.region()
                  + ", the node to "
                  + introduction.region()));
    } else if (introduction.readableLevel() < controlPlane.global().formatLevel()) {
      return refused(
          Refusal.of(
              RefusalCode.WRONG_CLUSTER,
              "the cluster was upgraded for good. Start "
                  + introduction.node().entry().id()
                  + " with a later release, on the same data directory"));
    }
    NodeId name = introduction.node().entry().id();
    // Register refuses with WRONG_CLUSTER if the name belongs to another disk. A disk that never
    // had a log may then register under another name.
    return directory
        .propose(new LayoutCommand.Register(introduction.node()))
        .thenCompose(outcome ->
            outcome instanceof Outcome.Refused<RegionDirectoryState> refused
                    && refused.refusal().code() == RefusalCode.WRONG_CLUSTER
                    && introduction.isNewDisk()
                ? registerNewDisk(introduction.node(), refused.refusal())
                : CompletableFuture.completedFuture(
                    outcome.flatMap(state -> toRegistration(state, name, introduction.logs()))));
  }

  /**
   * Registers a new disk under the first name that no other disk has, such as {@code
   * eu-west-a-disk2}. It is refused until the server's earlier disks are silent: the nodes with the
   * requested name, or with the same address.
   */
  private CompletableFuture<Outcome<Registration>> registerNewDisk(
      RegisteredNode node, Refusal refusal) {
    RegionDirectoryState state = directory.state();
    DiskName name = DiskName.first(node.entry().id());
    while (state.instance(name.id()).filter(disk -> !disk.equals(node.instance())).isPresent()) {
      name = name.next();
    }
    String address = node.entry().internal().address();
    List<NodeId> earlier = new ArrayList<>();
    for (RegisteredNode other : state.nodes().values()) {
      if (other.entry().id().equals(node.entry().id())
          || other.entry().internal().address().equals(address)) {
        earlier.add(other.entry().id());
      }
    }
    earlier.remove(name.id());
    earlier.removeAll(presence.of(earlier).silent());
    if (!earlier.isEmpty()) {
      return refused(
          Refusal.later(
              RefusalCode.NOT_READY,
              "%s. As a new node it is accepted once %s has been silent for %s s. If that still runs elsewhere, give this node another name"
                  .formatted(refusal.message(), earlier.get(0), Upkeep.SILENT_AFTER.toSeconds()),
              RETRY_DELAY));
    }
    NodeId id = name.id();
    return directory
        .propose(
            new LayoutCommand.Register(new RegisteredNode(node.entry().named(id), node.instance())))
        .thenApply(outcome ->
            outcome.fold(
                changed -> toRegistration(changed, id, Optional.empty()),
                // Another new disk may have got the name first.
                other ->
                    Outcome.refused(
                        Refusal.later(RefusalCode.NOT_READY, other.message(), RETRY_DELAY))));
  }

  /**
   * Answers a node that is registered. It is refused all the same if its logs end before the
   * positions that it has reported earlier, because its disk is then an older copy. The reports
   * that are not recorded yet count too.
   */
  private Outcome<Registration> toRegistration(
      RegionDirectoryState state, NodeId node, Optional<SortedMap<Integer, LogPosition>> logs) {
    presence.hear(List.of(node));
    return logs.flatMap(ends -> logReports.addTo(state).checkLogs(node, ends))
        .<Outcome<Registration>>map(Outcome::refused)
        .orElseGet(
            () -> Outcome.done(new Registration(state.binding().orElseThrow().cluster(), node)));
  }

  /** Takes a node's report. One command records the logs of several nodes. */
  public CompletableFuture<Outcome<RegionDirectoryState>> report(ClusterId cluster, Report report) {
    Optional<Refusal> refusal = controlPlane.checkCluster(cluster);
    RegionDirectoryState state = directory.state();
    RegisteredNode registered = state.nodes().get(report.node());
    if (refusal.isPresent()) {
      return refused(refusal.get());
    } else if (!directory.isLeader() && state.binding().isPresent()) {
      // Only the leader takes reports. The refusal of this proposal names it.
      return confirm(state);
    } else if (registered == null || !registered.instance().equals(report.instance())) {
      return refused(
          Refusal.of(
              RefusalCode.WRONG_CLUSTER, report.node() + " is not registered with this disk"));
    }
    presence.hear(List.of(report.node()));
    presence.hear(report.answering());
    logsMax.put(report.node(), report.logsMax());
    if (!mayUseNewFormats()) {
      logReports.keep(report.node(), report.logs());
      return done(state);
    }
    return logReports
        .add(report.node(), report.logs(), state)
        .map(directory::propose)
        .orElseGet(() -> done(state));
  }

  /**
   * Whether controllers of the region may write what the first release can't read. They may if the
   * format level allows it. They also may if the region directory has recorded reports of logs:
   * these are recorded only at such a level, and so prove it even if this controller does not know
   * the global directory yet.
   */
  private boolean mayUseNewFormats() {
    return FormatFeature.NODE_CHANGES.isOn(controlPlane.global().formatLevel())
        || !directory.state().logs().isEmpty();
  }

  // Requests of operators

  /** The nodes of the region, and what the controllers do by themselves. */
  public CompletableFuture<Outcome<NodeReport>> list(ClusterId cluster) {
    return confirm(cluster)
        .thenApply(outcome ->
            outcome.map(state -> {
              Upkeep.Presence heard = presence(state);
              return new NodeReport(
                  heard.silence().entrySet().stream()
                      .map(node -> place(state, node.getKey(), node.getValue()))
                      .toList(),
                  Stream.concat(
                          Upkeep.of(state, heard, replaceAfter).notes().stream(),
                          loadNotes.stream())
                      .toList(),
                  capacity.advice());
            }));
  }

  private static NodeReport.Place place(RegionDirectoryState state, NodeId node, Duration silent) {
    NavigableSet<Integer> partitions = new TreeSet<>();
    NavigableSet<Integer> target = new TreeSet<>();
    for (RegionEntry region : state.entry().stream().toList()) {
      for (PartitionEntry partition : region.layout().partitions()) {
        if (partition.replicas().contains(node)) {
          partitions.add(partition.id());
        }
        if (region.target(partition.log()).contains(node)) {
          target.add(partition.id());
        }
      }
    }
    RegisteredNode registered = Optional.ofNullable(state.nodes().get(node)).orElseThrow();
    return new NodeReport.Place(node, registered.entry().zone(), partitions, target, silent);
  }

  /**
   * Lets other nodes store what a node stores, and returns what still has to move. Idempotent.
   *
   * @param by the node that takes over; empty to choose one for each log
   * @param isDryRun only returns what would move
   */
  public CompletableFuture<Outcome<List<ReplicaMove>>> replace(
      ClusterId cluster, NodeId node, Optional<NodeId> by, boolean isDryRun) {
    return then(confirm(cluster), state -> replace(state, node, by, isDryRun))
        .thenApply(last -> last.map(after -> NodeReplacement.remaining(after, node)));
  }

  private CompletableFuture<Outcome<RegionDirectoryState>> replace(
      RegionDirectoryState state, NodeId node, Optional<NodeId> by, boolean isDryRun) {
    Optional<Refusal> unsupported = checkChangeable();
    if (unsupported.isPresent()) {
      return refused(unsupported.get());
    }
    Set<NodeId> unavailable = presence(state).silent();
    unavailable.addAll(state.leaving());
    return then(
        completedFuture(NodeReplacement.plan(state, node, by, unavailable)),
        moves -> {
          List<RegionDirectoryCommand> steps = new ArrayList<>(moves);
          steps.add(0, new LayoutCommand.SetLeaving(node, /* isLeaving= */ true));
          CompletableFuture<Outcome<RegionDirectoryState>> last = done(state);
          for (RegionDirectoryCommand step : steps) {
            last =
                then(
                    last,
                    before ->
                        isDryRun ? done(before.apply(step).state()) : directory.propose(step));
          }
          return last;
        });
  }

  /**
   * Applies a command, such as a move of a log or a change of keys, and returns the new region
   * directory. Refused while servers may go back to the first release, which could never read such
   * a command.
   */
  public CompletableFuture<Outcome<RegionDirectoryState>> change(
      ClusterId cluster, RegionDirectoryCommand command) {
    return unless(
        controlPlane.checkCluster(cluster).or(this::checkChangeable),
        () -> propose(cluster, forFormatLevel(command)));
  }

  /**
   * Whether a split may be a fork: its child begins in the parent's log, with the parent's files
   * instead of a copy of the rows.
   */
  private boolean canFork() {
    return FormatFeature.FORKS.isOn(controlPlane.global().formatLevel());
  }

  /**
   * Wraps a command that may begin a split or merge, so that it uses the best method which the
   * format level allows: a fork for a split, or else copying the rows before their slots change
   * hands. Apply does not know the format level, so the command must say it.
   */
  private RegionDirectoryCommand forFormatLevel(RegionDirectoryCommand command) {
    if (command instanceof LayoutCommand.SplitPartition split && canFork()) {
      return new LayoutCommand.Fork(split);
    }
    return LayoutCommand.CopyFirst.mayBeginTransfer(command)
            && FormatFeature.COPIES_BEFORE_HAND_OVERS.isOn(controlPlane.global().formatLevel())
        ? new LayoutCommand.CopyFirst((LayoutCommand) command)
        : command;
  }

  /**
   * Proposes a command. If the cluster has transactional tables, a partition that would give slots
   * away first ends its prepared transactions.
   */
  private CompletableFuture<Outcome<RegionDirectoryState>> propose(
      ClusterId cluster, RegionDirectoryCommand command) {
    boolean mayMeetTransactions =
        directory.isLeader()
            && controlPlane.global().tables().values().stream()
                .anyMatch(table -> table.attributes().isTransactional());
    return !mayMeetTransactions
        ? directory.propose(command)
        : handover
            .prepare(cluster, directory.state(), command)
            .thenCompose(refusal -> unless(refusal, () -> directory.propose(command)));
  }

  /**
   * Splits a partition, or returns the split that this command has made before.
   *
   * @param isDryRun changes nothing
   */
  public CompletableFuture<Outcome<PartitionSplit>> split(
      ClusterId cluster, LayoutCommand.SplitPartition command, boolean isDryRun) {
    // A fork begins in its parent's log, so only other splits need room for a further log in the
    // nodes' heaps.
    Optional<Refusal> refusal =
        controlPlane
            .checkCluster(cluster)
            .or(() ->
                canFork()
                    ? Optional.empty()
                    : PartitionSplits.checkRoom(directory.state(), command, logsMax))
            .or(() -> capacity.checkDisks(directory.state(), command));
    return unless(refusal, () -> change(cluster, command, isDryRun))
        .thenApply(
            outcome -> outcome.map(state -> PartitionSplits.find(state, command).orElseThrow()));
  }

  /**
   * Merges a partition, or returns how far its merge has come.
   *
   * @param isDryRun changes nothing
   */
  public CompletableFuture<Outcome<PartitionMerge>> merge(
      ClusterId cluster, LayoutCommand.MergePartition command, boolean isDryRun) {
    Optional<Refusal> refusal =
        controlPlane
            .checkCluster(cluster)
            .or(() -> capacity.checkDisks(directory.state(), command));
    return unless(refusal, () -> change(cluster, command, isDryRun))
        .thenApply(
            outcome -> outcome.map(state -> PartitionMerges.find(state, command).orElseThrow()));
  }

  private CompletableFuture<Outcome<RegionDirectoryState>> change(
      ClusterId cluster, RegionDirectoryCommand command, boolean isDryRun) {
    return isDryRun
        ? confirm(cluster).thenApply(now -> now.flatMap(state -> tryOut(state, command)))
        : change(cluster, command);
  }

  private Outcome<RegionDirectoryState> tryOut(
      RegionDirectoryState state, RegionDirectoryCommand command) {
    return checkChangeable()
        .<Outcome<RegionDirectoryState>>map(Outcome::refused)
        .orElseGet(() -> state.apply(command).outcome());
  }

  /**
   * Refuses changes while servers may go back to the first release, or if the region directory has
   * gone back in time.
   */
  private Optional<Refusal> checkChangeable() {
    return mayUseNewFormats()
        ? controlPlane.checkRegionReverted()
        : Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "servers may still go back to 0.1.0, which does not support this. Upgrade"
                    + " all of them, then run 'isochrone upgrade finalize'"));
  }

  // Upkeep

  /** What is due now; nothing while the directory may not be changed. */
  public Optional<RegionDirectoryCommand> upkeep() {
    RegionDirectoryState state = directory.state();
    return checkChangeable().isEmpty()
        ? Upkeep.of(state, presence(state), replaceAfter).step()
        : Optional.empty();
  }

  /** Replaces what {@link #list} says about uneven load. */
  public void noteLoad(List<String> notes) {
    loadNotes = List.copyOf(notes);
  }

  /** Replaces what splits, merges and {@link #list} know about the machines. */
  public void noteCapacity(Capacity latest) {
    capacity = latest;
  }

  /** What was last noted. */
  public Capacity capacity() {
    return capacity;
  }

  /** Forgets which nodes answered; called while this controller does not lead the region. */
  public void forgetPresence() {
    presence.restart();
    logsMax.clear();
  }

  private Upkeep.Presence presence(RegionDirectoryState state) {
    return presence.of(state.nodes().keySet());
  }

  private CompletableFuture<Outcome<RegionDirectoryState>> confirm(ClusterId cluster) {
    return unless(controlPlane.checkCluster(cluster), () -> confirm(directory.state()));
  }

  /**
   * Returns the state with everything that is committed, by a command that changes nothing. If
   * another controller leads, the refusal names it.
   */
  private CompletableFuture<Outcome<RegionDirectoryState>> confirm(RegionDirectoryState state) {
    return state
        .binding()
        .map(binding -> directory.propose(new RegionDirectoryCommand.Bind(binding)))
        .orElseGet(() ->
            refused(
                Refusal.later(
                    RefusalCode.NOT_READY,
                    "this region has not joined a cluster yet",
                    RETRY_DELAY)));
  }
}
