package dev.isochrone.region.nodes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.nodes.LayoutCommand.DivideLog;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import dev.isochrone.server.directory.SlotChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Spreads the partitions of a region over its nodes, so that a new node gets its share. A node's
 * <b>load</b> here is the number of slots that it stores, divided by its weight. Partitions that
 * share a Raft log move together. Pure.
 *
 * <p>Each move takes a replica of a log from a fuller node to an emptier one, and only if the
 * emptier one stays below the load that the fuller one had. So the moves come to an end, and none
 * is undone by a later one. A log that is too large to move is <b>divided</b> first: some of its
 * partitions get a log of their own. If that does not help either, {@code findObstacle} names a
 * partition to split.
 */
public final class LogSpreading {
  /**
   * The slots that would move count with this factor. Partitions that should be equal differ by
   * some slots, which is not worth a move.
   */
  private static final double MARGIN = 1.1;

  /**
   * A node with more than this multiple of another's load should give it some slots. Their disks
   * differ by more than that, because of what splits leave behind.
   */
  private static final double UNEVEN = 1.07;

  private final RegionEntry region;
  private final Set<NodeId> unavailable;

  /** By node, the number of slots that it shall store. */
  private final Map<NodeId, Integer> slots = new HashMap<>();

  /**
   * A possible step. The step with the greatest gain is chosen.
   *
   * @param gain for a move, the result of the method {@code gain}; for a division, how much lower
   *     the receiving node's load is than the giving node's
   */
  private record Candidate(RegionDirectoryCommand step, double gain) {}

  private LogSpreading(RegionEntry region, Set<NodeId> unavailable) {
    this.region = region;
    this.unavailable = unavailable;
    for (PartitionEntry partition : region.layout().partitions()) {
      region
          .target(partition.log())
          .forEach(node -> slots.merge(node, count(List.of(partition)), Integer::sum));
    }
  }

  /**
   * The next step; empty if the partitions are spread as well as possible.
   *
   * @param unavailable nodes that get nothing
   */
  static Optional<RegionDirectoryCommand> next(RegionEntry region, Set<NodeId> unavailable) {
    LogSpreading spreading = new LogSpreading(region, unavailable);
    return spreading.best(spreading::moves).or(() -> spreading.best(spreading::divisions));
  }

  /**
   * A partition to split: one half of it could move to a much emptier node, while no whole
   * partition can.
   *
   * @param gapSlots how many more slots the fuller node has
   */
  public record Obstacle(PartitionEntry partition, NodeId fuller, int gapSlots) {}

  /**
   * The partition to split so that the two most uneven nodes can be evened out: the smallest one
   * that could go from the fuller node to the emptier one, and has more than one slot. Empty while
   * a move or division is due.
   */
  public static Optional<Obstacle> findObstacle(RegionEntry region, Set<NodeId> unavailable) {
    if (next(region, unavailable).isPresent()) {
      return Optional.empty();
    }
    LogSpreading spreading = new LogSpreading(region, unavailable);
    return region.layout().partitions().stream()
        .flatMap(spreading::obstacles)
        .max(
            Comparator.comparingInt(Obstacle::gapSlots)
                .thenComparingInt(each -> -count(List.of(each.partition()))));
  }

  private Stream<Obstacle> obstacles(PartitionEntry partition) {
    int size = count(List.of(partition));
    List<Obstacle> obstacles = new ArrayList<>();
    for (NodeId from : partition.replicas()) {
      for (NodeEntry to : receivers(partition.log(), from)) {
        double fuller = load(node(from), 0);
        if (size > 1 && fuller > UNEVEN * load(to, 0)) {
          obstacles.add(
              new Obstacle(partition, from, (int) ((fuller - load(to, 0)) * to.weight())));
        }
      }
    }
    return obstacles.stream();
  }

  /**
   * How many nodes of a zone can get rows: one for each log, after all divisions. A log can be
   * divided until each part has only {@code sharingMin} partitions.
   */
  public static int usableNodes(Layout layout) {
    return layout.partitions().stream()
        .filter(partition -> partition.log() == partition.id())
        .mapToInt(
            first -> Math.max(1, layout.sharing(first.log()).size() / LogMoves.sharingMin(layout)))
        .sum();
  }

  private Optional<RegionDirectoryCommand> best(
      Function<List<PartitionEntry>, List<Candidate>> candidates) {
    Optional<Candidate> best = Optional.empty();
    for (PartitionEntry partition : region.layout().partitions()) {
      // A log has the id of one of its partitions, so this visits each log once.
      if (partition.log() == partition.id()) {
        for (Candidate next : candidates.apply(region.layout().sharing(partition.log()))) {
          best = best.filter(known -> known.gain() >= next.gain()).or(() -> Optional.of(next));
        }
      }
    }
    return best.map(Candidate::step);
  }

