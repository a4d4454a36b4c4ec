package dev.isochrone.region.directory;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;

/**
 * Says which cluster and region a region directory belongs to. A region directory is the directory
 * that a region's controllers keep of its own nodes and partitions.
 *
 * @param role whether the region stores rows, or is a witness
 * @param topology its numbers of partitions, replicas and nodes
 */
public record RegionBinding(
    ClusterId cluster, Region region, Origin origin, RegionRole role, RegionTopology topology) {}
