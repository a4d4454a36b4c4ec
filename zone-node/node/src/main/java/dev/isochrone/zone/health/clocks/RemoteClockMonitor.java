package dev.isochrone.zone.health.clocks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the nodes whose clocks this node reads in each round, and keeps the measured round trips
 * and clock offsets. From them it judges whether this node's own clock is wrong. It measures its
 * neighbours in its region, and one node of each other region, which changes only when it does not
 * answer. Thread-safe; never blocks.
 */
public final class RemoteClockMonitor {
  /**
   * How many neighbours in its region a node measures on each side, in the order of their names.
   */
  private static final int NEIGHBOURS = 4;

  private final NodeId self;
  private final Region region;
  private final Duration offsetMax;

  /** Samples of nodes that answered recently. Expired ones are removed, which bounds the size. */
  @GuardedBy("this") private final SortedMap<NodeId, NodeSamples> samplesByNode = new TreeMap<>();

  /** How often the measured node of a region was replaced because it did not answer. */
  @GuardedBy("this") private final Map<Region, Integer> skippedNodes = new HashMap<>();

  /** The nodes measured in the last round. */
  @GuardedBy("this") private List<Target> targets = List.of();

  /** The offset of this node's clock from most others, if it exceeds the limit. */
  @GuardedBy("this") private Optional<Duration> localOffset = Optional.empty();

  @GuardedBy("this") private long localOffsetSinceNanos;

  /** A node to measure. */
  record Target(Region region, NodeEntry node) {}

  private record NodeSamples(Region region, ClockSamples samples) {
    NodeSamples withoutExpired(long nowNanos) {
      return new NodeSamples(region, samples.withoutExpired(nowNanos));
    }
  }

  /**
   * Creates a monitor without samples.
   *
   * @param offsetMax the offset from most other clocks above which this node's clock is reported
   */
  public RemoteClockMonitor(NodeId self, Region region, Duration offsetMax) {
    this.self = self;
    this.region = region;
    this.offsetMax = offsetMax;
  }

  /** Evaluates the last round and starts the next one. Returns the nodes to measure. */
  synchronized List<Target> startRound(Directory directory, long nowNanos) {
    samplesByNode.replaceAll((node, samples) -> samples.withoutExpired(nowNanos));
    samplesByNode.values().removeIf(samples -> samples.samples().latest().isEmpty());
    samplesByNode.values().removeIf(samples -> directory.region(samples.region()).isEmpty());
    updateLocalOffset(nowNanos);
    List<Target> round = new ArrayList<>();
    int nodeIndex = localNodeIndex(directory);
    for (RegionEntry regionEntry : directory.regions().values()) {
      List<NodeEntry> nodes = List.copyOf(regionEntry.nodes().values());
      if (regionEntry.region().equals(region)) {
        neighbours(regionEntry, nodeIndex).forEach(node -> round.add(new Target(region, node)));
      } else if (!nodes.isEmpty()) {
        int index = nodeIndex + skippedNodes.getOrDefault(regionEntry.region(), 0);
        round.add(new Target(regionEntry.region(), nodes.get(Math.floorMod(index, nodes.size()))));
      }
    }
    targets = List.copyOf(round);
    return targets;
  }

