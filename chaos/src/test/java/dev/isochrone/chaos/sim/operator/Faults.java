package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Breaks servers and networks. Most faults end by themselves; killed servers can stay down until
 * the status names them.
 */
final class Faults {
  private static final long LASTS_MILLIS_MAX = 10_000;

  private final World world;
  private final SimulationScheduler scheduler;
  private final List<Runnable> repairs = new ArrayList<>();

  Faults(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
  }

  void kill(Site site) {
    for (Server server : victims(site)) {
      server.kill();
      if (scheduler.chance(80)) {
        repairLater(server::start);
      }
    }
  }

  void pause(Site site) {
    List<Server> victims = victims(site);
    victims.forEach(Server::pause);
    repairLater(() -> victims.forEach(Server::resume));
  }

  /** Cuts servers off from those of other regions, or from all others. */
  void isolate(Site site) {
    List<Server> victims = victims(site);
    boolean keepsRegion = scheduler.chance(50);
    List<Server> inside = keepsRegion ? site.servers() : victims;
    cut(
        victims + (keepsRegion ? " from other regions" : " from all"),
        (a, b) ->
            (victims.contains(a) && !inside.contains(b))
                || (victims.contains(b) && !inside.contains(a)));
  }

  /** Cuts one direction between the nodes of two regions. */
  void cutLink(Site from, Site to) {
    if (from != to) {
      cut(
          "nodes of " + from + " -> " + to,
          (a, b) ->
              a instanceof Node sender
                  && sender.site() == from
                  && b instanceof Node receiver
                  && receiver.site() == to);
    }
  }

  private void cut(String what, BiPredicate<Server, Server> cut) {
    scheduler.trace("cut " + what);
    Runnable repair = world.network().cut(cut);
    repairLater(
        () -> {
          scheduler.trace("repaired " + what);
          repair.run();
        });
  }

  /** A node starts again with an empty disk. Each log keeps a majority of its disks. */
  void emptyDisk(Site site) {
    boolean isRedundant =
        site.spec().topology().replicas() > 1
            && site.directory().nodes().keySet().stream().noneMatch(id -> site.node(id).isGone());
    world
        .anyOf(site.openNodes())
        .filter(any -> isRedundant)
        .ifPresent(
            node -> {
              scheduler.trace(node + " loses its disk");
              scheduler.count("empty disks of nodes");
              node.destroy();
              repairLater(site.addNode(new NodeId(node.endpoint().host()), node.zone())::start);
            });
  }

  /**
   * All servers of a region are lost for good. Most voters and another region with all rows remain.
   */
  void destroy(Site site) {
    List<MemberId> voters = world.globalLog().group().members();
    boolean isDispensable =
        world.sites().stream().noneMatch(Site::isDestroyed)
            && world.global().departures().all().isEmpty()
            && voters.size() > 2;
    if (isDispensable) {
      scheduler.trace("region " + site + " is destroyed");
      scheduler.count("destroyed regions");
      site.servers().forEach(Server::destroy);
    }
  }

  /** One server of a region, its nodes, or all of its servers. */
  private List<Server> victims(Site site) {
    List<Server> running = site.servers().stream().filter(Server::isUp).toList();
    return switch (scheduler.random().nextInt(4)) {
      case 0 -> running;
      case 1 -> running.stream().filter(Node.class::isInstance).toList();
      default -> world.anyOf(running).stream().toList();
    };
  }

  private void repairLater(Runnable repair) {
    repairs.add(repair);
    scheduler.after(
        scheduler.between(100, LASTS_MILLIS_MAX),
        () -> {
          if (repairs.remove(repair)) {
            repair.run();
          }
        });
  }

  /** Ends all faults that end by themselves. */
  void stop() {
    scheduler.trace("faults end");
    repairs.forEach(Runnable::run);
    repairs.clear();
  }
}
