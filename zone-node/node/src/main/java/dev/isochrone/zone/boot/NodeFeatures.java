package dev.isochrone.zone.boot;

import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.metrics.CertificateMeter;
import dev.isochrone.server.subject.SubjectKeys;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.zone.admin.ClusterView;
import dev.isochrone.zone.admin.LeaderTransferHandler;
import dev.isochrone.zone.admin.LoadSamples;
import dev.isochrone.zone.admin.grpc.ClusterService;
import dev.isochrone.zone.admin.grpc.DiagnosticsFeature;
import dev.isochrone.zone.admin.grpc.EncryptionFeature;
import dev.isochrone.zone.admin.grpc.HomesFeature;
import dev.isochrone.zone.admin.grpc.LeadersFeature;
import dev.isochrone.zone.admin.grpc.LoadsFeature;
import dev.isochrone.zone.admin.grpc.NodesFeature;
import dev.isochrone.zone.admin.grpc.RelocationsFeature;
import dev.isochrone.zone.admin.grpc.TablesFeature;
import dev.isochrone.zone.admin.grpc.TrafficFeature;
import dev.isochrone.zone.boot.grpc.ClocksFeature;
import dev.isochrone.zone.boot.grpc.MembershipFeature;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.comparison.ComparisonRounds;
import dev.isochrone.zone.comparison.grpc.ComparisonFeature;
import dev.isochrone.zone.config.ListenAddresses;
import dev.isochrone.zone.conflicts.ConflictSettler;
import dev.isochrone.zone.conflicts.ConflictView;
import dev.isochrone.zone.conflicts.grpc.ConflictsService;
import dev.isochrone.zone.data.grpc.DataFeature;
import dev.isochrone.zone.erasure.RowEraser;
import dev.isochrone.zone.erasure.grpc.ErasureFeature;
import dev.isochrone.zone.expiry.ExpiryFeature;
import dev.isochrone.zone.failover.grpc.FailoverFeature;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.feed.grpc.FeedsFeature;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.gateway.grpc.GrpcRequestForwarder;
import dev.isochrone.zone.gossip.grpc.GossipFeature;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.health.metrics.NodeMetrics;
import dev.isochrone.zone.health.stats.RequestIdGenerator;
import dev.isochrone.zone.health.traffic.UsageMeter;
import dev.isochrone.zone.health.watchdog.Watchdog;
import dev.isochrone.zone.history.grpc.HistoryFeature;
import dev.isochrone.zone.idle.grpc.IdleFeature;
import dev.isochrone.zone.links.LinkOrders;
import dev.isochrone.zone.links.grpc.LinksFeature;
import dev.isochrone.zone.read.HistoryThreads;
import dev.isochrone.zone.replicas.HistoryUpkeep;
import dev.isochrone.zone.replicas.ReplicaManager;
import dev.isochrone.zone.replicas.ReplicasFeature;
import dev.isochrone.zone.replicas.StoreMonitor;
import dev.isochrone.zone.replicas.grpc.DeadRangesFeature;
import dev.isochrone.zone.residency.grpc.ResidencyFeature;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.scan.ScanFeature;
import dev.isochrone.zone.scan.ScanLimits;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import dev.isochrone.zone.security.grpc.AccessService;
import dev.isochrone.zone.security.grpc.Delegations;
import dev.isochrone.zone.security.grpc.SecurityFeature;
import dev.isochrone.zone.transaction.Transactions;
import dev.isochrone.zone.transaction.grpc.DeletedRowsFeature;
import dev.isochrone.zone.transaction.grpc.TransactionsFeature;
import dev.isochrone.zone.transaction.grpc.TransactionsService;
import dev.isochrone.zone.transaction.participant.DeletedRows;
import dev.isochrone.zone.write.LockQueue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Creates the features of a node, and takes them through their start and stop. A {@link
 * NodeFeature} is one area of a node's work, such as feeds or encryption, with its own metrics,
 * gRPC services and periodic tasks.
 *
 * <p>The node calls {@code listen}, then {@code start}, and at last {@code close} or {@code kill}.
 * The steps of the start visit the features in the order of their list, and those of the stop in
 * reverse.
 */
