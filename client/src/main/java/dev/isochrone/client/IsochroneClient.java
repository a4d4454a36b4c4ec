package dev.isochrone.client;

import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.LinksGrpc;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.ClusterDescription;
import dev.isochrone.wire.cluster.ClusterWire;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.cluster.LinkWire;
import dev.isochrone.wire.cluster.LossAcceptance;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RowLocationQuery;
import dev.isochrone.wire.cluster.StatusWire;
import dev.isochrone.wire.cluster.Whereabouts;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A client of one cluster: reads, writes and scans tables, and administers the cluster.
 *
 * <pre>{@code
 * ClientConfig config = ClientConfig.forEndpoints("127.0.0.1:7400");
 * try (IsochroneClient client = IsochroneClient.connect(config)) {
 *   Table cities = client.table("cities");
 *   cities.put("FR/2996944", Document.of(Map.of("name", new Value.Text("Lyon"))));
 *   ReadAnswer lyon = cities.get("FR/2996944", Consistency.EVENTUAL);
 * }
 * }</pre>
 *
 * <p>Thread-safe; one client serves a whole process.
 */
public final class IsochroneClient implements AutoCloseable {
  private final ClientConfig config;
  private final Channels channels;
  private final Dispatcher dispatcher;

  private IsochroneClient(ClientConfig config, Channels channels, Dispatcher dispatcher) {
    this.config = config;
    this.channels = channels;
    this.dispatcher = dispatcher;
  }

  /**
   * Connects to the cluster of the first endpoint that answers. If none answers, tries the nodes in
   * the directory file ({@link ClientConfig#withDirectoryCache}). Blocks for at most the configured
   * timeout.
   *
   * @throws RefusedException {@code HOME_UNREACHABLE} if no server answers; {@code NOT_TRUSTED} if
   *     the TLS handshake with the last one fails or a TLS file can't be used
   */
  public static IsochroneClient connect(ClientConfig config) throws RefusedException {
    return connect(config, Ticker.system());
  }

  static IsochroneClient connect(ClientConfig config, Ticker ticker) throws RefusedException {
    ClientChannels opened = ClientChannels.open(config, ticker);
    Channels channels = opened.channels();
    try {
      ClientDirectoryCache directories = new Bootstrap(config, channels, ticker).findCluster();
      opened.keepLoggedIn(directories::servers);
      return new IsochroneClient(
          config, channels, Dispatcher.start(config, channels, directories, ticker));
    } catch (RefusedException | RuntimeException e) {
      channels.close();
      throw e;
    }
  }

  /** The client's current copy of the cluster directory. */
  public Directory directory() {
    return dispatcher.directories().directory();
  }

  /**
   * The caller's region: the configured one, or else that of the node that described the cluster.
   */
  public Region region() {
    return dispatcher.directories().localRegion();
  }

