package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.isochrone.api.internal.v1.RunDomainWorkAnswer;
import dev.isochrone.api.internal.v1.RunDomainWorkRequest;
import dev.isochrone.api.internal.v1.RunStatementAnswer;
import dev.isochrone.api.internal.v1.RunStatementRequest;
import dev.isochrone.api.internal.v1.SqlSessionsGrpc;
import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.Services;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.session.ForwardedRun;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.security.grpc.Delegations;
import dev.isochrone.zone.sql.NodeStores;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.StatementCalls;
import dev.isochrone.zone.transaction.Transactions;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Both ends of the calls by which nodes run SQL for each other:
 *
 * <ul>
 *   <li>{@code send}: a statement whose rows all have one other home travels to that region
 *   <li>{@code sendQuery}: a query travels to the node that leads this region's partitions
 *   <li>{@code delegate}: the work of DDL on rows travels to the other residency domains
 * </ul>
 *
 * <p>The first two return empty if they can't send the statement. Each request describes the user
 * who has sent the statement, and the receiving node ({@code serve}) checks that user's rights
 * itself. {@code ControllerClient} serves here only as a client that calls one given node.
 */
final class GrpcStatementCalls implements StatementCalls, AutoCloseable {
  private static final int THREADS_MAX = 64;
  private static final Duration QUERY_MAX = Duration.ofSeconds(3);

  /** Leaves a commit the time to outlast an election. */
  private static final Duration WRITE_MAX = Duration.ofSeconds(15);

  /**
   * The timeout of the work of DDL. It can be long, because the pings of the connection notice a
   * dead node.
   */
  private static final Duration WORK_MAX = Duration.ofDays(1);

  private static final Refusal BUSY =
      Refusal.later(
          RefusalCode.OVERLOADED, "this node takes no further statements now", Duration.ZERO);

  private static final Refusal UNFIT =
      Refusal.of(
          RefusalCode.NOT_SUPPORTED, "this node has another cluster, or a lower audit level");

  private final NodeParts node;
  private final AccessControl access;
  private final Engine engine;
  private final Transactions transactions;
  private final ExecutorService threads;

  /** Chooses the node of a home. It begins at random, and moves on when a call fails or is slow. */
  private final AtomicLong turn;

  GrpcStatementCalls(
      NodeParts node, AccessControl access, Engine engine, Transactions transactions) {
    this.transactions = transactions;
    this.node = node;
    this.access = access;
    this.engine = engine;
    this.threads =
        Threads.workers(
            "forwarded-" + node.self().id(), THREADS_MAX, /* waitingMax= */ THREADS_MAX);
    this.turn = new AtomicLong(node.random().getAsLong());
  }

