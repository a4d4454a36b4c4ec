package dev.isochrone.region.departures;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.departures.DepartureCommand.BeginDeparture;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.FailoverHeirs;
import dev.isochrone.region.homes.RegionFailovers;
import dev.isochrone.wire.cluster.PendingRemovals;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.RemovalPreview;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * Executes operators' requests to remove regions. A removal is called a <b>departure</b> in the
 * directory. This class asks all nodes for their status to check that the departure can end ({@link
 * RemovalSurvey}), and then records it in the global directory. {@link DepartureDriver} completes
 * it. Thread-safe; never blocks.
 */
public final class RegionRemover {
  private final ControlPlane controlPlane;
  private final Supplier<Map<NodeId, Region>> voters;
  private final DepartureCalls calls;
  private final DepartureDriver driver;

  /**
   * Creates a remover. Call {@link #advance} regularly.
   *
   * @param voters the controllers that vote or can get a vote, and their regions
   * @param thread a single one
   */
  public RegionRemover(
      ControlPlane controlPlane,
      RegionFailovers failovers,
      Supplier<Map<NodeId, Region>> voters,
      DepartureCalls calls,
      ScheduledExecutorService thread) {
    this.controlPlane = controlPlane;
    this.voters = voters;
    this.calls = calls;
    this.driver = new DepartureDriver(controlPlane, failovers, calls, thread);
  }

  /** A checked command, and what it does. */
  private record Plan(BeginDeparture command, RemovalPreview preview) {}

  /** Continues the pending departures, if this controller leads the global directory. */
  public void advance() {
    driver.wake();
  }

  /** Checks the order and, unless this is a dry run, begins the departure. */
  public CompletableFuture<Outcome<RemovalPreview>> remove(
      ClusterId cluster, RemovalOrder order, boolean isDryRun) {
    return controlPlane.withConfirmed(
        cluster,
        state ->
            state.departures().isRemoved(order.region())
                ? done(
                    new RemovalPreview(
                        /* isAlreadyRemoved= */ true, List.of(), remainingVoters(state)))
                : then(plan(state, order), plan -> isDryRun ? done(plan.preview()) : begin(plan)));
  }

  /**
   * The pending departures. Only the leader answers, because only its driver knows what they wait
   * for. The leader answers from its own state. Any other controller, or a request for another
   * cluster, goes through {@code confirm}.
   */
  public CompletableFuture<Outcome<PendingRemovals>> pending(ClusterId cluster) {
    boolean canAnswer =
        controlPlane.isGlobalLeader() && controlPlane.checkCluster(cluster).isEmpty();
    return then(
        canAnswer
            ? done(controlPlane.global())
            : controlPlane.confirm(cluster, DirectoryVersion.UNKNOWN),
        state -> {
          List<Region> regions =
              state.departures().pending().stream().map(Departure::region).toList();
          return done(
              regions.isEmpty()
                  ? remainingVotes(state)
                  : new PendingRemovals(regions, driver.waitsFor()));
        });
  }

  /**
   * Reports the removed regions as pending whose controllers still vote in the global directory. If
   * the operator stopped such a controller now, the directory could lose its majority for good.
   */
  private PendingRemovals remainingVotes(GlobalDirectoryState state) {
    List<Region> regions =
        controlPlane.votedDirectory().stream()
            .flatMap(directory -> directory.answeringMembers().stream())
            .flatMap(controller -> Optional.ofNullable(voters.get().get(controller)).stream())
            .filter(state.departures()::isRemoved)
            .toList();
    return new PendingRemovals(
        regions,
        regions.isEmpty()
            ? ""
            : "its controller to give up its vote, which needs all other voters; keep it running");
  }

  /**
   * Checks an order, and builds its command and preview. It first applies the command to a copy of
   * the state, so that a refused command never reaches the log, which the first release may still
   * read. It then asks all nodes for their status, which is the <b>survey</b>. If the departure has
   * begun before, the survey's objections are ignored.
   */
  private CompletableFuture<Outcome<Plan>> plan(GlobalDirectoryState state, RemovalOrder order) {
    Optional<Origin> origin = state.origin(order.region());
    if (origin.isEmpty()) {
      return refused(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "there is no region "
                  + order.region()
                  + "; the regions are "
                  + state.regions().keySet()));
    }
    BeginDeparture draft = command(order, origin.get(), HlcTimestamp.MIN);
    CommandResult<GlobalDirectoryState> tried = state.apply(draft);
    if (tried.refusal().isPresent()) {
      return refused(tried.refusal().get());
    }
    GlobalDirectoryState begun = tried.state();
    Directory directory = begun.directory();
    Optional<RegionEntry> departing = directory.region(order.region());
    // The command has removed a region without partitions at once, so there is nothing to survey.
    if (departing.isEmpty()) {
      return done(new Plan(draft, preview(begun, List.of())));
    }
    HomeSuccession succession = HomeSuccession.ofPending(begun);
    // The command changes nothing if this departure has begun before.
    boolean isRepeated = begun.version() == state.version();
    return calls
        .survey(directory)
        .<Outcome<Plan>>thenCompose(nodes -> {
          RemovalSurvey survey = new RemovalSurvey(directory, departing.get(), nodes);
          Optional<Refusal> refusal =
              order.isLost()
                  ? survey
                      .checkLost()
                      .or(() -> FailoverHeirs.checkFailedOverFirst(state, order.region()))
                  : survey.checkHealthy();
          if (refusal.isPresent() && !isRepeated) {
            return refused(refusal.get());
          }
          return done(
              new Plan(
                  command(order, origin.get(), survey.sharedUpTo()),
                  preview(
                      begun, survey.changes(table -> succession.newHomes(table, order.region())))));
        })
        .thenCompose(plan -> checkSameRegions(directory, plan));
  }

  /** Refuses the plan if a region has joined during the survey, which says nothing about it. */
  private CompletableFuture<Outcome<Plan>> checkSameRegions(
      Directory surveyed, Outcome<Plan> plan) {
    return surveyed
            .regions()
            .keySet()
            .containsAll(controlPlane.global().directory().regions().keySet())
        ? CompletableFuture.completedFuture(plan)
        : refused(Refusal.of(RefusalCode.REGION_BUSY, "a region has just joined; try again"));
  }

  /**
   * Builds the command for an order.
   *
   * @param sharedUpTo only for a lost region: all other regions have its versions up to this time.
   *     The trial before the survey passes MIN
   */
  private BeginDeparture command(RemovalOrder order, Origin origin, HlcTimestamp sharedUpTo) {
    return new BeginDeparture(
        order.isLost()
            ? new Departure(order.region(), origin, Departure.Stage.LOST, sharedUpTo)
            : Departure.leaving(order.region(), origin),
        order.heir(),
        voters.get().values().stream().distinct().sorted().toList());
  }

  private CompletableFuture<Outcome<RemovalPreview>> begin(Plan plan) {
    return then(
        controlPlane.submit(plan.command()),
        state -> {
          driver.wake();
          return done(plan.preview());
        });
  }

  private RemovalPreview preview(
      GlobalDirectoryState begun, List<RemovalPreview.TableChange> tables) {
    return new RemovalPreview(/* isAlreadyRemoved= */ false, tables, remainingVoters(begun));
  }

  private List<Region> remainingVoters(GlobalDirectoryState state) {
    return voters.get().values().stream()
        .distinct()
        .filter(region -> !state.departures().contains(region))
        .sorted()
        .toList();
  }
}
