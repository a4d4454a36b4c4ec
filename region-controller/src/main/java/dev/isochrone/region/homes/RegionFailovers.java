package dev.isochrone.region.homes;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;
import static dev.isochrone.server.FutureOutcomes.unless;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Overlaps.Activity;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.region.homes.HomeCommand.FailBack;
import dev.isochrone.region.homes.HomeCommand.FailOver;
import dev.isochrone.region.homes.LeaderRounds.Round;
import dev.isochrone.wire.failover.Failback;
import dev.isochrone.wire.failover.FailoverOrder;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.FailoverPlan.Stage;
import dev.isochrone.wire.failover.FailoverRequest;
import dev.isochrone.wire.failover.LeaseState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails regions over and back, and grants the region leases that keep a failed region from writing.
 * Only the leader of the global directory answers. Thread-safe; never blocks.
 *
 * <p>While leases are in force, a failover is proposed only after the region's last lease has run
 * out. The operator's request, its <b>order</b>, first <b>revokes</b> the region in the {@link
 * LeaseLedger}, so that the region gets no further leases. The request is answered with the stage
 * {@code FENCING}. Once the lease has run out, {@code upkeep} or a repeated request commits the
 * failover. Without leases, the operator must state that the region is isolated, and the failover
 * is committed at once.
 *
 * <p>{@link LeaderRounds} runs the grants and failovers one at a time, each in a <b>round</b>,
 * after a majority has confirmed this leader. After a failover, {@link CutDriver} lets the heirs
 * revert torn transactions, and the cut is <b>open</b> until they have done so. An order with
 * {@code keepsAll} makes them revert nothing, or nothing more. {@link FailoverEnder} ends the
 * failover when the region is back.
 */
public final class RegionFailovers {
  private static final Logger LOG = LoggerFactory.getLogger(RegionFailovers.class);

  private final ControlPlane controlPlane;
  private final Probe probe;
  private final PhysicalClock clock;
  private final LeaderRounds rounds;
  private final CutDriver cuts;
  private final FailoverEnder ender;
  private final AtomicLong requests = new AtomicLong();

  /** Finds out within a second whether a controller answers. */
  @FunctionalInterface
  public interface Probe {
    CompletableFuture<Boolean> isAnyAnswering(List<Endpoint> controllers);
  }

  /**
   * Creates an instance. Call {@link #advance} regularly.
   *
   * @param clock dates the history of homes
   */
  public RegionFailovers(
      ControlPlane controlPlane,
      DepartureCalls calls,
      Probe probe,
      PhysicalClock clock,
      Ticker ticker) {
    this.controlPlane = controlPlane;
    this.probe = probe;
    this.clock = clock;
    this.rounds = new LeaderRounds(controlPlane, ticker, this::upkeep);
    this.cuts = new CutDriver(controlPlane, calls);
    this.ender = new FailoverEnder(controlPlane, calls);
  }

  /** Continues open cuts, and ends the failovers of regions that are back. */
  public void advance() {
    rounds.tick();
    cuts.advance(controlPlane.isGlobalLeader());
    ender.advance(controlPlane.isGlobalLeader());
  }

  /** Checks the request and, unless it is a dry run, fences the region and fails it over. */
  public CompletableFuture<Outcome<FailoverPlan>> failOver(
      ClusterId cluster, FailoverRequest request) {
    return unless(
        controlPlane.checkCluster(cluster),
        () ->
            request.isDryRun()
                ? then(
                    rounds.read(round -> plan(round.state(), request)),
                    plan -> probe(request, plan))
                : rounds.change(round -> planAndExecute(round, request)));
  }

  /**
   * Checks the failback and, unless this is a dry run, commits it. It is refused until the region's
   * failover has ended.
   */
  public CompletableFuture<Outcome<Failback>> failBack(
      ClusterId cluster, Region region, boolean isDryRun) {
    return controlPlane.withConfirmed(
        cluster,
        state -> {
          FailBack command = new FailBack(newRequest(state), region);
          List<TableName> tables =
              state.homes().takenFrom(region).stream().map(MovedScope::table).distinct().toList();
          Outcome<GlobalDirectoryState> tried =
              state.homes().isFailedOver(region)
                  ? Outcome.refused(notBack(region))
                  : state.apply(command).outcome();
          return then(
                  completedFuture(tried),
                  next -> isDryRun || tables.isEmpty() ? done(state) : controlPlane.submit(command))
              .thenApply(outcome -> outcome.map(after -> new Failback(tables, homeVersion(after))));
        });
  }

