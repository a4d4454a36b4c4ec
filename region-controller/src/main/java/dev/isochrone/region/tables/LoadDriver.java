package dev.isochrone.region.tables;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.then;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.LoadState.Open;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.OperationDriver;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.LoadCommand.OldTable;
import dev.isochrone.region.tables.LoadCommand.Step;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.Stall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves loads on the leader of the global directory: it commits a load once the regions have its
 * rows, and rolls back loads that are silent or can't commit. Thread-safe; never blocks.
 *
 * <p>A load's caller begins it, fills its hidden tables, prepares it, which stops their writes, and
 * then commits it. The begin and the prepare each raise the home version. A region <b>obeys</b>
 * such a step once its partitions have frozen that version. The caller must renew its load
 * meanwhile: a load is <b>silent</b> after {@code SILENCE_MAX} without a call.
 */
public final class LoadDriver extends OperationDriver<LoadCommand> {
  private static final Logger LOG = LoggerFactory.getLogger(LoadDriver.class);

  static final Duration SILENCE_MAX = Duration.ofMinutes(1);

  /**
   * The state of a load.
   *
   * @param hidden empty once the load has ended
   * @param waitsFor for people; empty if the load may go on
   */
  public record Progress(List<TableName> hidden, String waitsFor, boolean isCommitted) {}

  private final FreezeSurvey survey;
  private final Ticker ticker;

  /** When this leader last heard of each load, by the id of its hidden table. */
  private final Map<Integer, Long> heardNanos = new ConcurrentHashMap<>();

  /** When this leader first saw each load, by the id of its hidden table. */
  private final Map<Integer, Long> begunNanos = new ConcurrentHashMap<>();

  /** When {@code attemptAll} last ran, to notice a pause of this process. */
  private final AtomicLong lastRoundNanos = new AtomicLong();

  public LoadDriver(ControlPlane controlPlane, FreezeSurvey survey, Ticker ticker) {
    super(controlPlane);
    this.survey = survey;
    this.ticker = ticker;
    controlPlane.stalls().addSource(this::findLasting);
  }

  /** Begins, prepares or rolls back a load. */
  public CompletableFuture<Outcome<Progress>> change(ClusterId cluster, LoadCommand command) {
    return then(
        controlPlane.change(cluster, command),
        state -> done(hear(new LoadChanges(state, command), /* waitsFor= */ "")));
  }

  /** Keeps the command's load open, and finds what it waits for. Applies nothing. */
  public CompletableFuture<Outcome<Progress>> renew(ClusterId cluster, LoadCommand command) {
    return controlPlane.withConfirmed(
        cluster,
        state -> {
          LoadChanges load = new LoadChanges(state, command);
          return load.isCommitted()
              ? done(hear(load, ""))
              : then(
                  completedFuture(load.allOpen()),
                  all ->
                      checkFreezes(state, all)
                          .thenApply(frozen ->
                              Outcome.done(hear(load, frozen.fold(time -> "", Refusal::message)))));
        });
  }

  /** Commits a prepared load, unless a region lacks rows. */
  public CompletableFuture<Outcome<Progress>> commit(ClusterId cluster, LoadCommand command) {
    return controlPlane.withConfirmed(
        cluster,
        state -> {
          LoadChanges load = new LoadChanges(state, command);
          return load.isCommitted()
              ? done(hear(load, ""))
              : then(
                  then(completedFuture(load.allPrepared()), all -> checkFreezes(state, all)),
                  time ->
                      change(
                          cluster,
                          new LoadCommand(Step.COMMIT, command.load(), command.tables(), time)));
        });
  }

  /** Notes that the load's caller is alive, and describes the load. */
  private Progress hear(LoadChanges load, String waitsFor) {
    List<Open> all = load.open();
    all.forEach(open -> heardNanos.put(open.hiddenId(), ticker.nanos()));
    return new Progress(all.stream().map(Open::hiddenName).toList(), waitsFor, load.isCommitted());
  }

  /**
   * Returns a time after all writes to the tables, if each region that may hold them obeys the last
   * step and has all earlier writes. It also makes sure that no failover can revert these writes.
   * Otherwise the refusal says what the load waits for.
   */
  private CompletableFuture<Outcome<HlcTimestamp>> checkFreezes(
      GlobalDirectoryState state, List<Open> all) {
    return new Fences(survey, state)
        .checkDurable(
            new ClosedTables(state).tablesOf(all),
            all.stream().mapToInt(Open::homeVersion).max().orElseThrow());
  }

