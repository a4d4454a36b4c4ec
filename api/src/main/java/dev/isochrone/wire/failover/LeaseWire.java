package dev.isochrone.wire.failover;

import dev.isochrone.api.v1.LeaseSettings;
import dev.isochrone.api.v1.LeasesAnswer;
import dev.isochrone.api.v1.LeasesRequest;
import dev.isochrone.api.v1.RegionLeases;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.Optional;

/** Converts the messages about region leases. */
public final class LeaseWire {
  private LeaseWire() {}

  public static RegionLeases toProto(LeasePolicy policy) {
    return RegionLeases.newBuilder()
        .setVersion(policy.version())
        .setSettings(toProto(policy.settings()))
        .setInForce(policy.isInForce())
        .build();
  }

  public static LeaseSettings toProto(LeasePolicy.Settings settings) {
    return LeaseSettings.newBuilder()
        .setLengthMillis(Math.toIntExact(settings.length().toMillis()))
        .setAutomaticAfterMillis(Math.toIntExact(settings.automaticAfter().toMillis()))
        .build();
  }

  public static LeasesAnswer toProto(LeaseState state) {
    return LeasesAnswer.newBuilder()
        .setLeases(toProto(state.policy()))
        .addAllUnawareNode(state.unaware().stream().map(NodeId::name).toList())
        .build();
  }

  public static LeasePolicy read(RegionLeases leases, FieldPath path) throws RefusedException {
    return path.construct(() ->
        new LeasePolicy(leases.getVersion(), settings(leases.getSettings()), leases.getInForce()));
  }

  public static Outcome<Optional<LeasePolicy.Settings>> fromProto(LeasesRequest request) {
    return FieldPath.toOutcome(
        "settings",
        () ->
            request.hasSettings()
                ? Optional.of(settings(request.getSettings()))
                : Optional.empty());
  }

  public static Outcome<LeaseState> fromProto(LeasesAnswer answer) {
    return FieldPath.toOutcome(() ->
        new LeaseState(
            read(answer.getLeases(), FieldPath.of("leases")),
            FieldPath.of("unaware_node")
                .construct(() -> answer.getUnawareNodeList().stream().map(NodeId::new).toList())));
  }

  private static LeasePolicy.Settings settings(LeaseSettings settings) {
    return new LeasePolicy.Settings(
        Duration.ofMillis(settings.getLengthMillis()),
        Duration.ofMillis(settings.getAutomaticAfterMillis()));
  }
}
