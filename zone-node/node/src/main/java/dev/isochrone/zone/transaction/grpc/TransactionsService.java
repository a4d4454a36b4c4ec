package dev.isochrone.zone.transaction.grpc;

import dev.isochrone.api.v1.ListTransactionsAnswer;
import dev.isochrone.api.v1.ListTransactionsRequest;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.api.v1.TransactionsGrpc;
import dev.isochrone.model.access.Action;
import dev.isochrone.server.LoopTurns;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.TransactionStatus;
import dev.isochrone.wire.TransactionWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permission;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import dev.isochrone.zone.transaction.Transactions;
import dev.isochrone.zone.transaction.protocol.OpenTransaction;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** {@code isochrone.v1.Transactions}: runs and lists transactions for clients. */
public final class TransactionsService extends TransactionsGrpc.TransactionsImplBase
    implements NodeFeature {
  private final NodeParts node;
  private final Gateway gateway;
  private final Transactions transactions;
  private final DefinedStatements defined;
  private final RowViews views;
  private final LoopTurns turns;
  private final Set<StatementStream> streams = ConcurrentHashMap.newKeySet();

  public TransactionsService(
      NodeParts node, Gateway gateway, Transactions transactions, DefinedStatements defined) {
    this.defined = defined;
    this.views = new RowViews(node.directory(), node::formatLevel);
    this.node = node;
    this.gateway = gateway;
    this.transactions = transactions;
    this.turns = new LoopTurns(node.replicaContext().responseBatch()::run);
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.put(TransactionsGrpc.getRunMethod(), new Permission.EachOperation());
    permissions.needs(TransactionsGrpc.getListMethod(), Demand.toInspect(Action.MONITOR));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(this);
  }

  @Override
  public StreamObserver<TransactionRequest> run(StreamObserver<TransactionAnswer> answers) {
    Caller caller = Objects.requireNonNull(AccessInterceptor.CALLER.get());
    StatementStream stream =
        new StatementStream(
            new StatementRunner(node, gateway, transactions.coordinator(), defined, views, caller),
            turns,
            (ServerCallStreamObserver<TransactionAnswer>) answers,
            streams::remove);
    streams.add(stream);
    stream.proceed();
    return stream;
  }

  @Override
  public void list(ListTransactionsRequest request, StreamObserver<ListTransactionsAnswer> answer) {
    answer.onNext(
        TransactionWire.toProto(
            transactions.list().stream().map(TransactionsService::status).toList()));
    answer.onCompleted();
  }

  private static TransactionStatus status(OpenTransaction open) {
    String state = open.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return new TransactionStatus(
        open.id().toString(),
        open.age(),
        open.partition().isEmpty() ? state : state + " in partition " + open.partition().getAsInt(),
        open.state() == OpenTransaction.State.IN_DOUBT,
        open.reason());
  }

  @Override
  public void closeStreams() {
    streams.forEach(StatementStream::close);
  }
}
