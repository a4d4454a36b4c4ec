package dev.isochrone.region;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.control.LostCluster;
import dev.isochrone.region.directory.GlobalDirectoryCommand.Restore;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.region.grpc.ControllerPeerClient;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the global directory after the only controller that votes in it lost its disk:
 * docs/adr/0025. Another controller of the region, or a node that asks for a newer directory, names
 * the nodes that have copies. Used by one thread.
 */
final class GlobalRestore {
  private static final Logger LOG = LoggerFactory.getLogger(GlobalRestore.class);

  private final RegionControllerConfig config;
  private final LostCluster lostCluster;
  private final Optional<ControllerPeerClient> others;
  private final List<ControllerPeerClient> mirrors;
  private final NodeCopies.Reader reader;
  private final NodeCopies copies;
  private final Ticker ticker;

  private CompletableFuture<Optional<Lost>> search =
      CompletableFuture.completedFuture(Optional.empty());

  private CompletableFuture<?> mirroring = CompletableFuture.completedFuture(null);

  /** The newest copy that a controller has. Other regions may have acted on a move in it. */
  private volatile GlobalDirectoryState mirrored = GlobalDirectoryState.EMPTY;

  /** When the search succeeded; empty before. */
  private Optional<Long> foundNanos = Optional.empty();

  /** The cluster whose directory is lost, and this region in it. */
  private record Lost(ClusterId cluster, PublishedRegion region) {}

  /**
   * Creates a restorer.
   *
   * @param others the other controllers of the region; empty if there is none
   * @param mirrors each other controller of the cluster
   */
  GlobalRestore(
      RegionControllerConfig config,
      LostCluster lostCluster,
      Optional<ControllerPeerClient> others,
      List<ControllerPeerClient> mirrors,
      NodeCopies.Reader reader,
      NodeCopies copies,
      Ticker ticker) {
    this.config = config;
    this.lostCluster = lostCluster;
    this.others = others;
    this.mirrors = List.copyOf(mirrors);
    this.reader = reader;
    this.copies = copies;
    this.ticker = ticker;
  }

  /**
   * Continues to search and ask. Returns the command once enough nodes have answered, and not
   * before a minute: the old disk may only not be mounted yet.
   */
  Optional<Restore> next() {
    Optional<Lost> lost = search.getNow(Optional.empty());
    if (lost.isEmpty()) {
      if (search.isDone()) {
        search = search();
      }
      return Optional.empty();
    }
    long now = ticker.nanos();
    if (foundNanos.isEmpty()) {
      foundNanos = Optional.of(now);
      LOG.warn(
          "the global directory of cluster {} is lost. In {} s, it is restored from copies. If this"
              + " controller had another disk, start it with that",
          lost.get().cluster(),
          config.lostAfter().toSeconds());
    }
    if (mirroring.isDone()) {
      mirroring = askMirrors(lost.get().cluster());
    }
    return now - foundNanos.get() < config.lostAfter().toNanos()
        ? Optional.empty()
        : copies
            .newest(lost.get().cluster(), lost.get().region())
            .map(copy -> newer(copy.global(), mirrored))
            .map(copy -> new Restore(copy.without(config.controller())));
  }

  private CompletableFuture<?> askMirrors(ClusterId cluster) {
    return CompletableFuture.allOf(
        mirrors.stream()
            .map(mirror -> mirror.mirror(mirrored.version()))
            .map(call -> call.thenAccept(answer -> keep(answer, cluster)))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Runs on any thread. */
  private synchronized void keep(
      Outcome<Optional<GlobalDirectoryState>> answer, ClusterId cluster) {
    if (answer instanceof Outcome.Done<Optional<GlobalDirectoryState>> done) {
      done.value()
          .filter(copy -> copy.cluster().filter(own -> own.id().equals(cluster)).isPresent())
          .ifPresent(copy -> mirrored = newer(mirrored, copy));
    }
  }

  private static GlobalDirectoryState newer(GlobalDirectoryState a, GlobalDirectoryState b) {
    return a.version() < b.version() ? b : a;
  }

  private CompletableFuture<Optional<Lost>> search() {
    Optional<LostCluster.Known> known = lostCluster.known();
    if (known.isPresent()) {
      return reader
          .read(known.get().node(), known.get().cluster())
          .thenApply(
              answer -> answer.fold(copy -> find(copy.global()), refusal -> Optional.empty()));
    }
    return others
        .map(controllers -> controllers.mirror(/* knownVersion= */ 0).thenApply(this::findIn))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  private Optional<Lost> findIn(Outcome<Optional<GlobalDirectoryState>> answer) {
    return answer.fold(state -> state.flatMap(this::find), refusal -> Optional.empty());
  }

  /** Empty if the directory is of another cluster, whose node has an old address of this one. */
  private Optional<Lost> find(GlobalDirectoryState global) {
    Region region = config.self().region();
    return global
        .cluster()
        .filter(cluster -> cluster.name().equals(config.clusterName()))
        .flatMap(
            cluster ->
                Optional.ofNullable(global.regions().get(region))
                    .flatMap(RegionRecord::published)
                    .map(published -> new Lost(cluster.id(), published)));
  }
}
