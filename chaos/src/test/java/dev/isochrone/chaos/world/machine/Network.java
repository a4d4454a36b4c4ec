package dev.isochrone.chaos.world.machine;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.chaos.world.kernel.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The machines of a simulation, and the faults between them. */
public final class Network implements AutoCloseable {
  private final Scheduler scheduler;
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private final Multiset<Route> cuts = HashMultiset.create();
  private final RaftGroups raftGroups = new RaftGroups(this);
  private final long distanceNanos;

  private record Route(String from, String to) {}

  /**
   * Creates a network without machines.
   *
   * @param distance the time of a packet between two regions
   */
  public Network(Scheduler scheduler, Duration distance) {
    this.scheduler = scheduler;
    this.distanceNanos = distance.toNanos();
  }

  /** Adds a machine with an empty disk, on which nothing runs. */
  public Machine add(String name, String region) {
    Machine machine = new Machine(this, name, region, "127.1.0." + (machines.size() + 1));
    machines.put(machine.host(), machine);
    return machine;
  }

  /**
   * Holds up the packets in one direction. TCP sends them again, unless it gives up first.
   *
   * @return ends this cut
   */
  public Runnable cut(List<Machine> senders, List<Machine> receivers) {
    List<Route> routes = new ArrayList<>();
    senders.forEach(from -> receivers.forEach(to -> routes.add(new Route(from.host(), to.host()))));
    routes.removeIf(route -> route.from().equals(route.to()));
    cuts.addAll(routes);
    return () -> routes.forEach(cuts::remove);
  }

  boolean isCut(Machine from, Machine to) {
    return !cuts.isEmpty() && cuts.contains(new Route(from.host(), to.host()));
  }

  /** Draws the time of a packet. */
  long delayNanos(Machine from, Machine to) {
    long least = from.region().equals(to.region()) ? 200_000 : distanceNanos;
    return least + scheduler.random().nextLong(least / 2);
  }

  Machine machine(String host) {
    return requireNonNull(machines.get(host), host);
  }

  Scheduler scheduler() {
    return scheduler;
  }

  RaftGroups raftGroups() {
    return raftGroups;
  }

  /** Frees the disks. */
  @Override
  public void close() {
    machines.values().forEach(machine -> machine.disk().close());
  }
}
