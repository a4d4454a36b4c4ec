package dev.isochrone.chaos.scenario;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The size of a cluster that is created for drills.
 *
 * @param nodes how many nodes the regions A, B and C have, each in its own zone
 * @param partitions of each region
 */
public record ClusterSize(List<Integer> nodes, int partitions) {
  private static final List<Region> REGIONS =
      Stream.of("eu-west", "us-east", "ap-south").map(Region::new).toList();
  private static final List<Zone> ZONES = Stream.of("a", "b", "c").map(Zone::new).toList();
  private static final int PARTITIONS_MAX = 64;

  /** The size for drills that name none. */
  public static final ClusterSize DEFAULT = new ClusterSize(List.of(3, 3, 3), /* partitions= */ 4);

  public ClusterSize {
    required(nodes, "nodes");
    if (nodes.size() < 2
        || nodes.size() > REGIONS.size()
        || nodes.stream().anyMatch(count -> count == null || (count != 1 && count != 3))) {
      throw new IllegalArgumentException(
          "nodes must list two or three regions with 1 or 3 nodes each, such as [3, 1]");
    }
    if (partitions < 1 || partitions > PARTITIONS_MAX) {
      throw new IllegalArgumentException("partitions must be between 1 and " + PARTITIONS_MAX);
    }
    nodes = List.copyOf(nodes);
  }

  /** Returns the zones of each region for a run with this seed. */
  public SortedMap<Region, List<Zone>> zones(long seed) {
    List<Region> regions = Drill.assignLetters(REGIONS.subList(0, nodes.size()), seed);
    SortedMap<Region, List<Zone>> zones = new TreeMap<>();
    for (int i = 0; i < regions.size(); i++) {
      zones.put(regions.get(i), ZONES.subList(0, nodes.get(i)));
    }
    return zones;
  }
}
