package dev.isochrone.zone.comparison.grpc;

import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.RecordLossRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Links;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.partition.loss.LossRestorer;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the losses of a node's partitions to the controllers. The directory records them, so that
 * sequences skip the values that the lost writes may have reserved. Thread-safe.
 */
public final class GrpcLossReporter implements LossRestorer.Reporter {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcLossReporter.class);

  private final NodeParts node;

  /** The last call, with the message of its refusal. */
  private CompletableFuture<String> call = CompletableFuture.completedFuture("");

  public GrpcLossReporter(NodeParts node) {
    this.node = node;
  }

  @Override
  public boolean report(HlcTimestamp before, PartitionMetadata state) {
    Directory directory = node.directory().get();
    HomeVersions versions = directory.overrides().versions();
    Region region =
        directory.regionName(state.identity().orElseThrow().self().origin()).orElseThrow();
    boolean isGap =
        versions.isFailedOver(region)
            && directory.tables().values().stream()
                .anyMatch(it -> it.attributes().isTransactional())
            && FormatFeature.EXACT_LOSSES.isOn(node.formatLevel());
    if (!isGap && !canLossDoHarm(directory)) {
      return true;
    } else if (isGap ? versions.hasGap(region) : versions.hasLoss(region, before)) {
      // The freeze refuses the blocks of nodes that don't know of the loss.
      return state.isDeparting() || state.parts().freeze().homeVersion() >= versions.current();
    }
    send(
        RecordLossRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setRegion(region.name())
            .setBeforeHlc(before.packed())
            .setNowHlc(node.clock().now().packed())
            .build());
    return false;
  }

  /** Whether a counter may run ahead of another region, or an index or foreign key can tear. */
  private boolean canLossDoHarm(Directory directory) {
    return FormatFeature.LOCALITIES.isOn(node.formatLevel())
        && directory.tables().values().stream()
            .map(table -> table.attributes().links())
            .anyMatch(links -> !links.equals(Links.NONE) && !links.equals(Links.NO_ROWS));
  }

  private synchronized void send(RecordLossRequest request) {
    if (call.isDone()) {
      String logged = call.join();
      call =
          node.controllers()
              .callLeader(DefinitionsGrpc.getRecordLossMethod(), request, "it has no controllers")
              .thenApply(outcome -> outcome.fold(any -> "", Refusal::message))
              .exceptionally(Throwable::toString)
              .whenComplete((why, never) -> {
                if (!why.isEmpty() && !why.equals(logged)) {
                  LOG.warn(
                      "partitions that have lost changes wait for the global directory: {}", why);
                }
              });
    }
  }
}
