package dev.isochrone.region.votes.grpc;

import dev.isochrone.api.internal.v1.ChangeAnswer;
import dev.isochrone.api.internal.v1.ConfirmVersionRequest;
import dev.isochrone.api.internal.v1.DescribeSeatsRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.MirrorAnswer;
import dev.isochrone.api.internal.v1.MirrorRequest;
import dev.isochrone.api.internal.v1.RegisterControllerRequest;
import dev.isochrone.api.internal.v1.VotersGrpc;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.grpc.DirectoriesWire;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.TableSetWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Calls the other controllers of the cluster. Thread-safe; never blocks.
 *
 * @param controllers the controllers to call; for {@link #submit} those that vote in the global
 *     directory
 */
public record ControllerPeerClient(ControllerClient controllers) {
  private static final GlobalStateCodec STATES = new GlobalStateCodec();

  /** Applies the command through the leader and returns the global directory's new version. */
  public CompletableFuture<Outcome<Long>> submit(GlobalDirectoryCommand command) {
    return controllers
        .callLeader(DirectoriesGrpc.getSubmitMethod(), DirectoriesWire.toSubmitRequest(command))
        .thenApply(outcome -> outcome.map(ChangeAnswer::getGlobalVersion));
  }

  /**
   * Fetches the global directory from one controller; empty if its version is the known one.
   *
   * <p>The request has checksums of the known tables and of the known <b>annex</b>: the moved
   * homes, the access policy and the subjects, which are large and seldom change. So the answer may
   * have only a delta of the tables, and no annex. The rest is then taken from {@code known}.
   */
  public CompletableFuture<Outcome<Optional<GlobalDirectoryState>>> mirror(
      GlobalDirectoryState known) {
    return mirror(known, Duration.ZERO);
  }

  /**
   * Like {@code mirror(GlobalDirectoryState)}, but the controller waits up to this long for a newer
   * version.
   */
  public CompletableFuture<Outcome<Optional<GlobalDirectoryState>>> mirror(
      GlobalDirectoryState known, Duration wait) {
    MirrorRequest request =
        MirrorRequest.newBuilder()
            .setKnownVersion(known.version())
            .setKnownTables(TableSetWire.checksum(known.tableSet()))
            .setKnownAnnex(DirectoriesWire.checksumOfAnnex(known))
            .setWaitMillis(Math.toIntExact(wait.toMillis()))
            .build();
    return controllers
        .callAny(DirectoriesGrpc.getMirrorMethod(), request)
        .thenApply(outcome -> outcome.flatMap(answer -> decode(known, answer)));
  }

  /**
   * Asks the leader of the global directory whether that has reached this version. Refused with
   * {@code DIRECTORY_REVERTED} if not.
   */
  public CompletableFuture<Outcome<Boolean>> confirm(ClusterId cluster, DirectoryVersion version) {
    return controllers
        .callLeader(
            DirectoriesGrpc.getConfirmVersionMethod(),
            ConfirmVersionRequest.newBuilder()
                .setClusterId(cluster.hex())
                .setKnownGlobal(version.version())
                .setKnownTable(version.lastTableId())
                .build())
        .thenApply(outcome -> outcome.map(answer -> true));
  }

  /**
   * Asks a controller to bind this controller's id to its data directory, so that a later loss of
   * that disk is noticed. Returns whether the asked controller belongs to a cluster.
   */
  public CompletableFuture<Outcome<Boolean>> register(
      String clusterName, GlobalDirectoryCommand.BindController self) {
    return controllers
        .callAny(
            DirectoriesGrpc.getRegisterControllerMethod(),
            RegisterControllerRequest.newBuilder()
                .setClusterName(clusterName)
                .setController(self.controller().name())
                .setInstanceId(self.instance().hex())
                .build())
        .thenApply(outcome -> outcome.map(answer -> !answer.getClusterId().isEmpty()));
  }

  /**
   * Asks a controller for its <b>seats</b>: its places in the Raft groups of the global directory
   * and of its region's directory.
   */
  public CompletableFuture<Outcome<ControllerReport>> describeSeats() {
    return controllers
        .callAny(VotersGrpc.getDescribeSeatsMethod(), DescribeSeatsRequest.getDefaultInstance())
        .thenApply(outcome ->
            outcome.flatMap(answer -> FieldPath.toOutcome(() -> VotersWire.read(answer))));
  }

  /** Sends an operator's order to the controller that restores the directory. */
  public CompletableFuture<Outcome<RestoreReport>> restore(RestoreOrder order) {
    return controllers
        .callLeader(VotersGrpc.getRestoreDirectoryMethod(), VotersWire.toProto(order))
        .thenApply(outcome ->
            outcome.flatMap(answer -> FieldPath.toOutcome(() -> VotersWire.read(answer))));
  }

  private static Outcome<Optional<GlobalDirectoryState>> decode(
      GlobalDirectoryState known, MirrorAnswer answer) {
    if (answer.getState().isEmpty()) {
      return Outcome.done(Optional.empty());
    }
    try {
      GlobalDirectoryState sent = STATES.decode(ProtoBytes.fromProto(answer.getState()));
      GlobalDirectoryState state = answer.getSameAnnex() ? sent.withAnnexOf(known) : sent;
      return Outcome.done(
          Optional.of(
              answer.hasTables()
                  ? state.with(TableSetWire.apply(known.tableSet(), answer.getTables()))
                  : state));
    } catch (FormatException | RefusedException e) {
      return Outcome.refused(Refusal.of(RefusalCode.NEWER_FORMAT, String.valueOf(e.getMessage())));
    }
  }
}
