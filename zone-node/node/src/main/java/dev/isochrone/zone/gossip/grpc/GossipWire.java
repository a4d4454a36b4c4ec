package dev.isochrone.zone.gossip.grpc;

import dev.isochrone.api.internal.v1.ProbeAnswer;
import dev.isochrone.api.internal.v1.ProbeRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.zone.gossip.FailureDetector.Probe;
import dev.isochrone.zone.gossip.Rumour;
import java.util.List;

/**
 * Translates probes and their answers. Reading an invalid name throws {@link
 * IllegalArgumentException}.
 */
public final class GossipWire {
  private GossipWire() {}

  public static ProbeRequest toProto(ClusterId cluster, NodeId from, Probe probe) {
    return ProbeRequest.newBuilder()
        .setClusterId(cluster.hex())
        .setFrom(from.name())
        .setTo(probe.to().name())
        .setTarget(probe.target().name())
        .addAllRumour(write(probe.rumours()))
        .build();
  }

  public static ProbeAnswer toProto(List<Rumour> rumours) {
    return ProbeAnswer.newBuilder().addAllRumour(write(rumours)).build();
  }

  static Probe fromProto(ProbeRequest request) {
    return new Probe(
        new NodeId(request.getTo()),
        new NodeId(request.getTarget()),
        read(request.getRumourList()));
  }

  static List<Rumour> fromProto(ProbeAnswer answer) {
    return read(answer.getRumourList());
  }

  private static List<dev.isochrone.api.internal.v1.Rumour> write(List<Rumour> rumours) {
    return rumours.stream()
        .map(rumour ->
            dev.isochrone.api.internal.v1.Rumour.newBuilder()
                .setNode(rumour.node().name())
                .setIncarnation(rumour.incarnation())
                .setIsSuspected(rumour.isSuspected())
                .build())
        .toList();
  }

  private static List<Rumour> read(List<dev.isochrone.api.internal.v1.Rumour> rumours) {
    return rumours.stream()
        .map(rumour ->
            new Rumour(
                new NodeId(rumour.getNode()), rumour.getIncarnation(), rumour.getIsSuspected()))
        .toList();
  }
}
