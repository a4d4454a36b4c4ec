package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.DEADLINE;
import static dev.isochrone.zone.gateway.GatewayFixture.DELHI;
import static dev.isochrone.zone.gateway.GatewayFixture.LYON;
import static dev.isochrone.zone.gateway.GatewayFixture.NOTES;
import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static dev.isochrone.zone.partition.TwoRegions.CITIES;
import static dev.isochrone.zone.partition.TwoRegions.EU;
import static dev.isochrone.zone.partition.TwoRegions.NEIGHBOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.ConflictsGrpc;
import dev.isochrone.api.v1.ListConflictsRequest;
import dev.isochrone.api.v1.SettleConflictRequest;
import dev.isochrone.api.v1.Settlement;
import dev.isochrone.api.v1.ShowConflictRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.conflicts.ConflictSettler;
import dev.isochrone.zone.conflicts.ConflictView;
import dev.isochrone.zone.conflicts.grpc.ConflictsService;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.routing.HomeFence;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.scan.ScanLimits;
import dev.isochrone.zone.scan.ScanManager;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A caller without a directory asks a node whose region has its only partition on another node. */
@Timeout(120)
class GatewayWithoutReplicaTest {
  private static final LocalReplicas NO_REPLICAS = partition -> Optional.empty();

  private GatewayFixture node;
  private Directory directory;
  private Gateway gateway;
  private ScanManager scans;
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
    Directory plain = node.gateway.directory();
    RegionEntry both = plain.region(EU).orElseThrow();
    var partition = new PartitionEntry(0, List.of(SlotRange.ALL), List.of(NEIGHBOUR));
    var region =
        new RegionEntry(EU, both.origin(), new Layout(1, List.of(partition)), both.nodes());
    var regions = new TreeMap<>(plain.regions());
    regions.put(EU, region);
    directory = new Directory(1, plain.cluster(), regions, plain.tables());

    var self =
        new LocalNode(
            TwoRegions.SELF, () -> region, HomeFence.NONE, RowSealer.NONE, () -> FormatLevel.FIRST);
    var clocks = new Gateway.Clocks(node.clock(), () -> 0, node.responseBatch);
    gateway =
        new Gateway(
            self,
            () -> directory,
            clocks,
            NO_REPLICAS,
            node.forwarder,
            () -> 1,
            GatewayFixture.BUDGET,
            Runnable::run);
    scans =
        new ScanManager(
            new ScanManager.Context(self, gateway, NO_REPLICAS, () -> 0, () -> 1),
            ScanLimits.DEFAULT);
    ConflictView view = ConflictView.of(self, gateway, node.clock(), NO_REPLICAS);
    var settler = new ConflictSettler(self, gateway, view, NO_REPLICAS, () -> FormatLevel.NEWEST);
    var conflicts =
        new ConflictsService(
            settler,
            caller -> {
              throw new AssertionError();
            },
            scans,
            () -> "r-1",
            gateway.redirects());
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name).addService(conflicts).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.shutdownNow();
    scans.close();
    node.close();
  }

  static List<ReadLevel> levelsOfAnyReplica() {
    return List.of(ReadLevel.of(Consistency.EVENTUAL), ReadLevel.within(Duration.ofSeconds(1)));
  }

  @ParameterizedTest
  @MethodSource("levelsOfAnyReplica")
  void read_multiMasterRow_isForwardedWithinRegion(ReadLevel level) {
    done(gateway.read(readOfNote(header(), level), DEADLINE));

    assertThat(node.forwarder.targets).containsExactly(new RequestForwarder.Target(EU, 0));
  }

  @ParameterizedTest
  @MethodSource("levelsOfAnyReplica")
  void read_multiMasterRowWithoutForwarding_namesReplica(ReadLevel level) {
    ReadRequest read = readOfNote(header().withoutForwarding(), level);

    Refusal refusal =
        refusal(
            gateway
                .read(read, DEADLINE)
                .thenApply(outcome -> gateway.redirects().complete(outcome, read)));

    assertNames("eu-west-b", refusal);
    assertThat(node.forwarder.targets).isEmpty();
  }

  @Test
  void read_multiMasterRowOutsideResidencyDomain_namesNodeInside() {
    TableSpec notes = directory.table(NOTES).orElseThrow();
    var domains = GatewayResidencyTest.directory().domains();
    var bound =
        new TableSpec(
            notes.id(),
            NOTES,
            notes.key(),
            notes.partitionKeyColumns(),
            notes.columns(),
            notes.placement().withResidency(domains.firstKey()),
            notes.versions());
    directory =
        new Directory(
            2,
            directory.cluster(),
            directory.regions(),
            new TreeMap<>(Map.of(NOTES, bound)),
            domains);
    ReadRequest read = readOfNote(header(), ReadLevel.within(Duration.ofSeconds(1)));

    assertNames("ap-south-a", refusal(gateway.read(read, DEADLINE)));
    assertThat(node.forwarder.targets).isEmpty();
  }

  @Test
  void conflicts_rowOfThisRegion_namesReplica() throws RefusedException {
    ByteString id = conflictOf(LYON);

    assertThat(List.of(list(), show(id), settle(id)))
        .allSatisfy(refusal -> assertNames("eu-west-b", refusal));
  }

  @Test
  void settle_rowOfAnotherRegion_namesNodeOfItsHome() throws RefusedException {
    assertNames("ap-south-a", settle(conflictOf(DELHI)));
  }

  @Test
  void conflicts_outsideResidencyDomain_namesNodeInside() throws RefusedException {
    ByteString id = conflictOf(DELHI);
    directory = GatewayResidencyTest.directory();

    assertThat(List.of(list(), show(id), settle(id)))
        .allSatisfy(refusal -> assertNames("ap-south-a", refusal));
  }

  private static ReadRequest readOfNote(RequestHeader header, ReadLevel level) {
    return new ReadRequest(header, NOTES, new KeyForm.Text(LYON), Optional.of(level));
  }

  /** The id of a conflict of a city, in format 1. */
  private ByteString conflictOf(String key) throws RefusedException {
    var id =
        new ConflictId(
            gateway.findPlace(CITIES, new KeyForm.Text(key)).orThrow().key(),
            new Stamp(HlcTimestamp.of(1_000, 0), new Origin(1)));
    return ProtoBytes.toProto(new ByteWriter(64).u8(1).raw(id.encode()).toBytes());
  }

  private Refusal list() {
    var request = ListConflictsRequest.newBuilder().setTable("cities");
    return refusalOf(() -> ConflictsGrpc.newBlockingStub(channel).list(request.build()));
  }

  private Refusal show(ByteString id) {
    var request = ShowConflictRequest.newBuilder().setTable("cities").setId(id);
    return refusalOf(() -> ConflictsGrpc.newBlockingStub(channel).show(request.build()));
  }

  private Refusal settle(ByteString id) {
    var request =
        SettleConflictRequest.newBuilder()
            .setTable("cities")
            .setId(id)
            .setSettlement(Settlement.SETTLEMENT_DROP);
    return refusalOf(() -> ConflictsGrpc.newBlockingStub(channel).settle(request.build()));
  }

  private static Refusal refusalOf(ThrowingCallable call) {
    return GrpcRefusals.ofRead(catchThrowableOfType(StatusRuntimeException.class, call));
  }

  private static void assertNames(String node, Refusal refusal) {
    assertThat(refusal.kind()).as(refusal.message()).isEqualTo(RefusalKind.ELSEWHERE);
    assertThat(refusal.endpoint().map(endpoint -> endpoint.node().name())).contains(node);
  }
}