final class NodeFeatures {
  private final NodeParts node;
  private final List<NodeFeature> features;
  private final Permissions permissions = new Permissions();
  private final SecurityFeature security;
  private final ClusterView view;
  private final NodeMetrics metrics;
  private final SqlLayer sql;
  private final GossipFeature gossip;
  private final Gateway gateway;

  /**
   * The open ports: first the one for clients, then the one for servers. {@code listen} opens them
   * in the opposite order, and pushes each to the front.
   */
  private final Deque<RpcServer> ports = new ArrayDeque<>();

  NodeFeatures(
      NodeParts node, ReplicaManager replicas, Watchdog watchdog, SqlLayer.Factory sqlFactory)
      throws IOException {
    this.node = node;
    this.security = SecurityFeature.open(node);
    this.gossip = new GossipFeature(node);
    LocalNode localNode = localNode(node, security.subjects());
    ExecutorService historyReads = HistoryFeature.newThreads(localNode.node());
    this.gateway = gateway(node, localNode, replicas, historyReads);
    var comparisons = new ComparisonFeature(node, localNode, gateway, replicas, replicas::links);
    ScanManager scans = scans(localNode, gateway, replicas);
    var participants = new TransactionsFeature(node, localNode, gateway, replicas);
    Transactions transactions = participants.transactions();
    var requestIds = new RequestIdGenerator(localNode.node().name(), node.clock().now().packed());
    var feeds =
        new FeedsFeature(
            node, localNode, gateway, replicas, historyReads, gossip::suspected, requestIds);
    var parts =
        new SqlLayer.Parts(
            node, gateway, replicas::all, transactions, scans, feeds.feeds(), security);
    this.sql = sqlFactory.create(parts);
    LinksFeature links = links(localNode, gateway, replicas);
    ConflictSettler conflicts = conflictSettler(localNode, gateway, replicas);
    this.view =
        view(localNode, gateway, replicas, monitors(replicas, watchdog, comparisons.rounds()));
    this.metrics =
        new NodeMetrics(view::status, node.directory(), node.stats(), counts(links, replicas));
    var eraser = new RowEraser(gateway, replicas, node.clock(), new HistoryThreads(historyReads));
    var views = new RowViews(node.directory(), node::formatLevel);
    this.features =
        List.of(
            security,
            accessService(),
            new DataFeature(node, gateway, scans, sql.writes(), requestIds),
            participants,
            new TransactionsService(node, gateway, transactions, sql.statements()),
            sql.engine(),
            new ClocksFeature(node),
            gossip,
            new ReplicasFeature(node, replicas, gossip::takeAnswering),
            new StoreMonitor(node, replicas),
            new DeadRangesFeature(node, replicas, replicas::byPartition, replicas::region),
            new HistoryUpkeep(node, replicas, gateway::directory),
            expiry(localNode, gateway, replicas),
            new IdleFeature(
                node, replicas::all, gossip::suspected, gateway.replicaStaleness()::onIdleNotice),
            links,
            comparisons,
            new ResidencyFeature(gateway, replicas, comparisons.threads()),
            scanFeature(scans, replicas),
            sql.replays(),
            new ConflictsService(conflicts, sql.replays(), scans, requestIds, gateway.redirects()),
            new HistoryFeature(gateway, replicas, historyReads, requestIds, views),
            feeds,
            new ErasureFeature(node, eraser),
            new DeletedRowsFeature(
                node, new DeletedRows(eraser, localNode.sealer(), new LongAdder())),
            new MembershipFeature(node, security.audit()),
            new ClusterService(
                view, new LoadSamples(view, node.stats(), sql::requests), requestIds),
            new TablesFeature(node, sql.undrops()),
            new LoadsFeature(node, replicas::all),
            new HomesFeature(node),
            new RelocationsFeature(node, replicas::relocatedSlots, sql::checkDomainExit),
            new NodesFeature(node, localNode::region, replicas),
            new LeadersFeature(new LeaderTransferHandler(localNode, replicas, node.disks())),
            new FailoverFeature(node, gateway, replicas, view, comparisons.threads()),
            new EncryptionFeature(node, localNode::region, security.subjects()::subjects),
            new TrafficFeature(gateway, replicas, usageMeter(replicas)),
            new DiagnosticsFeature(node, view, metrics),
            sql.connections());
  }

