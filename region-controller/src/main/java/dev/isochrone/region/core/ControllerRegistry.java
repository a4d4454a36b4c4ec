package dev.isochrone.region.core;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.GlobalDirectoryCommand.BindController;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.ControllerDataDirectory;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Notes which disk each other controller has, and refuses a known controller that comes with
 * another disk. A controller with a new disk has forgotten its Raft votes, so it must not pass for
 * the former member. Thread-safe; never blocks.
 *
 * @param clusterName the configured name of the cluster
 * @param self this controller
 * @param controllers all configured controllers
 * @param disk this controller's data directory, which stores the records
 * @param global the global directory as this controller knows it
 */
public record ControllerRegistry(
    String clusterName,
    NodeId self,
    Collection<NodeId> controllers,
    ControllerDataDirectory disk,
    Supplier<GlobalDirectoryState> global) {

  /**
   * Records the disk of another controller. Returns the cluster that this controller belongs to;
   * empty if there is none yet.
   */
  public CompletableFuture<Outcome<Optional<ClusterId>>> register(
      String otherCluster, BindController other) {
    if (!otherCluster.equals(clusterName)) {
      return refused(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "controller %s is configured for cluster %s, not for %s"
                  .formatted(self, clusterName, otherCluster)));
    }
    GlobalDirectoryState state = global.get();
    Optional<Refusal> refusal = findOtherDisk(other, state);
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }
    Optional<ClusterId> cluster =
        disk.cluster().or(() -> state.cluster().map(Directory.Cluster::id));
    if (cluster.isPresent() && !controllers.contains(other.controller())) {
      // The name is not a configured one, so it is that of a later disk, such as eu-west-a-disk2.
      // The global directory assigns such names, and nothing is noted here. The first release kept
      // no notes.
      return done(cluster);
    }
    return disk.members()
        .registerAsync(other.controller(), other.instance().hex())
        .thenApply(isKnown ->
            isKnown
                ? Outcome.done(cluster)
                : Outcome.refused(
                    Refusal.of(
                        RefusalCode.WRONG_CLUSTER,
                        "controller %s has registered %s with another disk, not with %s"
                            .formatted(self, other.controller(), other.instance()))));
  }

  /** The refusal if the directory knows this controller with another disk; otherwise empty. */
  public static Optional<Refusal> findOtherDisk(BindController bind, GlobalDirectoryState global) {
    return global
        .apply(bind)
        .refusal()
        .filter(refusal -> refusal.code() == RefusalCode.WRONG_CLUSTER);
  }
}
