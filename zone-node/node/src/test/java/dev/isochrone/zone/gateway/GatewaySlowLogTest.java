package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.CityOperations.delete;
import static dev.isochrone.zone.gateway.CityOperations.get;
import static dev.isochrone.zone.gateway.CityOperations.operation;
import static dev.isochrone.zone.gateway.CityOperations.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.internal.v1.ForwardingGrpc;
import dev.isochrone.api.v1.Consistency;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.api.v1.RequestHeader;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.cluster.ForwardingGatewayWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.data.grpc.DataService;
import dev.isochrone.zone.data.grpc.ForwardingService;
import dev.isochrone.zone.data.grpc.OperationStreams;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.stats.SlowRequestLog;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.scan.ScanManager;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** The log of slow requests and their ids, over a socket. */
@Timeout(120)
@Isolated // It reads the log, which other tests write to.
class GatewaySlowLogTest {
  private static final Consistency EVENTUAL =
      Consistency.newBuilder().setLevel(Consistency.Level.EVENTUAL).build();

  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final GatewayFixture node = GatewayFixture.open();

  /** Treats every request as slow. */
  private final SlowRequestLog slowRequestLog =
      new SlowRequestLog(TwoRegions.SELF.name(), Duration.ofNanos(1), Ticker.system());

  private final NodeStats stats = NodeStats.of(Ticker.system());
  private final OperationStreams streams = node.streams(Ticker.system(), stats, slowRequestLog);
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

  GatewaySlowLogTest() throws IOException {}

  @BeforeEach
  void listen() {
    log.start();
    logger().addAppender(log);
  }

  @AfterEach
  void close() {
    logger().detachAppender(log);
    channels.close();
    streams.close();
    server.close();
    scans.close();
    node.close();
  }

  @Test
  void streamOperations_areLoggedWithRequestId() throws Exception {
    StreamObserver<Operations> stream =
        DataGrpc.newStub(channel()).converse(new CityOperations.Answered(answers));

    stream.onNext(
        Operations.newBuilder()
            .setOpening(Operations.Opening.newBuilder().setRequestCaller("7f3a"))
            .addOperation(operation(1).setRequestNumber(5).setPut(put(GatewayFixture.LYON)))
            .addOperation(operation(2).setRequestNumber(6).setPut(put("XX/1")))
            .addOperation(
                operation(3)
                    .setRequestNumber(7)
                    .setGet(
                        get(GatewayFixture.LYON)
                            .setHeader(RequestHeader.newBuilder().setRequestId("mine"))
                            .setConsistency(EVENTUAL)))
            .addOperation(operation(4).setDelete(delete(GatewayFixture.LYON)))
            .build());
    List<OperationAnswer> received = awaitAnswers(4);

    assertThat(loggedMessages())
        .anyMatch(line -> line.startsWith("slow request 7f3a-5: put of partition 0, 0 hops: done"))
        .anyMatch(line -> line.startsWith("slow request 7f3a-6: put: NO_HOME after "))
        .anyMatch(line ->
            line.startsWith("slow request mine: get_eventual at eventual of partition 0, 0 hops"))
        .anyMatch(line -> line.startsWith("slow request given-4: delete of partition 0"))
        .hasSize(4)
        .noneMatch(line -> line.contains("2996944") || line.contains("XX"));
    assertThat(received)
        .filteredOn(OperationAnswer::hasRefused)
        .extracting(answer -> answer.getRefused().getRequestId())
        .containsExactly("7f3a-6");
    assertThat(log.list.get(0).getKeyValuePairs())
        .extracting(pair -> pair.key)
        .contains("request", "kind", "millis", "outcome");
  }

  @Test
  void unaryCalls_areLoggedWithRequestId() {
    DataGrpc.DataBlockingStub stub = DataGrpc.newBlockingStub(channel());

    assertThat(
            stub.put(
                    put(GatewayFixture.LYON)
                        .setHeader(RequestHeader.newBuilder().setRequestId("mine"))
                        .build())
                .getHeader()
                .getRequestId())
        .isEqualTo("mine");
    assertThat(catchThrowable(() -> stub.get(get("XX/1").build())))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            refused -> assertThat(GrpcRefusals.requestId(refused)).isEqualTo("given"));

    assertThat(loggedMessages())
        .anyMatch(line -> line.startsWith("slow request mine: put of partition 0, 0 hops: done"))
        .anyMatch(line -> line.startsWith("slow request given: get_strong: NO_HOME"))
        .hasSize(2);
  }

  @Test
  void forwardedOperation_isLoggedWithOneHop() throws Exception {
    StreamObserver<ForwardedOperations> stream =
        ForwardingGrpc.newStub(channel()).converse(new CityOperations.Answered(answers));
    ForwardingGateway neighbour =
        new ForwardingGateway(
            node.gateway.directory().cluster().id(), TwoRegions.NEIGHBOUR, TwoRegions.EU);

    stream.onNext(
        ForwardedOperations.newBuilder()
            .setHeader(ForwardingGatewayWire.toProto(neighbour))
            .setOperations(
                Operations.newBuilder()
                    .addOperation(
                        operation(1)
                            .setPut(
                                put(GatewayFixture.LYON)
                                    .setHeader(RequestHeader.newBuilder().setRequestId("7f3a-5")))))
            .build());
    awaitAnswers(1);

    assertThat(loggedMessages())
        .singleElement()
        .asString()
        .startsWith("slow request 7f3a-5: put of partition 0, 1 hops: done after ");
  }

  private List<String> loggedMessages() {
    await().until(() -> !log.list.isEmpty());
    return List.copyOf(log.list).stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private static Logger logger() {
    return (Logger) LoggerFactory.getLogger(SlowRequestLog.class);
  }

  private List<OperationAnswer> awaitAnswers(int count) throws InterruptedException {
    List<OperationAnswer> all = new ArrayList<>();
    while (all.size() < count) {
      OperationAnswers message = answers.poll(60, TimeUnit.SECONDS);
      assertThat(message).as("%s answers of %s", all.size(), count).isNotNull();
      all.addAll(message.getAnswerList());
    }
    return all;
  }

  private ManagedChannel channel() {
    return channels.to(new Address("127.0.0.1", server.port()));
  }
}
