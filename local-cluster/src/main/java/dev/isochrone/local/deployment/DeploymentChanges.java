package dev.isochrone.local.deployment;

import dev.isochrone.local.deployment.LocalDeploymentFile.NodePart;
import dev.isochrone.local.deployment.LocalDeploymentFile.RegionPart;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes the file that describes a cluster on one machine, after nodes or regions have come or
 * gone. Nodes that have gone stay in the file as {@code lost}, because the other servers remember
 * their names and addresses, which must not be used again. Pure.
 */
record DeploymentChanges(LocalDeploymentFile file) {

  /** Returns the cluster with one more region, whose servers have addresses of their own. */
  LocalDeploymentFile withRegion(Region region, List<Zone> zones) {
    if (file.regions().containsKey(region.name())) {
      throw new IllegalArgumentException("there is a region " + region + " already");
    }
    // Addresses are 127.network.region.server. The new region gets the next third byte.
    String[] last =
        file.regions().values().stream()
            .flatMap(part -> part.controllers().values().stream())
            .map(controller -> controller.internal().host().split("\\.", 4))
            .max(Comparator.comparingInt(bytes -> Integer.parseInt(bytes[2])))
            .orElseThrow();
    String prefix = last[0] + "." + last[1] + "." + (Integer.parseInt(last[2]) + 1) + ".";
    SortedMap<String, RegionPart> parts = new TreeMap<>(file.regions());
    parts.put(
        region.name(),
        new RegionPart(
            /* witness= */ null,
            /* partitions= */ null,
            LocalDeploymentFile.controller(region.name(), prefix),
            LocalDeploymentFile.nodes(region, zones, prefix),
            /* lost= */ null,
            lastJoined() + 1));
    return withRegions(parts);
  }

  /** Returns the cluster after a region was removed. Its addresses are not used again. */
  LocalDeploymentFile withoutRegion(Region region) {
    return withNodes(region, Collections.emptySortedMap(), file.part(region).everyNode());
  }

  /** Returns the name for one more node in this zone, which no other node has or had. */
  String newNodeName(Region region, Zone zone) {
    SortedMap<String, NodePart> nodes = file.part(region).everyNode();
    int number = 2;
    while (nodes.containsKey(region + "-" + zone + "-" + number)) {
      number++;
    }
    return region + "-" + zone + "-" + number;
  }

  /** Returns the cluster with one more node, which has an address of its own. */
  LocalDeploymentFile withNode(Region region, Zone zone, String name) {
    RegionPart old = file.part(region);
    String host = old.everyNode().values().iterator().next().client().host();
    String prefix = host.substring(0, host.lastIndexOf('.') + 1);
    int number = old.everyNode().size() + 1;
    if (number >= LocalDeploymentFile.CONTROLLER) {
      throw new IllegalArgumentException(region + " has no address for another node");
    }

    SortedMap<String, NodePart> nodes = new TreeMap<>(old.nodes());
    nodes.put(name, LocalDeploymentFile.node(zone, prefix + number, lastJoined() + 1));
    return withNodes(region, nodes, old.lost());
  }

  /** Returns the cluster after a node ended for good. */
  LocalDeploymentFile withoutNode(Region region, String name) {
    RegionPart old = file.part(region);
    SortedMap<String, NodePart> nodes = new TreeMap<>(old.nodes());
    SortedMap<String, NodePart> lost = old.everyNode();
    nodes.remove(name);
    lost.keySet().removeAll(nodes.keySet());
    return withNodes(region, nodes, lost);
  }

  private LocalDeploymentFile withNodes(
      Region region,
      SortedMap<String, NodePart> nodes,
      @Nullable SortedMap<String, NodePart> lost) {
    SortedMap<String, RegionPart> parts = new TreeMap<>(file.regions());
    RegionPart old = file.part(region);
    parts.put(
        region.name(),
        new RegionPart(
            old.witness(), old.partitions(), old.controllers(), nodes, lost, old.joined()));
    return withRegions(parts);
  }

  /** Nodes and regions that join a running cluster are numbered in one sequence. */
  private int lastJoined() {
    return file.regions().values().stream()
        .flatMapToInt(part -> part.everyNode().values().stream().mapToInt(part::order))
        .max()
        .orElse(0);
  }

  private LocalDeploymentFile withRegions(SortedMap<String, RegionPart> regions) {
    return new LocalDeploymentFile(
        file.cluster(), regions, file.domain(), file.proxies(), file.tls());
  }
}
