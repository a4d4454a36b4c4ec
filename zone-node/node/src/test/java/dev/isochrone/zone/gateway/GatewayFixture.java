package dev.isochrone.zone.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.data.grpc.ClientWrites;
import dev.isochrone.zone.data.grpc.OperationStreams;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.stats.SlowRequestLog;
import dev.isochrone.zone.partition.SingleMemberGroup;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.routing.HomeFence;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.scan.ScanLimits;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.scan.grpc.ScanForwarder;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.IndexCache;
import dev.isochrone.zone.store.history.MemoryHistoryFiles;
import dev.isochrone.zone.store.history.TableWindows;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A gateway with a single replica, which leads, has disk space and a running clock until the test
 * changes that. Also builds the requests of the tests.
 */
public final class GatewayFixture implements AutoCloseable {
  static final MemoryBudget BUDGET = new MemoryBudget(256L << 20, 32L << 20);
  public static final TableName VISITS = TableName.parse("visits");
  static final TableName NOTES = TableName.parse("notes");
  static final String LYON = "FR/1";
  static final String DELHI = "IN/2";
  public static final Document CITY = Document.of(Map.of("name", new Value.Text("Lyon")));

  static final TimeLimit DEADLINE = TimeLimit.in(Duration.ofSeconds(10), () -> 0);
  static final TimeLimit EXPIRED = new TimeLimit(() -> 0, 0);

  final SingleMemberGroup.Settings group = new SingleMemberGroup.Settings();
  final RecordingForwarder forwarder = new RecordingForwarder();
  final ColdEngine engine = new ColdEngine();
  final PartitionReplica replica;
  public final Gateway gateway;
  boolean isDiskFull;
  HomeFence fence = HomeFence.NONE;
  Executor historyReads = Runnable::run;
  long wallMillis = 1_000_000;
  final ResponseBatch responseBatch = new ResponseBatch();
  private Directory directory =
      TwoRegions.directory(TwoRegions.cities("FR", "BE"), visits(), notes());
  private final HybridClock clock = HybridClock.unbounded(() -> wallMillis, HybridClock.OFFSET_MAX);

  private GatewayFixture() throws IOException {
    RegionEntry region = directory.region(TwoRegions.EU).orElseThrow();
    replica = openReplica();
    replica.tick(); // Writes the preamble to the log.
    gateway =
        new Gateway(
            new LocalNode(
                TwoRegions.SELF,
                () -> region,
                version -> fence.check(version),
                RowSealer.NONE,
                () -> FormatLevel.FIRST),
            () -> directory,
            new Gateway.Clocks(clock, () -> 0, responseBatch),
            partition -> partition == 0 ? Optional.of(replica) : Optional.empty(),
            forwarder,
            new AtomicLong()::getAndIncrement,
            BUDGET,
            task -> historyReads.execute(task));
  }

  /** Lets the node's region be one that joined after Asia. */
  void joinLater() {
    SortedMap<Region, RegionEntry> regions = new TreeMap<>(directory.regions());
    regions.computeIfPresent(
        TwoRegions.EU,
        (name, own) -> new RegionEntry(name, new Origin(3), own.layout(), own.nodes()));
    directory =
        new Directory(
            directory.version() + 1,
            directory.cluster(),
            regions,
            directory.tables(),
            directory.domains(),
            directory.overrides(),
            directory.lastTableId(),
            List.of(),
            Set.of(TwoRegions.EU),
            CopyPlan.NONE);
  }

  /** Gives the node a directory in which the cities have one copy, and a region was removed. */
  void learnOfRemoval(Departure removal) {
    SortedMap<TableName, TableSpec> tables = new TreeMap<>(directory.tables());
    tables.replaceAll((name, table) ->
        table.placement().locality().isHomed()
            ? new TableSpec(
                table.id(),
                name,
                table.key(),
                table.partitionKeyColumns(),
                table.columns(),
                table.placement().with(new Copies(1)),
                table.versions())
            : table);
    directory =
        new Directory(
            directory.version() + 1,
            directory.cluster(),
            directory.regions(),
            tables,
            directory.domains(),
            directory.overrides(),
            directory.lastTableId(),
            List.of(removal),
            Set.of(),
            CopyPlan.NONE);
  }