  /**
   * Checks the fence of tables that a {@link DefinitionCommand} has changed. Returns a time after
   * all earlier writes, once each region that may hold the tables obeys this home version.
   */
  public CompletableFuture<Outcome<HlcTimestamp>> checkFence(
      ClusterId cluster, List<Integer> tableIds, int homeVersion) {
    Function<GlobalDirectoryState, CompletableFuture<Outcome<HlcTimestamp>>> check =
        state ->
            new Fences(survey, state)
                .checkObeyed(
                    tableIds.stream()
                        .map(state.sqlTables().byId()::get)
                        .filter(Objects::nonNull)
                        .toList(),
                    homeVersion);
    GlobalDirectoryState known = controlPlane.global();
    // A leader whose directory has this home version need not confirm with a majority that its
    // directory is the newest. The check needs the regions that may hold the tables. A newer
    // directory could add a region, but that region begins with the changed tables, and so needs no
    // fence.
    return (controlPlane.isGlobalLeader()
            && known.homes().versions().current() >= homeVersion
            && controlPlane.checkCluster(cluster).isEmpty())
        ? check.apply(known)
        : controlPlane.withConfirmed(cluster, check);
  }

  /** A new leader gives each load a whole minute. */
  @Override
  public void advance(boolean isLeader) {
    if (!isLeader) {
      heardNanos.clear();
      begunNanos.clear();
    }
    super.advance(isLeader);
  }

  /** Rolls back the loads that are silent or can't commit. */
  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    // One entry for each hidden table of a load. Staged commits also have hidden tables, but
    // CommitDriver watches those.
    List<Open> all =
        state.sqlTables().inLoads().stream()
            .filter(table -> table.isHidden() && !ClosedTables.isStaged(table))
            .flatMap(table -> table.load().open().stream())
            .toList();
    heardNanos.keySet().retainAll(all.stream().map(Open::hiddenId).toList());
    begunNanos.keySet().retainAll(heardNanos.keySet());
    long now = ticker.nanos();
    if (now - lastRoundNanos.getAndSet(now) > CommitDriver.SILENCE_MAX.toNanos()) {
      heardNanos.clear(); // This leader has paused, and heard no caller meanwhile.
    }
    for (Open open : all) {
      begunNanos.putIfAbsent(open.hiddenId(), now);
      long silentNanos = now - heardNanos.computeIfAbsent(open.hiddenId(), id -> now);
      if (silentNanos > SILENCE_MAX.toNanos()) {
        rollBack(state, open, "its caller is silent");
      } else if (LoadChanges.mayLackRows(state, open)) {
        rollBack(state, open, "a region was failed over or is being removed");
      }
    }
  }

  /** Reports the loads that have kept writers waiting for long, for operators. */
  private List<Stall> findLasting() {
    long now = ticker.nanos();
    List<Stall> lasting = new ArrayList<>();
    for (TableSpec table : controlPlane.global().sqlTables().inLoads()) {
      table
          .load()
          .open()
          .filter(open -> !table.isHidden())
          .map(open -> Duration.ofNanos(now - begunNanos.getOrDefault(open.hiddenId(), now)))
          .filter(age -> age.compareTo(Stalls.PATIENCE) >= 0)
          .ifPresent(age -> lasting.add(describe(table.visibleName(), age)));
    }
    return lasting;
  }

  private static Stall describe(TableName table, Duration age) {
    return new Stall(
        table.toString(),
        "a load, TRUNCATE or rewrite keeps the writers of " + table + " waiting",
        age,
        "wait for its end, or stop its client; it is then rolled back within a minute",
        /* isFailure= */ false);
  }

  private void rollBack(GlobalDirectoryState state, Open open, String cause) {
    LOG.warn("the load of {} is being rolled back, because {}", open.table(), cause);
    OldTable old = new OldTable(ClosedTables.get(state.tables(), open.table()).id(), open.table());
    LoadCommand command = new LoadCommand(Step.ROLL_BACK, open.id(), List.of(old));
    attempt("the rollback of the load of " + open.table(), () -> done(command));
  }
}