  /** The moves of a log to an emptier node. */
  private List<Candidate> moves(List<PartitionEntry> sharing) {
    int log = sharing.get(0).log();
    List<Candidate> moves = new ArrayList<>();
    for (NodeId from : region.target(log)) {
      for (NodeEntry to : receivers(log, from)) {
        List<NodeId> next = new ArrayList<>(region.target(log));
        next.remove(from);
        next.add(to.id());
        moves.add(new Candidate(new StartMove(log, next), gain(from, to, sharing)));
      }
    }
    return moves.stream().filter(move -> move.gain() > 0).toList();
  }

  /**
   * The divisions of a log after which the new log can move to an emptier node. The new log gets
   * all that shall go there, so that a node has few logs.
   *
   * <p>{@code wanted} is that number of slots: the smaller of what the fuller node has above the
   * mean load, and what the emptier node lacks to it. The mean is that of the fuller node and its
   * possible receivers. Of the parts whose move would be worthwhile, the one nearest to this size
   * is chosen.
   */
  private List<Candidate> divisions(List<PartitionEntry> sharing) {
    int log = sharing.get(0).log();
    List<Candidate> divisions = new ArrayList<>();
    for (NodeId from : region.target(log)) {
      List<NodeEntry> receivers = receivers(log, from);
      double fuller = load(node(from), 0);
      double mean = meanLoad(Stream.concat(Stream.of(node(from)), receivers.stream()).toList());
      List<NodeEntry> emptier =
          receivers.stream().filter(each -> fuller > UNEVEN * load(each, 0)).toList();
      for (NodeEntry to : emptier) {
        double wanted =
            Math.min((fuller - mean) * node(from).weight(), (mean - load(to, 0)) * to.weight());
        parts(sharing)
            .filter(part -> gain(from, to, part) > 0)
            .min(Comparator.comparingDouble(part -> Math.abs(count(part) - wanted)))
            .map(part -> part.stream().map(PartitionEntry::id).toList())
            .map(ids -> new DivideLog(log, new TreeSet<>(ids)))
            .ifPresent(divide -> divisions.add(new Candidate(divide, fuller - load(to, 0))));
      }
    }
    return divisions;
  }

  /**
   * The sets of partitions that could leave a log: each tail of its list, and each smallest allowed
   * stretch from the middle. The first partitions of the list always stay. Both the old and the new
   * log must have at least {@code min} partitions, which is two while the region may have nodes of
   * release 0.3.0, and else one.
   */
  private Stream<List<PartitionEntry>> parts(List<PartitionEntry> sharing) {
    int min = LogMoves.sharingMin(region.layout());
    int size = sharing.size();
    return Stream.concat(
        IntStream.rangeClosed(min, size - min).mapToObj(first -> sharing.subList(first, size)),
        IntStream.range(min, size - min).mapToObj(first -> sharing.subList(first, first + min)));
  }

  private double meanLoad(List<NodeEntry> nodes) {
    return nodes.stream().mapToDouble(node -> slots.getOrDefault(node.id(), 0)).sum()
        / nodes.stream().mapToInt(NodeEntry::weight).sum();
  }

  /**
   * The nodes that could take a log over from this one: they are available, don't have the log, and
   * are in a zone in which no other replica of it stays. Here, as everywhere in this class, a log
   * that is moving counts as being on the nodes of its {@code target}.
   */
  private List<NodeEntry> receivers(int log, NodeId from) {
    List<NodeId> target = region.target(log);
    Set<Zone> taken =
        target.stream()
            .filter(node -> !node.equals(from))
            .map(node -> node(node).zone())
            .collect(Collectors.toSet());
    return region.nodes().values().stream()
        .filter(to -> !unavailable.contains(to.id()) && !target.contains(to.id()))
        .filter(to -> !taken.contains(to.zone()))
        .toList();
  }

  private NodeEntry node(NodeId id) {
    return Optional.ofNullable(region.nodes().get(id)).orElseThrow();
  }

  /**
   * By how much the receiver's load after a move stays below the giver's load before it. The move
   * is worthwhile if this is positive.
   */
  private double gain(NodeId from, NodeEntry to, List<PartitionEntry> moving) {
    return load(node(from), 0) - load(to, count(moving) * MARGIN);
  }

  private static int count(List<PartitionEntry> partitions) {
    return partitions.stream().mapToInt(partition -> SlotChanges.count(partition.slots())).sum();
  }

  private double load(NodeEntry node, double more) {
    return (slots.getOrDefault(node.id(), 0) + more) / node.weight();
  }
}
