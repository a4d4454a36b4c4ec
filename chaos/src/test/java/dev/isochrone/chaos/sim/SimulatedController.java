package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.departures.FlushRounds;
import dev.isochrone.zone.partition.homes.DepartureFlush;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The leader of the global directory. It ends departures by the product's {@link FlushRounds}, and
 * sometimes restarts. Its messages are late or get lost.
 */
final class SimulatedController {
  private static final long TICK_MILLIS = 100;
  static final long LEARN_MAX_MILLIS = 1_500;
  private static final long SWITCH_OFF_MAX_MILLIS = 2_000;
  private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(800);

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;

  /** When each partition may be asked again. */
  private final SortedMap<OriginPartition, Long> retryMillis = new TreeMap<>();

  private SimulatedDirectory directory;
  private Optional<FlushRounds> rounds = Optional.empty();

  SimulatedController(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.directory =
        SimulatedDirectory.first(
            cluster.regions().stream().filter(region -> !region.joinsLater()).toList());
  }

  SimulatedDirectory directory() {
    return directory;
  }

  /** Changes the directory. Regions that are lost or cut off don't learn of it. */
  void publish(SimulatedDirectory next) {
    scheduler.trace("directory " + next.version() + ": " + next.departures() + " " + next.heirs());
    directory = next;
    beginRounds();
    cluster.regions().stream()
        .filter(region -> !next.isLost(region.origin()))
        .filter(
            region -> cluster.homes().filter(homes -> homes.failovers().isAway(region)).isEmpty())
        .forEach(region -> region.nodes().forEach(this::inform));
  }

  /** Sends a node the present directory. */
  void inform(SimulatedNode node) {
    SimulatedDirectory sent = directory;
    scheduler.after(scheduler.between(1, LEARN_MAX_MILLIS), () -> node.learn(sent));
  }

  List<SimulatedRegion> possibleHeirs() {
    return directory.staying().stream().filter(region -> region.mayHold(Tables.BOUND)).toList();
  }

  /** Continues pending departures, now and from time to time. */
  void tick() {
    if (rounds.isPresent() && scheduler.chance(1)) {
      scheduler.count("controller restarts");
      beginRounds();
    }
    rounds.ifPresent(this::advance);
    scheduler.after(TICK_MILLIS, this::tick);
  }

  private void beginRounds() {
    SortedSet<OriginPartition> all = new TreeSet<>();
    partitions().forEach(partition -> all.add(partition.self()));
    retryMillis.clear();
    rounds =
        directory.pending().isEmpty()
            ? Optional.empty()
            : Optional.of(
                cluster.mutationPoints().rounds(FlushRounds.begin(directory.pending(), all)));
  }

  private List<SimulatedPartition> partitions() {
    return directory.linked().stream().flatMap(region -> region.partitions().stream()).toList();
  }

  private void advance(FlushRounds current) {
    if (current.isComplete()) {
      removeRegions();
      return;
    }
    for (SimulatedPartition partition : partitions()) {
      if (current.waiting().contains(partition.self())
          && retryMillis.getOrDefault(partition.self(), 0L) <= scheduler.millis()) {
        retryMillis.put(partition.self(), scheduler.millis() + FLUSH_TIMEOUT.toMillis());
        DepartureFlush flush =
            new DepartureFlush(
                cluster.departuresFor(partition.region(), current.departures()),
                directory.linked().stream().map(SimulatedRegion::peer).toList());
        SimulatedReplica asked =
            partition
                .leader()
                .filter(leader -> scheduler.chance(85))
                .orElseGet(() -> scheduler.oneOf(partition.replicas()));
        send(() -> flush(asked, flush, current));
      }
    }
  }

  private void flush(SimulatedReplica asked, DepartureFlush flush, FlushRounds requestedIn) {
    if (!asked.isUp()) {
      return;
    }
    int incarnation = asked.node().incarnation();
    CompletableFuture<?> _ =
        flush
            .run(asked.replica(), TimeLimit.in(FLUSH_TIMEOUT, scheduler::nanos))
            .whenComplete((refusal, failure) -> {
              if (failure != null) {
                scheduler.fail("a flush failed", failure);
              } else if (asked.node().isRunning(incarnation)) {
                send(() -> onAnswer(asked.partition().self(), refusal, requestedIn));
              }
            });
  }

  private void onAnswer(
      OriginPartition partition, Optional<Refusal> refusal, FlushRounds requestedIn) {
    scheduler.trace("flush of " + partition + ": " + refusal.map(Refusal::message).orElse("done"));
    retryMillis.remove(partition);
    if (refusal.isEmpty()) {
      rounds = rounds.map(current -> current.flushed(partition, requestedIn));
    }
  }

  private void send(Runnable arrival) {
    if (!scheduler.chance(2)) {
      scheduler.after(scheduler.between(1, 60), arrival);
    }
  }

  /** The operator may stop the servers of a region as soon as it has left. */
  private void removeRegions() {
    for (Departure departure : directory.pending()) {
      if (departure.wasLost()) {
        cluster.arrivals().onRemoved(departure.origin(), directory.linked());
      } else {
        scheduler.after(
            scheduler.chance(50) ? 0 : scheduler.between(0, SWITCH_OFF_MAX_MILLIS),
            cluster.region(departure.origin())::switchOff);
      }
    }
    publish(directory.withHeir(scheduler.oneOf(possibleHeirs())));
  }
}
