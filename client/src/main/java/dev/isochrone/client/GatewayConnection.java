package dev.isochrone.client;

import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.client.retry.RetryState;
import dev.isochrone.client.retry.RetryStep;
import dev.isochrone.client.routing.PartitionReplicas;
import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.client.routing.ScanRoute;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.TransactionWire;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects a transaction to the node that coordinates it, its gateway. Not thread-safe.
 *
 * <p>The first request chooses the node: the leader of the first row if possible, and only a node
 * inside the residency domains of all tables named so far. That request may go to one node after
 * another, because the caller has seen nothing yet. Later requests stay with that node.
 *
 * <p>If a later statement names rows that the gateway may not see, {@code add} refuses it. The next
 * attempt of the transaction knows those tables from its start, and so chooses a fitting node.
 */
final class GatewayConnection {
  private static final Refusal NO_COMMON_REGION =
      Refusal.of(
          RefusalCode.NOT_RESIDENT,
          "no region is in the residency domains of all tables and rows of the transaction");

  private static final Refusal CLOSED =
      Refusal.later(RefusalCode.NOT_READY, "the client is closed", Duration.ZERO);
  private static final Statement ROLLBACK =
      Statement.newBuilder().setRollback(Statement.Rollback.getDefaultInstance()).build();

  private final Dispatcher dispatcher;
  private final Transaction.Options options;

  /**
   * Whether the transaction locks every row that it gets or writes. Every attempt after the first
   * does that.
   */
  private final boolean locksAll;

  private final Set<TableName> tables = new HashSet<>();

  /** The domains of the rows named so far, in tables with residency by home. */
  private final Set<DomainName> domains = new HashSet<>();

  /** Whether a domain is new since the gateway was checked. */
  private boolean hasNewDomain;

  /** The nodes that are tried first as the gateway: those that serve the first row or range. */
  private List<Endpoint> preferred = List.of();

  /** The partition of the first row. */
  private Optional<PartitionReplicas> home = Optional.empty();

  /** Null unless the gateway has an open transaction. */
  private @Nullable TransactionStream stream;

  GatewayConnection(Dispatcher dispatcher, Transaction.Options options, boolean locksAll) {
    this.dispatcher = dispatcher;
    this.options = options;
    this.locksAll = locksAll;
  }

  /** A connection for the next attempt, which locks its rows and knows this attempt's tables. */
  GatewayConnection forRepetition() {
    GatewayConnection next = new GatewayConnection(dispatcher, options, /* locksAll= */ true);
    next.tables.addAll(tables);
    next.domains.addAll(domains);
    return next;
  }

  boolean isOpen() {
    return stream != null;
  }

  /** Notes a row that a statement will name, and returns its complete key. */
  KeyForm route(TableName table, KeyForm key) throws RefusedException {
    Route route = Route.find(routes(), table, key).orThrow();
    if (preferred.isEmpty()) {
      preferred = route.homeReplicas().leaderFirst();
      home = Optional.of(route.homeReplicas());
    }
    addDomain(route.table(), route.homeReplicas());
    return new KeyForm.Typed(route.key());
  }

  private void addDomain(TableSpec table, PartitionReplicas replicas) {
    if (table.placement().isResidentByHome()) {
      routes()
          .directory()
          .domain(table, replicas.id().region())
          .ifPresent(domain -> hasNewDomain |= domains.add(domain.name()));
    }
  }

  /** Notes a range that a statement will name. */
  void route(TableName table, ScanRange range) throws RefusedException {
    Optional<ReadLevel> strong = Optional.of(ReadLevel.of(Consistency.STRONG));
    ScanRoute route =
        ScanRoute.find(routes(), table, range, strong, Slot.FIRST, dispatcher.rotation()).orThrow();
    if (preferred.isEmpty()) {
      preferred = route.candidates();
    }
    route
        .leaderReplicas()
        .ifPresent(
            replicas -> addDomain(routes().directory().table(table).orElseThrow(), replicas));
  }

  /**
   * Notes a table, and refuses it if the gateway is outside the residency domain of its rows. Call
   * it after {@code route}. The gateway is checked again only if the table is new, or if {@code
   * route} has met a new domain. Without an open transaction there is no gateway to check; the next
   * {@code send} chooses one that fits.
   */
  Optional<Refusal> add(TableName table) {
    boolean isNew = tables.add(table) || hasNewDomain;
    hasNewDomain = false;
    if (!isNew || stream == null || mayCoordinate(stream.node())) {
      return Optional.empty();
    }
    return Optional.of(
        Refusal.of(
            RefusalCode.NOT_HOME,
            "the transaction ran at %s, outside the residency domain of %s; begin with that table"
                .formatted(stream.node().node(), table)));
  }

  /**
   * Whether a node's region may hold all tables so far, and is in the domains of all rows so far.
   */
  private boolean mayCoordinate(Endpoint node) {
    Directory directory = routes().directory();
    return directory.regions().values().stream()
        .filter(region -> region.nodes().containsKey(node.node()))
        .allMatch(region ->
            tables.stream()
                    .flatMap(name -> directory.table(name).stream())
                    .allMatch(table -> directory.mayHold(table, region.region()))
                && directory.domains().values().stream()
                    .filter(domain -> domains.contains(domain.name()))
                    .allMatch(domain -> domain.regions().contains(region.region())));
  }

