package dev.isochrone.chaos.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.application.Archive;
import dev.isochrone.chaos.world.application.Bank;
import dev.isochrone.chaos.world.application.Counter;
import dev.isochrone.chaos.world.application.Diary;
import dev.isochrone.chaos.world.application.Erasures;
import dev.isochrone.chaos.world.application.Lists;
import dev.isochrone.chaos.world.application.Mirror;
import dev.isochrone.chaos.world.application.Payments;
import dev.isochrone.chaos.world.application.Promises;
import dev.isochrone.chaos.world.application.Rooms;
import dev.isochrone.chaos.world.application.Secrets;
import dev.isochrone.chaos.world.application.Session;
import dev.isochrone.chaos.world.application.Shop;
import dev.isochrone.chaos.world.application.Traffic;
import dev.isochrone.chaos.world.application.Workload;
import dev.isochrone.chaos.world.cluster.Commands;
import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Failovers;
import dev.isochrone.chaos.world.cluster.Outage;
import dev.isochrone.chaos.world.cluster.Patience;
import dev.isochrone.chaos.world.cluster.Servers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.cluster.ShortFaults;
import dev.isochrone.chaos.world.cluster.Story;
import dev.isochrone.chaos.world.cluster.Together;
import dev.isochrone.chaos.world.jvm.RareState;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.chaos.world.machine.Network;
import dev.isochrone.chaos.world.machine.Program;
import dev.isochrone.model.Region;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One seed. It starts a cluster and the application, plays short faults, and in most seeds the loss
 * of a region. Then it repairs what the manual says, and checks the result.
 */
final class Simulation {

  private static final Region NEW_REGION = new Region("sa-east");
  private static final int QUIET_REQUESTS = 12;
  private static final Duration LENGTH_MAX = Duration.ofMinutes(30);

  private final Story story;
  private final Network network;
  private final Shape shape;
  private final Set<Play> plays;
  private final Servers servers;
  private final Commands commands;
  private final Failovers failovers = new Failovers();
  private final Promises promises = new Promises(region -> session("probe", region));
  private final List<Workload> workloads;

  private List<Region> regions = Shape.REGIONS;

  private Simulation(Network network, Shape shape, Set<Play> plays, Story story) {
    this.story = story;
    this.network = network;
    this.shape = shape;
    this.plays = plays;
    this.servers = new Servers(network, shape);
    this.commands = new Commands(servers, story);
    this.workloads = plays.stream().map(this::workloadOf).toList();
  }

  private Workload workloadOf(Play play) {
    return switch (play) {
      case SHOP -> new Shop();
      case BANK -> new Bank();
      case LISTS -> new Lists(failovers);
      case PAYMENTS -> new Payments(failovers, commands);
      case ROOMS -> new Rooms();
      case COUNTER -> new Counter();
      case DIARY -> new Diary(failovers, commands);
      case ERASURES -> new Erasures();
      case SECRETS -> new Secrets(servers, commands, region -> session("admin", region));
      case MIRROR -> new Mirror(servers, failovers);
      case ARCHIVE -> new Archive(commands, failovers);
      case ROUNDS -> throw new IllegalArgumentException("rounds have their own workloads");
    };
  }

  /** Plays the scheduler's seed, and returns the first failure. */
  static Optional<Throwable> run(Scheduler scheduler, Aim aim, Set<Play> plays, Story story) {
    Shape shape = aim.drawShape(scheduler.random());
    Network network = new Network(scheduler, shape.distance());
    Machine desk = network.add("operator", Shape.REGIONS.get(0).name());
    Thread main =
        desk.run(() -> {})
            .start(
                "operator",
                () -> {
                  story.step(shape + ", playing " + plays);
                  if (plays.contains(Play.ROUNDS)) {
                    Rounds.play(new Servers(network, shape), aim, story);
                  } else {
                    new Simulation(network, shape, plays, story).play(aim);
                  }
                  scheduler.end();
                });
    var unusedTimer = scheduler.after(LENGTH_MAX.toNanos(), () -> scheduler.fail(stuck(main)));
    try (network) {
      return scheduler.run();
    }
  }

  private static AssertionError stuck(Thread operator) {
    AssertionError error =
        new AssertionError("the operator still waits after " + LENGTH_MAX.toMinutes() + " minutes");
    error.setStackTrace(operator.getStackTrace());
    return error;
  }

  private void play(Aim aim) throws SQLException {
    install();
    List<Traffic> traffic = regions.stream().map(this::startTraffic).toList();
    playShortFaults(Draws.below(5), regions);
    switch (aim) {
      case NODE_DIES_IN_COMMIT -> shortFaults().kill(awaitLargeCommit());
      case REGION_DIES_IN_COMMIT -> playOutageInCommit();
      case LOST_WRITES -> playLostWrites();
      case LONG_ABSENCE -> {
        shortFaults().killForLong(Draws.oneOf(servers.nodes(regions.get(0))));
        playJoin();
      }
      default -> playAnyChangeOfRegions();
    }
    playShortFaults(1 + Draws.below(3), regions);
    traffic.forEach(Traffic::stop);
    traffic.forEach(Traffic::awaitEnd);
    check();
  }

