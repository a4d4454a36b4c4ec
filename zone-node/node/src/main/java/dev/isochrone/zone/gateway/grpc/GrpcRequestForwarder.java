package dev.isochrone.zone.gateway.grpc;

import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.OperationWire;
import dev.isochrone.wire.SharedHeader;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.cluster.ForwardingGatewayWire;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.LeaderCall;
import dev.isochrone.wire.grpc.OperationClient;
import dev.isochrone.wire.grpc.OperationClients;
import dev.isochrone.zone.budget.Allowance;
import dev.isochrone.zone.health.clocks.RegionWatch;
import dev.isochrone.zone.routing.RequestForwarder;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Forwards requests to the leaders of other partitions over {@code
 * isochrone.internal.v1.Forwarding}. Thread-safe; never blocks.
 */
public final class GrpcRequestForwarder implements RequestForwarder {
  private static final Refusal LEADER_CHANGED =
      Refusal.later(
          RefusalCode.NO_LEADER,
          "the partition's leader has just changed; send the request again",
          Duration.ofMillis(50));

  private final NodeId self;
  private final Allowance writes;
  private final OperationClients<ForwardedOperations> clients;
  private final PartitionLeaders leaders;

  /**
   * Creates the forwarder of this node's gateway.
   *
   * @param directory returns the current directory; called for each request
   * @param writeBytesMax of the writes that wait for their answers
   */
  public GrpcRequestForwarder(
      Supplier<Directory> directory,
      ForwardingGateway gateway,
      Channels channels,
      RegionWatch regions,
      long writeBytesMax) {
    this.self = gateway.node();
    this.writes = new Allowance(writeBytesMax, "too many writes wait for other nodes");
    this.leaders = new PartitionLeaders(directory, self, regions);
    this.clients =
        OperationClients.forInternalPorts(channels, ForwardingGatewayWire.toProto(gateway));
  }

  @Override
  public CompletableFuture<Outcome<WriteAnswer>> write(
      Target target, WriteRequest request, TimeLimit deadline) {
    RequestId id = request.header().id();
    return OperationWire.toForwarded(request)
        .fold(
            write ->
                writes.run(
                    write.build().getSerializedSize()
                        + (long) Allowance.ROW_BYTES * request.rows().size(),
                    () ->
                        callLeader(
                            target,
                            deadline,
                            (client, onOutcome) ->
                                client.send(
                                    write.clone(), deadline, new WriteReply(onOutcome, id)))),
            refusal -> CompletableFuture.completedFuture(Outcome.refused(refusal)));
  }

  @Override
  public CompletableFuture<Outcome<ReadAnswer>> read(
      Target target, ReadRequest request, TimeLimit deadline) {
    RequestId id = request.header().id();
    return callLeader(
        target,
        deadline,
        (client, onOutcome) ->
            client.send(
                OperationWire.toForwarded(request), deadline, new ReadReply(onOutcome, id)));
  }

  private <T> CompletableFuture<Outcome<T>> callLeader(
      Target target,
      TimeLimit deadline,
      LeaderCall.Attempt<OperationClient<ForwardedOperations>, T> attempt) {
    return leaders
        .<T>call(
            target,
            deadline,
            (node, onOutcome) -> attempt.send(clients.to(node.internal()), onOutcome))
        .thenApply(outcome -> namesSelf(outcome) ? Outcome.refused(LEADER_CHANGED) : outcome);
  }

  /**
   * Whether the other replicas name this node as the leader, which they do if it was elected while
   * the request was under way. The caller must not be redirected to the node that it has asked.
   */
  private boolean namesSelf(Outcome<?> outcome) {
    return outcome instanceof Outcome.Refused<?>(Refusal refusal)
        && refusal.code() == RefusalCode.NOT_LEADER
        && refusal.endpoint().map(Endpoint::node).filter(self::equals).isPresent();
  }

  private record WriteReply(Consumer<Outcome<WriteAnswer>> answer, RequestId requestId)
      implements OperationClient.Reply {
    @Override
    public void onAnswer(OperationAnswer operation, SharedHeader shared) {
      Outcome<WriteAnswer> read = OperationWire.writeAnswer(operation, shared, requestId);
      // The result is a refusal although the leader sent none, so its answer could not be parsed.
      // The write was applied, but its result is unknown.
      boolean unreadable = read instanceof Outcome.Refused<WriteAnswer> && !operation.hasRefused();
      answer.accept(
          unreadable
              ? Outcome.refused(
                  Refusal.of(
                      RefusalCode.OUTCOME_UNKNOWN,
                      "the leader sent an invalid answer; read the row to see whether the write was"
                          + " applied"))
              : read);
    }

    @Override
    public void onFailure(StatusRuntimeException failure, SendState sendState) {
      answer.accept(Outcome.refused(GrpcRefusals.ofWrite(failure, sendState)));
    }
  }

  private record ReadReply(Consumer<Outcome<ReadAnswer>> answer, RequestId requestId)
      implements OperationClient.Reply {
    @Override
    public void onAnswer(OperationAnswer operation, SharedHeader shared) {
      Outcome<ReadAnswer> read = OperationWire.readAnswer(operation, shared, requestId);
      // If the answer could not be parsed, the parser's refusal names a field of the answer.
      // Replace it, because it would look like an error in the request.
      answer.accept(
          read instanceof Outcome.Refused<ReadAnswer> && !operation.hasRefused()
              ? Outcome.refused(
                  Refusal.later(
                      RefusalCode.HOME_UNREACHABLE,
                      "the leader sent an invalid answer",
                      Duration.ofMillis(500)))
              : read);
    }

    @Override
    public void onFailure(StatusRuntimeException failure, SendState sendState) {
      answer.accept(Outcome.refused(GrpcRefusals.ofRead(failure)));
    }
  }
}
