package dev.isochrone.placement.ring;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.bytes.Utf8;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * A consistent-hash ring (D. Karger et al., "Consistent hashing and random trees", 1997) with
 * weighted virtual nodes (G. DeCandia et al., "Dynamo", 2007). Immutable.
 *
 * <p>Each node has {@link #POINTS_PER_WEIGHT} points on the ring per unit of weight and owns the
 * arc that ends at each of them. The points depend only on the node's name. Therefore a node that
 * joins only takes arcs from others, and a node that leaves only gives up its own.
 */
public final class HashRing {
  public static final int POINTS_PER_WEIGHT = 128;

  private static final Comparator<Point> ORDER =
      Comparator.comparingLong(Point::at).thenComparing(Point::owner);

  private final List<Point> points;
  private final int nodes;

  /**
   * A virtual node.
   *
   * @param at the position on the ring, which wraps around after the greatest value
   */
  private record Point(long at, NodeId owner) {}

  private HashRing(List<Point> points, int nodes) {
    this.points = points;
    this.nodes = nodes;
  }

  /**
   * Builds a ring of these nodes with their weights. There must be at least one node, and each
   * weight must be at least 1.
   */
  public static HashRing of(SortedMap<NodeId, Integer> weights) {
    List<Point> points = new ArrayList<>();
    for (Map.Entry<NodeId, Integer> node : weights.entrySet()) {
      for (int i = 0; i < node.getValue() * POINTS_PER_WEIGHT; i++) {
        points.add(new Point(pointOf(node.getKey().name(), i), node.getKey()));
      }
    }
    if (points.isEmpty()) {
      throw new IllegalArgumentException("a hash ring needs at least one node");
    }
    points.sort(ORDER);
    return new HashRing(List.copyOf(points), weights.size());
  }

  /**
   * The position of an object with this name and number: the first eight bytes of its murmur3_128
   * hash.
   */
  public static long pointOf(String name, int number) {
    byte[] utf8 = Utf8.encode(name);
    byte[] input = new ByteWriter(utf8.length + 4).raw(utf8, 0, utf8.length).u32(number).toArray();
    return Murmur3.of(Bytes.wrap(input)).high();
  }

  /** The node that owns a position: the one with the first point at or after it. */
  public NodeId owner(long point) {
    return points.get(indexAtOrAfter(point)).owner();
  }

  /** All nodes in the order in which their first points follow the position. */
  public List<NodeId> clockwiseFrom(long point) {
    Set<NodeId> nodesInOrder = new LinkedHashSet<>();
    int start = indexAtOrAfter(point);
    for (int i = 0; nodesInOrder.size() < nodes; i++) {
      nodesInOrder.add(points.get((start + i) % points.size()).owner());
    }
    return List.copyOf(nodesInOrder);
  }

  /** The index of the first point at or after the position; wraps around at the end. */
  private int indexAtOrAfter(long point) {
    int low = 0;
    int high = points.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (points.get(middle).at() < point) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low % points.size();
  }
}
