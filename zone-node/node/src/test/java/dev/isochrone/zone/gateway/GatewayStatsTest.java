package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.CityOperations.delete;
import static dev.isochrone.zone.gateway.CityOperations.get;
import static dev.isochrone.zone.gateway.CityOperations.operation;
import static dev.isochrone.zone.gateway.CityOperations.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.internal.v1.ForwardedScan;
import dev.isochrone.api.internal.v1.ForwardingGrpc;
import dev.isochrone.api.v1.Condition;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.OpenSessionRequest;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.api.v1.ScanInOrderRequest;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.cluster.ForwardingGatewayWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.data.grpc.DataService;
import dev.isochrone.zone.data.grpc.ForwardingService;
import dev.isochrone.zone.data.grpc.OperationStreams;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.stats.RequestKind;
import dev.isochrone.zone.health.stats.RequestOutcome;
import dev.isochrone.zone.health.stats.RequestStats;
import dev.isochrone.zone.health.stats.SlowRequestLog;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.scan.ScanManager;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The request statistics of a node's services, over a socket. */
@Timeout(120)
class GatewayStatsTest {
  private static final Condition ABSENT = Condition.newBuilder().setAbsent(true).build();

  private static final SlowRequestLog OFF =
      new SlowRequestLog("node", Duration.ZERO, Ticker.system());

