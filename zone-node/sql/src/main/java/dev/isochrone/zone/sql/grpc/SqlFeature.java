package dev.isochrone.zone.sql.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.api.internal.v1.CancelStatementAnswer;
import dev.isochrone.api.internal.v1.CancelStatementRequest;
import dev.isochrone.api.internal.v1.LoadGrpc;
import dev.isochrone.api.internal.v1.MoveTenantAnswer;
import dev.isochrone.api.internal.v1.SqlSessionsGrpc;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.CannotListenException;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.sql.access.ClusterRoles;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.pgwire.CancelKey;
import dev.isochrone.sql.pgwire.SqlServer;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.session.Client;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.session.Session;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.SqlLogins;
import dev.isochrone.zone.sql.TenantMoves;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for PostgreSQL's clients, if the configuration has one. It also serves two calls from
 * other servers: to cancel a statement of a session at this node, and to move a tenant to another
 * home.
 */
public final class SqlFeature implements NodeFeature, SqlServer.Node {
  private static final Logger LOG = LoggerFactory.getLogger(SqlFeature.class);
  private static final long CANCEL_SECONDS_MAX = 5;

  private final NodeParts node;
  private final Engine engine;
  private final SqlLogins logins;
  private final IntSupplier pids;
  private final TenantMoves moves;
  private volatile Optional<SqlServer> server = Optional.empty();

  SqlFeature(NodeParts node, AccessControl access, StoreFeature stores) {
    this.node = node;
    this.engine = stores.engine();
    LastResult<Schema, List<Grant>> grants = new LastResult<>(ClusterRoles::grantsIn);
    access.setSqlGrants(() -> grants.apply(engine.schemaOf(stores.nodeStores().tables())));
    this.logins = new SqlLogins(access, stores::storeOf, node.config().usesScram());
    this.pids = CancelKey.pidsOf(node.self().id().name(), node.random().getAsLong());
    this.moves = new TenantMoves(stores.nodeStores(), engine, access, this::nextPid);
  }

  /** Opens a session without a connection to the port. */
  public Session openSession(
      Caller caller, String user, Map<String, String> settings, Client client) {
    return new Session(
        logins.admit(caller, user).store(), engine, nextPid(), user, settings, client);
  }

  /** All objects of SQL, also those that a caller may not see. */
  public Schema schema(Caller caller) {
    return engine.schemaOf(logins.stores().apply(caller).tables());
  }

  /** Opens the port, with the certificates of the port for clients. */
  void listen(MeterRegistry registry) throws CannotListenException {
    Optional<Address> address = node.config().sql();
    if (address.isPresent()) {
      ListenConfig config =
          ListenConfig.at(address.get()).withTls(node.tls(), ListenConfig.Callers.CLIENTS);
      int sessionsMax = Math.min(SqlServer.SESSIONS_MAX, Connections.sqlMax());
      server = Optional.of(SqlServer.listen(config, sessionsMax, engine, logins, this));
      server.get().bind(registry);
    }
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(
        SqlSessionsGrpc.getCancelStatementMethod(),
        request -> {
          CancelKey key = new CancelKey(request.getPid(), request.getSecret());
          return completedFuture(
              Outcome.done(server.isPresent() && server.get().cancel(key, request.getAddress())));
        },
        isFound -> CancelStatementAnswer.getDefaultInstance());
    servers.add(
        LoadGrpc.getMoveTenantMethod(),
        request ->
            completedFuture(
                moves.begin(
                    request.getTableId(),
                    ProtoBytes.fromProto(request.getToken()),
                    FieldPath.of("from").region(request.getFrom()),
                    FieldPath.of("to").region(request.getTo()))),
        move -> MoveTenantAnswer.getDefaultInstance());
  }

  /** Returns the next process id that no session of this node has. The ids repeat in a cycle. */
  @Override
  public int nextPid() {
    return IntStream.generate(pids)
        .filter(pid -> engine.activity().find(pid).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  @Override
  public Optional<String> whyOutOfService() {
    return node.controllers().checkInService().map(Refusal::message);
  }

  /**
   * Writes a request to cancel into the audit log. Such a request has no login, only the session's
   * secret key, so the event names the session's user. A full audit log does not stop the cancel.
   */
  @Override
  public void onCancelled(int pid, String address) {
    String user = engine.activity().find(pid).map(SessionActivity::user).orElse("");
    String detail = "pid %s by its key".formatted(pid);
    var event =
        new AuditEvent(
            user, address, "Sql/Cancel", Optional.empty(), List.of(), detail, AuditEvent.DONE);
    var _ = logins.access().audit().tryAppend(event);
  }

  /**
   * Passes a request to cancel on to the other nodes that may have the session. A process id
   * contains a hash of its node's name, and several nodes can have the same hash.
   */
  @Override
  public void forwardCancel(CancelKey key, String address) {
    node.directory().get().regions().values().stream()
        .flatMap(region -> region.nodes().values().stream())
        .filter(other ->
            CancelKey.canBeOf(key.pid(), other.id().name()) && !other.id().equals(node.self().id()))
        .forEach(other -> cancelAt(other, key, address));
  }

  private void cancelAt(NodeEntry other, CancelKey key, String address) {
    try {
      var _ =
          SqlSessionsGrpc.newBlockingStub(node.channels().to(other.internal()))
              .withDeadlineAfter(CANCEL_SECONDS_MAX, TimeUnit.SECONDS)
              .cancelStatement(
                  CancelStatementRequest.newBuilder()
                      .setPid(key.pid())
                      .setSecret(key.secret())
                      .setAddress(address)
                      .build());
    } catch (StatusRuntimeException e) { // The protocol gives a request to cancel no answer.
      LOG.debug("a request to cancel has not reached {}: {}", other.id(), e.getStatus().getCode());
    }
  }

  /** The transactions of the connections roll back while the other features still run. */
  @Override
  public void closeReaders() {
    moves.close();
    server.ifPresent(SqlServer::close);
  }

  /** Ends the connections as a crash would. */
  void cancelAll() {
    moves.close();
    server.ifPresent(SqlServer::kill);
  }
}
