package dev.isochrone.region.core.grpc;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import java.util.Optional;

/** Reads the field {@code cluster_id} of a message. */
public final class ClusterIds {
  private ClusterIds() {}

  public static ClusterId read(String hex) throws RefusedException {
    return FieldPath.of("cluster_id").construct(() -> new ClusterId(hex));
  }

  public static Optional<ClusterId> readOptional(String hex) throws RefusedException {
    return hex.isEmpty() ? Optional.empty() : Optional.of(read(hex));
  }
}
