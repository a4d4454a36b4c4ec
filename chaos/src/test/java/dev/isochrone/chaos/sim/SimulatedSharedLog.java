package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.FailureListener;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.shared.Batching;
import dev.isochrone.consensus.shared.SharedEntry;
import dev.isochrone.consensus.shared.SharedLog;
import dev.isochrone.consensus.simulation.SimulatedGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The Raft group that all partitions of a region share. */
final class SimulatedSharedLog implements SimulatedGroup.MemberFactory<SharedEntry> {
  private final SimulatedCluster cluster;
  private final GroupId id;
  private final GroupConfig config;
  private final SimulatedGroup<SharedEntry> group;

  /** The logs of starting nodes, until all their replicas are open. */
  private final Map<MemberId, SharedLog> starting = new TreeMap<>();

  private @Nullable ReplicatedStateMachine<SharedEntry> nextState;

  SimulatedSharedLog(SimulatedCluster cluster, SimulatedRegion region, GroupConfig config) {
    this.cluster = cluster;
    this.config = config;
    this.id = new GroupId(new UUID(region.origin().number(), /* leastSigBits= */ 0));
    List<MemberId> members = region.nodes().stream().map(SimulatedNode::id).toList();
    this.group = SimulatedGroup.create(id, members, config, region.lan(), this);
  }

  SimulatedGroup<SharedEntry> group() {
    return group;
  }

  /** Adds a replica of a starting node. */
  <P extends Proposal> Group<P> join(
      MemberId member,
      int partition,
      GenericProposal.GenericStateMachine<P> state,
      Batching batching) {
    SharedLog log =
        starting.computeIfAbsent(
            member,
            self ->
                new SharedLog(id, 0, self, config.entryBytesMax(), batching, (at, numbers) -> {}));
    Group<GenericProposal<?>> joined =
        log.add(
            partition,
            state,
            from -> {
              throw new IOException("the simulated group exports all states");
            });
    return new GenericProposal.GenericGroup<>(joined);
  }

  /** Starts the member after all its replicas have joined. */
  void start(MemberId member) {
    try {
      Objects.requireNonNull(starting.remove(member))
          .start((state, transfer) -> {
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
    return (stopped, cause) ->
        cluster.scheduler().fail(member + " stopped after an unrecoverable error", cause);
  }
}
