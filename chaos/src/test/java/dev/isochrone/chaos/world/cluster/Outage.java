package dev.isochrone.chaos.world.cluster;

import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The loss or removal of a region, and the steps that docs/recovery/failover.md gives for it. */
public final class Outage {
  private final Failovers failovers;
  private final Servers servers;
  private final Commands commands;
  private final Story story;
  private final Region victim;
  private final List<Region> healthy;
  private final Region office;
  private final List<Runnable> cuts = new ArrayList<>();

  public Outage(
      Region victim, Servers servers, Commands commands, Story story, Failovers failovers) {
    this.victim = victim;
    this.healthy = Shape.REGIONS.stream().filter(region -> !region.equals(victim)).toList();
    this.office = Draws.oneOf(healthy);
    this.failovers = failovers;
    this.servers = servers;
    this.commands = commands;
    this.story = story;
  }

  public List<Region> healthy() {
    return healthy;
  }

  /** The region dies or is cut off, often after some of its routes have failed. */
  public void begin() {
    failovers.onTrouble();
    if (!Draws.oneIn(3)) {
      Region other = Draws.oneOf(healthy);
      story.step("cut the route from " + victim + " to " + other);
      cuts.add(servers.network().cut(servers.of(victim), servers.of(other)));
      Draws.pause(Duration.ofSeconds(6));
    }
    switch (Draws.below(3)) {
      case 0 -> stop("kill ", Machine::kill);
      case 1 -> stop("cut the power of ", Machine::cutPower);
      default -> isolate();
    }
  }

  public void beginWithPowerLoss() {
    failovers.onTrouble();
    stop("cut the power of ", Machine::cutPower);
  }

  /** The region is cut off, and its clients go on writing for some seconds. */
  public void beginWithIsolatedWrites() {
    failovers.onTrouble();
    isolate();
    Scheduler.current().sleep(Duration.ofSeconds(5));
  }

  private void isolate() {
    story.step("isolate " + victim);
    cuts.add(servers.network().cut(servers.of(victim), servers.all(healthy)));
    cuts.add(servers.network().cut(servers.all(healthy), servers.of(victim)));
  }

  private void stop(String how, Consumer<Machine> end) {
    story.step(how + "all servers of " + victim);
    servers.of(victim).forEach(end);
  }

  /** Fails the region over, or waits until the controllers have done so. */
  public void failOver(boolean isAutomatic) {
    if (isAutomatic) {
      Patience.await("the automatic failover of " + victim, () -> showsFailover(true));
      story.step(victim + " is failed over automatically");
    } else {
      stop("cut the power of ", Machine::cutPower);
    }
    perform("region failover " + victim + " --isolated"); // It ends when the heirs serve.
    failovers.onFailedOver();
  }

  /** The region returns without a failover. */
  public void recover() {
    end();
    failovers.onRecovered();
  }

  private void end() {
    story.step(victim + " returns");
    cuts.forEach(Runnable::run);
    servers.of(victim).forEach(servers::start);
  }

  /** The region returns after its failover, and gets its rows back. */
  public void failBack() {
    end();
    Patience.await("the end of the failover of " + victim, () -> showsFailover(false));
    perform("region failback " + victim);
    failovers.onReturned();
  }

  /** The region never returns. */
  public void forget() {
    stop("cut the power of ", Machine::cutPower);
    perform("region forget " + victim + " --lost --yes");
    failovers.onForgotten(victim);
  }

  /** The region leaves while it works, which loses nothing. */
  public void remove() {
    perform("region remove " + victim + " --yes");
    stop("cut the power of ", Machine::cutPower);
    failovers.onRemoved(victim);
  }

  /**
   * While the region is away, {@code status} must name it, and no problem that it does not cause.
   */
  public void checkStatus() {
    commands.insist(
        office,
        "status",
        status -> {
          List<String> problems =
              status.output().lines().filter(line -> line.startsWith("problem")).toList();
          return !problems.isEmpty()
              && problems.stream().allMatch(line -> line.contains(victim.name()));
        });
  }

  private void perform(String command) {
    story.step(command);
    commands.insist(office, command);
  }

  /** False while the office does not answer, which can take a moment after its short fault. */
  private boolean showsFailover(boolean isOpen) {
    try (IsochroneClient client = servers.connect(office)) {
      return client.directory().overrides().versions().failovers().isEmpty() != isOpen;
    } catch (RefusedException e) {
      return false;
    }
  }
}
