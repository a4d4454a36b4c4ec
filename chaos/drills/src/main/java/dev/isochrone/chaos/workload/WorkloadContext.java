package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.RemovedRegion;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.grpc.NodeCalls;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients, table and recorder of one workload. Thread-safe. */
final class WorkloadContext implements AutoCloseable {
  private static final String NAMESPACE = "drill";

  private final String name;
  private final TableName table;
  private final AtomicInteger nextProcess;
  private final WorkloadParams params;
  private final RecordingExecutor executor;
  private final SortedMap<Region, ReconnectingClient> clients = new TreeMap<>();
  private final List<SqlSession> sessions = new CopyOnWriteArrayList<>();
  private final NodeCalls nodeCalls;
  private final List<RemovedRegion> removed = new CopyOnWriteArrayList<>();

  /**
   * @param firstProcess number of the first worker; must leave room so that all workers of a
   *     history have different numbers
   */
  WorkloadContext(String name, int firstProcess, WorkloadParams params) {
    this.name = name;
    this.table = tableOf(name);
    this.nextProcess = new AtomicInteger(firstProcess);
    this.params = params;
    this.executor = new RecordingExecutor(params.recorder(), this::historyKey);
    this.nodeCalls = new NodeCalls(params.client().tls(), Ticker.system());
    params
        .regions()
        .forEach(region ->
            clients.put(region, new ReconnectingClient(params.client().withRegion(region))));
  }

  /**
   * The table of {@code bank} is {@code drill.bank}, that of {@code sql-bank} {@code
   * drill_bank.bank}.
   */
  private static TableName tableOf(String workload) {
    String table = workload.replaceFirst("^sql-", "");
    return new TableName(table.equals(workload) ? NAMESPACE : NAMESPACE + "_" + table, table);
  }

  String name() {
    return name;
  }

  /** Returns the regions; most faults affect the first one. */
  List<Region> regions() {
    return params.regions();
  }

  /** Returns the regions that have not left the cluster. Clients in the others go on working. */
  List<Region> remainingRegions() {
    return regions().stream()
        .filter(region -> removed.stream().noneMatch(gone -> gone.name().equals(region.name())))
        .toList();
  }

  List<RemovedRegion> removedRegions() {
    return List.copyOf(removed);
  }

  void onRemoved(RemovedRegion region) {
    removed.add(region);
  }

  RecordingExecutor executor() {
    return executor;
  }

  /**
   * Creates the specification of the workload's table.
   *
   * @param key string columns, which all belong to the partition key
   */
  TableSpec spec(TableSpec.Placement placement, String... key) {
    return spec(placement, List.of(), key);
  }

  /** Creates the specification of the workload's table, with declared columns. */
  TableSpec spec(TableSpec.Placement placement, List<Column> columns, String... key) {
    return new TableSpec(
        /* id= */ 1,
        table(),
        Arrays.stream(key).map(column -> new KeyColumn(column, KeyType.STRING)).toList(),
        /* partitionKeyColumns= */ key.length,
        columns,
        placement,
        TableSpec.Versions.FIRST);
  }

  /** Creates the specification of a transactional table whose keys begin with their home region. */
  TableSpec transactionalSpec() {
    return spec(
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_ROW,
                new HomeRule.ByRegionColumn(HomeRule.REGION_COLUMN),
                Partitioning.HASH),
            HomeRule.REGION_COLUMN,
            "id")
        .with(TableAttributes.DEFAULT.transactional());
  }

  TableName table() {
    return table;
  }

  /** Returns whether to keep the table when the workload is closed. */
  boolean keepsTable() {
    return params.keepsTables();
  }

  /** Returns a client in this region. */
  IsochroneClient client(Region from) throws RefusedException {
    ReconnectingClient client = clients.get(from);
    if (client == null) {
      throw new IllegalArgumentException("the drill does not use region " + from);
    }
    return client.client();
  }

  /** Lets the region's client forget removed nodes. It fetches the directory only when it must. */
  void refreshDirectory(Region from) throws RefusedException {
    try {
      var unusedSilent = client(from).schema().awaitPropagation(directory -> true);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  Table table(Region from) throws RefusedException {
    return client(from).table(table().toString());
  }

  ClientConfig clientConfig() {
    return params.client();
  }

  /** Creates a session of SQL for one thread of a worker. It is closed with this context. */
  SqlSession newSession(Region region) {
    return newSession(region, params.client().timeout());
  }

  /** Creates a session of SQL with this timeout for its statements. */
  SqlSession newSession(Region region, Duration timeout) {
    return newSession(nodeByNode(region, sessions.size()), timeout);
  }

  /**
   * Creates a session of SQL whose URL names all nodes of the cluster, those of this region first.
   */
  SqlSession newRoamingSession(Region region, Duration timeout) {
    return newSession(
        failures ->
            client(region).directory().regions().values().stream()
                .sorted(Comparator.comparing(entry -> !entry.region().equals(region)))
                .flatMap(entry -> entry.nodes().values().stream())
                .map(NodeEntry::client)
                .toList(),
        timeout);
  }

  private SqlSession newSession(SqlSession.Hosts hosts, Duration timeout) {
    SqlSession session = new SqlSession(this, hosts, timeout);
    sessions.add(session);
    return session;
  }

  /** One node of a region, and the next one after each failure. */
  SqlSession.Hosts nodeByNode(Region region, int first) {
    return failures -> List.of(node(region, first + failures));
  }

  /** Returns access to single nodes. */
  NodeCalls nodeCalls() {
    return nodeCalls;
  }

  /**
   * Returns the client endpoint of a node in the region. Numbers beyond the last node start again
   * with the first one. Once the region was removed, nodes of the others stand in.
   */
  Endpoint node(Region region, int number) throws RefusedException {
    Directory directory = client(region).directory();
    List<NodeEntry> nodes =
        directory.regions().values().stream()
            .filter(entry -> entry.region().equals(region) || directory.region(region).isEmpty())
            .flatMap(entry -> entry.nodes().values().stream())
            .toList();
    return nodes.get(number % nodes.size()).client();
  }

  /** Creates the context of one more worker in this region. */
  WorkerContext newWorker(Region region) {
    return new WorkerContext(nextProcess.getAndIncrement(), region, params.seed(), executor);
  }

  /** Returns the name of a row's key in the history. */
  String historyKey(String key) {
    return name + "/" + key;
  }

  /** Returns the key in the table for a key of the history. */
  String tableKey(String key) {
    return key.substring(name.length() + 1);
  }

  /** Returns the operations of this workload so far. */
  History history() {
    String prefix = historyKey("");
    return params
        .recorder()
        .history(new Provenance(name, params.seed(), ""))
        .filter(operation -> operation.key().startsWith(prefix));
  }

  /**
   * Returns the workload's history, in which the writes that may be lost with a removed region have
   * an unknown outcome. So checkers don't require them.
   */
  History excusedHistory() {
    History history = history();
    for (RemovedRegion region : removed) {
      history = region.excuse(history);
    }
    return history;
  }

  CheckResult checkResult(String checkName, Verdict verdict) {
    return new CheckResult(name, checkName, verdict);
  }

  @Override
  public void close() {
    clients.values().forEach(ReconnectingClient::close);
    sessions.forEach(SqlSession::close);
    nodeCalls.close();
  }
}
