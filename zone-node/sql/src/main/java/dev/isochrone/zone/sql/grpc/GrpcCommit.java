package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.ChangeTablesRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.StepCommitAnswer;
import dev.isochrone.api.internal.v1.StepCommitAnswer.Phase;
import dev.isochrone.api.internal.v1.StepCommitRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.zone.sql.DirectoryChanges;
import dev.isochrone.zone.sql.DirectoryChanges.Hidden;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Takes a staged commit through its steps at the controllers. A timer renews the commit meanwhile,
 * because the controllers roll back a silent one.
 *
 * <p>The caller first closes tables and creates hidden ones, each with the step "stage", and fills
 * the hidden tables. A hidden table becomes a new table, replaces a closed table, or is a patch of
 * one. Then {@code commit} takes the other steps.
 *
 * <pre>
 *   step      effect                                                          then the phase is
 *   stage     closes or reopens tables, or creates hidden ones; repeatable
 *   decide    stores the change unseen; from here on the commit can't fail    PATCHING
 *   seal      stops strong reads, once the patches are applied                PATCHED
 *   publish   shows the change, and opens the tables                          PUBLISHED
 * </pre>
 *
 * <p>A commit without patches skips "decide", and its publication decides. After a step, the commit
 * usually waits for a fence. An answer names what the fence still waits for.
 */
final class GrpcCommit implements DirectoryChanges.Commit {

  /** After so many errors, another node gets its turn at the patches. */
  private static final int FAILURES_MAX = 3;

  /** A step with so many moves has less than 1 MiB. */
  private static final int MOVES_MAX = 20_000;

  private static final Refusal ROLLED_BACK =
      Refusal.of(
          RefusalCode.TRANSACTION_CONFLICT,
          "the transaction was rolled back, because the controllers lost touch with its node, or a region was failed over or removed");

  private final DefinitionCalls calls;
  private final Set<GrpcCommit> renewed;
  private final String id;
  private final Waiter waiter;

  /** The tables that the commit has closed or patches, by id, with their names for reports. */
  private final Map<Integer, TableName> closed = new ConcurrentHashMap<>();

  /** What the hidden tables that were created so far are for. */
  private final Set<LoadState.Role> roles = EnumSet.noneOf(LoadState.Role.class);

  /** The regions that have shown by a fence that they can take part. */
  private final Set<Region> probed = new HashSet<>();

  /** The controllers' last answer. */
  private volatile StepCommitAnswer last = StepCommitAnswer.getDefaultInstance();

  /** Why the commit can't go on; the next {@code checkOpen} throws it. The timer may set it too. */
  private volatile Optional<Refusal> failure = Optional.empty();

  /** The number of "stage" steps that were sent. Each carries its number. */
  private int steps;

  /** Whether a patched table stays open to other writers, because stored locks protect its rows. */
  private boolean hasOpenPatches;