  /**
   * Returns a table by {@code namespace.table}, or by its name alone in the namespace {@code
   * default}.
   *
   * @throws RefusedException {@code NO_SUCH_TABLE}, or {@code NOT_PERMITTED} without a grant for it
   */
  public Table table(String name) throws RefusedException {
    TableName parsed;
    try {
      parsed = TableName.parse(name);
    } catch (IllegalArgumentException e) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "not a table name: " + name).asException();
    }
    return new Table(this, findTable(parsed).name());
  }

  /** Starts a session that has not read or written anything yet. */
  public Session session() {
    return new Session(this, SessionToken.empty(directory().cluster().id()));
  }

  /**
   * Continues the session that this token describes; see {@link Session#token}.
   *
   * @throws RefusedException {@code INVALID_REQUEST}: the token is invalid, incomplete, or of
   *     another cluster
   */
  public Session session(String token) throws RefusedException {
    SessionToken sessionToken = SessionToken.parse(token).orThrow();
    Optional<Refusal> refusal = sessionToken.checkCluster(directory().cluster().id());
    if (refusal.isPresent()) {
      throw refusal.get().asException();
    }
    return new Session(this, sessionToken);
  }

  /** Returns the table. Fetches a newer directory first if the current one lacks it. */
  TableSpec findTable(TableName name) throws RefusedException {
    Optional<TableSpec> table = directory().table(name);
    if (table.isEmpty()) {
      join(dispatcher.directories().fetch(config.endpoints().get(0), newDeadline()));
      table = directory().table(name);
    }
    if (table.isEmpty()) {
      throw access()
          .checkVisible(name)
          .orElseGet(() -> Route.noSuchTable(directory(), name))
          .asException();
    }
    return table.get();
  }

  /** Returns the deadline of a request that starts now. */
  TimeLimit newDeadline() {
    return dispatcher.deadlineAfter(config.timeout());
  }

  /** Returns a new request id, unique among all clients. */
  String nextRequestId() {
    return dispatcher.requestIds().get();
  }

  /** Sends an idempotent request to the endpoints, then to all nodes, until one answers. */
  <Q, A, V> V askAnyNode(MethodDescriptor<Q, A> method, Q request, Function<A, Outcome<V>> parser)
      throws RefusedException {
    return join(
        failoverCall(method, request, parser, newDeadline())
            .send(dispatcher.directories().servers()));
  }

  /** The same for a request that must not be repeated once a node may have it. */
  <Q, A, V> V askOneNode(MethodDescriptor<Q, A> method, Q request, Function<A, Outcome<V>> parser)
      throws RefusedException {
    return join(
        failoverCall(method, request, parser, newDeadline())
            .sendOnce(dispatcher.directories().servers()));
  }

  /**
   * Fetches the directories of these nodes in parallel, and keeps the newest. The result lacks
   * nodes that did not answer.
   */
  Map<NodeId, Directory> fetchDirectories(Collection<NodeEntry> nodes, TimeLimit deadline) {
    TimeLimit timeLimit = FailoverCall.attemptDeadline(deadline);
    Map<NodeId, CompletableFuture<ClusterDescription>> pending = new TreeMap<>();
    for (NodeEntry node : nodes) {
      List<Address> address = List.of(Address.of(node.client()));
      pending.put(
          node.id(),
          ClientDirectoryCache.describe(channels, address, /* knownVersion= */ 0, timeLimit));
    }
    Map<NodeId, Directory> fetched = new TreeMap<>();
    pending.forEach(
        (node, description) ->
            outcome(description)
                .<Optional<Directory>>fold(
                    ClusterDescription::directory, refusal -> Optional.empty())
                .ifPresent(
                    directory -> {
                      dispatcher.directories().updateIfNewer(directory);
                      fetched.put(node, directory);
                    }));
    return fetched;
  }

  /**
   * Measures the round-trip time to every node, in parallel; a node that did not answer has a
   * refusal instead. The first measurement includes connecting.
   */
  public SortedMap<NodeId, Outcome<Duration>> roundTrips() {
    return new RoundTripProbe(channels, newDeadline()).measure(directory());
  }

  /** Collects diagnostic files of the servers and changes their log levels. */
  public Diagnostics diagnostics() {
    return new Diagnostics(this);
  }

  /**
   * @deprecated use {@link #diagnostics}
   */
  @Deprecated
  public Interiors interiors() {
    return new Interiors(diagnostics());
  }

  /** Creates a call that tries one server after another. */
  <Q, A, V> FailoverCall<Q, A, V> failoverCall(
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser,
      TimeLimit deadline) {
    return new FailoverCall<>(channels, method, request, parser, deadline);
  }

  /** Transfers the leadership of partitions. */
  public Leadership leadership() {
    return new Leadership(this);
  }

  /** Moves replicas between nodes. */
  public ReplicaMoves moves() {
    return new ReplicaMoves(this);
  }

  /** Moves rows to other home regions. */
  public Homes homes() {
    return new Homes(this);
  }

  /** Shows and splits partitions. */
  public Partitions partitions() {
    return new Partitions(moves());
  }

  /** Removes regions. */
  public RegionRemovals removals() {
    return new RegionRemovals(this);
  }

  /** Fails regions over, and back. */
  public Failovers failovers() {
    return new Failovers(this);
  }

  /** Finds hot keys, and rows that other regions write. */
  public Traffic traffic() {
    return new Traffic(this);
  }

  /** Manages the keys that encrypt the disks. */
  public Encryption encryption() {
    return new Encryption(this);
  }

  /** Manages users, roles and grants. */
  public Access access() {
    return new Access(this);
  }

  /** Ends upgrades. */
  public Upgrades upgrades() {
    return new Upgrades(this);
  }

  /** Creates, changes and drops tables and residency domains. */
  public Schema schema() {
    return new Schema(this);
  }

  /**
   * Returns the status of every node, asked in parallel; a node that did not answer has a refusal
   * instead. So has a node whose server answers as another node, because it has a new disk.
   */
  public SortedMap<NodeId, Outcome<NodeStatus>> status() {
    SortedMap<NodeId, CompletableFuture<NodeStatus>> pending = new TreeMap<>();
    TimeLimit deadline = FailoverCall.attemptDeadline(newDeadline());
    for (RegionEntry region : directory().regions().values()) {
      for (NodeEntry node : region.nodes().values()) {
        pending.put(
            node.id(),
            new FailoverCall<>(
                    channels,
                    ClusterGrpc.getStatusMethod(),
                    StatusRequest.getDefaultInstance(),
                    StatusWire::fromProto,
                    deadline)
                .send(List.of(Address.of(node.client()))));
      }
    }
    SortedMap<NodeId, Outcome<NodeStatus>> statuses = new TreeMap<>();
    pending.forEach((node, status) -> statuses.put(node, requireFrom(node, outcome(status))));
    return statuses;
  }

  private static Outcome<NodeStatus> requireFrom(NodeId node, Outcome<NodeStatus> answer) {
    return answer instanceof Outcome.Done<NodeStatus> done && !done.value().node().equals(node)
        ? Outcome.refused(
            Refusal.of(
                RefusalCode.HOME_UNREACHABLE, done.value().node() + " answers at its address"))
        : answer;
  }

  /**
   * Pauses or resumes the replication from one region to another, by sending the order to all nodes
   * of the sending region in parallel. Idempotent.
   *
   * @return the partitions of the sending region that logged the order; for the others no leader
   *     answered, so the order should be repeated
   * @throws RefusedException a node rejected the order as invalid
   */
  public NavigableSet<Integer> setLinkPaused(LinkOrder order) throws RefusedException {
    return new PartitionOrders(this)
        .askLeaders(
            order.from(), LinksGrpc.getPauseMethod(), LinkWire.toProto(order), LinkWire::fromProto);
  }

  /**
   * Continues replication after a region lost changes that another region has. Idempotent.
   *
   * @return the partitions of the sending region that continue
   * @throws RefusedException a node rejected the request as invalid
   */
  public NavigableSet<Integer> acceptLoss(LossAcceptance acceptance) throws RefusedException {
    return new PartitionOrders(this)
        .askLeaders(
            acceptance.from(),
            LinksGrpc.getAcceptLossMethod(),
            LinkWire.toProto(acceptance),
            LinkWire::fromProto);
  }

  /** Sends a request that only a leader can handle to all nodes of a region in parallel. */
  <Q, A, V> List<Outcome<V>> askEach(
      RegionEntry region,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser) {
    TimeLimit deadline = newDeadline();
    List<CompletableFuture<V>> pending = new ArrayList<>();
    for (NodeEntry node : region.nodes().values()) {
      pending.add(
          failoverCall(method, request, parser, deadline).send(List.of(Address.of(node.client()))));
    }
    return pending.stream().map(IsochroneClient::outcome).toList();
  }

  /**
   * Closes the client and ends all requests in progress. Requests that were not sent yet are
   * refused; a write that was sent fails with {@code OUTCOME_UNKNOWN}.
   */
  @Override
  public void close() {
    dispatcher.close();
  }

  Whereabouts locate(TableName table, KeyForm key) throws RefusedException {
    Route route = Route.find(dispatcher.directories().routingTable(), table, key).orThrow();
    List<Address> servers =
        route.nearestFirst(dispatcher.nextRotation()).stream().map(Address::of).toList();
    return join(
        failoverCall(
                ClusterGrpc.getWhereMethod(),
                ClusterWire.toProto(
                    new RowLocationQuery(newHeader(), table, new KeyForm.Typed(route.key()))),
                ClusterWire::fromProto,
                newDeadline())
            .send(servers));
  }

  ConflictCalls conflicts(TableName table) {
    return new ConflictCalls(this, dispatcher.directories(), table);
  }

  /**
   * Nodes of the region that serves this table to the client. All of them know the conflicts in
   * their region.
   */
  List<Address> servingNodes(TableName name) throws RefusedException {
    RoutingTable routes = dispatcher.directories().routingTable();
    Optional<TableSpec> table = routes.directory().table(name);
    if (table.isEmpty()) {
      throw Route.noSuchTable(routes.directory(), name).asException();
    }
    return routes.servingNodes(table.get(), dispatcher.nextRotation()).stream()
        .map(Address::of)
        .toList();
  }

  RequestHeader newHeader() {
    return new RequestHeader(
        dispatcher.requestIds().get(),
        dispatcher.callerRegion(),
        /* noForward= */ false,
        Optional.empty());
  }

  RowScan scan(RowScan.Scanned scanned, ScanOptions options) {
    return new RowScan(dispatcher, scanned, options, config.timeout());
  }

  /** Executes a request; it is refused at once if too many are in flight. */
  <V> CompletableFuture<V> executeAsync(RowRequest<V> request) {
    return dispatcher.admit()
        ? dispatcher.execute(request, dispatcher.deadlineAfter(config.timeout()))
        : CompletableFuture.failedFuture(overloaded().asException());
  }

  /**
   * Executes a request and waits for its answer. If too many requests are in flight, it first waits
   * until one of them ends, at most until its deadline.
   */
  <V> V execute(RowRequest<V> request) throws RefusedException {
    TimeLimit deadline = dispatcher.deadlineAfter(config.timeout());
    try {
      if (!dispatcher.admit(deadline)) {
        throw overloaded().asException();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusal.later(
              RefusalCode.OVERLOADED, "interrupted before the request was sent", Duration.ZERO)
          .asException();
    }
    return join(dispatcher.execute(request, deadline));
  }

  private Refusal overloaded() {
    return Refusal.later(
        RefusalCode.OVERLOADED,
        "this client already has " + config.inFlightMax() + " requests in flight",
        Duration.ZERO);
  }

  static <V> Outcome<V> outcome(CompletableFuture<V> future) {
    try {
      return Outcome.done(join(future));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  /** Waits for a future that completes by its request's deadline. */
  static <V> V join(CompletableFuture<V> future) throws RefusedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RefusedException refused) {
        throw refused;
      } else if (e.getCause() instanceof TimeoutException) { // Of a wait for a newer directory.
        throw Refusal.later(
                RefusalCode.HOME_UNREACHABLE, "no node has answered in time", Duration.ZERO)
            .asException();
      }
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "interrupted while the request was in progress")
          .asException();
    }
  }

  /**
   * @deprecated use {@link #setLinkPaused}
   */
  @Deprecated
  public NavigableSet<Integer> order(LinkOrder order) throws RefusedException {
    return setLinkPaused(order);
  }
}
