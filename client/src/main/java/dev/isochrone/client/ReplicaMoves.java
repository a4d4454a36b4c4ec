package dev.isochrone.client;

import dev.isochrone.api.v1.MovesRequest;
import dev.isochrone.api.v1.NodesGrpc;
import dev.isochrone.api.v1.NodesRequest;
import dev.isochrone.api.v1.RemoveAnswer;
import dev.isochrone.api.v1.RemoveRequest;
import dev.isochrone.api.v1.ReplaceRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.MoveWire;
import dev.isochrone.wire.cluster.NodeReport;
import dev.isochrone.wire.cluster.NodeReportWire;
import dev.isochrone.wire.cluster.ReplicaMove;
import java.util.List;
import java.util.Optional;

/** Moves replicas between the nodes of a region, for operators. Thread-safe. */
public final class ReplicaMoves {
  private final IsochroneClient client;

  ReplicaMoves(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Moves the replicas of a node to other nodes, and returns the moves that have not ended. These
   * go on after the call. Idempotent: repeat the call until it returns nothing.
   *
   * @param by the node that takes over; if empty, one is chosen for each Raft log, whose partitions
   *     move together
   * @param isDryRun only returns what would move
   * @throws RefusedException there is no such node, or no node that can take over
   */
  public List<ReplicaMove> replace(NodeId node, Optional<NodeId> by, boolean isDryRun)
      throws RefusedException {
    return client.askRegion(
        regionOf(node),
        NodesGrpc.getReplaceMethod(),
        ReplaceRequest.newBuilder()
            .setNode(node.name())
            .setByNode(by.map(NodeId::name).orElse(""))
            .setDryRun(isDryRun)
            .build(),
        MoveWire::fromProto);
  }

  /**
   * Ends the effect of {@link #replace}: the node may store partitions again. Moves that have begun
   * go on. Idempotent.
   */
  public void keep(NodeId node) throws RefusedException {
    List<ReplicaMove> unused =
        client.askRegion(
            regionOf(node),
            NodesGrpc.getReplaceMethod(),
            ReplaceRequest.newBuilder().setNode(node.name()).setCancel(true).build(),
            MoveWire::fromProto);
  }

  /**
   * Removes a node that stores nothing from the directory. If it still runs, it joins again at its
   * next start. Idempotent.
   *
   * @throws RefusedException it stores partitions
   */
  public void remove(NodeId node) throws RefusedException {
    RemoveAnswer unused =
        client.askRegion(
            regionOf(node),
            NodesGrpc.getRemoveMethod(),
            RemoveRequest.newBuilder().setNode(node.name()).build(),
            Outcome::done);
  }

  /** The moves of a region that have not ended, as far as one of its nodes knows. */
  public List<ReplicaMove> underWay(Region region) throws RefusedException {
    return client.askRegion(
        client.findRegion(region),
        NodesGrpc.getMovesMethod(),
        MovesRequest.getDefaultInstance(),
        MoveWire::fromProto);
  }

  /**
   * The nodes of a region as its controllers see them, and what the controllers do by themselves to
   * keep each partition on enough nodes.
   */
  public NodeReport nodes(Region region) throws RefusedException {
    return client.askNow(
        IsochroneClient.addresses(client.findRegion(region).nodes().values()),
        NodesGrpc.getListMethod(),
        NodesRequest.getDefaultInstance(),
        NodeReportWire::fromProto);
  }

  /** The region that has this node. */
  public RegionEntry regionOf(NodeId node) throws RefusedException {
    return client.directory().regions().values().stream()
        .filter(region -> region.nodes().containsKey(node))
        .findFirst()
        .orElseThrow(() ->
            Refusal.of(
                    RefusalCode.INVALID_REQUEST,
                    "there is no node " + node + "; 'isochrone region list' shows the regions")
                .asException());
  }
}
