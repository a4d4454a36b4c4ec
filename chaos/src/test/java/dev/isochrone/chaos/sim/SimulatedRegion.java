package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.simulation.FaultProfile;
import dev.isochrone.consensus.simulation.SimulatedNetwork;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A region: its nodes, the network between them, and its partitions. */
final class SimulatedRegion {
  private final int number;
  private final boolean isInDomain;
  private final boolean joinsLater;
  private final Peer peer;
  private final SimulatedNetwork lan;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Optional<SimulatedSharedLog> sharedLog;
  private final List<SimulatedPartition> partitions = new ArrayList<>();
  private boolean isOn;

  SimulatedRegion(SimulatedCluster cluster, int number) {
    this.number = number;
    this.isInDomain = number < cluster.scenario().domainRegions();
    this.joinsLater =
        cluster.scenario().steps().contains(Scenario.Step.JOIN)
            && number == cluster.scenario().partitions().size() - 1;
    this.peer = new Peer(new Region("region-" + (char) ('a' + number)), new Origin(number + 1));
    this.lan =
        new SimulatedNetwork(
            cluster.scheduler(),
            cluster.scheduler().random(),
            FaultProfile.FAIR,
            cluster.scheduler()::trace);
    for (int i = 0; i < cluster.scenario().replicas(); i++) {
      MemberId id = new MemberId((char) ('a' + number) + "-" + i);
      nodes.add(new SimulatedNode(cluster, this, id));
    }
    int count = cluster.scenario().partitions().get(number);
    this.sharedLog =
        count == 1
            ? Optional.empty()
            : Optional.of(new SimulatedSharedLog(cluster, this, SimulatedPartition.CONFIG));
    for (int i = 0; i < count; i++) {
      SlotRange slots = new SlotRange(Slot.COUNT * i / count, Slot.COUNT * (i + 1) / count - 1);
      partitions.add(
          new SimulatedPartition(
              cluster,
              this,
              new PartitionIdentity(new OriginPartition(peer.origin(), i), 1, List.of(slots)),
              sharedLog));
    }
  }

  /** Starts all nodes that are down. */
  void switchOn() {
    isOn = true;
    nodes.stream().filter(node -> !node.isUp()).forEach(SimulatedNode::start);
  }

  /** Crashes all nodes, and keeps them down. */
  void switchOff() {
    isOn = false;
    nodes.stream().filter(SimulatedNode::isUp).forEach(SimulatedNode::crash);
  }

  boolean isOn() {
    return isOn;
  }

  boolean joinsLater() {
    return joinsLater;
  }

  /** Returns the assignment of slots to partitions. */
  Layout layout() {
    List<NodeId> nodeIds = nodes.stream().map(node -> node.endpoint().node()).toList();
    return new Layout(
        1,
        partitions.stream()
            .map(partition ->
                new PartitionEntry(
                    partition.self().partition(), partition.identity().slots(), nodeIds))
            .toList());
  }

  /** Returns whether the region may store data of the table. */
  boolean mayHold(int table) {
    return table != Tables.BOUND || isInDomain;
  }

  int number() {
    return number;
  }

  /** Returns the identity that links use. */
  Peer peer() {
    return peer;
  }

  Origin origin() {
    return peer.origin();
  }

  SimulatedNetwork lan() {
    return lan;
  }

  List<SimulatedNode> nodes() {
    return nodes;
  }

  /** Returns the common log of the partitions, if there are several. */
  Optional<SimulatedSharedLog> sharedLog() {
    return sharedLog;
  }

  List<SimulatedPartition> partitions() {
    return partitions;
  }

  /** Returns the partition with this slot. */
  SimulatedPartition partition(Slot slot) {
    for (SimulatedPartition partition : partitions) {
      if (partition.holds(slot.number())) {
        return partition;
      }
    }
    throw new AssertionError(slot + " belongs to no partition of " + peer);
  }
}