  /**
   * The nodes of this region to measure: the neighbours by name, and all members of this node's
   * logs. The members are included because their answers also say whether their disks are full.
   */
  private List<NodeEntry> neighbours(RegionEntry own, int selfIndex) {
    Set<NodeId> members =
        own.layout().partitions().stream()
            .map(partition -> own.hosts(partition.log()))
            .filter(hosts -> hosts.contains(self))
            .flatMap(List::stream)
            .collect(Collectors.toSet());
    List<NodeEntry> nodes = List.copyOf(own.nodes().values());
    List<NodeEntry> neighbours = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      int distance = Math.min(Math.abs(i - selfIndex), nodes.size() - Math.abs(i - selfIndex));
      NodeId id = nodes.get(i).id();
      if (!id.equals(self) && (distance <= NEIGHBOURS || members.contains(id))) {
        neighbours.add(nodes.get(i));
      }
    }
    return neighbours;
  }

  /**
   * The index of this node in its region. The nodes of a region start with different nodes of other
   * regions, to distribute the load.
   */
  private int localNodeIndex(Directory directory) {
    return directory
        .region(region)
        .map(regionEntry -> List.copyOf(regionEntry.nodes().keySet()).indexOf(self))
        .orElse(0);
  }

  boolean isLocal(Target target) {
    return target.region().equals(region);
  }

  synchronized void onAnswer(Target target, ClockSample sample) {
    samplesByNode.put(
        target.node().id(), new NodeSamples(target.region(), samplesOf(target).with(sample)));
  }

  @GuardedBy("this") private ClockSamples samplesOf(Target target) {
    NodeSamples nodeSamples = samplesByNode.get(target.node().id());
    return nodeSamples == null ? ClockSamples.NONE : nodeSamples.samples();
  }

  /** Measures another node of that region from now on. */
  synchronized void onNoAnswer(Target target) {
    skippedNodes.merge(target.region(), 1, Integer::sum);
  }

  synchronized Measured measurements(long nowNanos) {
    SortedMap<Region, Duration> trips = new TreeMap<>();
    SortedMap<NodeId, Measured.Offset> offsets = new TreeMap<>();
    samplesByNode.forEach((node, nodeSamples) -> {
      ClockSamples currentSamples = nodeSamples.samples().withoutExpired(nowNanos);
      currentSamples
          .roundTrip()
          .ifPresent(trip -> trips.merge(nodeSamples.region(), trip, RemoteClockMonitor::min));
      currentSamples.offset(nowNanos).ifPresent(offset -> offsets.put(node, offset));
    });
    Duration duration = Duration.ofNanos(nowNanos - localOffsetSinceNanos);
    return new Measured(trips, offsets, localOffset.map(by -> new Measured.Apart(by, duration)));
  }

  private static Duration min(Duration first, Duration second) {
    return first.compareTo(second) < 0 ? first : second;
  }

  /**
   * Compares this node's wall clock with the other clocks, by the samples since the wall clock was
   * last set. The result corrects the {@link SteadyClock}. Its components are, in this order: the
   * offset on which a majority agrees; whether this clock is confirmed; whether any other clock was
   * read; and whether this node is alone in its region. The clock is confirmed if there is no node
   * to measure, or if it agrees with at least one other clock and with at least half of those that
   * were read.
   *
   * <p>Unlike the offset in {@link #measurements}, which is for operators, the majority here is of
   * all nodes with samples plus this one. So with only two nodes there is none, because neither can
   * tell whose clock is wrong.
   */
  synchronized ClockComparison compare(ClockSample.LocalTime now) {
    List<Measured.Offset> offsets = new ArrayList<>();
    for (Target target : targets) {
      ClockSamples samples = samplesOf(target).withoutExpired(now.nanos());
      samples.sinceLastStep(now, offsetMax).offset(now.nanos()).ifPresent(offsets::add);
    }
    offsets.sort(Comparator.comparing(Measured.Offset::ahead));
    long agreeing = offsets.stream().filter(offset -> !isAboveLimit(offset)).count();
    return new ClockComparison(
        majority(offsets),
        targets.isEmpty() || (agreeing > 0 && agreeing * 2 >= offsets.size()),
        !offsets.isEmpty(),
        targets.stream().noneMatch(target -> target.region().equals(region)));
  }

  /**
   * The median offset, if the offsets close to it are a majority. An offset is close if it differs
   * from the median by at most {@code offsetMax} plus the errors of both. The total includes this
   * node, hence the {@code + 1}.
   */
  private Optional<Measured.Offset> majority(List<Measured.Offset> ascending) {
    if (ascending.isEmpty()) {
      return Optional.empty();
    }
    Measured.Offset median = ascending.get(ascending.size() / 2);
    long near =
        ascending.stream()
            .filter(offset ->
                !isAboveLimit(
                    new Measured.Offset(
                        offset.ahead().minus(median.ahead()), offset.error().plus(median.error()))))
            .count();
    return near * 2 > ascending.size() + 1 ? Optional.of(median) : Optional.empty();
  }

  /** Whether an offset exceeds the maximum even after its possible error is subtracted. */
  private boolean isAboveLimit(Measured.Offset offset) {
    return offset.ahead().abs().minus(offset.error()).compareTo(offsetMax) > 0;
  }

  /**
   * Judges by the last round whether this node's clock is wrong: more than half of the measured
   * nodes are beyond the limit, and all on the same side. A sample says how far the other clock is
   * ahead, so its negation says how far this clock is ahead. {@code localOffsetSinceNanos} stays at
   * the round in which the offset first appeared.
   */
  @GuardedBy("this") private void updateLocalOffset(long nowNanos) {
    List<Duration> largeOffsets = new ArrayList<>();
    for (Target target : targets) {
      ClockSamples samples = samplesOf(target);
      samples
          .offset(nowNanos)
          .filter(this::isAboveLimit)
          .ifPresent(offset -> largeOffsets.add(offset.ahead().negated()));
    }
    Collections.sort(largeOffsets);
    int targetCount = targets.size();
    Optional<Duration> current =
        majorityMedian(targetCount, largeOffsets, Duration::isNegative)
            .or(() -> majorityMedian(targetCount, largeOffsets, by -> !by.isNegative()));
    if (localOffset.isEmpty()) {
      localOffsetSinceNanos = nowNanos;
    }
    localOffset = current;
  }

  /**
   * The median of the offsets on one side, if they are a majority of all measured nodes. Nodes that
   * did not answer count as agreeing with this node's clock.
   */
  private static Optional<Duration> majorityMedian(
      int targetCount, List<Duration> ascending, Predicate<Duration> side) {
    List<Duration> matching = ascending.stream().filter(side).toList();
    return matching.size() * 2 > targetCount
        ? Optional.of(matching.get(matching.size() / 2))
        : Optional.empty();
  }
}
