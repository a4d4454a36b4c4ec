package dev.isochrone.wire.cluster;

import dev.isochrone.api.internal.v1.ForwardHeader;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.FieldPath;

/** Converts the headers of forwarded requests to and from protobuf. */
public final class ForwardingGatewayWire {
  /** The protocol level of this release, the first one. */
  private static final int FEATURE_LEVEL = 1;

  private ForwardingGatewayWire() {}

  public static ForwardHeader toProto(ForwardingGateway gateway) {
    return ForwardHeader.newBuilder()
        .setClusterId(gateway.cluster().hex())
        .setFromNode(gateway.node().name())
        .setFromRegion(gateway.region().name())
        .setFeatureLevelMin(FEATURE_LEVEL)
        .setFeatureLevelMax(FEATURE_LEVEL)
        .build();
  }

  /**
   * Reads the gateway's identity. Refuses with {@code WRONG_CLUSTER} if the gateway belongs to
   * another cluster, and with {@code NEWER_FORMAT} if it does not support this release's feature
   * level.
   */
  public static Outcome<ForwardingGateway> fromProto(ForwardHeader header, ClusterId clusterId) {
    FieldPath path = FieldPath.of("header");
    return FieldPath.toOutcome(() -> {
      ClusterId cluster =
          path.field("cluster_id").construct(() -> new ClusterId(header.getClusterId()));
      if (!cluster.equals(clusterId)) {
        throw path.field("cluster_id")
            .refused(
                RefusalCode.WRONG_CLUSTER, "this is cluster " + clusterId + ", not " + cluster);
      }
      int min = header.getFeatureLevelMin();
      int max = header.getFeatureLevelMax();
      if (min > FEATURE_LEVEL || max < FEATURE_LEVEL) {
        throw path.field("feature_level_min")
            .refused(
                RefusalCode.NEWER_FORMAT,
                "the gateway supports feature levels %s to %s, this release only %s"
                    .formatted(min, max, FEATURE_LEVEL));
      }
      path.field("principal").requireUnset(header.getPrincipal().isEmpty(), "principals");
      return new ForwardingGateway(
          cluster,
          path.field("from_node").node(header.getFromNode()),
          path.field("from_region").region(header.getFromRegion()));
    });
  }
}
