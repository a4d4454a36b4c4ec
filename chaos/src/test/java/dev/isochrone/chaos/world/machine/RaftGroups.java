package dev.isochrone.chaos.world.machine;

import static java.util.Objects.requireNonNull;

import dev.isochrone.chaos.world.kernel.Loop;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.simulation.FaultProfile;
import dev.isochrone.consensus.simulation.SimulatedGroup;
import dev.isochrone.consensus.simulation.SimulatedNetwork;
import dev.isochrone.consensus.simulation.SimulatedScheduler;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The models of all Raft groups of a simulation, with the logs of their members. */
final class RaftGroups {
  private final Network network;
  private final Map<GroupId, Model> groups = new LinkedHashMap<>();

  RaftGroups(Network network) {
    this.network = network;
  }

  /** A running member: its program, and the thread of its events and its state machine. */
  private record Seat(Program program, Loop loop) {}

  /** One group. Its members' messages cross the simulated network. */
  final class Model implements SimulatedScheduler {
    final SimulatedGroup<Proposal> group;

    /** The last seat of each member that has ever joined. */
    private final Map<MemberId, Seat> seats = new TreeMap<>();

    private Model(GroupId id, List<Member> founders, GroupConfig config) {
      SimulatedNetwork messages =
          new SimulatedNetwork(
              this, network.scheduler().random(), FaultProfile.FAIR, SimulatedNetwork.NO_TRACE);
      group = SimulatedGroup.create(id, founders, config, messages);
    }

    /** Lets a member run in the calling program. */
    void seat(MemberId member) {
      Program program = Program.current();
      Seat former = seats.get(member);
      if (former == null || !former.program().equals(program)) {
        seats.put(member, new Seat(program, program.newLoop("raft")));
        program.onEnd(() -> group.halt(member));
      }
    }

    @Override
    public long millis() {
      return network.scheduler().nanos() / 1_000_000;
    }

    @Override
    public void after(long millis, Runnable action) {
      var _ = network.scheduler().after(millis * 1_000_000, action);
    }

    @Override
    public void after(MemberId member, long millis, Runnable action) {
      Loop loop = seatOf(member).loop();
      after(millis, () -> loop.execute(action));
    }

    @Override
    public void afterUnless(
        MemberId member, long millis, BooleanSupplier isOutdated, Runnable action) {
      Loop loop = seatOf(member).loop();
      after(
          millis,
          () -> {
            if (!isOutdated.getAsBoolean()) {
              loop.execute(action);
            }
          });
    }

    @Override
    public void send(MemberId from, MemberId to, long unusedMillis, Runnable arrival) {
      Machine sender = seatOf(from).program().machine();
      Seat receiver = seats.get(to);
      if (receiver != null && !network.isCut(sender, receiver.program().machine())) {
        long delay = network.delayNanos(sender, receiver.program().machine());
        var _ = network.scheduler().after(delay, () -> receiver.loop().execute(arrival));
      }
    }

    @Override
    public CompletableFuture<Void> runOn(MemberId member, Runnable action) {
      Loop loop = seatOf(member).loop();
      CompletableFuture<Void> done = new CompletableFuture<>();
      Executor thread = loop.isCurrent() ? Runnable::run : loop;
      thread.execute(() -> {
        action.run();
        done.complete(null);
      });
      return done;
    }

    private Seat seatOf(MemberId member) {
      return requireNonNull(seats.get(member));
    }
  }

  /** Returns a group; creates it if its first member joins. */
  Model open(GroupId id, List<Member> founders, GroupConfig config) {
    Model model = groups.computeIfAbsent(id, any -> new Model(id, founders, config));
    model.group.foundIfEmpty(founders);
    return model;
  }

  SimulatedGroup<Proposal> get(GroupId id) {
    return requireNonNull(groups.get(id)).group;
  }

  /**
   * Forgets what a member had on an earlier disk. If no founder is a member, the group is another
   * one with the same id.
   */
  void beginAnew(GroupId id, MemberId member, List<Member> founders) {
    Model model = groups.get(id);
    if (model == null) {
      return;
    }
    model.group.erase(member);
    if (!founders.isEmpty()
        && founders.stream().map(Member::id).noneMatch(model.group.members()::contains)) {
      groups.remove(id);
    }
  }

  /**
   * Copies the logs of a machine. The result puts them back, once, while the machine is stopped.
   */
  Runnable backUp(Machine machine) {
    List<Runnable> steps = new ArrayList<>();
    for (Model model : groups.values()) {
      model.seats.forEach((member, seat) -> {
        if (seat.program().machine().equals(machine)) {
          steps.add(model.group.backUp(member));
          steps.add(() -> model.group.halt(member)); // Drops the entries that were not synced.
        }
      });
    }
    return () -> steps.forEach(Runnable::run);
  }
}
