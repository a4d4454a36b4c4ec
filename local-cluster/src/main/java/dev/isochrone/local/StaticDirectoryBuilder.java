package dev.isochrone.local;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.ring.LayoutPlanner;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the fixed directory of a local cluster from its configuration. The result only depends on
 * the configuration and the cluster's id, so that a later start gets the same directory.
 */
final class StaticDirectoryBuilder {
  static final String LOOPBACK = "127.0.0.1";

  private StaticDirectoryBuilder() {}

  static Directory of(InProcessClusterConfig config, ClusterId cluster) {
    SortedMap<Region, RegionEntry> regions = new TreeMap<>();
    int port = config.portBase();
    int origin = 1;
    for (Map.Entry<Region, List<Zone>> region : config.regions().entrySet()) {
      SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
      for (Zone zone : region.getValue()) {
        NodeEntry node = node(region.getKey(), zone, port);
        nodes.put(node.id(), node);
        port += InProcessClusterConfig.PORT_STRIDE;
      }
      RegionEntry entry =
          new RegionEntry(
              region.getKey(), new Origin(origin++), layout(config, region.getKey(), nodes), nodes);
      Coordinates coordinates = config.regionSettings().coordinates().get(region.getKey());
      regions.put(region.getKey(), coordinates == null ? entry : entry.at(coordinates));
    }
    SortedMap<TableName, TableSpec> tables = new TreeMap<>();
    config.tables().forEach(table -> tables.put(table.name(), table));
    SortedMap<DomainName, ResidencyDomain> domains = new TreeMap<>();
    config.regionSettings().domains().forEach(domain -> domains.put(domain.name(), domain));
    return new Directory(
        1, new Directory.Cluster(cluster, config.name()), regions, tables, domains);
  }

  private static Layout layout(
      InProcessClusterConfig config, Region region, SortedMap<NodeId, NodeEntry> nodes) {
    return LayoutPlanner.shareLogs(
        LayoutPlanner.plan(
            nodes.values(),
            config.regionSettings().partitions().getOrDefault(region, 1),
            config
                .regionSettings()
                .replicas()
                .getOrDefault(region, LayoutPlanner.REPLICAS_DEFAULT)));
  }

  private static NodeEntry node(Region region, Zone zone, int port) {
    NodeId id = new NodeId(region + "-" + zone);
    return new NodeEntry(
        id,
        zone,
        new Endpoint(id, LOOPBACK, port),
        new Endpoint(id, LOOPBACK, port + 1),
        Optional.of(new Endpoint(id, LOOPBACK, port + 2)));
  }
}
