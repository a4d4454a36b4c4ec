package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.sim.SimulatedClock;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.leadership.MemberMover;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.core.GlobalDirectory;
import dev.isochrone.region.core.VotingGlobalDirectory;
import dev.isochrone.region.departures.RegionRemover;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.ReconcileSteps;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.format.DirectoryTypes;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.homes.HomeMover;
import dev.isochrone.region.homes.RegionFailovers;
import dev.isochrone.region.homes.StandbyDriver;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.relocation.RelocationDriver;
import dev.isochrone.region.store.DirectoryCheckpoint;
import dev.isochrone.region.store.DirectoryCheckpointStore;
import dev.isochrone.region.store.DirectoryStateMachine;
import dev.isochrone.region.store.DirectoryType;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.region.tables.FreezeSurvey;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.failover.CutAnswer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A region's only controller, with the product's directories and drivers. It replaces {@code
 * RegionController}, {@code ControllerReconciler} and their gRPC calls.
 */
final class Controller extends Server implements DepartureCalls {
  private static final long TICK_MILLIS = 250;

  /** Nodes count as silent after 6 s instead of a minute, and are replaced after 18 s. */
  private static final int PRESENCE_SPEED = 10;

  private static final Duration REPLACE_AFTER = Duration.ofMinutes(3);

  /** Shorter than most faults. */
  private static final Duration STANDBY_PATIENCE = Duration.ofSeconds(2);

  private static final class Checkpoints<S> implements DirectoryCheckpointStore<S> {
    private DirectoryCheckpoint<S> last;

    Checkpoints(S empty) {
      last = new DirectoryCheckpoint<>(LogPosition.START, empty);
    }

    @Override
    public DirectoryCheckpoint<S> load() {
      return last;
    }

    @Override
    public void save(DirectoryCheckpoint<S> checkpoint) {
      last = checkpoint;
    }
  }

  /** The global directory of a controller that is not in the simulated group. */
  private static final class Mirror implements GlobalDirectory {
    private final Refusal redirect;
    private GlobalDirectoryState newest = GlobalDirectoryState.EMPTY;

    Mirror(Refusal redirect) {
      this.redirect = redirect;
    }

    @Override
    public GlobalDirectoryState state() {
      return newest;
    }

    @Override
    public CompletableFuture<Outcome<GlobalDirectoryState>> propose(
        GlobalDirectoryCommand command) {
      return CompletableFuture.completedFuture(Outcome.refused(redirect));
    }
  }

  /** The product's parts in one run of the process. */
  record Parts(
      ControlPlane plane,
      RegionNodes nodes,
      GlobalDirectory global,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> region,
      RegionRemover remover,
      RegionFailovers failovers,
      HomeMover homes,
      RelocationDriver relocations,
      StandbyDriver standbys,
      MemberMover voters) {}

  private final Site site;
  private final Map<OriginPartition, String> cutAnswers = new TreeMap<>();
  private final RaftLog regionLog;
  private final Checkpoints<GlobalDirectoryState> globalDisk =
      new Checkpoints<>(GlobalDirectoryState.EMPTY);
  private final Checkpoints<RegionDirectoryState> regionDisk =
      new Checkpoints<>(RegionDirectoryState.EMPTY);
  private RegionDirectoryState regionState = RegionDirectoryState.EMPTY;
  private @Nullable Parts parts;

  Controller(Site site, NodeId id) {
    super(site.world(), id);
    this.site = site;
    this.regionLog = new RaftLog(scheduler, world.network().lan(), List.of(member()));
  }

  @Override
  void onStart() {
    world.network().add(this);
    PhysicalClock clock = new SimulatedClock(scheduler, 0);
    GlobalDirectory global = openGlobal();
    var region = open(DirectoryTypes.region(), regionDisk, regionLog);
    region.onChange(() -> onRegionChange(region.state()));
    ControlPlane plane =
        new ControlPlane(
            new ControlPlane.ControllerIdentity(site.region(), World.NAME, () -> World.CLUSTER),
            global,
            region,
            new GlobalStateCodec(),
            new Stalls(id(), scheduler::nanos),
            clock);
    SortedMap<NodeId, Region> voters = new TreeMap<>();
    world.firstVoters().forEach(voter -> voters.put(voter.id(), voter.site.region()));
    RegionFailovers failovers =
        new RegionFailovers(
            plane,
            this,
            controllers -> CompletableFuture.completedFuture(false),
            clock,
            scheduler::nanos);
    parts =
        new Parts(
            plane,
            new RegionNodes(
                plane,
                region,
                this::pausePrepares,
                () -> PRESENCE_SPEED * scheduler.nanos(),
                REPLACE_AFTER),
            global,
            region,
            new RegionRemover(plane, failovers, () -> voters, this, new VirtualThread(this)),
            failovers,
            new HomeMover(plane, clock),
            new RelocationDriver(plane, this::findRelocated, clock),
            new StandbyDriver(plane, this, STANDBY_PATIENCE, scheduler::nanos),
            RaftLog.mover(anyMember -> true));
    every(TICK_MILLIS, this::tick);
  }

