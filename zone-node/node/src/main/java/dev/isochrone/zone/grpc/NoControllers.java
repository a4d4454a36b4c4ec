package dev.isochrone.zone.grpc;

import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.wire.cluster.NodeStatus;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Stands in for a node's connection to the controllers, in a cluster that has none. Calls are
 * refused, the directory never changes, and the checks of the region lease and of being in service
 * always pass.
 */
final class NoControllers implements ControllerLink {
  @Override
  public boolean hasControllers() {
    return false;
  }

  @Override
  public <Q, A> CompletableFuture<Outcome<A>> callLeader(
      MethodDescriptor<Q, A> method, Q request, String withoutControllers) {
    return CompletableFuture.completedFuture(
        Outcome.refused(Refusal.of(RefusalCode.NOT_SUPPORTED, withoutControllers)));
  }

  @Override
  public Optional<FetchedDirectory> newestCopy() {
    return Optional.empty();
  }

  @Override
  public void onChange(Runnable task) {}

  @Override
  public int formatLevel() {
    return FormatLevel.UNKNOWN;
  }

  @Override
  public Optional<Refusal> checkLease(int homeVersion) {
    return Optional.empty();
  }

  @Override
  public Optional<Refusal> checkInService() {
    return Optional.empty();
  }

  @Override
  public void report(Report report) {}

  @Override
  public List<NodeStatus.Controller> status() {
    return List.of();
  }

  @Override
  public Optional<Refusal> changesRefused() {
    return Optional.empty();
  }
}