  private final GatewayFixture node = GatewayFixture.open();
  private final NodeStats stats = NodeStats.of(Ticker.system());
  private final OperationStreams streams = node.streams(Ticker.system(), stats, OFF);
  private final ScanManager scans = node.scans();
  private final DataService data =
      new DataService(streams, scans, GatewayFixture.unconnectedForwarder());
  private final RpcServer server =
      RpcServer.listen(
          ListenConfig.loopback(0),
          List.of(
              data, new ForwardingService(streams, scans, GatewayFixture.unconnectedForwarder())));
  private final Channels channels =
      Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty());
  private final BlockingQueue<OperationAnswers> answers = new LinkedBlockingQueue<>();

  GatewayStatsTest() throws IOException {}

  @AfterEach
  void close() {
    channels.close();
    streams.close();
    server.close();
    scans.close();
    node.close();
  }

  @Test
  void streamOperations_areCountedByKindAndOutcome() throws Exception {
    StreamObserver<Operations> stream =
        DataGrpc.newStub(channel()).converse(new CityOperations.Answered(answers));

    stream.onNext(
        Operations.newBuilder()
            .addOperation(operation(1).setPut(put(GatewayFixture.LYON)))
            .addOperation(operation(2).setPut(put("FR/2")))
            .addOperation(operation(3).setPut(put("XX/1")))
            .addOperation(operation(4).setPut(put("FR/2").setCondition(ABSENT)))
            .addOperation(operation(5).setDelete(delete("FR/9")))
            .addOperation(operation(6).setGet(get(GatewayFixture.LYON)))
            .addOperation(operation(7).setGet(get("not a key of cities")))
            .addOperation(operation(8))
            .build());
    awaitAnswers(8);

    assertThat(nonZeroCounts(stats.clients()))
        .containsOnly(
            Map.entry("PUT done", 2L),
            Map.entry("PUT NO_HOME", 1L),
            Map.entry("CONDITIONAL_PUT CONDITION_FAILED", 1L),
            Map.entry("DELETE done", 1L),
            Map.entry("GET_STRONG done", 1L),
            Map.entry("GET_STRONG INVALID_KEY", 1L),
            Map.entry("OTHER NOT_SUPPORTED", 1L));
    assertThat(nonZeroCounts(stats.gateways())).isEmpty();
    assertThat(LongStream.of(stats.clients().latencies(RequestKind.PUT).counts()).sum())
        .isEqualTo(3);
  }

  @Test
  void unaryCalls_areCountedByKindAndOutcome() {
    DataGrpc.DataBlockingStub stub = DataGrpc.newBlockingStub(channel());

    assertThat(stub.put(put(GatewayFixture.LYON).build()).hasHeader()).isTrue();
    assertThat(stub.get(get(GatewayFixture.LYON).build()).getFound()).isTrue();
    assertThat(stub.openSession(OpenSessionRequest.getDefaultInstance()).hasHeader()).isTrue();
    node.isDiskFull = true;
    assertThat(catchThrowable(() -> stub.put(put(GatewayFixture.LYON).build())))
        .isInstanceOf(StatusRuntimeException.class);

    assertThat(nonZeroCounts(stats.clients()))
        .containsOnly(
            Map.entry("PUT done", 1L),
            Map.entry("GET_STRONG done", 1L),
            Map.entry("OPEN_SESSION done", 1L),
            Map.entry("PUT " + RefusalCode.DISK_FULL, 1L));
  }

  @Test
  void forwardedOperations_areCountedSeparately() throws Exception {
    StreamObserver<ForwardedOperations> stream =
        ForwardingGrpc.newStub(channel()).converse(new CityOperations.Answered(answers));
    ForwardingGateway neighbour =
        new ForwardingGateway(
            node.gateway.directory().cluster().id(), TwoRegions.NEIGHBOUR, TwoRegions.EU);

    stream.onNext(
        ForwardedOperations.newBuilder()
            .setHeader(ForwardingGatewayWire.toProto(neighbour))
            .setOperations(
                Operations.newBuilder().addOperation(operation(1).setPut(put(GatewayFixture.LYON))))
            .build());
    awaitAnswers(1);

    assertThat(nonZeroCounts(stats.gateways())).containsOnly(Map.entry("PUT done", 1L));
    assertThat(nonZeroCounts(stats.clients())).isEmpty();
  }

  @Test
  void scanInOrder_nodeHasNotLearnedOfTheUpgrade_servesOnlyOtherNodes() {
    var scan = ScanRequest.newBuilder().setTable(TwoRegions.CITIES.toString());
    scan.getHeaderBuilder().setRequestId("r-1");
    var ofClient = ScanInOrderRequest.newBuilder().setScan(scan).build();
    var neighbour =
        new ForwardingGateway(
            node.gateway.directory().cluster().id(), TwoRegions.NEIGHBOUR, TwoRegions.EU);
    var ofNode =
        ForwardedScan.newBuilder()
            .setHeader(ForwardingGatewayWire.toProto(neighbour))
            .setScan(scan)
            .setOrder(ForwardedScan.Order.getDefaultInstance())
            .build();

    assertThat(
            catchThrowable(() -> DataGrpc.newBlockingStub(channel()).scanInOrder(ofClient).next()))
        .hasMessageContaining("upgrade finalize");
    assertThat(ForwardingGrpc.newBlockingStub(channel()).scan(ofNode)).toIterable().hasSize(1);

    assertThat(nonZeroCounts(stats.clients())).containsOnly(Map.entry("SCAN NOT_SUPPORTED", 1L));
    assertThat(nonZeroCounts(stats.gateways())).containsOnly(Map.entry("SCAN done", 1L));
  }

  private void awaitAnswers(int count) throws InterruptedException {
    for (int remaining = count; remaining > 0; ) {
      OperationAnswers message = answers.poll(60, TimeUnit.SECONDS);
      assertThat(message).as("%s more answers", remaining).isNotNull();
      remaining -= message.getAnswerCount();
    }
  }

  private ManagedChannel channel() {
    return channels.to(new Address("127.0.0.1", server.port()));
  }

  private static Map<String, Long> nonZeroCounts(RequestStats stats) {
    Map<String, Long> counts = new TreeMap<>();
    for (RequestKind kind : RequestKind.values()) {
      for (RequestOutcome outcome : RequestOutcome.all()) {
        if (stats.count(kind, outcome) > 0) {
          counts.put(kind + " " + outcome, stats.count(kind, outcome));
        }
      }
    }
    return counts;
  }
}
