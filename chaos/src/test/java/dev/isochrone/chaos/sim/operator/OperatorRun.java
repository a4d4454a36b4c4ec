package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.homes.LeaseCommand;
import dev.isochrone.region.tables.TableCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One seed of the random operator. */
final class OperatorRun {
  /** From this seed on, clients also run transactions. */
  static final long TRANSACTIONS_FROM = Play.TRANSACTIONS.firstSeed();

  /** Nodes and links behave the same at all later levels. */
  private static final int UPGRADED_LEVEL = 2;

  private static final long SETUP_MILLIS_MAX = 30_000;
  private static final long ACTION_MILLIS = 20_000;
  private static final long PAUSE_MILLIS_MAX = 1_200;

  private final SimulationScheduler scheduler;
  private final World world;
  private final Operator operator;
  private final Clients clients;
  private final TransactionClients transactions;
  private final List<Mirror> mirrors = new ArrayList<>();
  private final Faults faults;
  private final Relocator relocator;

  /** Half of all actions concern this region, so that they meet. */
  private Site suspect;

  private boolean hasLostStandby;

  private OperatorRun(SimulationScheduler scheduler, Play play, boolean listsSurvive) {
    this.scheduler = scheduler;
    this.world = new World(scheduler, play);
    this.operator = new Operator(world);
    this.clients = new Clients(world);
    this.transactions = new TransactionClients(world, clients, listsSurvive);
    this.faults = new Faults(world);
    this.relocator = new Relocator(world, operator, transactions);
    this.suspect = scheduler.oneOf(world.sites());
  }

  /**
   * Runs a seed, and returns its scheduler, which has the counts and the trace. Throws the first
   * violation.
   */
  static SimulationScheduler run(long seed) {
    return run(
        seed, scheduler -> Action.some(Action.of(seed), scheduler), /* listsSurvive= */ false);
  }

  /** The same with just these actions. */
  static SimulationScheduler run(long seed, Set<Action> actions) {
    return run(seed, scheduler -> actions, /* listsSurvive= */ false);
  }

  /** The same with {@code survive = 'region'} on the table of lists. */
  static SimulationScheduler runSurviving(long seed, Set<Action> actions) {
    return run(seed, scheduler -> actions, /* listsSurvive= */ true);
  }

  private static SimulationScheduler run(
      long seed, Function<SimulationScheduler, Collection<Action>> actions, boolean listsSurvive) {
    SimulationScheduler scheduler = new SimulationScheduler(seed);
    try {
      OperatorRun run = new OperatorRun(scheduler, Play.of(seed), listsSurvive);
      run.run(Action.weighted(actions.apply(scheduler)));
    } catch (RuntimeException | Error e) {
      throw new AssertionError(
          "seed %s: %s%n%s".formatted(seed, e.getMessage(), scheduler.traceTail()), e);
    }
    return scheduler;
  }

  private void run(List<Action> actions) {
    createCluster(actions.contains(Action.FINALIZE) && scheduler.chance(25));
    clients.start();
    if (world.hasTransactions()) {
      transactions.start();
    }
    if (world.play().hasMirrors()) {
      startMirrors();
    }
    Optional<ScratchTables> scratch =
        world.play() == Play.DROPS
            ? Optional.of(new ScratchTables(world, operator, clients))
            : Optional.empty();
    scratch.ifPresent(Server::start);
    long end = scheduler.millis() + ACTION_MILLIS;
    scheduler.runUntil(scheduler.millis() + 1_000);
    while (scheduler.millis() < end) {
      if (scheduler.chance(8) || !world.members().contains(suspect)) {
        suspect = anySite();
      }
      Action action = scheduler.oneOf(actions);
      if (!action.canLoseWrites() || world.isUpgraded()) {
        action.begin(this);
      }
      relocator.checkBorders();
      scheduler.runUntil(scheduler.millis() + scheduler.between(1, PAUSE_MILLIS_MAX));
    }
    faults.stop();
    scheduler.runUntil(scheduler.millis() + 1_000);
    clients.stop();
    scratch.ifPresent(ScratchTables::stop);
    transactions.stop();
    new Recovery(world, operator, clients, transactions, relocator).run();
    relocator.checkBorders();
    new HistoryChecker(world).check();
    if (world.hasTransactions()) {
      new TransactionChecker(world, transactions).check();
    }
    mirrors.forEach(Mirror::checkEnd);
    scratch.ifPresent(ScratchTables::checkEnd);
  }

