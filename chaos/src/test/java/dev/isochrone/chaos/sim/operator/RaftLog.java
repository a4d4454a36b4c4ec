package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.GenericProposal;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.consensus.FailureListener;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.consensus.leadership.MemberMover;
import dev.isochrone.consensus.simulation.SimulatedGroup;
import dev.isochrone.consensus.simulation.SimulatedNetwork;
import dev.isochrone.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A simulated Raft group with the disks of its members, for any state machine. */
final class RaftLog implements SimulatedGroup.MemberFactory<GenericProposal<?>> {
  static final GroupConfig CONFIG =
      new GroupConfig(
          Duration.ofMillis(750),
          Duration.ofMillis(1_250),
          Duration.ofSeconds(2),
          2 << 20,
          /* keptEntriesMax= */ Long.MAX_VALUE);

  private final SimulationScheduler scheduler;
  private final Map<MemberId, StateTransfer> transfers = new LinkedHashMap<>();
  private final SimulatedGroup<GenericProposal<?>> group;
  private @Nullable ReplicatedStateMachine<GenericProposal<?>> joining;

  RaftLog(SimulationScheduler scheduler, SimulatedNetwork network, List<MemberId> members) {
    this.scheduler = scheduler;
    this.group = SimulatedGroup.create(new GroupId(new UUID(0, 0)), members, CONFIG, network, this);
  }

  /** Starts a member, or a server that is about to become one. */
  <P extends Proposal> Group<P> join(Server server, ReplicatedStateMachine<P> state) {
    joining = new GenericProposal.GenericStateMachine<>(state, entry -> {}, () -> {});
    group.restart(server.member());
    return new GenericProposal.GenericGroup<>(group.member(server.member()));
  }

  /** The same for a member that fetches states by itself. */
  <P extends Proposal> Group<P> join(
      Server server, ReplicatedStateMachine<P> state, StateTransfer transfer) {
    transfers.put(server.member(), transfer);
    return join(server, state);
  }

  @Override
  public StateSource fetch(
      MemberId member, MemberId from, ReplicatedStateMachine<GenericProposal<?>> ofSender)
      throws IOException {
    return transfers.getOrDefault(member, any -> ofSender.export()).fetch(from);
  }

  SimulatedGroup<?> group() {
    return group;
  }

  boolean hasMember(Server server) {
    return group.members().contains(server.member());
  }

  /** Members with the only property that the simulation uses. */
  static List<Member> members(Collection<NodeId> ids) {
    return ids.stream().map(id -> new Member(new MemberId(id.name()), "simulated", 1)).toList();
  }

  /** The product's way to change members. */
  static MemberMover mover(Predicate<MemberId> isReady) {
    return new MemberMover(
        member ->
            CompletableFuture.completedFuture(
                isReady.test(member) ? Optional.empty() : Optional.of("its log is not open")),
        event -> {});
  }

  @Override
  public ReplicatedStateMachine<GenericProposal<?>> createState(MemberId member) {
    return Objects.requireNonNull(joining);
  }

  @Override
  public FailureListener failureListener(MemberId member) {
    return (id, cause) -> scheduler.fail(member + " stopped: " + cause, cause);
  }
}
