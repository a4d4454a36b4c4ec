package dev.isochrone.zone.transaction.grpc;

import dev.isochrone.api.internal.v1.ParticipantCall;
import dev.isochrone.api.internal.v1.ParticipantReply;
import dev.isochrone.api.internal.v1.ParticipantsGrpc;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.Services;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.CallDeadlines;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.transaction.Call;
import dev.isochrone.zone.transaction.CallCodec;
import dev.isochrone.zone.transaction.Reply;
import dev.isochrone.zone.transaction.Transactions;
import java.util.concurrent.CompletableFuture;

/** Runs the transactions of a node, and serves {@code isochrone.internal.v1.Participants}. */
public final class TransactionsFeature implements NodeFeature {
  private final NodeParts node;
  private final GrpcEnvironment environment;
  private final Transactions transactions;

  public TransactionsFeature(
      NodeParts node, LocalNode localNode, Gateway gateway, LocalReplicas replicas) {
    this.node = node;
    this.environment = new GrpcEnvironment(node);
    this.transactions =
        new Transactions(
            localNode,
            gateway,
            replicas,
            node.clock(),
            environment,
            node.random(),
            node.config().memory().writeBytes());
  }

  public Transactions transactions() {
    return transactions;
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(
        ParticipantsGrpc.getCallMethod(),
        this::serve,
        reply ->
            ParticipantReply.newBuilder()
                .setReply(ProtoBytes.toProto(CallCodec.encode(reply)))
                .build());
  }

  private CompletableFuture<Outcome<Reply>> serve(ParticipantCall request) throws RefusedException {
    if (!request.getClusterId().equals(node.cluster().toString())
        || request.getOrigin() != node.region().origin().number()) {
      throw Refusal.of(
              RefusalCode.WRONG_CLUSTER,
              "this node is in %s of cluster %s".formatted(node.region().region(), node.cluster()))
          .asException();
    }
    try {
      Call call = CallCodec.decodeCall(ProtoBytes.fromProto(request.getCall()));
      return transactions.serve(request.getPartition(), call, CallDeadlines.of(node.ticker()));
    } catch (FormatException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "invalid call: " + e.problem()).asException();
    }
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(NodeTasks.TICK, transactions::tick);
  }

  @Override
  public void closeReaders() {
    environment.close();
  }
}