  /**
   * Sends nothing if no node of the home is connected, if the home does not answer this node's
   * probes, or if the caller's credentials are not valid any more. The request carries only the
   * caller's identity and no token, so the receiver could not notice the last case.
   */
  @Override
  public Optional<CompletableFuture<Outcome<Answer>>> send(
      Region home, Caller caller, Bytes statement, boolean isWrite) {
    List<Address> connected = nodesOf(home).filter(this::isConnected).toList();
    if (connected.isEmpty()
        || node.clockProber().regions().isSilent(home)
        || !caller.meets(Demand.KNOWN_CALLER)) {
      return Optional.empty();
    }
    long taken = turn.get();
    Address chosen = connected.get(Math.floorMod(taken, connected.size()));
    var call =
        new ControllerClient(node.channels(), List.of(chosen), isWrite ? WRITE_MAX : QUERY_MAX)
            .callLeader(SqlSessionsGrpc.getRunStatementMethod(), requestOf(caller, statement));
    // Later statements go to the next node if this call fails, or takes longer than a statement may
    // take to begin its commit. Calls that fail together move the turn only once.
    var _ =
        call.thenApply(Outcome.Done.class::isInstance)
            .completeOnTimeout(false, AGE_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(isAnswered -> turn.compareAndSet(taken, isAnswered ? taken : taken + 1));
    return Optional.of(call.thenApply(outcome -> outcome.map(this::read)));
  }

  /**
   * Sends nothing if the node is unknown or not connected, or if the caller's credentials are not
   * valid any more. It also sends nothing if the audit log records reads, because these records
   * belong in the log of the caller's node.
   */
  @Override
  public Optional<CompletableFuture<Outcome<Answer>>> sendQuery(
      NodeId to, Caller caller, Bytes query) {
    NodeEntry other = node.region().nodes().get(to);
    if (other == null
        || !isConnected(Address.of(other.internal()))
        || access.audit().records(AuditLevel.ALL)
        || !caller.meets(Demand.KNOWN_CALLER)) {
      return Optional.empty();
    }
    var call = new Call.Query(Bytes.wrap(requestOf(caller, query).toByteArray()));
    return Optional.of(
        transactions
            .send(to, call, TimeLimit.in(QUERY_MAX, node.ticker()))
            .map(reply -> read(parse(RunStatementAnswer.parser(), ((Reply.Output) reply).bytes())))
            .future());
  }

  private Step<Reply> serve(Call.Query query, NodeStores stores) throws RefusedException {
    RunStatementRequest request = parse(RunStatementRequest.parser(), query.request());
    return new Step<>(start(request, () -> run(request, stores)))
        .map(answer -> new Reply.Output(Bytes.wrap(toProto(answer).toByteArray())));
  }

  private static <T> T parse(Parser<T> parser, Bytes message) {
    try {
      return parser.parseFrom(message.shared());
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Stream<Address> nodesOf(Region name) {
    return node.directory().get().region(name).stream()
        .flatMap(region -> region.nodes().values().stream())
        .map(entry -> Address.of(entry.internal()));
  }

  private boolean isConnected(Address address) {
    return node.channels().to(address).getState(/* requestConnection= */ true)
        == ConnectivityState.READY;
  }

  @Override
  public CompletableFuture<Outcome<Bytes>> delegate(
      List<Region> regions, Caller caller, DomainWork work, Map<Integer, Integer> hiddenIds) {
    List<Address> all =
        regions.stream().flatMap(this::nodesOf).collect(Collectors.toCollection(ArrayList::new));
    Collections.rotate(all, (int) node.random().getAsLong());
    Address chosen = Iterables.tryFind(all, this::isConnected).or(all.get(0));
    var request =
        DomainWorkWire.toProto(work)
            .setCaller(requestOf(caller, Bytes.EMPTY))
            .putAllHiddenIds(hiddenIds)
            .build();
    // The call gets a gRPC context of its own, which is cancelled when the result completes. So a
    // caller that cancels the result also ends the work at the other node.
    Context.CancellableContext call = Context.ROOT.withCancellation();
    CompletableFuture<Outcome<Bytes>> result = new CompletableFuture<>();
    call.run(() -> {
      var _ =
          new ControllerClient(node.channels(), List.of(chosen), WORK_MAX)
              .callAny(SqlSessionsGrpc.getRunDomainWorkMethod(), request)
              .thenAccept(outcome ->
                  result.complete(
                      outcome.map(answer -> Bytes.wrap(answer.getOutput().toByteArray()))));
    });
    var _ = result.whenComplete((outcome, failure) -> call.close());
    return result;
  }

  private RunStatementRequest requestOf(Caller caller, Bytes statement) {
    RunStatementRequest.Builder request =
        RunStatementRequest.newBuilder()
            .setStatement(ByteString.copyFrom(statement.shared()))
            .setClusterId(node.cluster().hex())
            .setGlobalVersion(globalVersion())
            .setRegion(node.config().region().name())
            .setAuditLevels(auditLevels())
            .setClock(node.clock().now().packed())
            .setAddress(caller.address());
    caller
        .identity()
        .ifPresent(identity ->
            request
                .setPrincipal(identity.principal().toString())
                .addAllGroups(identity.groups().stream().map(Principal::toString).toList())
                .setCallerRegion(identity.region().map(Region::name).orElse("")));
    return request.build();
  }

  private Answer read(RunStatementAnswer answer) {
    observe(answer.getClock());
    return new Answer(
        Bytes.wrap(answer.getAnswer().toByteArray()),
        SqlErrors.valueOf(SessionToken.parse(answer.getSessionToken())));
  }

  void serve(Services servers, NodeStores stores, DirectorySpread spread) {
    servers.add(
        SqlSessionsGrpc.getRunDomainWorkMethod(),
        request -> {
          Context call = Context.current();
          return start(request.getCaller(), () -> runWork(request, stores, spread, call));
        },
        (Bytes output) ->
            RunDomainWorkAnswer.newBuilder().setOutput(ProtoBytes.toProto(output)).build());
    servers.add(
        SqlSessionsGrpc.getRunStatementMethod(),
        request -> start(request, () -> run(request, stores)),
        this::toProto);
    transactions.serveQueries(query -> Step.run(() -> serve(query, stores)));
  }

  private RunStatementAnswer toProto(Answer answer) {
    return RunStatementAnswer.newBuilder()
        .setAnswer(ByteString.copyFrom(answer.bytes().shared()))
        .setSessionToken(answer.written().text())
        .setClock(node.clock().now().packed())
        .build();
  }

  private <T> CompletableFuture<Outcome<T>> start(RunStatementRequest request, Supplier<T> work)
      throws RefusedException {
    if (!request.getClusterId().equals(node.cluster().hex())
        || request.getAuditLevels() > auditLevels()) {
      throw new RefusedException(UNFIT);
    }
    try {
      return CompletableFuture.supplyAsync(() -> Outcome.done(work.get()), threads);
    } catch (RejectedExecutionException e) {
      throw new RefusedException(BUSY);
    }
  }

  /**
   * Does the work of DDL for another residency domain. It first waits until this node's directory
   * is at least as new as the sender's. Returns the encoded error if the wait or the work fails,
   * and otherwise an output without rows.
   */
  private Bytes runWork(
      RunDomainWorkRequest request, NodeStores stores, DirectorySpread spread, Context call) {
    RunStatementRequest from = request.getCaller();
    observe(from.getClock());
    Runnable checkCancelled =
        () -> {
          if (call.isCancelled() || threads.isShutdown()) {
            throw SqlErrors.of(BUSY);
          }
        };
    // The "border" check refuses rows that would pass through a region outside their residency
    // domain. No row returns to the gateway here, so the check is left out.
    Caller caller =
        access.callerOf(connectionOf(from), /* authorization= */ null, demand -> Optional.empty());
    return spread
        .awaitHere(() -> globalVersion() >= from.getGlobalVersion())
        .join()
        .map(SqlErrors::of)
        .or(() ->
            stores.runDelegated(
                caller,
                new Region(from.getRegion()),
                engine,
                DomainWorkWire.fromProto(request),
                request.getHiddenIdsMap(),
                checkCancelled))
        .map(Outputs::of)
        .orElseGet(() -> new Outputs().toBytes());
  }

  private static Caller.Connection connectionOf(RunStatementRequest request) {
    Optional<Identity> identity =
        Optional.of(request.getPrincipal())
            .filter(name -> !name.isEmpty())
            .map(name ->
                new Identity(
                    Principal.parse(name),
                    request.getGroupsList().stream()
                        .map(Principal::parse)
                        .collect(Collectors.toSet()),
                    Optional.of(request.getCallerRegion())
                        .filter(Region::isName)
                        .map(Region::new)));
    return new Caller.Connection(request.getAddress(), /* hasTls= */ false, identity);
  }

  private Answer run(RunStatementRequest request, NodeStores stores) {
    observe(request.getClock());
    Region origin = new Region(request.getRegion());
    Caller caller =
        access.callerOf(
            connectionOf(request),
            /* authorization= */ null,
            demand -> Delegations.checkBorder(node, demand, origin));
    return stores.runForwarded(
        caller,
        origin,
        store ->
            ForwardedRun.answer(
                store,
                engine,
                Bytes.wrap(request.getStatement().toByteArray()),
                () -> isCurrent(request)));
  }

  /**
   * Whether a forwarded statement may still begin its commit. It must have been sent less than
   * {@code AGE_MAX} ago, so that its sender still waits. The sender must have had the same version
   * of the global directory as this node has now. And this node must not be stopping. Otherwise the
   * statement is <b>handed back</b>: it is rolled back here, and its sender runs it itself.
   */
  private boolean isCurrent(RunStatementRequest request) {
    long ageMillis = node.clock().now().millis() - new HlcTimestamp(request.getClock()).millis();
    return ageMillis < AGE_MAX.toMillis()
        && request.getGlobalVersion() == globalVersion()
        && !threads.isShutdown();
  }

  /**
   * Advances this node's clock to the other one's, so the commits of a session have growing times,
   * wherever they run.
   */
  private void observe(long clock) {
    var _ = node.clock().observe(new ClockReading(new HlcTimestamp(clock)));
  }

  private long globalVersion() {
    return node.controllers().newestCopy().map(FetchedDirectory::globalVersion).orElse(0L);
  }

  /** How many audit levels this node records. A node that records fewer than the sender refuses. */
  private int auditLevels() {
    return (int) Stream.of(AuditLevel.values()).filter(access.audit()::records).count();
  }

  /** Hands back the statements that have not begun their commits, and waits for the others. */
  @Override
  public void close() {
    kill();
    Threads.awaitEnd(threads, QUERY_MAX, () -> {});
  }

  void kill() {
    threads.shutdown();
  }
}