  /**
   * Renews a node's lease, unless its region is lost or about to be failed over.
   *
   * @param obeyed the version of the lease policy that the node obeys
   * @param knownVersion the version of the node's global directory. If that directory is a restored
   *     one, the leader of the former majority learns here that it is outdated, and grants no more
   *     leases
   * @return the home version of the region's last failover, which the node's directory must have
   *     before it serves; 0 if there was none
   */
  public CompletableFuture<Outcome<Integer>> renew(
      ClusterId cluster, Region region, NodeId node, int obeyed, long knownVersion) {
    return unless(
        controlPlane.checkCluster(cluster),
        () -> {
          controlPlane.revertGuard().learn(new DirectoryVersion(knownVersion, 0));
          return rounds.read(round -> grant(round, region, node, obeyed));
        });
  }

  /**
   * Refuses a region that is unknown, declared lost or revoked. Otherwise the ledger notes the time
   * of the grant, from which a later failover counts its wait.
   */
  private static Outcome<Integer> grant(Round round, Region region, NodeId node, int obeyed) {
    GlobalDirectoryState state = round.state();
    if (!state.regions().containsKey(region)
        || state.departures().hasReached(region, Departure.Stage.LOST)
        || !round.ledger().grant(region, state.leases(), round.nowNanos())) {
      return Outcome.refused(Refusal.of(RefusalCode.REGION_BUSY, region + " gets no lease now"));
    }
    round.ledger().onObeyed(node, obeyed);
    return Outcome.done(lastFailover(state, region));
  }

  /**
   * Returns the state of region leases.
   *
   * @param settings changes them first
   */
  public CompletableFuture<Outcome<LeaseState>> leases(
      ClusterId cluster, Optional<LeasePolicy.Settings> settings) {
    return unless(
        controlPlane.checkCluster(cluster),
        () ->
            settings.isEmpty()
                ? rounds.read(round -> Outcome.done(leaseState(round.state(), round.ledger())))
                : rounds.change(round -> setLeases(round, settings.get())));
  }

  /**
   * Gives the rows of departed regions their new homes, once no lost one can serve them any more.
   */
  public CompletableFuture<Outcome<GlobalDirectoryState>> endDepartures(
      GlobalDirectoryCommand end) {
    return rounds.change(round -> unless(checkLostAreFenced(round), () -> submit(round, end)));
  }

  /**
   * Refuses while a departing region that has lost its links to the others may still hold a lease,
   * and so may still serve its rows.
   */
  private static Optional<Refusal> checkLostAreFenced(Round round) {
    return round.state().departures().pending().stream()
        .filter(Departure::isSealed)
        .map(Departure::region)
        .filter(lost -> round.ledger().mayHoldLease(lost, round.state().leases(), round.nowNanos()))
        .findFirst()
        .map(lost ->
            Refusal.of(
                RefusalCode.REGION_BUSY,
                "the lease of " + lost + " has not run out yet; try again"));
  }

  /**
   * Changes the lease policy. That is refused while a revoked or lost region's lease must still run
   * out, because the end of that wait is computed from the policy.
   */
  private CompletableFuture<Outcome<LeaseState>> setLeases(
      Round round, LeasePolicy.Settings settings) {
    Optional<Refusal> overlap =
        round.ledger().findRevoked().flatMap(r -> Operation.LEASES.check(Activity.FENCING, r));
    return unless(
            overlap.or(() -> checkLostAreFenced(round)),
            () -> submit(round, new LeaseCommand.SetLeases(settings)))
        .thenApply(outcome -> outcome.map(state -> leaseState(state, round.ledger())));
  }

  /**
   * The lease policy, and the nodes that don't obey it yet. A policy that is turned on comes into
   * force only when there are no such nodes.
   */
  private static LeaseState leaseState(GlobalDirectoryState state, LeaseLedger ledger) {
    LeasePolicy policy = state.leases();
    if (!policy.isOn() || policy.isInForce()) {
      return new LeaseState(policy, List.of());
    }
    List<NodeId> nodes =
        DepartureCalls.survivors(state.directory()).stream()
            .flatMap(region -> region.nodes().keySet().stream())
            .toList();
    return new LeaseState(policy, ledger.unaware(policy, nodes));
  }

  /**
   * Tries an order on a copy of the state. The plan has the stage {@code DONE} if the order would
   * change nothing, if the region was failed over since the caller's preview, or if the order
   * concerns only an open cut.
   *
   * <p>An order concerns only the cut in two cases. With {@code keepsAll}, it ends the cut's
   * reverts, and {@code execute} submits it. During a departure, it merely asks what the cut waits
   * for.
   */
  private Outcome<FailoverPlan> plan(GlobalDirectoryState state, FailoverRequest request) {
    FailoverOrder order = request.order();
    // While a region departs, the directory refuses any failover. But the departure waits for an
    // open cut, so the operator must still learn what the cut waits for. The order is not tried
    // then.
    boolean isAboutCut =
        hasOpenCut(state, order) && (order.keepsAll() || !state.departures().pending().isEmpty());
    Outcome<GlobalDirectoryState> tried =
        hasFailedOverSincePlan(state, request) || isAboutCut
            ? Outcome.done(state)
            : state.apply(command(state, order)).outcome();
    return tried.map(next ->
        next.version() == state.version()
            ? describe(order, Stage.DONE, List.of(), state)
            : describe(
                order,
                Stage.PLANNED,
                FailoverHeirs.of(state, order.region(), order.heir()),
                state));
  }