  private void startMirrors() {
    for (FeedOrder order : FeedOrder.values()) {
      mirrors.add(new Mirror(world, Row.TABLE, world.history()::rows, order, (reader, rows) -> {}));
      if (world.hasTransactions()) {
        mirrors.add(
            new Mirror(
                world,
                Bank.TABLE,
                transactions.bank()::accounts,
                order,
                transactions.bank()::note));
      }
    }
    mirrors.forEach(Server::start);
  }

  private void createCluster(boolean isUpgrading) {
    operator.start();
    world.sites().forEach(site -> site.servers().forEach(Server::start));
    List<RegionSpec> regions = world.sites().stream().map(Site::spec).toList();
    commit(
        new GlobalDirectoryCommand.RaiseFormatLevel(
            isUpgrading ? UPGRADED_LEVEL : FormatLevel.NEWEST));
    commit(
        new GlobalDirectoryCommand.Init(new Directory.Cluster(World.CLUSTER, World.NAME), regions));
    TableSpec table =
        Row.define(
            Row.TABLE,
            /* partitionKeyColumns= */ 2,
            world.play().hasMirrors() ? TableAttributes.DEFAULT : TableAttributes.NONE,
            world.sites());
    if (world.play() == Play.DOMAINS) {
      await(() -> world.global().unplacedRegions().isEmpty());
      Relocator.DOMAINS.forEach(domain -> commit(new TableCommand.CreateDomain(domain)));
      table = table.with(table.placement().withResidencyByHome(world.global().domains().keySet()));
    }
    create(table);
    if (world.hasTransactions()) {
      transactions.tables().forEach(this::create);
    }
    if (scheduler.chance(30)) {
      commit(
          new LeaseCommand.SetLeases(
              new LeasePolicy.Settings(
                  Duration.ofSeconds(scheduler.between(3, 8)), Duration.ZERO)));
    }
    await(() -> world.sites().stream().allMatch(site -> site.findLeader(0).isPresent()));
  }

  private void create(TableSpec table) {
    commit(new TableCommand.CreateTable(table.name().toString(), table));
  }

  private void commit(GlobalDirectoryCommand command) {
    await(() -> world.findLeader().isPresent());
    Controller leader = world.findLeader().orElseThrow();
    CompletableFuture<Outcome<GlobalDirectoryState>> outcome =
        leader.parts().plane().submit(command);
    await(outcome::isDone);
    if (outcome.join() instanceof Outcome.Refused<?>) {
      commit(command);
    }
  }

  private void await(BooleanSupplier condition) {
    do {
      scheduler.require(scheduler.millis() < SETUP_MILLIS_MAX, () -> "the cluster does not start");
      scheduler.runUntil(scheduler.millis() + 50);
    } while (!condition.getAsBoolean());
  }

  /** Cuts the first region off, then fails it over to the second one, and then destroys that. */
  void continueLossOfHeir() {
    Site failed = world.sites().get(0);
    Site heir = world.sites().get(1);
    world.sites().stream()
        .skip(1)
        .forEach(to -> operator.pauseLink(failed, to, /* isPaused= */ true));
    if (world.global().homes().isFailedOver(failed.region())
        && scheduler.millis() > ACTION_MILLIS * 2 / 3) {
      faults.destroy(heir);
    } else if (scheduler.millis() > ACTION_MILLIS / 3) {
      operator.failOver(failed, Optional.of(heir));
    }
  }

  /** It outlasts the time for actions. */
  void loseRegion() {
    new RegionOutage(world, operator, anySite()).run();
  }

  void beginLossOfStandby() {
    if (!hasLostStandby) {
      hasLostStandby = true;
      new StandbyLoss(world, operator, anySite(), scheduler.millis() + ACTION_MILLIS - 3_000)
          .begin();
    }
  }

  /** The region that an action concerns. */
  Site site() {
    return scheduler.chance(50) ? suspect : anySite();
  }

  Site anySite() {
    return scheduler.oneOf(world.members());
  }

  Optional<Site> heir() {
    return scheduler.chance(50) ? Optional.of(anySite()) : Optional.empty();
  }

  List<Row> plainRows() {
    return world.history().rows();
  }

  List<Row> transactionalRows() {
    return transactions.presentRows();
  }

  Operator operator() {
    return operator;
  }

  Relocator relocator() {
    return relocator;
  }

  Faults faults() {
    return faults;
  }
}
