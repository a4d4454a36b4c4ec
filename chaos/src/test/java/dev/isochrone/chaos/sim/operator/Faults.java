package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Breaks servers and networks. Most faults end by themselves; killed servers can stay down until
 * the status names them.
 */
final class Faults {
  private static final long LASTS_MILLIS_MAX = 10_000;

  private final World world;
  private final SimulationScheduler scheduler;
  private final List<Runnable> repairs = new ArrayList<>();
  private Optional<Backup> backup = Optional.empty();

  /** Copies of all disks of a region, but for its controller's vote in the global directory. */
  private record Backup(Site site, long millis, List<Object> circumstances, List<Runnable> disks) {}

  Faults(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
  }

  void kill(Site site) {
    for (Server server : victims(site)) {
      server.kill();
      if (scheduler.chance(70)) {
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

  void leaveInDoubt() {
    world.doubts().addNext();
  }

  /** Most errors are within the bound that the product tolerates. */
  void wrongClock(Site site) {
    long errorMax = scheduler.chance(75) ? 400 : 3_000;
    long error = scheduler.between(-errorMax, errorMax);
    for (Server server : victims(site)) {
      if (server instanceof Node node) {
        scheduler.trace("the clock of " + node + " jumps by " + error + " ms");
        scheduler.count("wrong clocks");
        node.wallClock().jump(error);
        repairLater(() -> node.wallClock().jump(-error));
      }
    }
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

  /** The first call stops a region, and copies its disks. The second one puts the copies back. */
  void olderDisks(Site site) {
    if (backup.isEmpty()
        && site.nodes().stream().allMatch(Node::isOpen)
        && site.directory().moves().isEmpty()
        && !site.isDestroyed()) {
      site.servers().forEach(Server::kill);
      scheduler.trace("the disks of " + site + " are copied");
      List<Runnable> disks =
          Stream.concat(
                  Stream.of(site.controller().backUp()), site.nodes().stream().map(Node::backUp))
              .toList();
      backup = Optional.of(new Backup(site, scheduler.millis(), circumstances(site), disks));
      site.servers().forEach(Server::start);
    } else if (world.history().rollback().isEmpty()) {
      backup
          .filter(
              copy ->
                  copy.circumstances().equals(circumstances(copy.site()))
                      && scheduler.millis() > copy.millis() + 3_000)
          .ifPresent(this::restore);
    }
  }

  /**
   * What must not have changed since a backup: no software could fence the older disks, or find
   * their partitions.
   */
  private List<Object> circumstances(Site site) {
    return List.of(
        site.nodes(),
        site.directory().version(),
        world.global().leases().version(),
        world.members().contains(site));
  }

  private void restore(Backup copy) {
    Site site = copy.site();
    site.servers().forEach(Server::kill);
    scheduler.trace(site + " gets its older disks");
    scheduler.count("regions with older disks");
    copy.disks().forEach(Runnable::run);
    SortedMap<Region, List<Write>> elsewhere = new TreeMap<>();
    world.members().stream()
        .filter(other -> other != site)
        .forEach(other -> elsewhere.put(other.region(), new ArrayList<>()));
    for (Row row : world.history().rows()) {
      for (Copy other : Copy.all(world, row)) {
        List<Write> writes = Objects.requireNonNull(elsewhere.get(other.node().site().region()));
        other.versions().map(row::lineage).forEach(writes::addAll);
      }
    }
    world
        .history()
        .onRollback(
            new History.Rollback(site.region(), copy.millis(), scheduler.millis(), elsewhere));
    repairLater(() -> site.servers().forEach(Server::start));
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

  /**
   * Ends all faults that end by themselves. In some regions, a zone fails just as the others
   * return.
   */
  void stop() {
    scheduler.trace("faults end");
    repairs.forEach(Runnable::run);
    repairs.clear();
    world.network().setLoss(0);
    for (Site site : world.members()) {
      if (site.nodes().size() > 2 && scheduler.chance(30)) {
        site.nodes().forEach(Node::start);
        scheduler.oneOf(site.nodes()).kill();
        site.controller().kill();
      }
    }
  }
}
