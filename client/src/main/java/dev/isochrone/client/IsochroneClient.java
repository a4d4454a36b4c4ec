package dev.isochrone.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.LinksGrpc;
import dev.isochrone.api.v1.ListTransactionsRequest;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.api.v1.TransactionsGrpc;
import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.TransactionStatus;
import dev.isochrone.wire.TransactionWire;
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
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A client of one cluster: reads, writes and scans tables, and administers the cluster.
 *
 * <pre>{@code
 * ClientConfig config = ClientConfig.forEndpoints("127.0.0.1:7400");
 * try (IsochroneClient client = IsochroneClient.connect(config)) {
 *   Table cities = client.table("cities");
 *   cities.put("FR/2996944", Document.of(Map.of("name", "Lyon")));
 *   ReadAnswer lyon = cities.get("FR/2996944", Consistency.EVENTUAL);
 * }
 * }</pre>
 *
 * <p>Thread-safe; one client serves a whole process.
 */
public final class IsochroneClient implements AutoCloseable {
  private static final long POLL_MILLIS = 50;

  /** Longer than {@link #POLL_MILLIS}, because nodes audit each attempt of a change. */
  private static final Duration ELECTION_POLL = Duration.ofMillis(500);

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
          config, channels, new Dispatcher(config, channels, directories, ticker));
    } catch (RefusedException | RuntimeException e) {
      channels.close();
      throw e;
    }
  }

  /**
   * Connects over channels that a node has opened for one of its callers, and closes them with the
   * client. For the console; applications use {@link #connect(ClientConfig)}.
   */
  public static IsochroneClient connect(ClientConfig config, Channels channels)
      throws RefusedException {
    try {
      ClientDirectoryCache directories =
          new Bootstrap(config, channels, channels.ticker()).findCluster();
      return new IsochroneClient(
          config, channels, new Dispatcher(config, channels, directories, channels.ticker()));
    } catch (RefusedException | RuntimeException e) {
      channels.close();
      throw e;
    }
  }

  /** Asks the first endpoint that answers for a newer directory, and returns the newest one. */
  public Directory refreshDirectory() throws RefusedException {
    return join(dispatcher.directories().fetch(config.endpoints().get(0), newDeadline()))
        .directory();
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
    return new Table(this, findLiveOrKept(parsed).name());
  }

  /**
   * Returns a table whose rows are records; see {@link #table(String)}.
   *
   * @throws MappingException the record lacks a key column, or has a type that can't be stored
   */
  public <T extends Record> TypedTable<T> table(String name, Class<T> type)
      throws RefusedException {
    return TypedTable.ofRecords(this, table(name), type);
  }

  /**
   * Returns a table whose rows are JSON objects with the key columns and the fields, like the lines
   * of {@code isochrone export}. Types that JSON lacks are written as {@code {"$decimal":
   * "12.50"}}; declared columns also accept plain JSON.
   */
  public TypedTable<String> jsonTable(String name) throws RefusedException {
    return TypedTable.ofJson(this, table(name));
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
    Checks.require(sessionToken.checkCluster(directory().cluster().id()));
    return new Session(this, sessionToken);
  }

  /**
   * Runs a transaction and commits it. After a conflict, a deadlock or a lost node, the body runs
   * again, until the client's timeout has passed. Repetitions lock every row that they get or
   * write, so they wait for other writers instead of failing again. Any exception of the body rolls
   * the transaction back.
   *
   * @throws RefusedException of kind {@code UNKNOWN} if the transaction has or may have committed;
   *     it is then never repeated. After any other kind, it has written nothing
   */
  @CanIgnoreReturnValue
  public Transaction.Committed transact(Transaction.Body body) throws RefusedException {
    return transact(Transaction.Options.DEFAULT, body);
  }

  /** Like {@link #transact(Transaction.Body)}, with options. */
  @CanIgnoreReturnValue
  public Transaction.Committed transact(Transaction.Options options, Transaction.Body body)
      throws RefusedException {
    return repeat(
        options,
        transaction -> {
          body.run(transaction);
          return transaction.commit();
        });
  }

  /** Like {@link #transact}, but returns the result of the attempt that committed. */
  public <T> T transactAndGet(Transaction.Query<T> query) throws RefusedException {
    return transactAndGet(Transaction.Options.DEFAULT, query);
  }

  /** Like {@link #transactAndGet(Transaction.Query)}, with options. */
  public <T> T transactAndGet(Transaction.Options options, Transaction.Query<T> query)
      throws RefusedException {
    return repeat(
        options,
        transaction -> {
          T result = query.run(transaction);
          transaction.commit();
          return result;
        });
  }

  private <T> T repeat(Transaction.Options options, Transaction.Query<T> attempt)
      throws RefusedException {
    TimeLimit deadline = newDeadline();
    Transaction next = begin(options);
    while (true) {
      try (Transaction transaction = next) {
        return attempt.run(transaction);
      } catch (RefusedException failure) {
        next = next.repeatAfter(failure, dispatcher, deadline);
      }
    }
  }

  /**
   * Returns a transaction that the caller commits, closes, and repeats after a conflict. It begins
   * at a node with its first request.
   */
  public Transaction begin() {
    return begin(Transaction.Options.DEFAULT);
  }

  /** Like {@code begin()}, with an isolation level. */
  public Transaction begin(Isolation isolation) {
    return begin(new Transaction.Options(isolation, /* waivesStandbys= */ false));
  }

  /** Like {@code begin()}, with options. */
  public Transaction begin(Transaction.Options options) {
    return new Transaction(
        this, new GatewayConnection(dispatcher, options, /* locksAll= */ false), 1);
  }

  /**
   * Asks nodes, in parallel, for the transactions that they coordinate and the prepares at their
   * leaders. A node that did not answer has a refusal instead.
   */
  public SortedMap<NodeId, Outcome<List<TransactionStatus>>> transactions(Predicate<NodeId> asked) {
    return askEach(
        nodes().stream().filter(node -> asked.test(node.id())).toList(),
        TransactionsGrpc.getListMethod(),
        ListTransactionsRequest.getDefaultInstance(),
        TransactionWire::fromProto);
  }

  /**
   * Begins to replace all rows of these tables. When it returns, the tables take no writes in any
   * region, and strong reads show their last rows.
   *
   * @throws RefusedException {@code LOCKED} if another load has a table; {@code REGION_BUSY} if a
   *     region that may hold one does not answer, or is failed over
   */
  public Load load(String... tables) throws RefusedException, InterruptedException {
    return Load.begin(this, dispatcher, List.of(tables));
  }

  /** Deletes all rows of these tables at once: a {@link #load} without rows. */
  public void truncate(String... tables) throws RefusedException, InterruptedException {
    try (Load load = load(tables)) {
      load.commit();
    }
  }

  /**
   * Waits until this client has a change of the directory, and so has every node that answers, or
   * until the timeout has passed. It does not ask the nodes of a failed-over region ({@code
   * counts}). A timeout is not reported.
   */
  void awaitDirectory(Predicate<Directory> hasChange) throws InterruptedException {
    TimeLimit deadline = newDeadline();
    while (!(fetchDirectories(nodes(this::counts), deadline).values().stream().allMatch(hasChange)
            && hasChange.test(directory()))
        && !deadline.isExpired()) {
      pause(POLL_MILLIS);
    }
  }

  /**
   * Returns the table that has the name now. Requests that send only its id need this, because the
   * client's directory may be older than a rename.
   */
  TableSpec findCurrentTable(TableName name) throws RefusedException {
    var unused = refreshDirectory();
    return findTable(name);
  }

  /** Returns the table. Fetches a newer directory first if the current one lacks it. */
  TableSpec findTable(TableName name) throws RefusedException {
    Optional<TableSpec> table = directory().table(name);
    if (table.isEmpty()) {
      table = refreshDirectory().table(name);
    }
    if (table.isEmpty()) {
      throw access()
          .checkVisible(name)
          .orElseGet(() -> Route.noSuchTable(directory(), name))
          .asException();
    }
    return table.get();
  }

  /**
   * Like {@code findTable}, but also finds a dropped table by the name under which it is kept. Its
   * conflicts can still be read.
   */
  TableSpec findLiveOrKept(TableName name) throws RefusedException {
    Optional<TableSpec> kept =
        name.namespace().equals(Dropped.NAMESPACE)
            ? schema().droppedTables().stream().filter(each -> each.name().equals(name)).findAny()
            : Optional.empty();
    return kept.isPresent() ? kept.get() : findTable(name);
  }

  /** Returns the deadline of a request that starts now. */
  TimeLimit newDeadline() {
    return dispatcher.deadlineAfter(config.timeout());
  }

  Duration timeout() {
    return config.timeout();
  }

  /** Returns a new request id, unique among all clients. */
  String nextRequestId() {
    return dispatcher.requestIds().get();
  }

  /** Sends an idempotent request to the endpoints, then to all nodes, until one answers. */
  <Q, A, V> V askAnyNode(MethodDescriptor<Q, A> method, Q request, Function<A, Outcome<V>> parser)
      throws RefusedException {
    return ask(servers(), method, request, parser);
  }

  /** The endpoints, then all nodes. */
  List<Address> servers() {
    return dispatcher.directories().servers();
  }

  /** Like {@link #askNow}, but repeats the call while a leader is being elected. */
  <Q, A, V> V ask(
      List<Address> servers,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser)
      throws RefusedException {
    return askAcrossElection(method, request, parser, call -> call.send(servers));
  }

  /**
   * Asks the servers in order until one answers. The call must be safe to repeat. Reports use it,
   * because they must not wait for a leader to say that there is none.
   */
  <Q, A, V> V askNow(
      List<Address> servers,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser)
      throws RefusedException {
    return answerOf(failoverCall(method, request, parser, newDeadline()).send(servers));
  }

  /**
   * Repeats a call during an election. If an attempt has an unknown outcome and no leader answers
   * the later ones, the call fails with {@code OUTCOME_UNKNOWN}.
   *
   * <p>Attempts begin only in the first half of the timeout. The other half is for the last
   * attempt, whose outcome would be unknown if the deadline ended it.
   */
  private <Q, A, V> V askAcrossElection(
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser,
      Function<AnyServerCall<Q, A, V>, CompletableFuture<V>> send)
      throws RefusedException {
    TimeLimit deadline = newDeadline();
    TimeLimit lastAttempt = TimeLimit.in(deadline.remaining().dividedBy(2), deadline.ticker());
    Optional<RefusedException> unknown = Optional.empty();
    while (true) {
      AnyServerCall<Q, A, V> call = failoverCall(method, request, parser, deadline);
      try {
        return answerOf(send.apply(call));
      } catch (RefusedException e) {
        RefusalKind kind = e.refusal().kind();
        if (kind == RefusalKind.UNKNOWN) {
          unknown = Optional.of(e);
        }
        if (!call.mayRepeatAfterElection(e.refusal())
            || !dispatcher.pause(ELECTION_POLL, lastAttempt)) {
          throw kind == RefusalKind.LATER || kind == RefusalKind.ELSEWHERE ? unknown.orElse(e) : e;
        }
      }
    }
  }

  /**
   * Waits for a call. If no server has answered, the servers may have been replaced, so this also
   * starts a fetch of the directory for later calls.
   */
  private <V> V answerOf(CompletableFuture<V> call) throws RefusedException {
    try {
      return join(call);
    } catch (RefusedException e) {
      if (e.refusal().code() == RefusalCode.HOME_UNREACHABLE && !dispatcher.isClosed()) {
        ClientDirectoryCache directories = dispatcher.directories();
        var unused = directories.fetch(directories.servers().get(0), newDeadline());
      }
      throw e;
    }
  }

  /**
   * Like {@link #askNow}, but asks again while a server catches up, as after its start or during a
   * split. It repeats the call until the timeout if any server has answered {@code NOT_READY} or
   * {@code NOT_LEADER}, unless the call's final refusal is permanent.
   */
  <Q, A, V> V askUntilReady(
      List<Address> servers,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser)
      throws RefusedException {
    TimeLimit deadline = newDeadline();
    while (true) {
      AnyServerCall<Q, A, V> call = failoverCall(method, request, parser, deadline);
      try {
        return answerOf(call.send(servers));
      } catch (RefusedException e) {
        boolean mayPass = call.wasAnyBehind() && e.refusal().kind() != RefusalKind.NEVER;
        if (!mayPass || !dispatcher.pause(Duration.ofMillis(POLL_MILLIS), deadline)) {
          throw e;
        }
      }
    }
  }

  <Q, A, V> V askRegion(
      RegionEntry region, MethodDescriptor<Q, A> method, Q request, Function<A, Outcome<V>> parser)
      throws RefusedException {
    return ask(addresses(region.nodes().values()), method, request, parser);
  }

  /** Like {@code askAnyNode}, for a request that must not be repeated once a node may have it. */
  <Q, A, V> V askOneNode(MethodDescriptor<Q, A> method, Q request, Function<A, Outcome<V>> parser)
      throws RefusedException {
    return askAcrossElection(method, request, parser, call -> call.sendOnce(servers()));
  }

  /**
   * Sends a request that must not be repeated, with its own timeout. It does not wait for an
   * election.
   */
  <Q, A, V> V askOneNode(
      MethodDescriptor<Q, A> method, Q request, Function<A, Outcome<V>> parser, Duration timeout)
      throws RefusedException {
    return join(
        failoverCall(method, request, parser, dispatcher.deadlineAfter(timeout))
            .sendOnce(dispatcher.directories().servers()));
  }

  /** Sends a request that must not be repeated to a node of a region, with its own timeout. */
  <Q, A> A askOneNode(
      RegionEntry region, MethodDescriptor<Q, A> method, Q request, Duration timeout)
      throws RefusedException {
    return join(
        this.<Q, A, A>failoverCall(
                method, request, Outcome::done, dispatcher.deadlineAfter(timeout))
            .sendOnce(addresses(region.nodes().values())));
  }

  /**
   * Fetches the directories of these nodes in parallel, and keeps the newest. The result lacks
   * nodes that did not answer.
   */
  Map<NodeId, Directory> fetchDirectories(Collection<NodeEntry> nodes, TimeLimit deadline) {
    TimeLimit timeLimit = AnyServerCall.attemptDeadline(deadline);
    Map<NodeId, Directory> fetched = new TreeMap<>();
    askEach(
            nodes,
            node -> ClientDirectoryCache.describe(channels, node, /* knownVersion= */ 0, timeLimit))
        .forEach((node, answer) ->
            answer
                .<Optional<Directory>>fold(
                    ClusterDescription::directory, refusal -> Optional.empty())
                .ifPresent(directory -> fetched.put(node, directory)));
    fetched.values().forEach(dispatcher.directories()::updateIfNewer);
    return fetched;
  }

  /**
   * Measures the round-trip time to every node, in parallel; a node that did not answer has a
   * refusal instead. The first measurement includes connecting.
   */
  public SortedMap<NodeId, Outcome<Duration>> roundTrips() {
    TimeLimit deadline = AnyServerCall.attemptDeadline(newDeadline());
    long version = directory().version(); // The answers omit a known directory, so they are small.
    return askEach(
        nodes(),
        node -> {
          long startNanos = deadline.ticker().nanos();
          return ClientDirectoryCache.describe(channels, node, version, deadline)
              .thenApply(answer -> Duration.ofNanos(deadline.ticker().nanos() - startNanos));
        });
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

  /**
   * Creates a call that tries one server after another. The name has nothing to do with the
   * failover of a region.
   */
  <Q, A, V> AnyServerCall<Q, A, V> failoverCall(
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser,
      TimeLimit deadline) {
    return new AnyServerCall<>(channels, method, request, parser, deadline);
  }

  /** Transfers the leadership of partitions. */
  public Leadership leadership() {
    return new Leadership(this);
  }

  /** Moves replicas between nodes. */
  public ReplicaMoves moves() {
    return new ReplicaMoves(this);
  }

  /** Creates, joins and lists consumer groups. */
  public FeedGroups feedGroups() {
    return new FeedGroups(this);
  }

  /** Serves backups and restores. */
  public Backups backups() {
    return new Backups(this, dispatcher.directories());
  }

  /** Moves rows to other home regions. */
  public Homes homes() {
    return new Homes(this);
  }

  /** Changes which regions hold rows. */
  public Relocations relocations() {
    return new Relocations(this);
  }

  /** Shows and splits partitions. */
  public Partitions partitions() {
    return new Partitions(this);
  }

  /** Removes regions. */
  public RegionRemovals removals() {
    return new RegionRemovals(this);
  }

  /** Fails regions over, and back. */
  public Failovers failovers() {
    return new Failovers(this);
  }

  /** The transactions that failovers have lost. */
  public LostTransactions lostTransactions() {
    return new LostTransactions(this);
  }

  /** Asks the nodes what a dashboard shows. */
  public Monitoring monitoring() {
    return new Monitoring(this);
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
   * Returns the status of every node, asked in parallel. A node has a refusal instead if it did not
   * answer, or if its server answered as another node, because it has a new disk.
   */
  public SortedMap<NodeId, Outcome<NodeStatus>> status() {
    return status(StatusRequest.getDefaultInstance());
  }

  SortedMap<NodeId, Outcome<NodeStatus>> status(StatusRequest request) {
    return status(nodes(), request);
  }

  SortedMap<NodeId, Outcome<NodeStatus>> status(List<NodeEntry> nodes, StatusRequest request) {
    SortedMap<NodeId, Outcome<NodeStatus>> statuses = outcomes(requestStatus(nodes, request));
    statuses.replaceAll(IsochroneClient::requireFrom);
    return statuses;
  }

  /** Asks the nodes for their status, without waiting for the answers. */
  Map<NodeId, CompletableFuture<NodeStatus>> requestStatus(Collection<NodeEntry> nodes) {
    return requestStatus(nodes, StatusRequest.getDefaultInstance());
  }

  private Map<NodeId, CompletableFuture<NodeStatus>> requestStatus(
      Collection<NodeEntry> nodes, StatusRequest request) {
    TimeLimit deadline = AnyServerCall.attemptDeadline(newDeadline());
    return sendToEach(
        nodes,
        node ->
            failoverCall(ClusterGrpc.getStatusMethod(), request, StatusWire::fromProto, deadline)
                .send(node));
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
    return askLeaders(
        order.from(), LinksGrpc.getPauseMethod(), LinkWire.toProto(order), LinkWire::fromProto);
  }

  /**
   * Continues replication after a region lost changes that another region has. Idempotent.
   *
   * @return the partitions of the sending region that continue
   * @throws RefusedException a node rejected the request as invalid
   */
  public NavigableSet<Integer> acceptLoss(LossAcceptance acceptance) throws RefusedException {
    return askLeaders(
        acceptance.from(),
        LinksGrpc.getAcceptLossMethod(),
        LinkWire.toProto(acceptance),
        LinkWire::fromProto);
  }

  /** Sends an order to all nodes of a region, and returns the partitions whose leaders took it. */
  private <Q, A> NavigableSet<Integer> askLeaders(
      Region region,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<NavigableSet<Integer>>> parser)
      throws RefusedException {
    NavigableSet<Integer> partitions = new TreeSet<>();
    for (Outcome<NavigableSet<Integer>> outcome :
        askEach(findRegion(region).nodes().values(), method, request, parser).values()) {
      if (outcome instanceof Outcome.Refused<NavigableSet<Integer>> refused
          && refused.refusal().kind() == RefusalKind.NEVER) {
        throw refused.refusal().asException();
      }
      outcome.map(partitions::addAll); // Refusals are normal: a node may lead no partition.
    }
    return partitions;
  }

  /** Asks all these nodes at the same time, and returns each one's answer or refusal. */
  <Q, A, V> SortedMap<NodeId, Outcome<V>> askEach(
      Collection<NodeEntry> nodes,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser) {
    TimeLimit deadline = newDeadline();
    return askEach(nodes, node -> failoverCall(method, request, parser, deadline).send(node));
  }

  static <V> SortedMap<NodeId, Outcome<V>> askEach(
      Collection<NodeEntry> nodes, Function<List<Address>, CompletableFuture<V>> call) {
    return outcomes(sendToEach(nodes, call));
  }

  private static <V> Map<NodeId, CompletableFuture<V>> sendToEach(
      Collection<NodeEntry> nodes, Function<List<Address>, CompletableFuture<V>> call) {
    Map<NodeId, CompletableFuture<V>> pending = new LinkedHashMap<>();
    nodes.forEach(node -> pending.put(node.id(), call.apply(address(node))));
    return pending;
  }

  /**
   * Asks the nodes of all regions until those of the awaited regions have confirmed, or the timeout
   * has passed. A node that has confirmed is not asked again. Returns all that have not confirmed,
   * including those of regions that were not awaited.
   *
   * @param ask asks these nodes once, and returns their answers. A node without an answer is asked
   *     again
   * @param confirms whether an answer is a confirmation
   */
  <V> SortedSet<NodeId> awaitNodes(
      BiFunction<List<NodeEntry>, TimeLimit, Map<NodeId, V>> ask,
      Predicate<V> confirms,
      Predicate<Region> awaited)
      throws InterruptedException {
    TimeLimit deadline = newDeadline();
    SortedMap<NodeId, NodeEntry> missing = new TreeMap<>();
    nodes().forEach(node -> missing.put(node.id(), node));
    while (true) {
      ask.apply(List.copyOf(missing.values()), deadline)
          .forEach((node, answer) -> {
            if (confirms.test(answer)) {
              missing.remove(node);
            }
          });
      if (nodes(awaited).stream().noneMatch(node -> missing.containsKey(node.id()))
          || deadline.isExpired()) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(missing.keySet()));
      }
      pause(POLL_MILLIS);
    }
  }

  /**
   * Whether changes of the directory wait for a region's nodes. They don't while the region is
   * failed over, until shortly before that failover ends.
   */
  boolean counts(Region region) {
    return directory().overrides().versions().counts(region);
  }

  /** Returns the nodes of all regions. */
  List<NodeEntry> nodes() {
    return nodes(region -> true);
  }

  List<NodeEntry> nodes(Predicate<Region> regions) {
    return directory().regions().values().stream()
        .filter(region -> regions.test(region.region()))
        .flatMap(region -> region.nodes().values().stream())
        .toList();
  }

  RegionEntry findRegion(Region region) throws RefusedException {
    return directory()
        .region(region)
        .orElseThrow(() ->
            Refusal.of(RefusalCode.INVALID_REQUEST, "there is no region " + region).asException());
  }

  static List<Address> address(NodeEntry node) {
    return List.of(Address.of(node.client()));
  }

  static List<Address> addresses(Collection<NodeEntry> nodes) {
    return nodes.stream().map(node -> Address.of(node.client())).toList();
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
    return ask(
        servers,
        ClusterGrpc.getWhereMethod(),
        ClusterWire.toProto(
            new RowLocationQuery(newHeader(), table, new KeyForm.Typed(route.key()))),
        ClusterWire::fromProto);
  }

  Feed feed(TableName table, FeedScope scope, FeedStart start) {
    return new Feed(this, dispatcher, table, scope, start);
  }

  HistoryCalls history(TableName table) {
    return new HistoryCalls(this, dispatcher.directories(), table);
  }

  ConflictCalls conflicts(TableName table) {
    return new ConflictCalls(this, dispatcher.directories(), table);
  }

  /**
   * Nodes of the region that serves this table to the client. All of them know the conflicts in
   * their region.
   */
  List<Address> servingNodes(TableName name) throws RefusedException {
    TableSpec table = findLiveOrKept(name);
    return dispatcher
        .directories()
        .routingTable()
        .servingNodes(table, dispatcher.nextRotation())
        .stream()
        .map(Address::of)
        .toList();
  }

  /** The nodes of a residency domain, those of this client's region first. */
  List<Address> nodesIn(DomainName name) {
    Set<Region> regions =
        Optional.ofNullable(directory().domains().get(name))
            .<Set<Region>>map(ResidencyDomain::regions)
            .orElse(Set.of());
    Set<Address> nodes =
        new LinkedHashSet<>(
            addresses(nodes(region -> region.equals(region()) && regions.contains(region))));
    nodes.addAll(addresses(nodes(regions::contains)));
    return List.copyOf(nodes);
  }

  RequestHeader newHeader() {
    return new RequestHeader(
        dispatcher.requestIds().get(),
        dispatcher.callerRegion(),
        /* noForward= */ false,
        Optional.empty());
  }

  RowScan scan(RowScan.Scanned scanned, ScanOptions options) {
    return new RowScan(dispatcher, scanned, options, config.timeout(), Optional.empty());
  }

  RowScan scan(RowScan.Scanned scanned, ScanOptions options, RowScan.Pages pages) {
    return new RowScan(dispatcher, scanned, options, config.timeout(), Optional.of(pages));
  }

  RoutingTable routingTable() {
    return dispatcher.directories().routingTable();
  }

  /** Executes a request; it is refused at once if too many are in flight. */
  <V> CompletableFuture<V> executeAsync(RowRequest<V> request) {
    return dispatcher.admit()
        ? RequestExecution.execute(dispatcher, request, newDeadline())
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
    return join(RequestExecution.execute(dispatcher, request, deadline));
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

  /** Waits for all calls. */
  static <K, V> SortedMap<K, Outcome<V>> outcomes(Map<K, CompletableFuture<V>> calls) {
    SortedMap<K, Outcome<V>> outcomes = new TreeMap<>();
    calls.forEach((key, call) -> outcomes.put(key, outcome(call)));
    return outcomes;
  }

  /** Waits for all calls, and returns the answers of those that were not refused. */
  static <V> List<V> answers(Collection<CompletableFuture<V>> calls) {
    return calls.stream()
        .flatMap(call -> outcome(call).<Stream<V>>fold(Stream::of, refusal -> Stream.of()))
        .toList();
  }

  /** Waits between two attempts of an administrative call. */
  static void pause(long millis) throws InterruptedException {
    boolean unused = new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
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
