package dev.isochrone.server.directory;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Takes a newer directory from the other nodes of the region while the controllers give none. A
 * node that missed a split or a move must learn of it, because the log may need its vote.
 * Thread-safe; never blocks.
 */
public final class NeighbourDirectorySource implements DirectorySource {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The nodes that one call asks; the next call asks the next ones. */
  private static final int ASKED_MAX = 4;

  private final DirectorySource controllers;
  private final NodeEntry self;
  private final Channels channels;
  private final AtomicInteger calls = new AtomicInteger();

  public NeighbourDirectorySource(DirectorySource controllers, NodeEntry self, Channels channels) {
    this.controllers = controllers;
    this.self = self;
    this.channels = channels;
  }

  /** Returns the controllers' refusal if no node has a newer directory. */
  @Override
  public CompletableFuture<Outcome<Optional<FetchedDirectory>>> fetch(
      Optional<FetchedDirectory> current) {
    return controllers
        .fetch(current)
        .thenCompose(answer ->
            answer instanceof Outcome.Refused<?> && current.isPresent()
                ? findNewer(current.get())
                    .thenApply(newer -> newer.isPresent() ? Outcome.done(newer) : answer)
                : CompletableFuture.completedFuture(answer));
  }

  private CompletableFuture<Optional<FetchedDirectory>> findNewer(FetchedDirectory current) {
    CompletableFuture<Optional<FetchedDirectory>> found = new CompletableFuture<>();
    CompletableFuture<?>[] answers =
        nextNeighbours(current).stream()
            .map(node ->
                ask(node, current)
                    .thenApply(copy -> copy.filter(other -> other.hasNewerVersionThan(current)))
                    .thenAccept(newer -> newer.ifPresent(any -> found.complete(newer))))
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.allOf(answers).thenRun(() -> found.complete(Optional.empty()));
    return found;
  }

  private List<NodeEntry> nextNeighbours(FetchedDirectory current) {
    List<NodeEntry> nodes = new ArrayList<>();
    current.directory().region(current.region()).ifPresent(r -> nodes.addAll(r.nodes().values()));
    nodes.removeIf(node -> node.id().equals(self.id()));
    Collections.rotate(nodes, calls.getAndAdd(ASKED_MAX));
    return nodes.subList(0, Math.min(ASKED_MAX, nodes.size()));
  }

  private CompletableFuture<Optional<FetchedDirectory>> ask(
      NodeEntry node, FetchedDirectory current) {
    FetchRequest request =
        FetchRequest.newBuilder()
            .setClusterId(current.directory().cluster().id().hex())
            .setKnownGlobal(current.globalVersion())
            .setKnownRegion(current.regionVersion())
            .build();
    return new ControllerClient(channels, List.of(Address.of(node.internal())), TIMEOUT)
        .callAny(DirectoriesGrpc.getFetchMethod(), request)
        .thenApply(answer ->
            answer.fold(
                FetchedDirectoryWire::fromProto, Outcome::<Optional<FetchedDirectory>>refused))
        .thenApply(copy -> copy.fold(read -> read, refusal -> Optional.empty()));
  }
}
