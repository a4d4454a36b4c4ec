package dev.isochrone.zone.transaction.grpc;

import dev.isochrone.api.internal.v1.CutRequest;
import dev.isochrone.api.internal.v1.DeparturesGrpc;
import dev.isochrone.api.internal.v1.ParticipantCall;
import dev.isochrone.api.internal.v1.ParticipantReply;
import dev.isochrone.api.internal.v1.ParticipantsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Cut;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.failover.CutAnswer;
import dev.isochrone.wire.failover.CutWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.CallDeadlines;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.transaction.TransactionMeters;
import dev.isochrone.zone.transaction.Transactions;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Reply;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ServerCalls;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Plugs transactions into a node. It creates the node's {@code Transactions}, and serves two kinds
 * of calls from other servers. Coordinators call this node's partitions as participants ({@code
 * isochrone.internal.v1.Participants}), in single calls or on a stream. After a failover, the
 * controllers ask this node's partitions about the cut, if this region is an heir.
 */
public final class TransactionsFeature implements NodeFeature {
  private final NodeParts node;
  private final GrpcEnvironment environment;
  private final Transactions transactions;
  private final CallStreams streams;

  /** Counts the calls of coordinators that have not come on a stream. */
  private final LongAdder singleCalls = new LongAdder();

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
            node.config().memory().transactionBytes());
    this.streams =
        new CallStreams(this::serve, node.replicaContext().responseBatch(), node.ticker());
    node.stalls().addSource(transactions::findBlockers);
  }

  public Transactions transactions() {
    return transactions;
  }

  @Override
  public void bind(MeterRegistry registry) {
    TransactionMeters.bind(registry, transactions);
    FunctionCounter.builder(
            "isochrone_transactions_messages",
            this,
            own -> own.streams.messages() + own.singleCalls.sum())
        .description("Messages in which the transactions of other nodes have called this one")
        .register(registry);
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(
        ParticipantsGrpc.getCallMethod(),
        request -> {
          singleCalls.increment();
          return serve(request, CallDeadlines.of(node.ticker()));
        },
        reply ->
            ParticipantReply.newBuilder()
                .setReply(ProtoBytes.toProto(CallCodec.encode(reply)))
                .build());
    servers.add(
        ServerMethodDefinition.create(
            ParticipantsGrpc.getConverseMethod(),
            ServerCalls.asyncBidiStreamingCall(streams::open)));
    servers.add(DeparturesGrpc.getCutMethod(), this::cut, CutWire::toProto);
  }

  private CompletableFuture<Outcome<CutAnswer>> cut(CutRequest request) throws RefusedException {
    requireOwnRegion(request.getClusterId(), request.getOrigin());
    Cut cut = FieldPath.of("cut").construct(() -> CutWire.read(request.getCut()));
    return transactions.serve(request.getPartition(), cut, request.getHomeVersion());
  }

  private void requireOwnRegion(String cluster, int origin) throws RefusedException {
    if (!cluster.equals(node.cluster().toString()) || origin != node.region().origin().number()) {
      throw Refusal.of(
              RefusalCode.WRONG_CLUSTER,
              "this node is in %s of cluster %s".formatted(node.region().region(), node.cluster()))
          .asException();
    }
  }

  private CompletableFuture<Outcome<Reply>> serve(ParticipantCall request, TimeLimit deadline)
      throws RefusedException {
    requireOwnRegion(request.getClusterId(), request.getOrigin());
    try {
      Call call = CallCodec.decodeCall(ProtoBytes.fromProto(request.getCall()));
      return transactions.serve(request.getPartition(), call, deadline);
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

  @Override
  public void closeStreams() {
    streams.close();
  }
}
