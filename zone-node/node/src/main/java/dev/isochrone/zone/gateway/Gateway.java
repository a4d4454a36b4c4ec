package dev.isochrone.zone.gateway;

import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.health.traffic.TrafficMeter;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.read.RowReads;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.Redirects;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.write.FieldUpdater;
import dev.isochrone.zone.write.RowWrites;
import dev.isochrone.zone.write.WriteAdmission;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Serves row requests: on a local replica if possible, otherwise by forwarding them to another
 * node. Thread-safe; never blocks. No future that it returns completes exceptionally.
 */
public final class Gateway {
  private final RowRouter router;
  private final Ticker ticker;
  private final LongSupplier sessionIds;
  private final Answers answers;
  private final TrafficMeter traffic;
  private final ReplicaStaleness replicaStaleness;
  private final RowReads reads;
  private final RowWrites writes;
  private final FieldUpdater fieldUpdater;
  private final Redirects redirects;

  /**
   * The clocks and the response batch that the gateway uses.
   *
   * @param responseBatch the batch in which partitions collect their responses
   */
  public record Clocks(HybridClock clock, Ticker ticker, ResponseBatch responseBatch) {}

  /**
   * Creates a gateway; starts no threads.
   *
   * @param directory supplies the current directory; called for each request
   * @param sessionIds supplies a new session id on each call, unique among all nodes
   * @param budget limits the writes that wait for their answers
   * @param historyReads runs reads of the past and of uncached rows, which block on the disk; it
   *     may reject them
   */
  public Gateway(
      LocalNode localNode,
      Supplier<Directory> directory,
      Clocks clocks,
      LocalReplicas replicas,
      RequestForwarder forwarder,
      LongSupplier sessionIds,
      MemoryBudget budget,
      Executor historyReads) {

    this.router = new RowRouter(localNode.region(), directory, replicas, forwarder);
    this.ticker = clocks.ticker();
    this.sessionIds = sessionIds;
    this.answers =
        new Answers(
            new AnswerHeader.Served(router.localRegion(), localNode.node()),
            clocks.clock(),
            router::leader);
    this.traffic = new TrafficMeter(ticker);
    this.replicaStaleness = new ReplicaStaleness(localNode, directory, clocks.clock());
    this.reads =
        new RowReads(
            localNode,
            router,
            replicas,
            replicaStaleness,
            answers,
            traffic,
            clocks.responseBatch(),
            historyReads);
    WriteAdmission admission =
        new WriteAdmission(localNode, router, replicaStaleness, clocks.clock());
    this.writes = new RowWrites(localNode, router, admission, answers, traffic, budget);
    this.fieldUpdater = new FieldUpdater(directory, reads, writes);
    this.redirects = new Redirects(localNode.node(), router);
  }

  /** See {@link RowWrites#write}. */
  public CompletableFuture<Outcome<WriteAnswer>> write(WriteRequest request, TimeLimit deadline) {
    Optional<Refusal> foreign = replicaStaleness.checkCluster(request.header());
    return foreign.isPresent()
        ? CompletableFuture.completedFuture(Outcome.refused(foreign.get()))
        : writes.write(request, deadline);
  }

  /** See {@link FieldUpdater#merge}. */
  public CompletableFuture<Outcome<WriteAnswer>> merge(WriteRequest request, TimeLimit deadline) {
    return fieldUpdater.merge(request, deadline);
  }

  /** See {@link RowReads#read}. */
  public CompletableFuture<Outcome<ReadAnswer>> read(ReadRequest request, TimeLimit deadline) {
    return reads.read(request, deadline);
  }

  /** See {@link RowReads#listVersions}. */
  public CompletableFuture<Outcome<VersionPage>> listVersions(
      VersionsRequest request, TimeLimit deadline) {
    return reads.listVersions(request, deadline);
  }

  /** See {@link RowReads#readAll}. */
  public void readAll(List<RowReads.PendingRead> pendingReads, RowReads.ReadCallback callback) {
    reads.readAll(pendingReads, callback);
  }

  /**
   * Opens a session for idempotent writes to any partition. The gateway keeps no state for it: each
   * partition creates the session with its first write. Refused while the clock is stalled.
   */
  public Outcome<OpenedSession> openSession(RequestHeader request) {
    return answers.openSession(request, sessionIds);
  }

  /** What the caller's session has seen before this request; nothing if it begins here. */
  public SessionToken sessionToken(RequestHeader request) {
    return request.sessionToken().orElseGet(() -> SessionToken.empty(directory().cluster().id()));
  }

  /** The location of a row, for diagnostics. */
  public Outcome<RowPlace> findPlace(TableName table, KeyForm key) {
    return router.locate(table, key, Optional.empty()).map(LocatedRow::place);
  }

  /** The row's partition in the region that serves it; empty if the row can't be located. */
  public OptionalInt findPartition(TableName table, KeyForm key) {
    return router
        .locate(table, key, Optional.empty())
        .fold(row -> OptionalInt.of(row.partition().id()), refusal -> OptionalInt.empty());
  }

  /** The leader of the row's partition; empty if it is unknown, or the home is another region. */
  public Optional<NodeEntry> findHomeLeader(TableName table, KeyForm key) {
    return router
        .locate(table, key, Optional.empty())
        .toOptional()
        .filter(row -> router.isLocal(row.home().region()))
        .flatMap(row -> leader(row.partition().id()));
  }

  /** See {@link RowRouter#leader}. */
  public Optional<NodeEntry> leader(int partition) {
    return router.leader(partition);
  }

  /** Redirects a client to the leader of a partition of this region. */
  public Refusal notLeader(int partition) {
    return Refusal.notLeader(localRegion(), leader(partition).map(NodeEntry::client));
  }

  /**
   * Redirects another server to the leader of a partition: the refusal has the leader's internal
   * address.
   */
  public Refusal notLeaderForServers(int partition) {
    return Refusal.notLeader(localRegion(), leader(partition).map(NodeEntry::internal));
  }

  public Directory directory() {
    return router.directory();
  }

  public Region localRegion() {
    return router.localRegion();
  }

  public RowReads reads() {
    return reads;
  }

  public RowWrites writes() {
    return writes;
  }

  public Redirects redirects() {
    return redirects;
  }

  public ReplicaStaleness replicaStaleness() {
    return replicaStaleness;
  }

  public Moments moments() {
    return reads.moments();
  }

  public TrafficMeter traffic() {
    return traffic;
  }

  public Ticker ticker() {
    return ticker;
  }
}