  /**
   * Whether the region was failed over after the caller's dry run; false if the request names no
   * dry run.
   */
  private static boolean hasFailedOverSincePlan(
      GlobalDirectoryState state, FailoverRequest request) {
    return lastFailover(state, request.order().region())
        > request.plannedAt().orElse(Integer.MAX_VALUE);
  }

  private static boolean hasOpenCut(GlobalDirectoryState state, FailoverOrder order) {
    return state.homes().versions().openCut(order.region()).isPresent();
  }

  /** Adds to the plan of a dry run whether a controller of the region still answers. */
  private CompletableFuture<Outcome<FailoverPlan>> probe(
      FailoverRequest request, FailoverPlan plan) {
    RegionRecord region = controlPlane.global().regions().get(request.order().region());
    if (region == null || plan.stage() == Stage.DONE) {
      return done(plan);
    }
    return probe
        .isAnyAnswering(region.spec().controllers())
        .thenApply(isAnswering ->
            Outcome.done(
                new FailoverPlan(
                    plan.stage(),
                    plan.tables(),
                    isAnswering,
                    plan.lease(),
                    plan.homeVersion(),
                    plan.cutWaitsFor())));
  }

  /**
   * Plans a failover and takes its next step. If the plan is refused, an earlier revocation by the
   * same order is withdrawn, so that the order can't take effect when the lease has run out.
   */
  private CompletableFuture<Outcome<FailoverPlan>> planAndExecute(
      Round round, FailoverRequest request) {
    Outcome<FailoverPlan> planned = plan(round.state(), request);
    if (planned instanceof Outcome.Refused<?>) {
      round.ledger().withdraw(request.order());
    }
    return then(completedFuture(planned), plan -> execute(round, request, plan));
  }

