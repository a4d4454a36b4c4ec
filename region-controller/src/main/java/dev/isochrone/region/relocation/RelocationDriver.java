package dev.isochrone.region.relocation;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.OperationDriver;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.region.tables.FreezeSurvey;
import dev.isochrone.wire.relocation.RelocationOrder;
import dev.isochrone.wire.relocation.RelocationStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves relocations on the leader of the global directory, and takes them from stage to stage.
 * Thread-safe; never blocks.
 *
 * <p>In the stage COPY, the new holders get the rows. SWITCH puts the new placement in force, and
 * in the later stages the former holders remove their rows. Each stage begins at a home version,
 * and ends once a survey shows that all regions have finished it. No stage ends while a region is
 * leaving the cluster.
 */
public final class RelocationDriver extends OperationDriver<RelocationCommand> {
  private static final Logger LOG = LoggerFactory.getLogger(RelocationDriver.class);

  private final FreezeSurvey survey;
  private final PhysicalClock clock;

  /**
   * Creates a driver.
   *
   * @param survey finds the replicas that have finished a stage
   */
  public RelocationDriver(ControlPlane controlPlane, FreezeSurvey survey, PhysicalClock clock) {
    super(controlPlane);
    this.survey = survey;
    this.clock = clock;
  }

  /** Checks the order and, unless this is a dry run, begins the relocation. */
  public CompletableFuture<Outcome<RelocationStatus>> begin(
      ClusterId cluster, RelocationOrder order, boolean isDryRun) {
    RelocationCommand begin = new RelocationCommand.Begin(order);
    if (!isDryRun) {
      return change(cluster, begin);
    }
    return controlPlane.withConfirmed(
        cluster,
        state ->
            CompletableFuture.completedFuture(
                begin
                    .checkSupported(state)
                    .map(Outcome::<GlobalDirectoryState>refused)
                    .orElseGet(() -> state.apply(begin).outcome())
                    .map(tried ->
                        new RelocationStatus(
                            0,
                            order.toString(),
                            Relocation.Stage.COPY,
                            /* isGivenUp= */ false,
                            List.of(),
                            rows(tried)))));
  }

  /** Gives the relocation up, unless it has switched. */
  public CompletableFuture<Outcome<RelocationStatus>> cancel(ClusterId cluster, int id) {
    return change(cluster, new RelocationCommand.Cancel(id));
  }

  /** The relocation that is under way, or the last one. */
  public CompletableFuture<Outcome<RelocationStatus>> status(ClusterId cluster) {
    return controlPlane.withConfirmed(
        cluster,
        state -> findBehind(state).thenApply(behind -> Outcome.done(describe(state, behind))));
  }

  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    RelocationRecord open = state.openRelocation().orElse(null);
    if (open != null && state.departures().pending().isEmpty()) {
      attempt(
          "relocation " + open.id(),
          () -> findBehind(state).thenApply(behind -> end(open, behind)));
    }
  }

  /** Ends the present stage if all regions have finished it. */
  private Outcome<RelocationCommand> end(RelocationRecord open, List<Region> behind) {
    if (!behind.isEmpty()) {
      return waitFor(behind.toString());
    }
    LOG.info(
        "relocation {} of {} ends its stage {}", open.id(), open.order(), open.shared().stage());
    return Outcome.done(
        new RelocationCommand.Advance(
            open.shared().homeVersion(), Instant.ofEpochMilli(clock.millis())));
  }

  /**
   * The regions that have not finished the stage. A region has finished once its nodes confirm the
   * stage's home version for all slots.
   *
   * <p>The result is empty if no relocation is open, or if it was given up and is still in the
   * stage COPY. That copy will never be used, so the stage ends without waiting for any region.
   */
  private CompletableFuture<List<Region>> findBehind(GlobalDirectoryState state) {
    Optional<Relocation> open =
        state
            .openRelocation()
            .filter(each -> each.isCopying() || each.shared().stage() != Relocation.Stage.COPY)
            .map(RelocationRecord::shared);
    if (open.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    Directory directory = state.directory();
    List<RegionEntry> regions = List.copyOf(directory.regions().values());
    return survey
        .ask(directory.cluster().id(), regions, open.get().homeVersion())
        .thenApply(answers -> FreezeSurvey.behind(regions, answers));
  }

  private CompletableFuture<Outcome<RelocationStatus>> change(
      ClusterId cluster, RelocationCommand command) {
    return controlPlane
        .change(cluster, command)
        .thenApply(outcome -> outcome.map(state -> describe(state, List.of())));
  }

  private static RelocationStatus describe(GlobalDirectoryState state, List<Region> behind) {
    return state
        .relocation()
        .map(last ->
            new RelocationStatus(
                last.id(),
                last.order().toString(),
                last.shared().stage(),
                last.isGivenUp(),
                behind,
                rows(state)))
        .orElse(RelocationStatus.NONE);
  }

  private static List<RelocationStatus.Rows> rows(GlobalDirectoryState state) {
    return state
        .relocation()
        .filter(RelocationRecord::isCopying)
        .flatMap(open -> RelocationPlan.find(state, open.order(), Instant.EPOCH))
        .map(RelocationPlan::describe)
        .orElse(List.of());
  }
}
