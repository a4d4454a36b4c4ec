package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.RemovalPreview;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Removes regions from a cluster as an operator does, and checks that the removal ends. Not
 * thread-safe.
 *
 * @param workloads learn which writes the preview named
 */
record RegionDepartures(
    LocalDeployment deployment,
    ClusterObserver observer,
    WorkloadGroup workloads,
    Consumer<CheckResult> checkResults) {

  /** The controllers may have to elect a leader first, or to start again. */
  private static final Duration BEGIN_MAX = Duration.ofMinutes(2);

  private static final Duration END_MAX = Duration.ofMinutes(3);
  private static final String CLUSTER = "cluster";

  /**
   * Begins a removal.
   *
   * @return waits for its end, and stops the region's servers for good
   */
  Nemesis.FaultRemoval begin(RemovalOrder order) throws IOException, InterruptedException {
    try (IsochroneClient client =
        IsochroneClient.connect(deployment.clientConfig().withTimeout(BEGIN_MAX))) {
      RegionEntry region = client.directory().region(order.region()).orElseThrow();
      Map<TableName, HlcTimestamp> lostAfter = new TreeMap<>();
      // If a kill hides the answer, the client repeats the order. The region may be removed by
      // then, so that only the dry run names the lost writes.
      for (RemovalPreview preview :
          List.of(client.removals().preview(order), client.removals().begin(order))) {
        for (RemovalPreview.TableChange table : preview.tables()) {
          table
              .lostAfter()
              .ifPresent(time -> lostAfter.merge(table.table(), time, HlcTimestamp::max));
        }
      }
      workloads.onRemoved(region, lostAfter);
    } catch (RefusedException e) {
      throw new IOException(order.region() + " could not be removed: " + e.getMessage(), e);
    }
    return () ->
        checkResults.accept(
            new CheckResult(CLUSTER, "region is removed", awaitEnd(order.region())));
  }

  private Verdict awaitEnd(Region region) throws IOException {
    try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
      // Nodes that were killed are awaited in the healing phase.
      SortedSet<NodeId> unused = client.removals().await(region, END_MAX, waitsFor -> {});
      deployment.dropRemovedRegions();
      observer.refresh();
      return new Verdict.Passed(Figures.NONE);
    } catch (RefusedException e) {
      return new Verdict.Failed(
          List.of(
              new Finding(Violation.UNAVAILABLE, region.name(), e.refusal().message(), List.of())),
          Figures.NONE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while " + region + " was removed", e);
    }
  }
}