  private AccessService accessService() {
    return new AccessService(
        security.access(), node.directory(), node.controllers(), sql::wouldInheritRights);
  }

  private ExpiryFeature expiry(LocalNode local, Gateway gateway, ReplicaManager replicas) {
    return new ExpiryFeature(
        local,
        gateway,
        node.clock(),
        replicas::all,
        node.stalls(),
        node::formatLevel,
        sql.writes());
  }

  private ClusterView view(
      LocalNode local,
      Gateway gateway,
      ReplicaManager replicas,
      ClusterView.MonitoringSources monitors) {
    return new ClusterView(
        local, node.self(), gateway, node.clock(), replicas, replicas.disk(), monitors);
  }

  private static LocalNode localNode(NodeParts node, SubjectKeys subjects) {
    RegionEntry region = node.region();
    return new LocalNode(
        node.self().id(),
        () -> node.directory().get().region(region.region()).orElse(region),
        node.controllers()::checkLease,
        new RowSealer(subjects),
        node::formatLevel);
  }

  private static Gateway gateway(
      NodeParts node, LocalNode localNode, ReplicaManager replicas, Executor historyReads) {
    MemoryBudget memory = node.config().memory();
    var self = new ForwardingGateway(node.cluster(), localNode.node(), node.region().region());
    return new Gateway(
        localNode,
        node.directory(),
        new Gateway.Clocks(node.clock(), node.ticker(), node.replicaContext().responseBatch()),
        replicas,
        new GrpcRequestForwarder(
            node.directory(),
            self,
            node.channels(),
            node.clockProber().regions(),
            memory.writeBytes()),
        node.random(),
        memory,
        historyReads);
  }

  private ScanManager scans(LocalNode local, Gateway gateway, ReplicaManager replicas) {
    var context =
        new ScanManager.Context(local, gateway, replicas, node.ticker(), node::formatLevel);
    return new ScanManager(context, ScanLimits.DEFAULT);
  }

  private ScanFeature scanFeature(ScanManager scans, ReplicaManager replicas) {
    long bytes = node.config().memory().scanBytes();
    return new ScanFeature(scans, () -> replicas.divideMemory(scans.limitMemory(bytes)));
  }

  private LinksFeature links(LocalNode local, Gateway gateway, ReplicaManager replicas) {
    var pauses = new LinkOrders(local, gateway, replicas, replicas::applyPauses, node::formatLevel);
    return new LinksFeature(node, gateway, replicas, replicas::region, pauses);
  }

  private UsageMeter usageMeter(ReplicaManager replicas) {
    return new UsageMeter(
        replicas::byPartition, replicas.disk(), node.config().dataDir(), node.ticker());
  }

  private ConflictSettler conflictSettler(
      LocalNode local, Gateway gateway, ReplicaManager replicas) {
    ConflictView conflicts = ConflictView.of(local, gateway, node.clock(), replicas);
    return new ConflictSettler(local, gateway, conflicts, replicas, node::formatLevel);
  }

  private ClusterView.MonitoringSources monitors(
      ReplicaManager replicas, Watchdog watchdog, ComparisonRounds comparisons) {
    return new ClusterView.MonitoringSources(
        replicas::stats,
        partition -> watchdog.laggingMembers(replicas.firstOfLog(partition)),
        partition -> watchdog.missing(replicas.firstOfLog(partition)).leaderless(),
        partition -> watchdog.missing(replicas.firstOfLog(partition)).silentMembers(),
        partition -> comparisons.addTo(partition, replicas.links(partition)),
        node.controllers()::status,
        () -> node.clockProber().measurements().suspecting(gossip.suspected()),
        () -> node.tls().map(Credentials::expires),
        node.controllers()::formatLevel,
        node.controllers()::changesRefused,
        () -> new NodeStatus.FailingKeys(node.keys().isFailing(), security.subjects().failing()),
        node.stalls()::list,
        node.work()::list);
  }

