package dev.isochrone.placement.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures how evenly rings and layouts distribute replicas, and checks the figures in the README.
 */
class DistributionTest {
  private static final int CLUSTERS = 100;

  /** Surefire runs tests in the directory of the module. */
  private static final Path README = Path.of("README.md");

  @Tag("ci")
  @Test
  void figures_matchTheReadme() throws IOException {
    List<String> figures = List.of(arcs(), loads());
    Files.write(Path.of("target", "distribution.txt"), figures);

    assertThat(Files.readString(README).lines()).containsAll(figures);
  }

  private static String arcs() {
    DoubleSummaryStatistics relative = new DoubleSummaryStatistics();
    double squares = 0;
    for (int seed = 1; seed <= CLUSTERS; seed++) {
      RandomGenerator random = random(seed);
      SortedMap<NodeId, Integer> weights = new TreeMap<>();
      while (weights.size() < 9) {
        weights.put(new NodeId("n" + random.nextInt(1_000_000)), 1);
      }
      HashRing ring = HashRing.of(weights);
      SortedMap<NodeId, Integer> owned = new TreeMap<>();
      int points = 18_000;
      for (int i = 0; i < points; i++) {
        // Evenly spaced positions, to keep the sampling error small.
        owned.merge(
            ring.owner(Long.MIN_VALUE + i * (Long.MAX_VALUE / points * 2)), 1, Integer::sum);
      }
      for (int count : owned.values()) {
        double share = count * 9.0 / points;
        relative.accept(share);
        squares += (share - 1) * (share - 1);
      }
    }
    return row(
        "hash ring alone: arcs of a node relative to its fair share (9 nodes)",
        String.format(
            Locale.ROOT,
            "%.0f %% to %.0f %%, standard deviation %.1f %%",
            100 * relative.getMin(),
            100 * relative.getMax(),
            100 * Math.sqrt(squares / relative.getCount())));
  }

  private static String loads() {
    DoubleSummaryStatistics off = new DoubleSummaryStatistics();
    for (int seed = 1; seed <= CLUSTERS; seed++) {
      List<NodeEntry> nodes = TestNodes.randomNodes(random(seed));
      off.combine(deviation(LayoutPlanner.plan(nodes, 64, 3), nodes));
    }
    return row(
        "layout: deviation of a node from its fair share (64 partitions)",
        String.format(
            Locale.ROOT, "at most %.2f replicas, %.2f on average", off.getMax(), off.getAverage()));
  }

  /** The deviation of each node's load from its fair share, in replicas. */
  private static DoubleSummaryStatistics deviation(Layout layout, List<NodeEntry> nodes) {
    SortedMap<NodeId, Integer> loads = TestNodes.loads(layout);
    DoubleSummaryStatistics off = new DoubleSummaryStatistics();
    TestNodes.shares(nodes, layout.partitions().size(), 3)
        .forEach((node, share) -> off.accept(Math.abs(loads.getOrDefault(node, 0) - share)));
    return off;
  }

  private static String row(String label, String figures) {
    return "| " + label + " | " + figures + " |";
  }

  private static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }
}
