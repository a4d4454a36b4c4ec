package dev.isochrone.zone.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.ScanInOrderRequest;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.ScanOrderWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.health.stats.RequestStats;
import dev.isochrone.zone.partition.SingleMemberGroup;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.routing.HomeFence;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.scan.grpc.ScanCall;
import dev.isochrone.zone.scan.grpc.ScanForwarder;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * A node behind a real stream, by default with a replica of each partition, and a model of the rows
 * that it should return. Rows are written directly to the store, as apply would do.
 */
final class ScanFixture implements AutoCloseable {
  final SingleMemberGroup.Settings group = new SingleMemberGroup.Settings();
  final AtomicLong nanos = new AtomicLong();
  final NavigableMap<StoredKey, ScannedRow> model = new TreeMap<>();
  final RequestStats stats = new RequestStats(nanos::get);
  final PartitionStore store;
  final ScanManager scans;
  private final HybridClock clock = HybridClock.unbounded(() -> 1_000_000, HybridClock.OFFSET_MAX);
  private final Directory directory;
  private final ResponseBatch burst = new ResponseBatch();
  private final Layout layout;
  private final SortedMap<Integer, PartitionReplica> replicas = new TreeMap<>();
  private final Server server;
  private final ManagedChannel channel;
  private long versions = 1L << 40;

  Optional<ScanForwarder> forwarder = Optional.empty();