  /**
   * Takes the next step of an order. If the order only ends the reverts of an open cut, it submits
   * that. Otherwise it refuses an order whose heirs differ from those of its preview, revokes the
   * region if leases are in force, and commits the failover once the region can't serve any more.
   */
  private CompletableFuture<Outcome<FailoverPlan>> execute(
      Round round, FailoverRequest request, FailoverPlan plan) {
    GlobalDirectoryState state = round.state();
    FailoverOrder order = request.order();
    if (order.keepsAll() && hasOpenCut(state, order) && !hasFailedOverSincePlan(state, request)) {
      LOG.warn("the heirs of {} shall keep all that they have", order.region());
      return then(submit(round, command(state, order)), after -> done(plan));
    } else if (plan.stage() == Stage.DONE) {
      return done(plan);
    }
    Optional<Refusal> outdated = FailoverHeirs.checkPreviewed(state, order);
    if (outdated.isPresent()) {
      round.ledger().withdraw(order);
      return refused(outdated.get());
    } else if (state.leases().isInForce()) {
      if (!round.ledger().isRevoking()) {
        LOG.info(
            "region {} gets no more leases, and is failed over after its last one", order.region());
      }
      round.ledger().revoke(order);
      // A region is fenced once none of its nodes can have a lease. The ledger keeps the first
      // order that has revoked a region, so the fenced order can be another one, which `upkeep`
      // commits.
      Optional<FailoverOrder> fenced = round.ledger().findFenced(state.leases(), round.nowNanos());
      if (!fenced.equals(Optional.of(order))) {
        return done(describe(order, Stage.FENCING, plan.tables(), state));
      }
    } else if (!order.isIsolated()) {
      return refused(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "no region leases are in force, so %s takes writes until it learns of the failover, and these are lost. Keep all clients away from it, and state that with --isolated"
                  .formatted(order.region())));
    }
    return commit(round, order)
        .thenApply(
            outcome -> outcome.map(after -> describe(order, Stage.DONE, plan.tables(), after)));
  }

  /**
   * What the leader does by itself. It runs with each renewal, and once in a lease if there is
   * none. It takes these steps:
   *
   * <ul>
   *   <li>It puts a new lease policy in force once all nodes obey it.
   *   <li>It resigns if only its own region renews, while the leases of all others, at least two,
   *       have run out. Their nodes may be unable to reach this leader.
   *   <li>Otherwise it revokes a silent region for an automatic failover, unless a failover or a
   *       departure is under way. A region is silent if it has not renewed for the configured time,
   *       while all others did so throughout.
   *   <li>It commits the failover of a revoked region whose lease has run out.
   * </ul>
   */
  private CompletableFuture<?> upkeep(Round round) {
    GlobalDirectoryState state = round.state();
    LeasePolicy policy = state.leases();
    LeaseLedger ledger = round.ledger();
    if (policy.isOn() && !policy.isInForce() && leaseState(state, ledger).unaware().isEmpty()) {
      return submit(round, new LeaseCommand.EnforceLeases(policy.version()));
    }
    // Only regions with partitions count, which leaves out witnesses.
    List<Region> regions =
        state.regions().values().stream()
            .filter(region -> region.published().isPresent())
            .map(region -> region.spec().region())
            .toList();
    if (ledger.isUnreachable(policy, controlPlane.region(), regions, round.nowNanos())) {
      LOG.warn("no other region renews its lease here; giving up the global directory's lead");
      controlPlane.votedDirectory().ifPresent(voted -> voted.group().resign());
    } else if (state.homes().versions().failovers().isEmpty()
        && state.departures().pending().isEmpty()) {
      Optional<Region> silent = ledger.findSilent(policy, regions, round.nowNanos());
      if (silent.isPresent()) {
        LOG.warn("region {} has not renewed its lease; failing it over", silent.get());
        ledger.revoke(FailoverOrder.of(silent.get()));
      }
    }
    Optional<FailoverOrder> fenced = ledger.findFenced(policy, round.nowNanos());
    return fenced.isPresent()
        ? commit(round, fenced.get())
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Proposes a failover. The region stays revoked if the outcome is unknown, because the failover
   * may still take effect.
   */
  private CompletableFuture<Outcome<GlobalDirectoryState>> commit(
      Round round, FailoverOrder order) {
    return unless(
            FailoverHeirs.checkPreviewed(round.state(), order),
            () -> submit(round, command(round.state(), order)))
        .thenApply(outcome -> {
          Optional<Refusal> refusal = outcome.fold(state -> Optional.empty(), Optional::of);
          if (refusal.filter(why -> why.kind() == RefusalKind.UNKNOWN).isEmpty()) {
            round.ledger().release(order.region());
          }
          LOG.warn(
              "region {} {}",
              order.region(),
              refusal
                  .map(why -> "is not known to be failed over: " + why.message())
                  .orElse("is failed over"));
          return outcome;
        });
  }

  /**
   * Tries the command on a copy first, and submits it only if it changes the state. A refused
   * command must stay out of the log, because controllers of the first release may still read that
   * log.
   */
  private CompletableFuture<Outcome<GlobalDirectoryState>> submit(
      Round round, GlobalDirectoryCommand command) {
    GlobalDirectoryState state = round.state();
    return then(
        completedFuture(state.apply(command).outcome()),
        next ->
            next.version() == state.version()
                ? done(state)
                : controlPlane.submit(command, round.term()));
  }

  private FailOver command(GlobalDirectoryState state, FailoverOrder order) {
    return new FailOver(newRequest(state), order.region(), order.heir(), order.keepsAll());
  }

  /**
   * A request with a new id. The id contains the present home version, and each change of homes
   * raises that version, so no request in the history has the same id.
   */
  private HomeRequest newRequest(GlobalDirectoryState state) {
    long millis = clock.millis();
    String id = "failovers-" + homeVersion(state) + "-" + requests.incrementAndGet();
    return new HomeRequest(id, homeVersion(state), Instant.ofEpochMilli(millis));
  }

  /**
   * The home version of a region's last failover; 0 if none is known. A failover that has ended is
   * found in the history of homes, which remembers it long enough for a paused request.
   */
  private static int lastFailover(GlobalDirectoryState state, Region region) {
    return state.homes().history().stream()
        .filter(change -> change.reason() == MoveReason.FAILOVER && change.from().contains(region))
        .mapToInt(HomeChange::version)
        .reduce(state.homes().versions().failovers().getOrDefault(region, 0), Math::max);
  }

  private Refusal notBack(Region region) {
    return Refusal.of(
        RefusalCode.REGION_BUSY,
        ender.waitsFor(region) + ". Start its servers, see 'isochrone status', and try again");
  }

  private FailoverPlan describe(
      FailoverOrder order,
      Stage stage,
      List<FailoverPlan.TableHeir> tables,
      GlobalDirectoryState state) {
    return new FailoverPlan(
        stage,
        tables,
        /* isControllerAnswering= */ false,
        state.leases().fence(),
        homeVersion(state),
        hasOpenCut(state, order)
            ? cuts.waitsFor(order.region()).or(() -> Optional.of("the answers of the heirs"))
            : Optional.empty());
  }

  private static int homeVersion(GlobalDirectoryState state) {
    return state.homes().versions().current();
  }
}
