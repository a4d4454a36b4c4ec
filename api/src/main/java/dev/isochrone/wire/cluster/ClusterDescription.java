package dev.isochrone.wire.cluster;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import java.util.List;
import java.util.Optional;

/**
 * The cluster directory as one node reports it.
 *
 * @param directory empty if the caller already has the current version
 * @param node the node that answered
 * @param region the node's region
 * @param suspected the nodes that have probably failed
 */
public record ClusterDescription(
    Optional<Directory> directory, Endpoint node, Region region, List<NodeId> suspected) {
  public ClusterDescription {
    suspected = List.copyOf(suspected);
  }
}
