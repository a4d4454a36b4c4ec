package dev.isochrone.region.grpc;

import static dev.isochrone.server.FutureOutcomes.done;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FinalizeUpgradeRequest;
import dev.isochrone.api.internal.v1.ReadableFormatsAnswer;
import dev.isochrone.api.internal.v1.ReadableFormatsRequest;
import dev.isochrone.api.v1.FinalizeUpgradeAnswer;
import dev.isochrone.api.v1.UnreadyServer;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.GlobalDirectoryCommand.RaiseFormatLevel;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Ends an upgrade once all servers of the cluster can read what this release writes. Thread-safe;
 * never blocks.
 */
record UpgradeRequests(ControlPlane controlPlane, Channels channels) {
  /** Far below the timeout of the caller, who needs to know which server does not answer. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

  private static final Outcome<ReadableFormatsAnswer> NO_ANSWER =
      Outcome.refused(Refusal.later(RefusalCode.HOME_UNREACHABLE, "timeout", Duration.ZERO));

  /** A server to ask: a node by its id, or a controller by its address. */
  private record Server(String name, String region, Address address) {}

  CompletableFuture<Outcome<FinalizeUpgradeAnswer>> finalizeUpgrade(
      ClusterId cluster, FinalizeUpgradeRequest request) {
    return controlPlane.withConfirmed(cluster, state -> finalizeUpgrade(cluster, state, request));
  }

  private CompletableFuture<Outcome<FinalizeUpgradeAnswer>> finalizeUpgrade(
      ClusterId cluster, GlobalDirectoryState state, FinalizeUpgradeRequest request) {
    if (!FormatLevel.isUpgradeUnfinished(state.formatLevel())) {
      return done(FinalizeUpgradeAnswer.getDefaultInstance());
    }
    return findUnready(state, Set.copyOf(request.getWithoutList()))
        .thenCompose(unready -> {
          FinalizeUpgradeAnswer answer =
              FinalizeUpgradeAnswer.newBuilder().addAllUnready(unready).build();
          return unready.isEmpty() && !request.getDryRun()
              ? controlPlane
                  .change(cluster, new RaiseFormatLevel(FormatLevel.NEWEST))
                  .thenApply(raised -> raised.map(done -> answer))
              : done(answer);
        });
  }

  private CompletableFuture<List<UnreadyServer>> findUnready(
      GlobalDirectoryState state, Set<String> without) {
    List<CompletableFuture<Optional<UnreadyServer>>> checks =
        servers(state).stream()
            .filter(server -> !without.contains(server.name()))
            .map(this::check)
            .toList();
    return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new))
        .thenApply(done -> checks.stream().flatMap(check -> check.join().stream()).toList());
  }

  private static List<Server> servers(GlobalDirectoryState state) {
    List<Server> servers = new ArrayList<>();
    for (RegionRecord region : state.regions().values()) {
      String name = region.spec().region().name();
      for (Endpoint controller : region.spec().controllers()) {
        servers.add(new Server(controller.address(), name, Address.of(controller)));
      }
      region.published().stream()
          .flatMap(published -> published.nodes().values().stream())
          .forEach(
              node -> servers.add(new Server(node.id().name(), name, Address.of(node.internal()))));
    }
    return servers;
  }

  private CompletableFuture<Optional<UnreadyServer>> check(Server server) {
    return new ControllerClient(channels, List.of(server.address()))
        .callAny(
            DirectoriesGrpc.getReadableFormatsMethod(), ReadableFormatsRequest.getDefaultInstance())
        .completeOnTimeout(NO_ANSWER, ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(outcome ->
            findReason(outcome)
                .map(reason ->
                    UnreadyServer.newBuilder()
                        .setServer(server.name())
                        .setRegion(server.region())
                        .setReason(reason)
                        .build()));
  }

  private static Optional<String> findReason(Outcome<ReadableFormatsAnswer> outcome) {
    return outcome.fold(
        answer ->
            answer.getNewestFormatLevel() < FormatLevel.NEWEST
                ? Optional.of("runs an earlier release")
                : Optional.empty(),
        refusal ->
            Optional.of(
                refusal.code() == RefusalCode.NOT_SUPPORTED
                    ? "runs an earlier release"
                    : "does not answer: " + refusal.message()));
  }
}