  private static NodeMetrics.Counts counts(LinksFeature links, ReplicaManager replicas) {
    return new NodeMetrics.Counts(
        links::clockRejections,
        (partition, state) ->
            replicas
                .find(partition)
                .map(replica -> replica.store().conflicts().counters().count(state))
                .orElse(0L),
        replicas::removed);
  }

  /** Opens the ports. Requests that arrive before the node has started are refused. */
  void listen(ListenAddresses addresses, Connections connections) throws IOException {
    node.tls().ifPresent(tls -> CertificateMeter.bind(metrics.registry(), tls));
    connections.bind(metrics.registry());
    security.audit().bind(metrics.registry());
    Services clients = new Services();
    Services servers = new Services();
    features.forEach(feature -> feature.bind(metrics.registry()));
    features.forEach(feature -> feature.declare(permissions));
    features.forEach(feature -> feature.serve(clients, servers));
    // The port for servers offers the clients' services too, behind the same checks of access, so
    // that another node can call them in the name of one of its callers.
    delegations().serve(clients.all(), servers);
    ports.push(
        RpcServer.listen(
            ListenConfig.at(addresses.internal()).withTls(node.tls(), ListenConfig.Callers.NODES),
            servers.all(),
            Optional.empty(),
            connections.internal()));
    ports.push(
        RpcServer.listen(
            ListenConfig.at(addresses.client()).withTls(node.tls(), ListenConfig.Callers.CLIENTS),
            clients.all(),
            Optional.of(accessInterceptor()),
            connections.client()));
    sql.listen(metrics.registry());
  }

  /** Starts the periodic tasks, and announces that the node serves. */
  void start(NodeTasks tasks) {
    features.forEach(feature -> feature.schedule(tasks));
    tasks.every(NodeTasks.TICK, this::announceHealth);
    ports.getLast().announceServing();
    announceHealth();
    tasks.start();
  }

  /**
   * Announces the port for clients as not serving while the node lacks its region lease for long.
   * The port for servers always serves, because servers need each other to regain the lease.
   */
  private void announceHealth() {
    if (node.controllers().checkInService().isEmpty()) {
      ports.getFirst().announceServing();
    } else {
      ports.getFirst().announceNotServing();
    }
  }

  /** Closes the features and ports. Blocks. */
  void close() {
    inReverse(NodeFeature::closeReaders);
    inReverse(NodeFeature::closeStreams);
    ports.forEach(RpcServer::close);
    inReverse(NodeFeature::close);
  }

  /** Stops the ports, the replicas and the features as a crash would. */
  void kill(Runnable killReplicas) {
    ports.forEach(RpcServer::cancelAll);
    sql.cancelAll();
    inReverse(NodeFeature::closeReaders);
    killReplicas.run();
    inReverse(NodeFeature::kill);
  }

  private void inReverse(Consumer<NodeFeature> step) {
    for (int i = features.size() - 1; i >= 0; i--) {
      step.accept(features.get(i));
    }
  }

  private AccessInterceptor accessInterceptor() {
    return new AccessInterceptor(security.access(), permissions, node.directory());
  }

  private Delegations delegations() {
    return new Delegations(node, accessInterceptor());
  }

  FrontEnd frontEnd() {
    return new FrontEnd(
        node.self(),
        node.config().region(),
        node.directory(),
        security.access(),
        delegations(),
        sql);
  }

  ClusterView view() {
    return view;
  }

  LockQueue rowLocks() {
    return gateway.writes().locks();
  }

  NodeMetrics metrics() {
    return metrics;
  }

  AccessControl access() {
    return security.access();
  }

  Permissions permissions() {
    return permissions;
  }
}
