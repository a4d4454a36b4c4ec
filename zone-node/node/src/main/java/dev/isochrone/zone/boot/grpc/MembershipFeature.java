package dev.isochrone.zone.boot.grpc;

import dev.isochrone.api.internal.v1.AuditRestoreAnswer;
import dev.isochrone.api.internal.v1.AuditRestoreRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.FindFailoverAnswer;
import dev.isochrone.api.internal.v1.FindFailoverRequest;
import dev.isochrone.api.internal.v1.ReadableFormatsAnswer;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.Services;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import dev.isochrone.server.disk.DiskReserve;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Answers other servers about this node's disk and directory, and watches for a clone: a second
 * process that runs from a copy of this node's data directory. It also keeps the disk's reserve
 * filled, a file that holds room for the next start.
 */
public record MembershipFeature(NodeParts node, AuditTrail audit) implements NodeFeature {
  private static final Duration CLONE_CHECK_PAUSE = Duration.ofSeconds(10);
  private static final Duration RESERVE_PAUSE = Duration.ofMinutes(1);

  @Override
  public void serve(Services clients, Services servers) {
    if (node.controllers().hasControllers()) {
      servers.add(DirectoriesGrpc.getFetchMethod(), this::fetch, answer -> answer);
      servers.add(DirectoriesGrpc.getAuditRestoreMethod(), this::auditRestore, answer -> answer);
      servers.add(
          DirectoriesGrpc.getFindFailoverMethod(),
          this::findFailover,
          version -> FindFailoverAnswer.newBuilder().setHomeVersion(version).build());
      servers.add(
          DirectoriesGrpc.getReadableFormatsMethod(),
          request -> CompletableFuture.completedFuture(Outcome.done(FormatLevel.NEWEST)),
          level -> ReadableFormatsAnswer.newBuilder().setNewestFormatLevel(level).build());
    } else {
      // Without controllers, the nodes of a region remember the ids of each other's data
      // directories.
      servers.add(
          new MemberRegistryService(
              node.cluster(),
              node.region(),
              node.self().id(),
              node.data().members(),
              node.keys().fingerprint()));
    }
  }

  @Override
  public void schedule(NodeTasks tasks) {
    CloneCheck check = new CloneCheck(node.data(), node.channels());
    tasks.every(
        CLONE_CHECK_PAUSE,
        () -> {
          var _ =
              check
                  .run(node.directory().get())
                  .thenAccept(clone -> clone.map(Refusal::asException).ifPresent(node.onFailure()));
        });
    tasks.every(RESERVE_PAUSE, DiskReserve.in(node.data().root())::refill);
  }

  /**
   * Gives this node's directory to a controller that has lost its disk, or to a node that reaches
   * no controller. The answer is empty unless the directory is newer than the caller's.
   */
  private CompletableFuture<Outcome<FetchAnswer>> fetch(FetchRequest request)
      throws RefusedException {
    Optional<FetchedDirectory> copy = node.controllers().newestCopy();
    if (copy.isEmpty() || !request.getClusterId().equals(node.cluster().hex())) {
      throw Refusal.of(RefusalCode.WRONG_CLUSTER, "this node has no directory of that cluster")
          .asException();
    }
    boolean isNewer =
        copy.get().globalVersion() > request.getKnownGlobal()
            || copy.get().regionVersion() > request.getKnownRegion();
    return CompletableFuture.completedFuture(
        Outcome.done(
            isNewer ? FetchedDirectoryWire.toProto(copy.get()) : FetchAnswer.getDefaultInstance()));
  }

  /**
   * Returns the home version of a region's failover as this node knows it, or 0 if there is none.
   */
  private CompletableFuture<Outcome<Integer>> findFailover(FindFailoverRequest request)
      throws RefusedException {
    FieldPath.of("cluster_id")
        .require(request.getClusterId().equals(node.cluster().hex()), "another cluster");
    Region region = FieldPath.of("region").construct(() -> new Region(request.getRegion()));
    return CompletableFuture.completedFuture(
        Outcome.done(
            node.directory().get().overrides().versions().failovers().getOrDefault(region, 0)));
  }

  /** Records a restore of the directory, because controllers have no audit log. */
  private CompletableFuture<Outcome<AuditRestoreAnswer>> auditRestore(AuditRestoreRequest request)
      throws RefusedException {
    if (!request.getClusterId().equals(node.cluster().hex())) {
      throw Refusal.of(RefusalCode.WRONG_CLUSTER, "this node belongs to another cluster")
          .asException();
    }
    AuditEvent event =
        new AuditEvent(
            request.getPrincipal(),
            request.getAddress(),
            "Voters/RestoreDirectory",
            Optional.empty(),
            List.of(),
            request.getDetail(),
            request.getDone() ? AuditEvent.DONE : AuditEvent.STARTED);
    return audit
        .appendDurably(event)
        .thenApply(isWritten ->
            isWritten
                ? Outcome.done(AuditRestoreAnswer.getDefaultInstance())
                : Outcome.refused(
                    Refusal.of(RefusalCode.NOT_READY, "this node can't write its audit log")));
  }
}
