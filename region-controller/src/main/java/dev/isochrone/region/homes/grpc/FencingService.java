package dev.isochrone.region.homes.grpc;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FencingGrpc;
import dev.isochrone.api.internal.v1.ReadableFormatsRequest;
import dev.isochrone.api.internal.v1.RenewLeaseAnswer;
import dev.isochrone.api.internal.v1.RenewLeaseRequest;
import dev.isochrone.api.v1.FailoversGrpc;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.homes.RegionFailovers;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.failover.FailoverWire;
import dev.isochrone.wire.failover.LeaseWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The controller's gRPC methods for failovers, failbacks and region leases, including the service
 * {@code isochrone.internal.v1.Fencing}, at which nodes renew their leases. It delegates to {@link
 * RegionFailovers}.
 *
 * @param voters the controllers that vote in the global directory
 */
public record FencingService(RegionFailovers failovers, Supplier<List<Endpoint>> voters) {
  private static final Duration PROBE_MAX = Duration.ofSeconds(1);

  /** Adds the methods to the port for servers. */
  public void serve(Services services) {
    Relays.serve(
        services,
        FailoversGrpc.getFailOverMethod(),
        (cluster, request) ->
            failovers.failOver(cluster, FailoverWire.fromProto(request).orThrow()),
        FailoverWire::toProto);
    Relays.serve(
        services,
        FailoversGrpc.getFailBackMethod(),
        (cluster, request) ->
            failovers.failBack(
                cluster, FieldPath.of("region").region(request.getRegion()), request.getDryRun()),
        FailoverWire::toProto);
    Relays.serve(
        services,
        FailoversGrpc.getLeasesMethod(),
        (cluster, request) -> failovers.leases(cluster, LeaseWire.fromProto(request).orThrow()),
        LeaseWire::toProto);
    services.add(
        FencingGrpc.getRenewLeaseMethod(),
        request -> renew(request).thenApply(Outcome::done),
        this::toAnswer);
  }

  /**
   * A probe that finds out within a second whether any of some controllers answers. It asks them
   * which formats they can read, only because each controller answers that by itself, without a
   * leader.
   */
  public static RegionFailovers.Probe probe(Channels channels) {
    return controllers -> {
      CompletableFuture<Boolean> result = new CompletableFuture<>();
      List<CompletableFuture<Void>> calls = new ArrayList<>();
      new ControllerClient(channels, controllers.stream().map(Address::of).toList())
          .callAll(
              DirectoriesGrpc.getReadableFormatsMethod(),
              ReadableFormatsRequest.getDefaultInstance())
          .values()
          .forEach(call ->
              calls.add(call.thenAccept(answer -> answer.map(any -> result.complete(true)))));
      var _ =
          CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
              .thenRun(() -> result.complete(false));
      return result.completeOnTimeout(false, PROBE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    };
  }

  private CompletableFuture<Outcome<Integer>> renew(RenewLeaseRequest request) {
    try {
      return failovers.renew(
          ClusterIds.read(request.getClusterId()),
          FieldPath.of("region").region(request.getRegion()),
          FieldPath.of("node").node(request.getNode()),
          request.getObeyedVersion(),
          request.getKnownGlobal());
    } catch (RefusedException e) {
      return refused(e.refusal());
    }
  }

  /**
   * The answer names the voters even without a grant, so that the node learns whom to ask.
   *
   * @param renewal if granted, the home version of the region's last failover, which the node's
   *     directory must have before it serves; 0 if there was none
   */
  private RenewLeaseAnswer toAnswer(Outcome<Integer> renewal) {
    RenewLeaseAnswer.Builder answer = RenewLeaseAnswer.newBuilder();
    voters.get().forEach(voter -> answer.addVoter(EndpointWire.toProto(voter)));
    renewal.toOptional().ifPresent(version -> answer.setGranted(true).setLastFailover(version));
    return answer.build();
  }
}
