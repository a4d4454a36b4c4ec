package dev.isochrone.wire.cluster;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nodes of a region as its controllers see them.
 *
 * @param upkeep for people: what the controllers do to keep each partition on enough nodes, what
 *     they will do next, and why
 */
public record NodeReport(List<Place> nodes, List<String> upkeep, List<Advice> advice) {
  /**
   * How many nodes a zone needs.
   *
   * @param nodes those that it has, without drained ones
   * @param reason for people: what the nodes use, and when the advice will change
   */
  public record Advice(Zone zone, List<NodeId> nodes, int advised, String reason) {
    public Advice {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * A node and its partitions.
   *
   * @param partitions that it stores, or still stores while they move away
   * @param target that it shall store once all moves have ended
   * @param silent for how long neither the controllers nor the leaders of its partitions have heard
   *     from it
   */
  public record Place(
      NodeId node,
      Zone zone,
      SortedSet<Integer> partitions,
      SortedSet<Integer> target,
      Duration silent) {
    public Place {
      partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
      target = Collections.unmodifiableSortedSet(new TreeSet<>(target));
    }
  }

  public NodeReport {
    nodes = List.copyOf(nodes);
    upkeep = List.copyOf(upkeep);
    advice = List.copyOf(advice);
  }

  /** A report without advice. */
  public NodeReport(List<Place> nodes, List<String> upkeep) {
    this(nodes, upkeep, List.of());
  }
}