  private ScanFixture(ScanLimits limits, Layout layout, Set<Integer> partitions)
      throws IOException {
    this.layout = layout;
    directory = directory(layout);
    for (int partition : partitions) {
      replicas.put(partition, replica());
    }
    store = Optional.ofNullable(replicas.get(replicas.firstKey())).orElseThrow().store();
    RegionEntry region = directory.region(TwoRegions.EU).orElseThrow();
    LocalNode self =
        new LocalNode(
            TwoRegions.SELF, () -> region, HomeFence.NONE, RowSealer.NONE, () -> FormatLevel.FIRST);
    LocalReplicas replicaLookup = partition -> Optional.ofNullable(replicas.get(partition));
    Gateway gateway =
        new Gateway(
            self,
            () -> directory,
            new Gateway.Clocks(clock, nanos::get, burst),
            replicaLookup,
            new NoForwarder(),
            () -> 1,
            MemoryBudget.DEFAULT,
            Runnable::run);
    scans =
        new ScanManager(
            new ScanManager.Context(
                self, gateway, replicaLookup, nanos::get, FormatFeature.ORDERED_READS::level),
            limits);

    String name = InProcessServerBuilder.generateName();
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(
                new DataGrpc.DataImplBase() {
                  @Override
                  public void scan(
                      dev.isochrone.api.v1.ScanRequest request, StreamObserver<ScanPage> observer) {
                    serve(request, Optional.empty(), observer);
                  }

                  @Override
                  public void scanInOrder(
                      ScanInOrderRequest request, StreamObserver<ScanPage> observer) {
                    var order =
                        new ScanRequest.Order(ScanOrderWire.direction(request.getDescending()));
                    serve(request.getScan(), Optional.of(order), observer);
                  }

                  private void serve(
                      dev.isochrone.api.v1.ScanRequest request,
                      Optional<ScanRequest.Order> order,
                      StreamObserver<ScanPage> observer) {
                    String id = request.getHeader().getRequestId();
                    ScanCall.serve(
                        scans,
                        forwarder,
                        /* views= */ Optional.empty(),
                        stats,
                        id.isEmpty() ? "r-0" : id,
                        request,
                        asked -> asked.withOrder(order),
                        (ServerCallStreamObserver<ScanPage>) observer);
                  }
                })
            .build()
            .start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  /** A node in a region with one partition. */
  static ScanFixture open(ScanLimits limits) throws IOException {
    return open(limits, TwoRegions.layout(List.of(List.of(SlotRange.ALL))), Set.of(0));
  }

  /** A node that holds only the given partitions of its region. */
  static ScanFixture open(ScanLimits limits, Layout layout, Set<Integer> partitions)
      throws IOException {
    return new ScanFixture(limits, layout, partitions);
  }

  private static Directory directory(Layout layout) {
    Directory plain = TwoRegions.directory(TwoRegions.cities("FR", "DE", "ES"));
    RegionEntry region = plain.region(TwoRegions.EU).orElseThrow();
    SortedMap<Region, RegionEntry> regions = new TreeMap<>(plain.regions());
    regions.put(
        TwoRegions.EU, new RegionEntry(TwoRegions.EU, region.origin(), layout, region.nodes()));
    return new Directory(plain.version(), plain.cluster(), regions, plain.tables());
  }

  private PartitionReplica replica() throws IOException {
    PartitionStore rows =
        PartitionStore.open(
            new MemoryEngine(),
            StoreConfig.DEFAULT,
            () -> 0,
            RecoveryPoints.NONE,
            "scan",
            failure -> {
              throw new AssertionError(failure);
            });
    PartitionReplica replica =
        TwoRegions.replica(
            rows,
            new PartitionReplica.Context(clock, () -> 0, burst, Keyring.of(), TimeGaps.now(clock)),
            group,
            () -> false);
    replica.tick(); // Writes the preamble to the log.
    return replica;
  }

  ClusterId cluster() {
    return directory.cluster().id();
  }

  int openSnapshots() {
    return replicas.values().stream().mapToInt(replica -> replica.store().openSnapshots()).sum();
  }

  DataGrpc.DataBlockingStub data() {
    return DataGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  ManagedChannel channel() {
    return channel;
  }

  Iterator<ScanPage> pages(ScanRequest request) {
    return data().scan(ScanWire.toProto(request));
  }

  /** Applies one log entry that puts a row. */
  void put(String country, long id, Document document) {
    put(key(country, id), Optional.of(document));
  }

  void put(String country, long id) {
    put(country, id, named(country + id));
  }

  void delete(String country, long id) {
    put(key(country, id), Optional.empty());
  }

  private void put(Key key, Optional<Document> document) {
    StoredKey stored = stored(key);
    Version version = new Version(1, new Stamp(new HlcTimestamp(++versions), new Origin(1)));
    RowVersion row =
        new RowVersion(
            version,
            document.isEmpty(),
            new RowVersion.WrittenBy(1, 0),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            document.map(ScanFixture::encoded).orElse(Bytes.EMPTY));
    putRecord(stored, new StoredRow(version, RecordCodec.encode(stored, row)));
    if (document.isPresent()) {
      model.put(stored, new ScannedRow(key, document.get(), version));
    } else {
      model.remove(stored);
    }
  }

  void putRecord(StoredKey key, StoredRow row) {
    PartitionReplica replica = replicas.get(layout.owner(key.slot().orElseThrow()).id());
    if (replica != null) { // Otherwise the row is on another node.
      replica.store().putRow(key, row, replica.store().newest(key));
      var now = replica.metadata();
      replica.store().endEntry(() -> now, () -> SessionChanges.NONE);
    }
  }

  StoredKey stored(Key key) {
    try {
      return Placement.place(directory, directory.table(TwoRegions.CITIES).orElseThrow(), key)
          .orThrow()
          .key();
    } catch (RefusedException e) {
      throw new AssertionError(e);
    }
  }

  static Key key(String country, long id) {
    return Key.of(new KeyPart.Text(country), new KeyPart.Int64(id));
  }

  static Key country(String country) {
    return Key.of(new KeyPart.Text(country));
  }

  static Document named(String name) {
    return Document.of(Map.of("name", new Value.Text(name)));
  }

  @Override
  public void close() {
    scans.close();
    channel.shutdownNow();
    server.shutdownNow();
    Awaitility.await().until(server::isTerminated);
    assertThat(openSnapshots()).isZero();
    assertThat(scans.openCount()).isZero();
    replicas.values().forEach(PartitionReplica::close);
  }

  private static Bytes encoded(Document document) {
    try {
      return DocumentCodec.encode(document);
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private static final class NoForwarder implements RequestForwarder {
    @Override
    public CompletableFuture<Outcome<WriteAnswer>> write(
        Target target, WriteRequest request, TimeLimit deadline) {
      throw new AssertionError("scans are not forwarded");
    }

    @Override
    public CompletableFuture<Outcome<ReadAnswer>> read(
        Target target, ReadRequest request, TimeLimit deadline) {
      throw new AssertionError("scans are not forwarded");
    }
  }
}
