package dev.isochrone.region.directory;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The partitions and nodes of a region, as the whole cluster knows them. Each region manages these
 * in a directory of its own, the region directory, and publishes them to the global directory.
 *
 * @param version the version of the region directory when this was published
 * @param layout the region's partitions, and the nodes that store them
 * @param nodes without Raft endpoints, which are used only inside the region
 */
public record PublishedRegion(long version, Layout layout, SortedMap<NodeId, NodeEntry> nodes) {
  public PublishedRegion {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    if (version < 1) {
      throw new IllegalArgumentException(
          "the region directory's version must be positive: " + version);
    }
    if (nodes.values().stream().anyMatch(node -> node.raft().isPresent())) {
      throw new IllegalArgumentException("a published region must not contain Raft endpoints");
    }
  }
}
