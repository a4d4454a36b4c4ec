package dev.isochrone.wire.traffic;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.Layout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The requests that the nodes of a region served in the last 10 seconds.
 *
 * @param partitions all of the region, ascending
 * @param rows the busiest first
 * @param missing the nodes that did not answer, whose requests are not included
 */
public record RegionTraffic(
    Region region,
    List<PartitionTraffic> partitions,
    List<KeyTraffic> rows,
    SortedMap<NodeId, Refusal> missing) {
  /** Below this, a few requests make any partition look uneven. */
  private static final double UNEVEN_PER_SECOND_MIN = 10;

  public RegionTraffic {
    partitions = List.copyOf(partitions);
    rows = List.copyOf(rows);
    missing = Collections.unmodifiableSortedMap(new TreeMap<>(missing));
  }

  /** Adds the answers of a region's nodes. */
  public static RegionTraffic of(
      Region region, Layout layout, Map<NodeId, Outcome<NodeTraffic>> answers) {
    List<NodeTraffic> nodes = new ArrayList<>();
    SortedMap<NodeId, Refusal> missing = new TreeMap<>();
    answers.forEach((node, answer) -> {
      if (answer instanceof Outcome.Done<NodeTraffic> done) {
        nodes.add(done.value());
      } else if (answer instanceof Outcome.Refused<NodeTraffic> refused) {
        missing.put(node, refused.refusal());
      }
    });
    return new RegionTraffic(
        region,
        layout.partitions().stream().map(each -> partition(each.id(), nodes)).toList(),
        sum(nodes.stream().flatMap(node -> node.rows().stream())).stream()
            .map(row -> withUnlisted(row, nodes))
            .toList(),
        missing);
  }

  /**
   * Whether a partition serves more than twice the average of the others. Rates are estimated from
   * samples, so this must hold beyond their errors. Never while a node is missing, because its
   * partitions look idle.
   */
  public boolean isUneven(PartitionTraffic partition) {
    Rate others =
        partitions.stream()
            .filter(other -> other.partition() != partition.partition())
            .map(PartitionTraffic::rate)
            .reduce(Rate.NONE, Rate::plus);
    double least = partition.rate().total() - partition.rate().error();
    return missing.isEmpty()
        && least >= UNEVEN_PER_SECOND_MIN
        && Unevenness.isUneven(least, others.total() + others.error(), partitions.size());
  }

  private static PartitionTraffic partition(int id, List<NodeTraffic> nodes) {
    List<PartitionTraffic> parts =
        nodes.stream()
            .flatMap(node -> node.partitions().stream())
            .filter(part -> part.partition() == id)
            .toList();
    return new PartitionTraffic(
        id,
        parts.stream().map(PartitionTraffic::rate).reduce(Rate.NONE, Rate::plus),
        sum(parts.stream().flatMap(part -> part.busiestKey().stream())).stream().findFirst());
  }

  /** Adds the rates of equal keys; the busiest first. */
  private static List<KeyTraffic> sum(Stream<KeyTraffic> keys) {
    Map<KeyTraffic, Rate> sums = new LinkedHashMap<>();
    keys.forEach(key -> sums.merge(key.with(Rate.NONE), key.rate(), Rate::plus));
    return sums.entrySet().stream()
        .map(sum -> sum.getKey().with(sum.getValue()))
        .sorted(Comparator.comparingDouble(key -> -key.rate().total()))
        .toList();
  }

  /**
   * Widens the error of a row's rate. A node that served the row's partition, and does not list the
   * row, may have served it too, at up to that node's {@code unlistedMax}.
   */
  private static KeyTraffic withUnlisted(KeyTraffic row, List<NodeTraffic> nodes) {
    double unlisted =
        nodes.stream()
            .filter(
                node -> node.partitions().stream().anyMatch(p -> p.partition() == row.partition()))
            .filter(node -> node.rows().stream().noneMatch(r -> r.with(row.rate()).equals(row)))
            .mapToDouble(NodeTraffic::unlistedMax)
            .sum();
    Rate rate = row.rate();
    return row.with(new Rate(rate.reads(), rate.writes(), rate.error() + unlisted));
  }
}
