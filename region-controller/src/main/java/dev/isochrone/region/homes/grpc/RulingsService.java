package dev.isochrone.region.homes.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.ProposeRulingRequest;
import dev.isochrone.api.internal.v1.RulingAnswer;
import dev.isochrone.api.internal.v1.RulingsGrpc;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.homes.RulingCommand;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service {@code isochrone.internal.v1.Rulings}. A <b>ruling</b> is the outcome, commit or
 * abort, that the global directory gives a transaction in doubt. The first proposal for a
 * transaction becomes its ruling, and the answer has that ruling, whatever was proposed. {@code
 * Drop} lets the directory forget one.
 *
 * <p>Each answer also has {@code drops}, the number of rulings that were ever dropped. A proposal
 * repeats that number, and a home version. It is not recorded if a ruling was dropped or the
 * directory was restored since, because the directory may then have forgotten another ruling for
 * the same transaction. On the wire, the commit time MIN stands for an abort.
 */
public record RulingsService(ControlPlane controlPlane) {
  private static final Logger LOG = LoggerFactory.getLogger(RulingsService.class);

  /** Adds the methods to the port for servers. */
  public void serve(Services services) {
    services.add(RulingsGrpc.getProposeMethod(), this::propose, RulingsService::toProto);
    services.add(
        RulingsGrpc.getDropMethod(),
        request ->
            change(request.getClusterId(), new RulingCommand.Drop(idOf(request.getTransaction()))),
        RulingsService::toProto);
  }

  private CompletableFuture<Outcome<Ruling.Answer>> propose(ProposeRulingRequest request)
      throws RefusedException {
    Ruling ruling = new Ruling(FieldPath.of("committed_hlc").hlc(request.getCommittedHlc()));
    TransactionId id = idOf(request.getTransaction());
    return change(
            request.getClusterId(),
            new RulingCommand.Propose(
                new Ruling.Proposal(id, ruling, request.getDrops(), request.getHomeVersion())))
        .thenApply(outcome -> log(id, outcome));
  }

  private static Outcome<Ruling.Answer> log(TransactionId id, Outcome<Ruling.Answer> outcome) {
    outcome
        .toOptional()
        .flatMap(Ruling.Answer::ruling)
        .ifPresent(ruling ->
            LOG.info(
                "transaction {} was in doubt, and is {}",
                id,
                ruling.isCommit() ? "committed" : "aborted"));
    return outcome;
  }

  private CompletableFuture<Outcome<Ruling.Answer>> change(String cluster, RulingCommand command)
      throws RefusedException {
    return controlPlane
        .change(ClusterIds.read(cluster), command)
        .thenApply(outcome -> outcome.map(state -> state.rulings().find(command.id())));
  }

  private static TransactionId idOf(ByteString bytes) throws RefusedException {
    try {
      return TransactionId.read(new ByteReader(ProtoBytes.fromProto(bytes)));
    } catch (FormatException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "transaction: " + e.problem()).asException();
    }
  }

  private static RulingAnswer toProto(Ruling.Answer answer) {
    return RulingAnswer.newBuilder()
        .setIsRecorded(answer.ruling().isPresent())
        .setCommittedHlc(answer.ruling().orElse(Ruling.ABORT).time().packed())
        .setDrops(answer.drops())
        .build();
  }
}
