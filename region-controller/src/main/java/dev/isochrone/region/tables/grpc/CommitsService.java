package dev.isochrone.region.tables.grpc;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;

import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.ReserveTableIdsAnswer;
import dev.isochrone.api.internal.v1.ReserveTableIdsRequest;
import dev.isochrone.api.internal.v1.StepCommitAnswer;
import dev.isochrone.api.internal.v1.StepCommitRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.CommitChanges;
import dev.isochrone.region.tables.CommitCommand;
import dev.isochrone.region.tables.CommitDriver;
import dev.isochrone.region.tables.ReserveTableIds;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.TableWire;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The controller's end of the calls of {@code isochrone.internal.v1.Definitions} for staged
 * commits. A node drives its commit by one call for each step. The service turns the step into a
 * command for the directory, and answers with the commit's phase. Most steps begin a fence, which
 * must end before the next step. A call without a step only asks for the phase, or takes over a
 * decided commit whose node is silent.
 */
public record CommitsService(
    ControlPlane controlPlane, CommitDriver driver, DefinitionsService definitions) {

  public void serve(Services services) {
    services.add(
        DefinitionsGrpc.getStepCommitMethod(), this::step, StepCommitAnswer.Builder::build);
    services.add(
        DefinitionsGrpc.getReserveTableIdsMethod(),
        this::reserve,
        first ->
            ReserveTableIdsAnswer.newBuilder()
                .setFirst(first)
                .setCount(ReserveTableIds.COUNT)
                .build());
  }

  /**
   * Reserves a block of numbers that SQL gives to new tables as their <b>first ids</b>, the ids
   * that stay when a load or rewrite replaces a table. Returns the lowest number.
   */
  private CompletableFuture<Outcome<Integer>> reserve(ReserveTableIdsRequest request)
      throws RefusedException {
    ReserveTableIds command = new ReserveTableIds(request.getRequest());
    return then(
        controlPlane.change(ClusterIds.read(request.getClusterId()), command),
        state -> done(command.findFirst(state).orElseThrow()));
  }

  private CompletableFuture<Outcome<StepCommitAnswer.Builder>> step(StepCommitRequest request)
      throws RefusedException {
    ClusterId cluster = ClusterIds.read(request.getClusterId());
    Optional<CommitCommand> command = read(request);
    return command.isPresent()
        ? then(controlPlane.change(cluster, command.get()), state -> answer(state, request))
        : controlPlane.withConfirmed(cluster, state -> answer(state, request));
  }

  /**
   * Notes that a node still works on the commit, and answers with its phase. If the caller asks for
   * it, and the commit has a fence (0 means none), the answer also has the time at which that fence
   * has ended, or else what it waits for.
   *
   * <p>A request to take over is granted only if the commit is decided, and its node has not called
   * for a while. Of several nodes that ask, only one gets the commit.
   */
  private CompletableFuture<Outcome<StepCommitAnswer.Builder>> answer(
      GlobalDirectoryState state, StepCommitRequest request) {
    String id = request.getCommit();
    if (request.getTakeOver() && !driver.takeOver(state, id)) {
      return refused(Refusal.of(RefusalCode.LOCKED, "the commit needs no other node"));
    }
    driver.renew(id);
    StepCommitAnswer.Builder answer =
        StepCommitAnswer.newBuilder()
            .setPhase(
                StepCommitAnswer.Phase.valueOf("PHASE_" + new CommitChanges(state, id).phase()))
            .setVersions(DefinitionsService.versions(state));
    state.commits().find(id).ifPresent(open -> answer.setStep(open.step()).setFence(open.fence()));
    if (answer.getFence() == 0 || !request.getChecksFence()) {
      return done(answer);
    }
    return driver
        .checkFence(state, id, Set.copyOf(request.getProbedList()))
        .thenApply(time ->
            Outcome.done(
                time.fold(
                    at -> answer.setFencedAtHlc(at.packed()),
                    why -> answer.setWaitsFor(why.message()))));
  }

  private Optional<CommitCommand> read(StepCommitRequest request) throws RefusedException {
    return switch (request.getActionCase()) {
      case STAGE -> Optional.of(stage(request));
      case INHERIT -> Optional.of(inherit(request));
      case DECIDE ->
          Optional.of(
              new CommitCommand.Decide(request.getFence(), definitions.read(request.getDecide())));
      case SEAL ->
          Optional.of(
              new CommitCommand.Seal(
                  request.getCommit(),
                  request.getAfter(),
                  FieldPath.of("seal").hlc(request.getSeal())));
      case PUBLISH ->
          Optional.of(
              new CommitCommand.Publish(
                  request.getFence(), definitions.read(request.getPublish())));
      case ROLL_BACK -> Optional.of(new CommitCommand.RollBack(request.getCommit()));
      case TAKE_OVER, ACTION_NOT_SET -> Optional.empty();
    };
  }

  private static CommitCommand inherit(StepCommitRequest request) throws RefusedException {
    SortedMap<Bytes, Bytes> tokens = new TreeMap<>();
    for (StepCommitRequest.Inherit.Move move : request.getInherit().getMoveList()) {
      tokens.put(
          ProtoBytes.fromProto(move.getOldToken()), ProtoBytes.fromProto(move.getNewToken()));
    }
    int hiddenId = request.getInherit().getHiddenId();
    return FieldPath.of("inherit")
        .construct(() -> new CommitCommand.Inherit(request.getCommit(), hiddenId, tokens));
  }

  private static CommitCommand stage(StepCommitRequest request) throws RefusedException {
    StepCommitRequest.Stage stage = request.getStage();
    List<CommitCommand.Hidden> hidden =
        FieldPath.of("hidden").list(stage.getHiddenList(), CommitsService::hidden);
    return FieldPath.of("stage")
        .construct(() ->
            new CommitCommand.Stage(
                request.getCommit(),
                request.getAfter(),
                stage.getStep(),
                stage.getClosedList(),
                stage.getReopenedList(),
                hidden));
  }

  private static CommitCommand.Hidden hidden(StepCommitRequest.Stage.Hidden hidden, FieldPath path)
      throws RefusedException {
    TableSpec table = TableWire.fromProto(hidden.getTable()).orThrow();
    LoadState.Role role =
        path.enumConstant(LoadState.Role.values(), LoadState.Role::number, hidden.getRoleValue());
    return path.construct(
        () -> new CommitCommand.Hidden(table, role, ProtoBytes.fromProto(hidden.getLockHolder())));
  }
}