  /**
   * Creates a commit, and sends nothing yet.
   *
   * @param renewed the commits that the timer renews. This one is in the set from its first call
   *     until its end
   */
  GrpcCommit(DefinitionCalls calls, Set<GrpcCommit> renewed, String id, Waiter waiter) {
    this.calls = calls;
    this.renewed = renewed;
    this.id = id;
    this.waiter = waiter;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public HlcTimestamp close(List<TableSpec> tables) {
    probe(tables);
    stage(request(), StepCommitRequest.Stage.newBuilder().addAllClosed(ids(tables)));
    tables.forEach(table -> closed.put(table.id(), table.visibleName()));
    awaitFence(request(), calls.regionsWait(), waiter);
    checkOpen();
    return fencedAt();
  }

  /**
   * Before tables are closed, tries a fence that closes nothing, if they need regions that were not
   * probed yet. So a region that is away fails the commit before it blocks any writer.
   */
  private void probe(List<TableSpec> tables) {
    List<Region> regions = calls.otherHolders(ids(tables));
    if (!probed.containsAll(regions)) {
      fenceOpen(ids(tables), TimeLimit.in(DefinitionCalls.PROBE_MAX, waiter.ticker()));
      probed.addAll(regions);
    }
  }

  /** Awaits a fence in the regions of these tables, without closing them. */
  private void fenceOpen(Collection<Integer> tableIds, TimeLimit limit) {
    stage(request().addAllProbed(tableIds), StepCommitRequest.Stage.newBuilder());
    awaitFence(request().addAllProbed(tableIds), limit, waiter);
  }

  @Override
  public void reopen(List<TableSpec> tables) {
    if (steps > 0 && !tables.isEmpty()) {
      stage(request(), StepCommitRequest.Stage.newBuilder().addAllReopened(ids(tables)));
      ids(tables).forEach(closed::remove);
    }
  }

  @Override
  public List<TableSpec> create(List<Hidden> tables) {
    if (tables.isEmpty()) {
      return List.of();
    }
    List<TableSpec> old =
        tables.stream()
            .filter(each -> each.role() != LoadState.Role.NEW)
            .map(Hidden::table)
            .toList();
    probe(old);
    StepCommitRequest.Stage.Builder stage = StepCommitRequest.Stage.newBuilder();
    for (Hidden each : tables) {
      stage
          .addHiddenBuilder()
          .setTable(TableWire.toProto(each.table()))
          .setRoleValue(each.role().number())
          .setLockHolder(ProtoBytes.toProto(each.lockHolder()));
    }
    stage(request(), stage);
    tables.forEach(each -> roles.add(each.role()));
    hasOpenPatches |=
        tables.stream()
            .anyMatch(each -> each.role() == LoadState.Role.PATCH && !each.lockHolder().isEmpty());
    old.forEach(table -> closed.put(table.id(), table.visibleName()));
    List<TableSpec> hidden =
        calls.node().directory().get().sqlTables().inLoads().stream()
            .filter(table -> table.takesBulkRows(id))
            .toList();
    if (hidden.size() < tables.size()) {
      throw SqlErrors.of(ROLLED_BACK);
    }
    // The tables that were just created come last.
    return hidden.subList(hidden.size() - tables.size(), hidden.size());
  }

  @Override
  public void inherit(TableSpec hidden, Map<Bytes, Bytes> tokens) {
    for (List<Map.Entry<Bytes, Bytes>> some : Iterables.partition(tokens.entrySet(), MOVES_MAX)) {
      var inherit = StepCommitRequest.Inherit.newBuilder().setHiddenId(hidden.id());
      for (Map.Entry<Bytes, Bytes> move : some) {
        inherit
            .addMoveBuilder()
            .setOldToken(ProtoBytes.toProto(move.getKey()))
            .setNewToken(ProtoBytes.toProto(move.getValue()));
      }
      prepare(request().setInherit(inherit));
      awaitHere();
    }
  }

  private void stage(StepCommitRequest.Builder request, StepCommitRequest.Stage.Builder stage) {
    checkOpen();
    renewed.add(this);
    prepare(request.setStage(stage.setStep(++steps)));
    awaitHere();
  }

  /** Takes a step that commits nothing, so the transaction can run again if its answer is lost. */
  private void prepare(StepCommitRequest.Builder request) {
    if (send(request) instanceof Outcome.Refused<?> refused) {
      if (refused.refusal().kind() == RefusalKind.UNKNOWN) {
        failure = Optional.of(conflict(refused.refusal()));
      }
      throw SqlErrors.of(failure.orElse(refused.refusal()));
    }
  }

  @Override
  public void checkOpen() {
    SqlErrors.throwIfRefused(failure);
  }

  @Override
  public boolean commit(TableChange change, Runnable applyPatches) {
    checkOpen();
    calls.probe(change, closed.keySet(), waiter);
    boolean hasPatches = roles.contains(LoadState.Role.PATCH);
    // The next step needs a fence that has ended. A commit with hidden tables but no patches seals
    // first, because it publishes next. Any other commit needs an empty "stage" if it has no fence,
    // which the number 0 stands for: a "stage" begins a fence only if it neither reopens nor
    // creates tables.
    if (!hasPatches && !roles.isEmpty()) {
      prepare(seal());
    } else if (last.getFence() == 0) {
      stage(request(), StepCommitRequest.Stage.newBuilder());
    }
    awaitFence(request(), calls.regionsWait(), waiter);
    checkOpen();
    ChangeTablesRequest wanted =
        calls.toProto(id, change, fencedAt().max(calls.node().clock().now()));
    Outcome<StepCommitAnswer> decided =
        send(hasPatches ? request().setDecide(wanted) : request().setPublish(wanted));
    if (calls.onBasis(change.basis(), waiter.uncancellable(), decided)
        instanceof Outcome.Refused<?> refused) {
      // Tables have changed since the state that the change is based on. The caller may try again.
      if (refused.refusal().code() == RefusalCode.CONDITION_FAILED) {
        return false;
      }
      requireDecidedDespite(refused.refusal());
    }
    finish(applyPatches);
    calls.awaitObeyed(change, last.getVersions(), closed.keySet(), waiter.uncancellable());
    return true;
  }

  /**
   * Handles a refused decision: returns if the commit is decided nevertheless, and throws
   * otherwise. An attempt whose answer was lost may still be on its way, so this sends a rollback.
   * A rollback does nothing to a decided commit, so the phase in its answer tells the outcome. If
   * the phase is neither "rolled back" nor one after the decision, for example because the rollback
   * got no answer either, the outcome is unknown.
   */
  private void requireDecidedDespite(Refusal refusal) {
    // Another commit is in the way. This one stays open, and the caller may repeat the step.
    if (refusal.code() == RefusalCode.LOCKED) {
      throw SqlErrors.of(refusal);
    }
    var _ = send(request().setRollBack(true));
    if (last.getPhase() == Phase.PHASE_ROLLED_BACK) {
      throw SqlErrors.of(refusal.kind() == RefusalKind.UNKNOWN ? conflict(refusal) : refusal);
    } else if (!isPatching() && last.getPhase() != Phase.PHASE_PUBLISHED) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.OUTCOME_UNKNOWN,
              "the transaction may have committed: " + refusal.message()));
    }
  }

  /**
   * Finishes a commit that another node has decided and then left silent. Does nothing if the
   * controllers refuse, for example because they still hear from that node.
   */
  void takeOver(Runnable applyPatches) {
    if (send(request().setTakeOver(true)) instanceof Outcome.Done) {
      renewed.add(this);
      finish(applyPatches);
    }
  }

  /** Takes the steps after the decision, or leaves them to another node. */
  private void finish(Runnable applyPatches) {
    try {
      int failures = 0;
      while (isPatching()) {
        awaitFence(request(), calls.regionsWait(), waiter.uncancellable());
        try {
          advance(applyPatches);
        } catch (SqlException e) {
          if (++failures == FAILURES_MAX) {
            throw e;
          }
          // A request without an action only renews the commit. Its answer updates `last`, so that
          // the loop goes on from the present phase.
          var _ = SqlErrors.valueOf(send(request()));
        }
      }
    } catch (SqlException e) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.COMMITTED_NOT_APPLIED,
              "the transaction has committed, but does not show yet; the cluster finishes it: "
                  + e.getMessage()));
    } finally {
      renewed.remove(this);
    }
    if (last.getPhase() != Phase.PHASE_PUBLISHED) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.OUTCOME_UNKNOWN, "the controllers don't know the commit any more"));
    }
  }

  /**
   * Takes the next step after the decision: applies the patches and seals, or publishes. After a
   * failover, the controllers answer either step with PATCHING, so the patches are applied again.
   */
  private void advance(Runnable applyPatches) {
    if (last.getPhase() == Phase.PHASE_PATCHING) {
      awaitHere();
      applyPatches.run();
      if (hasOpenPatches) {
        awaitShipped();
      }
      var _ = SqlErrors.valueOf(send(seal()));
    } else if (last.getPhase() == Phase.PHASE_PATCHED) {
      var dated = ChangeTablesRequest.newBuilder().setRequest(id).setHlc(last.getFencedAtHlc());
      var _ = SqlErrors.valueOf(send(request().setPublish(dated)));
    }
  }

  /**
   * Waits until the other regions have the applied patches, while the tables are still open. The
   * seal's fence waits for the same, but keeps other transactions waiting with it. So the fence of
   * an empty commit does most of that waiting beforehand.
   */
  private void awaitShipped() {
    GrpcCommit empty = new GrpcCommit(calls, renewed, calls.newId(), waiter.uncancellable());
    try {
      empty.fenceOpen(closed.keySet(), calls.regionsWait());
    } catch (SqlException e) {
      // The seal's fence meets the same obstacle, and reports it.
    } finally {
      empty.rollBack();
    }
  }

  /** If the call gets lost, the controllers end the commit for its silence. */
  @Override
  public void rollBack() {
    if (renewed.remove(this) && send(request().setRollBack(true)) instanceof Outcome.Done) {
      var _ =
          waiter
              .uncancellable()
              .await(calls.spread().awaitEverywhere(last.getVersions().getGlobalVersion()));
    }
  }

  /** Keeps the commit open, unless its connection has been idle for too long. Never blocks. */
  void renewOrExpire() {
    StepCommitRequest.Builder request = request().setChecksFence(false);
    if (!isPatching() && idleFor().compareTo(TransactionLimits.AGE_MAX) >= 0) {
      failure = Optional.of(Transaction.TOO_OLD);
      renewed.remove(this);
      request.setRollBack(true);
    }
    var _ =
        calls
            .call(DefinitionsGrpc.getStepCommitMethod(), request.build())
            .thenAccept(answer ->
                answer
                    .toOptional()
                    .filter(its -> its.getPhase() == Phase.PHASE_ROLLED_BACK)
                    .ifPresent(any -> onEnded()));
  }

  Duration idleFor() {
    return waiter.idleFor();
  }

  Stream<TableName> closedNames() {
    return closed.values().stream().distinct();
  }

  /**
   * Returns when the commit's fence has ended, or the commit itself. In the second case the answer
   * has no time of a fence, and {@code failure} is set. It repeats the request while the answer
   * names something that the fence waits for, and throws if that lasts until the limit.
   */
  private void awaitFence(StepCommitRequest.Builder request, TimeLimit limit, Waiter patient) {
    if (!last.getWaitsFor().isEmpty()) {
      last =
          SqlErrors.valueOf(
              patient.repeat(
                  limit,
                  Waiter::isTransient,
                  deadline ->
                      calls
                          .call(DefinitionsGrpc.getStepCommitMethod(), request.build())
                          .thenApply(GrpcCommit::unlessWaiting)));
    }
    if (!last.hasFencedAtHlc()) {
      onEnded();
    }
  }

  private static Outcome<StepCommitAnswer> unlessWaiting(Outcome<StepCommitAnswer> answer) {
    String obstacle = answer.fold(StepCommitAnswer::getWaitsFor, Refusal::message);
    return obstacle.isEmpty()
        ? answer
        : Outcome.refused(Refusal.of(RefusalCode.REGION_BUSY, obstacle));
  }

  /** Waits until this node's copy of the directory has the result of the last step. */
  private void awaitHere() {
    long version = last.getVersions().getGlobalVersion();
    SqlErrors.throwIfRefused(
        waiter
            .uncancellable()
            .await(calls.spread().awaitHere(() -> calls.spread().version() >= version)));
  }

  private Outcome<StepCommitAnswer> send(StepCommitRequest.Builder request) {
    Outcome<StepCommitAnswer> outcome =
        calls.insist(
            DefinitionsGrpc.getStepCommitMethod(), request.build(), waiter.uncancellable());
    outcome.toOptional().ifPresent(answer -> last = answer);
    return outcome;
  }

  /**
   * A request without an action, which by itself renews the commit and asks whether its fence has
   * ended. It names the step and the fence of the last answer, on which an action builds.
   */
  private StepCommitRequest.Builder request() {
    return StepCommitRequest.newBuilder()
        .setClusterId(calls.node().cluster().hex())
        .setCommit(id)
        .setAfter(last.getStep())
        .setFence(last.getFence())
        .setChecksFence(true);
  }

  private StepCommitRequest.Builder seal() {
    return request().setSeal(calls.node().clock().now().packed());
  }

  private void onEnded() {
    if (failure.isEmpty()) {
      failure = Optional.of(ROLLED_BACK);
    }
  }

  private boolean isPatching() {
    return last.getPhase() == Phase.PHASE_PATCHING || last.getPhase() == Phase.PHASE_PATCHED;
  }

  private HlcTimestamp fencedAt() {
    return new HlcTimestamp(last.getFencedAtHlc());
  }

  private static Refusal conflict(Refusal cause) {
    return Refusal.of(RefusalCode.TRANSACTION_CONFLICT, cause.message());
  }

  private static List<Integer> ids(List<TableSpec> tables) {
    return Lists.transform(tables, TableSpec::id);
  }
}
