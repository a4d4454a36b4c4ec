package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.FailureListener;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.shared.Batching;
import dev.isochrone.consensus.simulation.SimulatedGroup;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A partition: its Raft group and its replicas. */
final class SimulatedPartition implements SimulatedGroup.MemberFactory<GenericProposal<?>> {
  static final GroupConfig CONFIG =
      new GroupConfig(
          Duration.ofMillis(500),
          Duration.ofMillis(1_000),
          Duration.ofSeconds(2),
          2 << 20,
          /* keptEntriesMax= */ Long.MAX_VALUE);

  private final SimulatedCluster cluster;
  private final SimulatedRegion region;
  private final PartitionIdentity identity;
  private final Optional<SimulatedSharedLog> sharedLog;

  /** Not used if the partition shares a log. */
  private final SimulatedGroup<GenericProposal<?>> ownGroup;

  private final List<SimulatedReplica> replicas = new ArrayList<>();
  private @Nullable ReplicatedStateMachine<GenericProposal<?>> nextState;

  SimulatedPartition(
      SimulatedCluster cluster,
      SimulatedRegion region,
      PartitionIdentity identity,
      Optional<SimulatedSharedLog> sharedLog) {
    this.sharedLog = sharedLog;
    this.cluster = cluster;
    this.region = region;
    this.identity = identity;
    OriginPartition self = identity.self();
    this.ownGroup =
        SimulatedGroup.create(
            new GroupId(new UUID(self.origin().number(), self.partition())),
            region.nodes().stream().map(SimulatedNode::id).toList(),
            CONFIG,
            region.lan(),
            this);
    for (SimulatedNode node : region.nodes()) {
      SimulatedReplica simulatedReplica = new SimulatedReplica(cluster, this, node);
      replicas.add(simulatedReplica);
      node.replicas().add(simulatedReplica);
    }
  }

  /**
   * Starts the member with this state machine; if the log is shared, when all replicas have joined.
   */
  <P extends Proposal> Group<P> join(
      MemberId member, GenericProposal.GenericStateMachine<P> state, Batching batching) {
    if (sharedLog.isPresent()) {
      return sharedLog.get().join(member, self().partition(), state, batching);
    }
    nextState = state;
    ownGroup.restart(member);
    return new GenericProposal.GenericGroup<>(ownGroup.member(member));
  }

  @Override
  public ReplicatedStateMachine<GenericProposal<?>> createState(MemberId member) {
    ReplicatedStateMachine<GenericProposal<?>> state = nextState;
    if (state == null) {
      throw new IllegalStateException("member " + member + " was started without a state machine");
    }
    nextState = null;
    return state;
  }

  @Override
  public FailureListener failureListener(MemberId member) {
    return (id, cause) ->
        cluster.scheduler().fail(member + " stopped after an unrecoverable error", cause);
  }

  SimulatedGroup<?> group() {
    return sharedLog.<SimulatedGroup<?>>map(SimulatedSharedLog::group).orElse(ownGroup);
  }

  SimulatedRegion region() {
    return region;
  }

  PartitionIdentity identity() {
    return identity;
  }

  OriginPartition self() {
    return identity.self();
  }

  List<SimulatedReplica> replicas() {
    return replicas;
  }

  boolean holds(int slot) {
    for (SlotRange range : identity.slots()) {
      if (slot >= range.first() && slot <= range.last()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the replica that considers itself the leader and serves requests. */
  Optional<SimulatedReplica> leader() {
    return group()
        .leader()
        .flatMap(leaderId ->
            replicas.stream()
                .filter(simulatedReplica -> simulatedReplica.node().id().equals(leaderId))
                .findAny());
  }
}
