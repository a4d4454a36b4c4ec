package dev.isochrone.region.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.FailureListener;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.simulation.FaultProfile;
import dev.isochrone.consensus.simulation.RaftSimulation;
import dev.isochrone.consensus.simulation.SimulatedGroup;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionBinding;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.format.DirectoryTypes;
import dev.isochrone.region.nodes.LayoutCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Runs a region directory on three simulated members under random faults: members crash and lose
 * unsynced data, logs are purged up to checkpoints, and messages are lost. It remembers which nodes
 * were registered successfully.
 */
final class DirectoryFaultRunner
    implements SimulatedGroup.MemberFactory<DirectoryProposal<RegionDirectoryState>> {
  private static final int STEPS_MAX = 200_000;
  private static final GroupConfig QUICK =
      new GroupConfig(
          Duration.ofMillis(300),
          Duration.ofMillis(600),
          Duration.ofSeconds(1),
          1 << 20,
          /* keptEntriesMax= */ Long.MAX_VALUE);

  private final RaftSimulation raftSimulation;
  private final RandomGenerator random;
  private final List<MemberId> members =
      List.of(new MemberId("m0"), new MemberId("m1"), new MemberId("m2"));
  private final Map<MemberId, MemoryCheckpointStore> stores = new TreeMap<>();
  private final Map<MemberId, DirectoryStateMachine<RegionDirectoryCommand, RegionDirectoryState>>
      logs = new TreeMap<>();
  private final SimulatedGroup<DirectoryProposal<RegionDirectoryState>> group;
  private final Set<MemberId> down = new TreeSet<>();
  private final List<RegisteredNode> acknowledged = new ArrayList<>();
  private final List<RegisteredNode> refused = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private int nodes;
  private int restored;

  /** A checkpoint store in memory. */
  private static final class MemoryCheckpointStore
      implements DirectoryCheckpointStore<RegionDirectoryState> {
    private DirectoryCheckpoint<RegionDirectoryState> checkpoint =
        new DirectoryCheckpoint<>(LogPosition.START, RegionDirectoryState.EMPTY);

    @Override
    public DirectoryCheckpoint<RegionDirectoryState> load() {
      return checkpoint;
    }

    @Override
    public void save(DirectoryCheckpoint<RegionDirectoryState> next) {
      checkpoint = next;
    }
  }

  DirectoryFaultRunner(long seed) {
    raftSimulation = new RaftSimulation(seed, FaultProfile.STORM);
    random = raftSimulation.random();
    members.forEach(member -> stores.put(member, new MemoryCheckpointStore()));
    group =
        SimulatedGroup.start(
            new GroupId(new UUID(1, seed)), members, QUICK, raftSimulation.network(), this);
  }

  @Override
  public ReplicatedStateMachine<DirectoryProposal<RegionDirectoryState>> createState(
      MemberId member) {
    try {
      DirectoryStateMachine<RegionDirectoryCommand, RegionDirectoryState> log =
          DirectoryStateMachine.open(
              DirectoryTypes.region(), Objects.requireNonNull(stores.get(member)));
      restored += log.checkpoint().position().equals(LogPosition.START) ? 0 : 1;
      logs.put(member, log);
      return log;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public FailureListener failureListener(MemberId member) {
    return (id, cause) -> failures.add(cause);
  }

  void runWithFaults(int blows) {
    retryUntilDone(this::bind);
    for (int i = 0; i < blows; i++) {
      injectFault();
      raftSimulation.runFor(random.nextLong(1, 120));
    }
  }

  private void injectFault() {
    MemberId member = members.get(random.nextInt(members.size()));
    switch (random.nextInt(12)) {
      case 0 -> {
        if (down.add(member)) {
          group.crash(member);
        }
      }
      case 1, 2 -> down.stream().findFirst().ifPresent(this::restart);
      case 3 -> raftSimulation.network().cut(member, members.get(0));
      case 4 -> raftSimulation.network().heal();
      case 5 -> {
        if (!down.contains(member)) {
          group.purge(member);
        }
      }
      default -> group.leader().ifPresent(this::registerSome);
    }
  }

  private void restart(MemberId member) {
    group.restart(member);
    down.remove(member);
  }

  private void registerSome(MemberId leader) {
    for (int i = random.nextInt(1, 30); i > 0 && nodes < RegionTopology.NODES_MAX - 1; i--) {
      register(leader);
    }
  }

  private void register(MemberId leader) {
    RegisteredNode node = Places.node(Places.EU, nodes++);
    var _ =
        propose(leader, new LayoutCommand.Register(node))
            .thenAccept(outcome -> remember(node, outcome));
  }

  private void remember(RegisteredNode node, Outcome<RegionDirectoryState> outcome) {
    if (!(outcome instanceof Outcome.Refused<RegionDirectoryState> no)) {
      acknowledged.add(node);
    } else if (no.refusal().kind() != RefusalKind.UNKNOWN) {
      refused.add(node);
    }
  }

  private CompletableFuture<Outcome<RegionDirectoryState>> propose(
      MemberId member, RegionDirectoryCommand command) {
    DirectoryStateMachine<RegionDirectoryCommand, RegionDirectoryState> log = log(member);
    try {
      return ReplicatedDirectory.open(log, Map.of(), state -> group.member(member))
          .propose(command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletableFuture<Outcome<RegionDirectoryState>> bind(MemberId leader) {
    return propose(
        leader,
        new RegionDirectoryCommand.Bind(
            new RegionBinding(
                Places.CLUSTER.id(),
                Places.EU,
                new Origin(1),
                RegionRole.DATA,
                new RegionTopology(1, 3, 3))));
  }

  private interface Attempt {
    CompletableFuture<Outcome<RegionDirectoryState>> at(MemberId leader);
  }

  /** Repeats an idempotent command until it succeeds. */
  private void retryUntilDone(Attempt attempt) {
    for (boolean done = false; !done; ) {
      raftSimulation.runUntil(() -> group.leader().isPresent(), STEPS_MAX);
      var outcome = attempt.at(group.leader().orElseThrow());
      raftSimulation.runUntil(outcome::isDone, STEPS_MAX);
      done = outcome.join() instanceof Outcome.Done<RegionDirectoryState>;
    }
  }

  void stopFaults() {
    raftSimulation.network().heal();
    raftSimulation.network().setFaultProfile(FaultProfile.FAIR);
    List.copyOf(down).forEach(this::restart);
    retryUntilDone(
        leader -> propose(leader, new LayoutCommand.Register(Places.node(Places.EU, 5_000))));
    raftSimulation.runUntil(
        () -> members.stream().map(member -> log(member).checkpoint()).distinct().count() == 1,
        STEPS_MAX);
  }

  void checkEverything() {
    assertThat(failures).isEmpty();
    for (MemberId member : members) {
      RegionDirectoryState state = log(member).state();
      assertThat(state.nodes().values()).containsAll(acknowledged);
      assertThat(state.nodes().values()).noneMatch(refused::contains);
      assertThat(state.binding()).isPresent();
    }
  }

  private DirectoryStateMachine<RegionDirectoryCommand, RegionDirectoryState> log(MemberId member) {
    return Objects.requireNonNull(logs.get(member));
  }

  int acknowledgements() {
    return acknowledged.size();
  }

  int restored() {
    return restored;
  }
}