  /**
   * Runs statements, and begins the transaction first if it is not open.
   *
   * @return has a result for each of these statements that succeeded
   */
  TransactionAnswer send(List<Statement> statements, TimeLimit deadline) {
    if (stream != null) {
      return exchange(stream, statements, deadline);
    }
    Statement.Begin.Builder begin =
        Statement.Begin.newBuilder()
            .setLocksAll(locksAll)
            .setWaivesStandbys(options.waivesStandbys())
            .setReadCommitted(options.isolation() == Isolation.READ_COMMITTED);
    dispatcher.callerRegion().map(Region::name).ifPresent(begin::setCallerRegion);
    List<Statement> all = new ArrayList<>(statements);
    all.add(0, Statement.newBuilder().setBegin(begin).build());
    TransactionAnswer answer = sendToAnyNode(all, deadline);
    return answer.getResultCount() == 0 ? answer : answer.toBuilder().removeResult(0).build();
  }

  /**
   * Sends the first request to one candidate after another, until one gives an answer or a refusal
   * that is not temporary, or the time is over. A temporary refusal can leave the transaction open
   * at its node, so it is rolled back there before the next attempt.
   */
  private TransactionAnswer sendToAnyNode(List<Statement> statements, TimeLimit deadline) {
    RoutingTable known = routes();
    List<Endpoint> nodes = known.allNodes(dispatcher.nextRotation());
    // A node that the directory lacks may be outside the residency domains.
    List<Endpoint> candidates =
        Stream.concat(preferred.stream().filter(nodes::contains), nodes.stream())
            .distinct()
            .filter(this::mayCoordinate)
            .toList();
    if (candidates.isEmpty() || dispatcher.isClosed()) {
      return TransactionWire.toAnswer(candidates.isEmpty() ? NO_COMMON_REGION : CLOSED);
    }
    RetryState retries = dispatcher.newRetryState(candidates, /* repeatable= */ false);
    Endpoint node = candidates.get(0);
    while (true) {
      // A silent node gets only half of the remaining time, so that another node can still be
      // tried. A request that ends with the commit gets all of it: once it may have committed, it
      // can't be sent elsewhere.
      TimeLimit attempt =
          TransactionStream.endsWithCommit(statements)
              ? deadline
              : dispatcher.deadlineAfter(deadline.remaining().dividedBy(2));
      TransactionAnswer answer = exchange(dispatcher.idleStreams().take(node), statements, attempt);
      Optional<Endpoint> next =
          TransactionWire.refusal(answer)
              .filter(GatewayConnection::isTemporary)
              .flatMap(refusal -> await(retries.onRefused(refusal), deadline));
      if (next.isEmpty()) {
        return answer;
      }
      rollBack(deadline);
      if (routes() != known) { // All candidates may have been replaced.
        return sendToAnyNode(statements, deadline);
      }
      node = next.get();
    }
  }

  /** Whether the refused statement had no effect, and may succeed later or at another node. */
  static boolean isTemporary(Refusal refusal) {
    return refusal.kind() == RefusalKind.LATER || refusal.kind() == RefusalKind.ELSEWHERE;
  }

  /** Returns the node of the next attempt when that is due; empty if there is none in time. */
  private Optional<Endpoint> await(RetryStep step, TimeLimit deadline) {
    if (step instanceof RetryStep.Send send && dispatcher.pause(Duration.ZERO, deadline)) {
      return Optional.of(send.server());
    }
    return step instanceof RetryStep.SendAfterDelay later
            && dispatcher.pause(later.delay(), deadline)
        ? Optional.of(later.server())
        : Optional.empty();
  }

  private TransactionAnswer exchange(
      TransactionStream via, List<Statement> statements, TimeLimit deadline) {
    TransactionAnswer answer = via.exchange(statements, deadline);
    // The transaction counts as ended only by a refusal that says so, or by a commit or rollback.
    // If it ends at the node right after a successful statement, the next statement learns why.
    Statement last = statements.get(statements.size() - 1);
    boolean isEnded =
        answer.hasRefused() ? !answer.getOpen() : last.hasCommit() || last.hasRollback();
    stream = isEnded ? null : via;
    if (stream == null) {
      dispatcher.idleStreams().giveBack(via);
    }
    TransactionWire.refusal(answer).ifPresent(refusal -> onRefused(via.node(), refusal, deadline));
    if (answer.getHeader().hasLeader()) {
      EndpointWire.fromProto(answer.getHeader().getLeader())
          .toOptional()
          .ifPresent(leader -> home.ifPresent(replicas -> replicas.setLeader(leader)));
    }
    return answer;
  }

  private void onRefused(Endpoint node, Refusal refusal, TimeLimit deadline) {
    home.ifPresent(replicas -> replicas.onRefused(node, refusal));
    dispatcher.directories().onRefused(node, refusal, deadline.ticker());
    if (refusal.code() == RefusalCode.NOT_HOME) { // The node knows other residency domains.
      var unused = dispatcher.directories().fetch(Address.of(node), deadline);
    }
  }

  /**
   * Rolls back an open transaction. If the gateway does not answer, the stream is closed, which
   * also makes the node roll back.
   */
  void rollBack(TimeLimit deadline) {
    if (stream != null) {
      var unused = exchange(stream, List.of(ROLLBACK), deadline);
    }
  }

  private RoutingTable routes() {
    return dispatcher.directories().routingTable();
  }
}
