package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.simulation.FaultProfile;
import dev.isochrone.consensus.simulation.SimulatedNetwork;
import dev.isochrone.consensus.simulation.SimulatedScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Delays and cuts between servers, for calls and for Raft. */
final class Network implements SimulatedScheduler {
  private static final int WAN_MILLIS_MAX = 60;
  private static final int LAN_MILLIS_MAX = 3;

  private final SimulationScheduler scheduler;
  private final boolean areClientsNear;
  private final SimulatedNetwork lan;
  private final SimulatedNetwork wan;
  private final SortedMap<MemberId, Server> servers = new TreeMap<>();
  private final List<BiPredicate<Server, Server>> cuts = new ArrayList<>();

  private int lossPercent;

  /** Clients that are near each node can look between the steps of a commit. */
  Network(SimulationScheduler scheduler, boolean areClientsNear) {
    this.areClientsNear = areClientsNear;
    this.scheduler = scheduler;
    this.lan = raft(LAN_MILLIS_MAX);
    this.wan = raft(WAN_MILLIS_MAX);
  }

  private SimulatedNetwork raft(int delayMillisMax) {
    return new SimulatedNetwork(
        this,
        scheduler.random(),
        new FaultProfile(delayMillisMax, 0, 0, 2),
        SimulatedNetwork.NO_TRACE);
  }

  /** For Raft within regions. */
  SimulatedNetwork lan() {
    return lan;
  }

  /** For Raft between regions. */
  SimulatedNetwork wan() {
    return wan;
  }

  /** Lets a server take part in Raft under its present name. */
  void add(Server server) {
    servers.put(server.member(), server);
    cutRaft();
  }

  /** Drops the messages from one server to another that match. The result repairs that. */
  Runnable cut(BiPredicate<Server, Server> cut) {
    cuts.add(cut);
    cutRaft();
    return () -> {
      cuts.remove(cut);
      cutRaft();
    };
  }

  private void cutRaft() {
    for (SimulatedNetwork raft : List.of(lan, wan)) {
      raft.heal();
      for (Server from : servers.values()) {
        servers.values().stream()
            .filter(to -> isCut(from, to))
            .forEach(to -> raft.cutOneWay(from.member(), to.member()));
      }
    }
  }

  boolean isCut(Server from, Server to) {
    return !cuts.isEmpty()
        && from != to
        && from.location().isPresent()
        && to.location().isPresent()
        && cuts.stream().anyMatch(cut -> cut.test(from, to));
  }

  /** Sets the share of the transactions' messages that get lost, and that come seconds late. */
  void setLoss(int percent) {
    lossPercent = percent;
  }

  int lossPercent() {
    return lossPercent;
  }

  long delay(Server from, Server to) {
    boolean isNear =
        from.location().equals(to.location())
            || (areClientsNear && (from.location().isEmpty() || to.location().isEmpty()));
    return scheduler.between(1, isNear ? LAN_MILLIS_MAX : WAN_MILLIS_MAX);
  }

  @Override
  public long millis() {
    return scheduler.millis();
  }

  @Override
  public void after(long millis, Runnable action) {
    scheduler.after(millis, action);
  }

  @Override
  public void after(MemberId member, long millis, Runnable action) {
    // A node that has yet to hear its name from the controller takes no messages.
    Optional.ofNullable(servers.get(member)).ifPresent(server -> server.after(millis, action));
  }
}