  /** Gives the node another directory. Its log stays as it is. */
  void learnOf(Directory next) {
    directory = next;
  }

  public HybridClock clock() {
    return clock;
  }

  public LocalNode localNode() {
    RegionEntry region = directory.region(TwoRegions.EU).orElseThrow();
    return new LocalNode(
        TwoRegions.SELF, () -> region, HomeFence.NONE, RowSealer.NONE, () -> FormatLevel.FIRST);
  }

  public static GatewayFixture open() throws IOException {
    return new GatewayFixture();
  }

  @Override
  public void close() {
    replica.close();
  }

  /** The scan manager of the node; the caller closes it. */
  ScanManager scans() {
    return new ScanManager(
        new ScanManager.Context(
            localNode(),
            gateway,
            partition -> partition == 0 ? Optional.of(replica) : Optional.empty(),
            () -> Duration.ofMillis(wallMillis).toNanos(),
            () -> 1),
        ScanLimits.DEFAULT);
  }

  /** The operation streams of this gateway, without SQL. */
  OperationStreams streams(Ticker ticker, NodeStats stats, SlowRequestLog slowRequestLog) {
    return new OperationStreams(
        new OperationStreams.Context(
            gateway,
            () -> "given",
            responseBatch,
            ticker,
            stats,
            slowRequestLog,
            new ClientWrites(gateway, Optional.empty()),
            new RowViews(gateway::directory, () -> FormatLevel.FIRST)));
  }

  /** Forwards scans to no other node. */
  static ScanForwarder unconnectedForwarder() {
    return new ScanForwarder(
        new ForwardingGateway(TwoRegions.CLUSTER, TwoRegions.SELF, TwoRegions.EU),
        node -> {
          throw new IllegalStateException("no channel to " + node);
        },
        ScanLimits.DEFAULT,
        () -> 0);
  }

  static ChangeBatch closedIn(Origin origin, long millis) {
    return new ChangeBatch(
        new ChangeBatch.Source(new OriginPartition(origin, 0), 1, 1),
        ChangeBatch.Interval.complete(0, 0),
        false,
        HlcTimestamp.of(millis, 0),
        0,
        List.of(),
        Freeze.NONE);
  }

  CompletableFuture<Outcome<WriteAnswer>> write(String key, RequestHeader header) {
    return gateway.write(
        new WriteRequest(
            header,
            TwoRegions.CITIES,
            List.of(new RowWrite(new KeyForm.Text(key), Optional.of(CITY), Condition.None.NONE))),
        DEADLINE);
  }

  CompletableFuture<Outcome<ReadAnswer>> read(
      String key, Consistency consistency, RequestHeader header) {
    return gateway.read(
        new ReadRequest(header, TwoRegions.CITIES, new KeyForm.Text(key), consistency), DEADLINE);
  }

  OpenedSession openSession() {
    return done(CompletableFuture.completedFuture(gateway.openSession(header())));
  }

  static RequestHeader inSession(OpenedSession session, long sequence) {
    return new RequestHeader(
        RequestId.of("r-1"),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.of(new SessionSequence(session.session(), session.opened(), sequence, 1)),
        Optional.empty());
  }

  static WriteRequest batch(RequestHeader header, RowWrite... rows) {
    return new WriteRequest(header, TwoRegions.CITIES, List.of(rows));
  }

  static WriteRequest putIf(String key, Condition condition) {
    return new WriteRequest(
        header(),
        TwoRegions.CITIES,
        List.of(new RowWrite(new KeyForm.Text(key), Optional.of(CITY), condition)));
  }

