package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Takes a whole region away amid commits, and checks that the others end their doubts meanwhile.
 * Often that region is then failed over, or another one is just as it returns.
 */
record RegionOutage(World world, Operator operator, Site away) {
  private static final long LASTS_MILLIS = 22_000;
  private static final long DOUBT_MILLIS_MAX = 20_000;
  private static final long POLL_MILLIS = 250;

  /** Runs the scheduler until the outage has ended. */
  void run() {
    SimulationScheduler scheduler = world.scheduler();
    scheduler.runUntil(scheduler.millis() + scheduler.between(2_000, 4_000));
    Runnable repair = begin();
    if (scheduler.chance(30)) {
      scheduler.after(scheduler.between(8_000, 14_000), () -> operator.failOverAlone(away));
    }
    Map<TransactionId, Long> firstSeen = new LinkedHashMap<>();
    for (long end = scheduler.millis() + LASTS_MILLIS; scheduler.millis() < end; ) {
      scheduler.runUntil(scheduler.millis() + POLL_MILLIS);
      healthy().forEach(site -> site.openNodes().forEach(node -> checkPrepares(node, firstSeen)));
    }
    scheduler.trace(away + " returns");
    repair.run();
    if (!world.global().homes().isFailedOver(away.region()) && scheduler.chance(60)) {
      Site next = scheduler.oneOf(healthy());
      next.nodes().forEach(Server::kill);
      operator.failOverAlone(next);
      scheduler.runUntil(scheduler.millis() + 5_000);
    }
  }

  private List<Site> healthy() {
    return world.members().stream().filter(site -> site != away).toList();
  }

  /** Returns the repair. */
  private Runnable begin() {
    SimulationScheduler scheduler = world.scheduler();
    List<Server> inside = away.servers();
    BiPredicate<Server, Server> outwards =
        (from, to) -> inside.contains(from) && !inside.contains(to);
    int kind = scheduler.random().nextInt(5);
    scheduler.trace(away + " has an outage of kind " + kind);
    return switch (kind) {
      case 0 -> {
        inside.forEach(Server::kill);
        yield () -> inside.forEach(Server::start);
      }
      case 1 -> {
        inside.forEach(Server::pause);
        yield () -> inside.forEach(Server::resume);
      }
      case 2 -> world.network().cut(outwards);
      case 3 -> world.network().cut((from, to) -> outwards.test(to, from));
      default -> world.network().cut((a, b) -> outwards.test(a, b) || outwards.test(b, a));
    };
  }

  private void checkPrepares(Node node, Map<TransactionId, Long> firstSeen) {
    SimulationScheduler scheduler = world.scheduler();
    for (PartitionEntry partition : node.site().directory().layout().orElseThrow().partitions()) {
      for (OpenTransactions.Prepared prepared :
          node.replicas().findLeader(partition.id()).stream()
              .flatMap(leader -> leader.transactions().prepares().stream())
              .toList()) {
        long since = firstSeen.computeIfAbsent(prepared.id(), any -> scheduler.millis());
        scheduler.require(
            scheduler.millis() - since <= DOUBT_MILLIS_MAX,
            () -> prepared.id() + " stays in doubt at " + node);
      }
    }
  }
}
