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
 * Reports to the controllers that a partition of this node has lost writes, for example on older
 * disks. The directory records the loss, so that sequences skip the values that the lost writes may
 * have reserved. The partition calls {@code report} repeatedly, and waits until it returns true.
 * Thread-safe.
 */
public final class GrpcLossReporter implements LossRestorer.Reporter {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcLossReporter.class);

  private final NodeParts node;

  /** The last call. Its result is the message of its refusal, or empty after a success. */
  private CompletableFuture<String> call = CompletableFuture.completedFuture("");

  public GrpcLossReporter(NodeParts node) {
    this.node = node;
  }

  /**
   * Reports a loss unless the directory has it already, and returns whether the partition may go
   * on. Never blocks.
   *
   * @param before the lost writes are from before this time
   * @param state the partition's applied state
   */
  @Override
  public boolean report(HlcTimestamp before, PartitionMetadata state) {
    Directory directory = node.directory().get();
    HomeVersions versions = directory.overrides().versions();
    Region region =
        directory.regionName(state.identity().orElseThrow().self().origin()).orElseThrow();
    // A failed-over region still owes its heirs its late writes. If it has lost some, the heirs get
    // only a part of them, which is called a gap. The directory records a gap too, so that the
    // region's lost transactions count as incomplete. That matters only with transactional tables.
    boolean isGap =
        versions.isFailedOver(region)
            && directory.tables().values().stream()
                .anyMatch(it -> it.attributes().isTransactional())
            && FormatFeature.EXACT_LOSSES.isOn(node.formatLevel());
    if (!isGap && !canLossDoHarm(directory)) {
      return true;
    } else if (isGap ? versions.hasGap(region) : versions.hasLoss(region, before)) {
      // The directory has the gap or the loss. A loss counts as recorded if the region is failed
      // over, or has a cut that ended at or after `before`.
      // Now wait until the partition has frozen the present home version. It then refuses blocks of
      // sequence values from nodes that don't know of the loss. A partition of a departing region
      // takes no writes anyway, and need not wait.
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

  /**
   * Whether any table has a role in SQL that a loss could harm, which its {@code links} tell. The
   * loss may have taken back a sequence's counter, although its values are in use in another
   * region. Or it may have taken only one side of an index or a foreign key. Tables without links,
   * and objects without rows such as views, are safe.
   */
  private boolean canLossDoHarm(Directory directory) {
    return FormatFeature.LOCALITIES.isOn(node.formatLevel())
        && directory.tables().values().stream()
            .map(table -> table.attributes().links())
            .anyMatch(links -> !links.equals(Links.NONE) && !links.equals(Links.NO_ROWS));
  }

  /** Sends the report, unless a call is under way. It logs a refusal only if its message is new. */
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