  static RowWrite put(String key) {
    return new RowWrite(new KeyForm.Text(key), Optional.of(CITY), Condition.None.NONE);
  }

  static RowWrite delete(String key) {
    return new RowWrite(new KeyForm.Text(key), Optional.empty(), Condition.None.NONE);
  }

  public static RequestHeader header() {
    return new RequestHeader("r-1", Optional.empty(), false, Optional.empty());
  }

  static RequestHeader routedBy(RequestHeader.RoutedBy rule) {
    return new RequestHeader("r-1", Optional.empty(), false, Optional.of(rule));
  }

  static <T> T done(CompletableFuture<Outcome<T>> outcome) {
    assertThat(outcome).isCompleted();
    return outcome
        .join()
        .fold(
            value -> value,
            refusal -> {
              throw new AssertionError(refusal.code() + ": " + refusal.message());
            });
  }

  static <T> Refusal refusal(CompletableFuture<Outcome<T>> outcome) {
    assertThat(outcome).isCompleted();
    return ((Outcome.Refused<T>) outcome.join()).refusal();
  }

  private PartitionReplica openReplica() throws IOException {
    PartitionStore store =
        PartitionStore.open(
            engine,
            new HistoryConfig(
                new MemoryHistoryFiles(),
                Keyring.of(),
                new TableWindows(() -> directory, FormatFeature.EXACT_LOSSES::level),
                new IndexCache(/* bytesMax= */ 1 << 20),
                new SecureRandom()::nextLong,
                () -> {},
                HistoryConfig.BLOCK_BYTES),
            StoreConfig.DEFAULT,
            () -> 0,
            RecoveryPoints.NONE,
            "gateway",
            failure -> {
              throw new AssertionError(failure);
            });
    return TwoRegions.replica(
        store,
        new PartitionReplica.Context(
            clock, () -> 0, responseBatch, Keyring.of(), TimeGaps.now(clock)),
        group,
        () -> isDiskFull);
  }

  private static TableSpec visits() {
    return new TableSpec(
        2,
        VISITS,
        List.of(new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        TableSpec.Placement.multiMaster(ConflictPolicy.LWW),
        TableSpec.Versions.FIRST);
  }

  private static TableSpec notes() {
    return new TableSpec(
        3,
        NOTES,
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(new Column("name", ValueType.STRING), new Column("people", ValueType.INT64)),
        TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR),
        TableSpec.Versions.FIRST);
  }

  /**
   * Records the targets and remaining times of forwarded requests, and answers them successfully.
   */
  final class RecordingForwarder implements RequestForwarder {
    final List<Target> targets = new ArrayList<>();
    final List<Duration> remainingTimes = new ArrayList<>();

    /** If present, it answers the reads. */
    Optional<Gateway> leader = Optional.empty();

    @Override
    public CompletableFuture<Outcome<WriteAnswer>> write(
        Target target, WriteRequest request, TimeLimit deadline) {
      targets.add(target);
      remainingTimes.add(deadline.remaining());
      return CompletableFuture.completedFuture(
          Outcome.done(new WriteAnswer(header(target, request.header()))));
    }

    @Override
    public CompletableFuture<Outcome<ReadAnswer>> read(
        Target target, ReadRequest request, TimeLimit deadline) {
      targets.add(target);
      remainingTimes.add(deadline.remaining());
      if (leader.isPresent()) {
        return leader.get().read(request, deadline);
      }
      return CompletableFuture.completedFuture(
          Outcome.done(new ReadAnswer(header(target, request.header()), Optional.empty())));
    }

    private AnswerHeader header(Target target, RequestHeader request) {
      return new AnswerHeader(
          clock.now(),
          new AnswerHeader.Served(target.region(), TwoRegions.NEIGHBOUR),
          new AnswerHeader.HomeOf(target.region(), 1),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          request.requestId());
    }
  }
}
