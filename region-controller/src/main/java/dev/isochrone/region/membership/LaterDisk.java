package dev.isochrone.region.membership;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.votes.grpc.ControllerPeerClient;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether a later disk has replaced that of this controller. Each disk that a controller
 * has had is a Raft member of its own, and they are numbered: {@code eu-west-a}, then {@code
 * eu-west-a-disk2}. A controller that is started with a replaced disk must be refused.
 *
 * <p>It asks the other controllers for the global directory, which lists the disks. Its own copy
 * can't tell, because a member that was removed from the global directory's group no longer learns
 * anything.
 *
 * @param self this controller's disk
 * @param controllers all configured controllers
 * @param others the controllers to ask: the other configured voters of the global directory, or the
 *     other controllers of this region if the cluster has a single voter. Empty if that leaves no
 *     controller to ask
 */
public record LaterDisk(
    DiskName self, Collection<NodeId> controllers, Optional<ControllerPeerClient> others) {
  public static LaterDisk of(RegionControllerConfig config, NodeId disk, ControllerRoster roster) {
    List<RegionControllerConfig.ControllerEntry> candidates =
        config.voters().size() > 1 ? config.voters() : config.controllers();
    List<RegionControllerConfig.ControllerEntry> others =
        candidates.stream().filter(each -> !each.id().equals(config.controller())).toList();
    return new LaterDisk(
        DiskName.of(disk, List.of(config.controller())).orElseThrow(),
        config.ids(),
        others.isEmpty() ? Optional.empty() : Optional.of(roster.clientOf(others)));
  }

  /**
   * The refusal if there is a later disk; empty if not, or if no other controller answers.
   *
   * @param known this controller's copy, which spares the other one sending a large directory whole
   */
  public CompletableFuture<Optional<Refusal>> find(GlobalDirectoryState known) {
    return others
        .map(voters -> voters.mirror(known).thenApply(answer -> findIn(answer, known)))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  private Optional<Refusal> findIn(
      Outcome<Optional<GlobalDirectoryState>> answer, GlobalDirectoryState known) {
    return answer.toOptional().map(other -> other.orElse(known)).stream()
        .flatMap(global -> global.controllers().keySet().stream())
        .flatMap(disk -> DiskName.of(disk, controllers).stream())
        .filter(disk -> disk.server().equals(self.server()) && disk.number() > self.number())
        .findFirst()
        .map(this::refuse);
  }

  private Refusal refuse(DiskName later) {
    return Refusal.of(
        RefusalCode.WRONG_CLUSTER,
        "controller %s has a later disk, %s, which replaced %s. Start it with that disk, or with an empty one"
            .formatted(self.server(), later.id(), self.id()));
  }
}
