package dev.isochrone.region.votes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.List;

/**
 * Reports on a restore of the directory. Controllers that have lost it restore it from the copies
 * that the nodes keep.
 *
 * @param version of the newest copy
 * @param nodes those whose copies were read
 * @param missingNodes those with partitions that did not answer
 * @param missingRegions those of which no node answered; the restore begins their departure from
 *     the cluster
 * @param isComplete whether a voting controller's log proves that no committed change is missing
 */
public record RestoreReport(
    long version,
    List<NodeId> nodes,
    List<NodeId> missingNodes,
    List<Region> missingRegions,
    boolean isComplete) {
  public RestoreReport {
    nodes = List.copyOf(nodes);
    missingNodes = List.copyOf(missingNodes);
    missingRegions = List.copyOf(missingRegions);
  }
}
