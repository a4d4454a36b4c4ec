package dev.isochrone.region.directory;

/**
 * One node's copy of the two directories that the controllers keep. Controllers read such copies
 * from the nodes to restore a directory that they have lost.
 *
 * @param global the cluster's regions, tables and residency domains
 * @param region the nodes and partitions of the node's own region
 */
public record NodeCopy(GlobalDirectoryState global, RegionDirectoryState region) {}