  private GlobalDirectory openGlobal() {
    if (!world.firstVoters().contains(this)) {
      Controller voter = world.firstVoters().get(0);
      return new Mirror(Refusal.notLeader(voter.site.region(), Optional.of(voter.endpoint())));
    }
    var replicated = open(DirectoryTypes.global(), globalDisk, world.globalLog());
    replicated.onChange(() -> world.onApplied(replicated.state()));
    return new VotingGlobalDirectory(replicated, Optional::empty);
  }

  private <C, S> ReplicatedDirectory<C, S> open(
      DirectoryType<C, S> type, Checkpoints<S> disk, RaftLog log) {
    try {
      return ReplicatedDirectory.open(
          DirectoryStateMachine.open(type, disk), Map.of(), state -> log.join(this, state));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void onRegionChange(RegionDirectoryState next) {
    if (next.version() > regionState.version()) {
      regionState = next;
      next.layout()
          .ifPresent(
              layout ->
                  scheduler.trace(
                      "region %s has %s, and moves %s"
                          .formatted(
                              site,
                              layout.partitions().stream()
                                  .map(each -> each.id() + " on " + each.replicas())
                                  .toList(),
                              next.moves())));
    }
  }

  @Override
  void onKill() {
    regionLog.group().crash(member());
    if (parts().global() instanceof VotingGlobalDirectory) {
      world.globalLog().group().crash(member());
    }
  }

  private void tick() {
    Parts running = parts();
    running.remover().advance();
    running.failovers().advance();
    running.standbys().advance(running.plane().isGlobalLeader());
    running.relocations().advance(running.plane().isGlobalLeader());
    assertThat(running.plane().stalls().list()).noneMatch(Stall::isFailure);
    copyGlobal(running.global());
    GlobalDirectoryState global = running.global().state();
    running
        .plane()
        .votedDirectory()
        .ifPresent(
            voted -> {
              List<NodeId> staying =
                  world.firstVoters().stream()
                      .filter(voter -> !global.departures().isRemoved(voter.site.region()))
                      .map(Server::id)
                      .toList();
              boolean unused = running.voters().advance(voted.group(), RaftLog.members(staying));
            });
    if (!running.region().isLeader()) {
      running.nodes().forgetPresence();
    } else if (!global.departures().isRemoved(site.region())) {
      ReconcileSteps steps = ReconcileSteps.next(site.region(), global, running.region().state());
      steps.globalCommand().ifPresent(this::submit);
      (steps.equals(ReconcileSteps.NONE) ? running.nodes().upkeep() : steps.regionCommand())
          .ifPresent(command -> whenDone(running.region().propose(command), outcome -> {}));
    }
  }

  /** A controller without a vote copies the global directory from any voter. */
  private void copyGlobal(GlobalDirectory own) {
    Controller voter = scheduler.oneOf(world.firstVoters());
    if (!reaches(voter)) {
      return;
    }
    GlobalDirectoryState copy = voter.parts().global().state();
    if (own instanceof Mirror mirror && copy.version() > mirror.newest.version()) {
      mirror.newest = copy;
    } else if (own instanceof VotingGlobalDirectory voted
        && copy.departures().isRemoved(site.region())) {
      boolean unused = voted.updateIfNewer(copy);
    }
  }

  private void submit(GlobalDirectoryCommand command) {
    world
        .findLeader()
        .ifPresent(
            leader -> call(leader, () -> leader.parts().plane().submit(command), outcome -> {}));
  }

  @Override
  public CompletableFuture<List<NodeStatus>> survey(Directory directory) {
    return sample(directory, any -> true);
  }

  @Override
  public CompletableFuture<List<NodeStatus>> sample(
      Directory directory, Predicate<NodeId> isAsked) {
    List<NodeStatus> answers =
        world.survey(this, directory).stream().filter(node -> isAsked.test(node.node())).toList();
    CompletableFuture<List<NodeStatus>> result = new CompletableFuture<>();
    after(scheduler.between(1, 1_000), () -> result.complete(answers));
    return result;
  }

  private CompletableFuture<List<FreezeSurvey.Frozen>> findRelocated(
      ClusterId cluster, List<RegionEntry> regions, int homeVersion) {
    List<FreezeSurvey.Frozen> answers = new ArrayList<>();
    for (RegionEntry region : regions) {
      world.site(region.region()).openNodes().stream()
          .filter(this::reaches)
          .forEach(
              node ->
                  answers.add(
                      new FreezeSurvey.Frozen(
                          region.origin(),
                          node.replicas().relocatedSlots(homeVersion),
                          HlcTimestamp.MIN)));
    }
    CompletableFuture<List<FreezeSurvey.Frozen>> result = new CompletableFuture<>();
    after(scheduler.between(1, 200), () -> result.complete(answers));
    return result;
  }

  @Override
  public CompletableFuture<Optional<String>> flush(Directory directory, OriginPartition partition) {
    return world
        .site(directory.regionName(partition.origin()).orElseThrow())
        .findLeader(partition.partition())
        .map(
            node ->
                call(node, () -> node.flush(directory, partition.partition()))
                    .thenApply(
                        outcome ->
                            outcome.<Optional<String>>fold(
                                done -> Optional.empty(), why -> Optional.of(why.message()))))
        .orElse(CompletableFuture.completedFuture(Optional.of("no leader answers")));
  }

  @Override
  public CompletableFuture<Outcome<CutAnswer>> cut(
      Directory directory, OriginPartition partition, Cut cut) {
    int homeVersion = directory.overrides().versions().current();
    return world
        .site(directory.regionName(partition.origin()).orElseThrow())
        .findLeader(partition.partition())
        .map(
            node ->
                call(
                    node,
                    () ->
                        node.ifOpen(
                            () ->
                                node.transactions()
                                    .serve(partition.partition(), cut, homeVersion))))
        .orElse(
            CompletableFuture.completedFuture(
                Outcome.refused(Refusal.of(RefusalCode.NO_LEADER, "no leader answers"))))
        .whenComplete((answer, failure) -> traceCut(partition, answer));
  }

  private void traceCut(OriginPartition partition, Outcome<CutAnswer> answer) {
    String text = answer.fold(done -> "it answers", Refusal::message);
    if (!text.equals(cutAnswers.put(partition, text))) {
      scheduler.trace("the cut at " + partition + ": " + text);
    }
  }

  /**
   * Half of the calls do nothing, like a pause that ends too early, so that splits still meet
   * transactions in their logs.
   */
  private CompletableFuture<Optional<Refusal>> pausePrepares(
      ClusterId cluster, NodeEntry entry, int partition) {
    if (scheduler.chance(50)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Node node =
        site.nodes().stream().filter(each -> each.id().equals(entry.id())).findAny().orElse(null);
    if (node == null) { // It was discarded, but the directory still has it.
      return CompletableFuture.completedFuture(
          Optional.of(Refusal.of(RefusalCode.HOME_UNREACHABLE, entry.id() + " is gone")));
    }
    return call(node, () -> node.pausePrepares(partition))
        .thenApply(outcome -> outcome.fold(refusal -> refusal, Optional::of));
  }

  /**
   * Copies the region's directory on the disk of the stopped controller. The result restores it.
   */
  Runnable backUp() {
    DirectoryCheckpoint<RegionDirectoryState> checkpoint = regionDisk.load();
    Runnable log = regionLog.group().backUp(member());
    return () -> {
      regionDisk.save(checkpoint);
      log.run();
    };
  }

  boolean isGlobalLeader() {
    return isUp()
        && parts().plane().votedDirectory().filter(ReplicatedDirectory::isLeader).isPresent();
  }

  Parts parts() {
    return Objects.requireNonNull(parts);
  }

  RegionDirectoryState regionState() {
    return regionState;
  }

  @Override
  Optional<Site> location() {
    return Optional.of(site);
  }
}
