package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.FailureListener;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.TestProposal;
import dev.isochrone.consensus.shared.NoBatching;
import dev.isochrone.consensus.shared.SharedEntry;
import dev.isochrone.consensus.shared.SharedEntryCodec;
import dev.isochrone.consensus.shared.SharedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A harness for three state machines with a common log. Tests use the first one; the others write
 * all the time.
 */
final class SharedLogHarness
    implements SimulatedHarness, SimulatedGroup.MemberFactory<SharedEntry> {
  private static final int STATE_MACHINES = 3;

  private final RaftSimulation simulation;
  private final GroupId id;
  private final int entryBytesMax;
  private final SimulatedGroup<SharedEntry> group;
  private final List<MemberId> members;
  private final Map<MemberId, Run> runs = new TreeMap<>();
  private final List<RecordingStateMachine> pastStateMachines = new ArrayList<>();
  private final Map<MemberId, Throwable> failures = new TreeMap<>();
  private @Nullable ReplicatedStateMachine<SharedEntry> nextState;
  private int proposals;

  /** The state machines of a member since its last start, and the groups as they see them. */
  private record Run(List<RecordingStateMachine> stateMachines, List<Group<TestProposal>> groups) {}

  SharedLogHarness(long seed, int count, GroupConfig config, FaultProfile faultProfile) {
    this.simulation = new RaftSimulation(seed, faultProfile);
    this.id = new GroupId(new UUID(1, seed));
    this.entryBytesMax = config.entryBytesMax() + SharedEntryCodec.OVERHEAD_BYTES;
    this.members = IntStream.range(0, count).mapToObj(i -> new MemberId("m" + i)).toList();
    this.group =
        SimulatedGroup.create(
            id,
            members,
            new GroupConfig(
                config.electionTimeoutMin(),
                config.electionTimeoutMax(),
                config.confirmTimeout(),
                entryBytesMax,
                /* keptEntriesMax= */ Long.MAX_VALUE),
            simulation.network(),
            this);
    members.forEach(this::start);
    simulation.after(1, this::writeToOthers);
  }

  private void writeToOthers() {
    MemberId member = members.get(simulation.random().nextInt(members.size()));
    int number = simulation.random().nextInt(1, STATE_MACHINES);
    var _ = run(member).groups().get(number).propose(new TestProposal("other" + proposals++));
    if (simulation.random().nextInt(50) == 0) {
      run(member).stateMachines().get(number).persist();
    }
    simulation.after(simulation.random().nextLong(1, 40), this::writeToOthers);
  }

  @Override
  public void start(MemberId member) {
    Run before = runs.get(member);
    List<RecordingStateMachine> stateMachines = new ArrayList<>();
    List<Group<TestProposal>> groups = new ArrayList<>();
    SharedLog log =
        new SharedLog(id, 0, member, entryBytesMax, new NoBatching(), (at, numbers) -> {});
    for (int i = 0; i < STATE_MACHINES; i++) {
      RecordingStateMachine next =
          before == null ? new RecordingStateMachine() : before.stateMachines().get(i).afterCrash();
      stateMachines.add(next);
      groups.add(
          log.add(
              i,
              next,
              from -> {
                throw new IOException("the simulated group exports all states");
              }));
    }
    runs.put(member, new Run(stateMachines, groups));
    pastStateMachines.addAll(stateMachines);
    failures.remove(member);
    try {
      log.start((state, transfer) -> {
        nextState = state;
        group.restart(member);
        return group.member(member);
      });
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public ReplicatedStateMachine<SharedEntry> createState(MemberId member) {
    return Objects.requireNonNull(nextState);
  }

  @Override
  public FailureListener failureListener(MemberId member) {
    return (group, cause) -> failures.put(member, cause);
  }

  private Run run(MemberId member) {
    return Objects.requireNonNull(runs.get(member));
  }

  /** All state machines of all runs. */
  List<RecordingStateMachine> pastStateMachines() {
    return pastStateMachines;
  }

  @Override
  public RaftSimulation simulation() {
    return simulation;
  }

  @Override
  public SimulatedGroup<SharedEntry> simulatedGroup() {
    return group;
  }

  @Override
  public void checkpoint(MemberId member) {
    run(member).stateMachines().forEach(RecordingStateMachine::checkpoint);
  }

  @Override
  public List<MemberId> members() {
    return members;
  }

  @Override
  public Group<TestProposal> group(MemberId member) {
    return run(member).groups().get(0);
  }

  @Override
  public RecordingStateMachine stateMachine(MemberId member) {
    return run(member).stateMachines().get(0);
  }

  @Override
  public Optional<Throwable> failure(MemberId member) {
    return Optional.ofNullable(failures.get(member));
  }

  @Override
  public void stop(MemberId member) {
    group.crash(member);
  }

  @Override
  public void stopAll() {
    members.forEach(this::stop);
  }

  /** The other state machines get new entries all the time, so only their common part is equal. */
  boolean haveOthersSameEntries() {
    for (int i = 1; i < STATE_MACHINES; i++) {
      List<RecordingStateMachine.AppliedEntry> longest = List.of();
      for (MemberId member : members) {
        List<RecordingStateMachine.AppliedEntry> next =
            run(member).stateMachines().get(i).entries();
        int common = Math.min(longest.size(), next.size());
        if (!longest.subList(0, common).equals(next.subList(0, common))) {
          return false;
        }
        longest = next.size() > longest.size() ? next : longest;
      }
    }
    return true;
  }

  @Override
  public void close() {}
}
