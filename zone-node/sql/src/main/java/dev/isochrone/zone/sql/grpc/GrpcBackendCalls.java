package dev.isochrone.zone.sql.grpc;

import static dev.isochrone.server.FutureOutcomes.done;

import dev.isochrone.api.internal.v1.ListBackendsRequest;
import dev.isochrone.api.internal.v1.ListStatementsRequest;
import dev.isochrone.api.internal.v1.SignalBackendAnswer;
import dev.isochrone.api.internal.v1.SignalBackendRequest;
import dev.isochrone.api.internal.v1.SqlSessionsGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.ObservedStatement;
import dev.isochrone.sql.activity.Signal;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.sql.BackendCalls;
import dev.isochrone.zone.sql.NodeBackends;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Both ends of the calls by which nodes list and signal each other's <b>backends</b>, which is
 * PostgreSQL's word for the sessions and transactions in {@code pg_stat_activity}. A signal cancels
 * a statement or terminates a session. A call to this node itself uses no network.
 */
record GrpcBackendCalls(Channels channels, NodeBackends own) implements BackendCalls {
  private static final Duration CALL_MAX = Duration.ofSeconds(2);

  @Override
  public CompletableFuture<Outcome<List<Backend>>> list(NodeEntry node, OptionalInt pid) {
    if (node.id().equals(own.node())) {
      return done(own.list(pid));
    }
    ListBackendsRequest.Builder request = ListBackendsRequest.newBuilder();
    pid.ifPresent(request::setPid);
    return ask(node, request);
  }

  @Override
  public CompletableFuture<Outcome<List<Backend>>> listIn(NodeEntry node, int database) {
    ListBackendsRequest.Builder request = ListBackendsRequest.newBuilder().setDatabase(database);
    return node.id().equals(own.node()) ? onList(request.build()) : ask(node, request);
  }

  private CompletableFuture<Outcome<List<Backend>>> ask(
      NodeEntry node, ListBackendsRequest.Builder request) {
    return clientOf(node)
        .callAny(SqlSessionsGrpc.getListBackendsMethod(), request.build())
        .thenApply(outcome ->
            outcome.fold(answer -> BackendMessages.read(node.id(), answer), Outcome::refused));
  }

  @Override
  public CompletableFuture<Outcome<Boolean>> signal(
      NodeEntry node, Backend session, Signal signal) {
    SignalBackendRequest request =
        SignalBackendRequest.newBuilder()
            .setPid(session.pid())
            .setStart(session.start().toEpochMilli())
            .setTerminates(signal == Signal.TERMINATE)
            .build();
    return node.id().equals(own.node())
        ? onSignal(request)
        : clientOf(node)
            .callLeader(SqlSessionsGrpc.getSignalBackendMethod(), request)
            .thenApply(outcome -> outcome.map(SignalBackendAnswer::getIsFound));
  }

  @Override
  public CompletableFuture<Outcome<List<ObservedStatement>>> listStatements(
      NodeEntry node, int database) {
    ListStatementsRequest request =
        ListStatementsRequest.newBuilder().setDatabase(database).build();
    return node.id().equals(own.node())
        ? onListStatements(request)
        : clientOf(node)
            .callAny(SqlSessionsGrpc.getListStatementsMethod(), request)
            .thenApply(outcome -> outcome.map(ObservedMessages::read));
  }

  void serve(Services servers) {
    servers.add(SqlSessionsGrpc.getListBackendsMethod(), this::onList, BackendMessages::toAnswer);
    servers.add(
        SqlSessionsGrpc.getListStatementsMethod(),
        this::onListStatements,
        ObservedMessages::toAnswer);
    servers.add(
        SqlSessionsGrpc.getSignalBackendMethod(),
        this::onSignal,
        isFound -> SignalBackendAnswer.newBuilder().setIsFound(isFound).build());
  }

  /**
   * Lists the sessions in a database, or the session with a pid. If the request names neither, it
   * lists only the backends that hold or await a lock.
   */
  private CompletableFuture<Outcome<List<Backend>>> onList(ListBackendsRequest request) {
    if (request.hasDatabase()) {
      return done(own.activity().describeIn(request.getDatabase(), own.node().name()));
    }
    return done(
        request.hasPid()
            ? own.list(OptionalInt.of(request.getPid()))
            : own.list(OptionalInt.empty()).stream()
                .filter(backend -> !backend.locks().equals(LockState.NONE))
                .toList());
  }

  private CompletableFuture<Outcome<List<ObservedStatement>>> onListStatements(
      ListStatementsRequest request) {
    return done(own.activity().observed().list(request.getDatabase()));
  }

  private CompletableFuture<Outcome<Boolean>> onSignal(SignalBackendRequest request) {
    Signal signal = request.getTerminates() ? Signal.TERMINATE : Signal.CANCEL;
    return done(
        own.activity().signal(request.getPid(), Instant.ofEpochMilli(request.getStart()), signal));
  }

  /**
   * A client for one node. Despite its name, {@code ControllerClient} works with any server's
   * address. With a single address, both {@code callAny} and {@code callLeader} call that node.
   */
  private ControllerClient clientOf(NodeEntry node) {
    return new ControllerClient(channels, List.of(Address.of(node.internal())), CALL_MAX);
  }
}
