package dev.isochrone.region.restore;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.NodeCopy;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.votes.RestoreReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * What the nodes answer when a controller collects their copies of the directories, to restore a
 * directory that has lost its majority. Only nodes with partitions are asked. No node has acted on
 * a newer directory than its copy, so the newest copy of all has every change that took effect.
 *
 * @param asked the nodes, with their regions
 * @param copies those of the nodes that answered
 */
record NodeCopies(SortedMap<NodeId, Region> asked, Map<NodeId, NodeCopy> copies) {
  /** Reads the copy that a node has. The future never fails. */
  @FunctionalInterface
  interface Reader {
    CompletableFuture<Outcome<NodeCopy>> read(Endpoint node, ClusterId cluster);
  }

  /** Asks the nodes of these regions at once. Blocks for a few seconds at most. */
  static NodeCopies read(Reader reader, ClusterId cluster, Map<Region, PublishedRegion> regions) {
    SortedMap<NodeId, Region> asked = new TreeMap<>();
    Map<NodeId, CompletableFuture<Outcome<NodeCopy>>> calls = new HashMap<>();
    regions.forEach((region, published) ->
        published.nodes().values().stream()
            .filter(node -> hasPartitions(node.id(), published))
            .forEach(node -> {
              asked.put(node.id(), region);
              calls.put(node.id(), reader.read(node.internal(), cluster));
            }));
    Map<NodeId, NodeCopy> copies = new HashMap<>();
    calls.forEach((node, call) -> {
      if (call.join() instanceof Outcome.Done<NodeCopy> done) {
        copies.put(node, done.value());
      }
    });
    return new NodeCopies(asked, copies);
  }

  private static boolean hasPartitions(NodeId node, PublishedRegion region) {
    return region.layout().partitions().stream().anyMatch(each -> each.replicas().contains(node));
  }

  /** The nodes that did not answer, except those that are named themselves or by their region. */
  List<NodeId> missingExcept(Set<String> names) {
    return asked.entrySet().stream()
        .filter(node -> !copies.containsKey(node.getKey()))
        .filter(node -> !names.contains(node.getKey().name()))
        .filter(node -> !names.contains(node.getValue().name()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether most nodes of every region answered. */
  boolean hasMost() {
    return asked.values().stream()
        .allMatch(region -> 2 * count(copies.keySet(), region) > count(asked.keySet(), region));
  }

  /**
   * Describes a restore from these copies.
   *
   * @param version that of the restored directory
   * @param isComplete whether a controller's log proves that no committed change is missing
   */
  RestoreReport report(long version, boolean isComplete) {
    return new RestoreReport(
        version,
        copies.keySet().stream().sorted().toList(),
        missingExcept(Set.of()),
        silentRegions(),
        isComplete);
  }

  /** The regions of which no node answered. */
  List<Region> silentRegions() {
    return asked.values().stream()
        .distinct()
        .filter(region -> count(copies.keySet(), region) == 0)
        .toList();
  }

  private long count(Set<NodeId> nodes, Region region) {
    return nodes.stream().filter(node -> region.equals(asked.get(node))).count();
  }
}
