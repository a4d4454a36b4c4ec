package dev.isochrone.zone.sql.grpc;

import dev.isochrone.api.internal.v1.AwaitDirectoryAnswer;
import dev.isochrone.api.internal.v1.AwaitDirectoryRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeParts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Waits until nodes know a change of the directory, so that a pool of connections sees its own DDL
 * at any of them. Thread-safe; never blocks.
 */
final class DirectorySpread {
  private static final Duration HERE_MAX = Duration.ofSeconds(10);

  /** A node that is down or cut off must not hold up DDL. */
  private static final Duration ELSEWHERE_MAX = Duration.ofSeconds(1);

  private static final Refusal BEHIND =
      Refusal.of(RefusalCode.NOT_READY, "this node does not get the newer directory");

  private final NodeParts node;
  private final Set<Wait> waits = ConcurrentHashMap.newKeySet();

  private record Wait(BooleanSupplier isOver, CompletableFuture<Optional<Refusal>> end) {}

  DirectorySpread(NodeParts node) {
    this.node = node;
    node.controllers().onChange(() -> waits.forEach(DirectorySpread::check));
  }

  /** The version of the global directory, as far as this node knows. */
  long version() {
    return node.controllers().newestCopy().map(FetchedDirectory::globalVersion).orElse(0L);
  }

  /** Completes when a condition on this node's directory holds, or with a refusal. */
  CompletableFuture<Optional<Refusal>> awaitHere(BooleanSupplier isOver) {
    Wait wait = new Wait(isOver, new CompletableFuture<>());
    waits.add(wait);
    check(wait);
    return wait.end()
        .completeOnTimeout(Optional.of(BEHIND), HERE_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((refusal, failure) -> waits.remove(wait));
  }

  /** Completes when this node has a version, and the others have it or were too slow. */
  CompletableFuture<Optional<Refusal>> awaitEverywhere(long version) {
    return awaitOthers(version).thenCompose(any -> awaitHere(() -> version() >= version));
  }

  /**
   * Completes with whether all other nodes have confirmed a version in time. It leaves out the
   * regions that don't count because they are failed over.
   */
  CompletableFuture<Boolean> awaitOthers(long version) {
    AwaitDirectoryRequest request =
        AwaitDirectoryRequest.newBuilder().setGlobalVersion(version).build();
    Directory directory = node.directory().get();
    return directory.regions().values().stream()
        .filter(region -> directory.overrides().versions().counts(region.region()))
        .flatMap(region -> region.nodes().values().stream())
        .filter(other -> !other.id().equals(node.self().id()))
        .map(other ->
            new ControllerClient(
                node.channels(), List.of(Address.of(other.internal())), ELSEWHERE_MAX))
        .map(other -> other.callAny(DefinitionsGrpc.getAwaitDirectoryMethod(), request))
        .map(call -> call.thenApply(outcome -> outcome.toOptional().isPresent()))
        .reduce(
            CompletableFuture.completedFuture(true),
            (all, next) -> all.thenCombine(next, Boolean::logicalAnd));
  }

  void serve(Services servers) {
    servers.add(
        DefinitionsGrpc.getAwaitDirectoryMethod(),
        request ->
            awaitHere(() -> version() >= request.getGlobalVersion()).thenApply(Outcome::done),
        any -> AwaitDirectoryAnswer.getDefaultInstance());
  }

  private static void check(Wait wait) {
    if (wait.isOver().getAsBoolean()) {
      wait.end().complete(Optional.empty());
    }
  }
}
