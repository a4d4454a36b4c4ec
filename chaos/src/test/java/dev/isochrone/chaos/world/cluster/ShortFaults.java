package dev.isochrone.chaos.world.cluster;

import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Faults that last a few seconds, and operations that lose nothing. All guarantees hold while they
 * last.
 */
public final class ShortFaults {
  private static final int LENGTH_MILLIS_MAX = 5_000;
  private static final Duration LONG_ABSENCE = Duration.ofSeconds(30);

  private final Scheduler scheduler = Scheduler.current();
  private final RandomGenerator random = scheduler.random();
  private final Servers servers;
  private final Commands commands;
  private final Story story;

  public ShortFaults(Servers servers, Commands commands, Story story) {
    this.servers = servers;
    this.commands = commands;
    this.story = story;
  }

  /** Plays one fault in one of these regions, and ends it. */
  public void play(List<Region> regions) {
    Region region = Draws.oneOf(regions);
    Machine server = Draws.oneOf(servers.of(region));
    Machine node = Draws.oneOf(servers.nodes(region));
    Region other = Draws.oneOf(regions.stream().filter(each -> !each.equals(region)).toList());
    List<Runnable> faults =
        List.of(
            () -> kill(server),
            () -> cutPower(server.toString(), List.of(server)),
            () -> cutPower(region.name(), servers.of(region)),
            () -> during("pause " + server, server.program()::pause, server.program()::resume),
            () -> cut(List.of(server), servers.all(), server + " to all"),
            () -> cut(servers.all(), List.of(server), "all to " + server),
            () -> cut(servers.of(region), servers.of(other), region + " to " + other),
            () -> shiftClock(server),
            () ->
                during(
                    "fill the disk of " + node,
                    () -> node.disk().setUsedFraction(0.99),
                    () -> node.disk().setUsedFraction(0.1)),
            () -> operate(region, "partition split " + region + " " + Draws.below(3)),
            () -> operate(region, "partition merge " + region + " " + Draws.below(5)));
    Draws.oneOf(faults).run();
  }

  public void kill(Machine server) {
    during("kill " + server, server::kill, () -> servers.start(server));
  }

  /** Kills a node for so long that a short log no longer has the entries that it needs. */
  public void killForLong(Machine node) {
    during("kill " + node, LONG_ABSENCE, node::kill, () -> servers.start(node));
  }

  private void cutPower(String name, List<Machine> machines) {
    during(
        "cut the power of " + name,
        () -> machines.forEach(Machine::cutPower),
        () -> machines.forEach(servers::start));
  }

  private void cut(List<Machine> senders, List<Machine> receivers, String route) {
    List<Runnable> repairs = new ArrayList<>();
    during(
        "cut the route from " + route,
        () -> repairs.add(servers.network().cut(senders, receivers)),
        () -> repairs.forEach(Runnable::run));
  }

  /** Half of the shifts are within the offset that servers tolerate. */
  private void shiftClock(Machine server) {
    int limit = random.nextBoolean() ? 200 : 3_000;
    Duration offset = Duration.ofMillis(random.nextInt(-limit, limit));
    during(
        "shift the clock of " + server + " by " + offset.toMillis() + " ms",
        () -> server.setClockOffset(offset),
        () -> server.setClockOffset(Duration.ZERO));
  }

  /** The cluster may refuse the command, for example while another split is under way. */
  private void operate(Region region, String command) {
    story.step(command);
    var _ = commands.run(region, command);
  }

  private void during(String fault, Runnable begin, Runnable end) {
    during(fault, Duration.ofMillis(random.nextInt(LENGTH_MILLIS_MAX)), begin, end);
  }

  private void during(String fault, Duration length, Runnable begin, Runnable end) {
    story.step(fault + " for " + length.toMillis() + " ms");
    begin.run();
    scheduler.sleep(length);
    end.run();
  }
}