  private void install() throws SQLException {
    servers.found();
    commands.insist(regions.get(0), "status");
    if (shape.hasAutomaticFailover()) {
      commands.insist(regions.get(0), "region leases --failover automatic");
    }
    try (Session admin = session("admin", Draws.oneOf(regions))) {
      promises.create(admin);
      for (Workload workload : workloads) {
        workload.create(admin);
      }
    }
  }

  private Traffic startTraffic(Region region) {
    return new Traffic(
        network.add(region + "-app", region.name()),
        number -> session("s" + number, region),
        session -> {
          if (Draws.oneIn(12)) {
            promises.changePrice(session);
          } else {
            Draws.oneOf(workloads).play(session);
          }
        });
  }

  private void playShortFaults(int count, List<Region> among) {
    ShortFaults faults = shortFaults();
    for (int i = 0; i < count; i++) {
      Draws.pause(Duration.ofSeconds(5));
      if (among.equals(regions) && Draws.oneIn(2)) {
        Draws.oneOf(workloads).operateDuring(Draws.oneOf(among), () -> faults.play(among));
      } else {
        faults.play(among);
      }
    }
  }

  private ShortFaults shortFaults() {
    return new ShortFaults(servers, commands, story);
  }

  /** Returns a node that has just begun to apply patches, or after a minute any node. */
  private Machine awaitLargeCommit() {
    awaitHealth();
    Machine any = Draws.oneOf(servers.nodes(Draws.oneOf(regions)));
    Machine node =
        RareState.PATCH
            .next()
            .thenApply(process -> ((Program) process).machine())
            .completeOnTimeout(any, 1, TimeUnit.MINUTES)
            .join();
    Draws.pause(shape.distance());
    return node;
  }

  private void playAnyChangeOfRegions() {
    switch (Draws.below(8)) {
      case 0 -> playJoin();
      case 1, 2 -> {}
      default -> playOutage();
    }
  }

  /** A region joins during a short fault, and must then serve like the others. */
  private void playJoin() {
    story.step(NEW_REGION + " joins");
    servers.addRegion(NEW_REGION);
    servers.of(NEW_REGION).forEach(servers::start);
    Patience.await("the addition of " + NEW_REGION, () -> servers.announceRegions().isEmpty());
    playShortFaults(1, regions);
    awaitHealth();
    promises.checkJoined(NEW_REGION);
  }

  private void playOutage() {
    awaitHealth();
    Draws.pause(Duration.ofSeconds(5));
    Outage outage = outageOf(Draws.oneOf(regions));
    if (Draws.oneIn(8)) {
      outage.remove();
      regions = outage.healthy();
      return;
    }
    outage.begin();
    if (!shape.hasAutomaticFailover() && Draws.oneIn(2)) {
      promises.checkWithout(outage.healthy(), !plays.contains(Play.SECRETS));
      outage.checkStatus();
      if (Draws.oneIn(2)) {
        outage.recover();
        return;
      }
    }
    playFailover(outage, /* returns= */ !Draws.oneIn(4));
  }

  private void playOutageInCommit() {
    Outage outage = outageOf(new Region(awaitLargeCommit().region()));
    outage.beginWithPowerLoss();
    playFailover(outage, /* returns= */ !Draws.oneIn(4));
  }

  private void playLostWrites() {
    awaitHealth();
    Outage outage = outageOf(Draws.oneOf(regions));
    outage.beginWithIsolatedWrites();
    playFailover(outage, /* returns= */ true);
  }

  private Outage outageOf(Region victim) {
    return new Outage(victim, servers, commands, story, failovers);
  }

  private void playFailover(Outage outage, boolean returns) {
    outage.failOver(shape.hasAutomaticFailover());
    promises.checkAll(outage.healthy());
    outage.checkStatus();
    playShortFaults(Draws.below(3), outage.healthy());
    if (returns) {
      outage.failBack();
    } else {
      outage.forget();
      regions = outage.healthy();
    }
  }

  private void awaitHealth() {
    commands.insist(Draws.oneOf(regions), "status");
  }

  private void check() {
    story.step("check");
    awaitHealth();
    Together.forEach(
        List.<Runnable>of(
            () -> promises.checkAll(regions), () -> Together.forEach(workloads, this::check)),
        Runnable::run);
    try (Session admin = session("admin", Draws.oneOf(regions))) {
      // Faults excuse refusals, so a workload that can do nothing at all would have passed so far.
      for (int i = 0; i < QUIET_REQUESTS; i++) {
        Optional<SQLException> refusal = admin.attempt(() -> Draws.oneOf(workloads).play(admin));
        assertThat(refusal).as("the refusal of a request in a quiet cluster").isEmpty();
      }
    }
    Together.forEach(List.of("--regions", "--indexes", "--foreign-keys"), this::verify);
    awaitHealth();
  }

  private void check(Workload workload) {
    try (Session admin = session("admin", Draws.oneOf(regions))) {
      workload.repair(admin);
      admin.insist("the check", Patience.USUAL, () -> workload.check(admin));
    }
  }

  private void verify(String subject) {
    Commands.Result verified =
        commands.insist(Draws.oneOf(regions), "verify " + subject, result -> result.exit() != 3);
    assertThat(verified.exit()).as(verified.output()).isZero();
  }

  private Session session(String name, Region region) {
    return new Session(name, region, servers, story);
  }
}
