package dev.isochrone.zone.grpc;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.ControllerHealthMonitor;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.directory.RegionLease;
import dev.isochrone.wire.cluster.NodeStatus;
import io.grpc.MethodDescriptor;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * The connection of a node to the controllers whose cluster it has joined.
 *
 * @param level the format level that the node has adopted
 * @param reports sends a report if the controllers have accepted the node's disk
 */
public record ConnectedControllers(
    ControllerClient client,
    ControllerHealthMonitor health,
    DirectoryCache cache,
    RegionLease lease,
    IntSupplier level,
    Consumer<ControllerLink.Report> reports)
    implements ControllerLink {
  @Override
  public boolean hasControllers() {
    return true;
  }

  @Override
  public <Q, A> CompletableFuture<Outcome<A>> callLeader(
      MethodDescriptor<Q, A> method, Q request, String withoutControllers) {
    return client.callLeader(method, request);
  }

  @Override
  public Optional<FetchedDirectory> newestCopy() {
    return cache.newest();
  }

  @Override
  public void onChange(Runnable task) {
    cache.onChange(task);
  }

  @Override
  public int formatLevel() {
    return level.getAsInt();
  }

  @Override
  public Optional<Refusal> checkLease(int homeVersion) {
    return lease.check(homeVersion);
  }

  /**
   * Refuses if this node has been without its region lease for so long that clients should use
   * another node. It never refuses before the node has a directory. Nor does it below the format
   * level at which all nodes know the option that turns this off.
   */
  @Override
  public Optional<Refusal> checkInService() {
    return cache
        .newest()
        .filter(any -> FormatFeature.CLIENTS_SENT_AWAY.isOn(formatLevel()))
        .flatMap(copy -> lease.checkInService(copy.directory().overrides().versions().current()));
  }

  @Override
  public void report(Report report) {
    reports.accept(report);
  }

  @Override
  public List<NodeStatus.Controller> status() {
    return health.status();
  }

  /**
   * Refuses if the controllers' directory has <b>reverted</b>: a controller has started from older
   * disks, and another server knows a newer directory. The controllers then refuse all changes of
   * tables, domains and regions.
   */
  @Override
  public Optional<Refusal> changesRefused() {
    return cache.refusal().filter(refusal -> refusal.code() == RefusalCode.DIRECTORY_REVERTED);
  }

  @Override
  public <Q, A> Collection<CompletableFuture<Outcome<A>>> callAll(
      MethodDescriptor<Q, A> method, Q request) {
    return client.callAll(method, request).values();
  }
}
