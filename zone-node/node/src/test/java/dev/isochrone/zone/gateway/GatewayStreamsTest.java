package dev.isochrone.zone.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.isochrone.api.internal.v1.ForwardHeader;
import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.internal.v1.ForwardedScan;
import dev.isochrone.api.internal.v1.ForwardingGrpc;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.OperationWire;
import dev.isochrone.wire.ProtoBytes;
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
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The server side of operation streams, over a socket. */
@Timeout(120)
class GatewayStreamsTest {
  private static final SlowRequestLog OFF =
      new SlowRequestLog("node", Duration.ZERO, Ticker.system());

  private final GatewayFixture node = GatewayFixture.open();
  private final NodeStats stats = NodeStats.of(Ticker.system());
  private final OperationStreams streams = node.streams(/* ticker= */ () -> 0, stats, OFF);
  private final ScanManager scans = node.scans();
  private final RpcServer server =
      RpcServer.listen(
          ListenConfig.loopback(0),
          List.of(
              new DataService(streams, scans, GatewayFixture.unconnectedForwarder()),
              new ForwardingService(streams, scans, GatewayFixture.unconnectedForwarder())));
  private final Channels channels =
      Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty());
  private final ReceivedAnswers received = new ReceivedAnswers();

  GatewayStreamsTest() throws IOException {}

  @AfterEach
  void close() {
    channels.close();
    streams.close();
    server.close();
    scans.close();
    node.close();
  }

  @Test
  void operationsOfOneMessage_areAnsweredTogether() throws Exception {
    StreamObserver<Operations> stream = converse();

    stream.onNext(operations(put(7, GatewayFixture.LYON), put(9, "FR/2"), put(8, "XX/1")));

    OperationAnswers written = received.message();
    assertThat(written.getAnswerList())
        .extracting(OperationAnswer::getId)
        .containsExactlyInAnyOrder(7L, 8L, 9L);
    assertThat(answer(written, 8).getRefused().getCodeValue())
        .isEqualTo(RefusalCode.NO_HOME.number());
    assertThat(written.getHeader().getNode()).isEqualTo(TwoRegions.SELF.name());

    stream.onNext(operations(get(1, GatewayFixture.LYON), get(2, "FR/3")));

    OperationAnswers read = received.message();
    assertThat(answer(read, 1).getGet().getFound()).isTrue();
    assertThat(answer(read, 2).getGet().getFound()).isFalse();
    assertThat(answer(read, 1).getGet().getHeader().getVersion())
        .isEqualTo(answer(written, 7).getPut().getHeader().getVersion());
  }

  @Test
  void getsOfOneMessage_rowsExceedAMessage_laterOnesAreRefused() throws Exception {
    StreamObserver<Operations> stream = converse();
    Document large = Document.of(Map.of("name", new Value.Text("x".repeat(1_000_000))));
    stream.onNext(operations(put(1, GatewayFixture.LYON, large)));
    assertThat(received.message().getAnswer(0).hasPut()).isTrue();

    stream.onNext(
        operations(
            LongStream.range(2, 7)
                .mapToObj(id -> get(id, GatewayFixture.LYON))
                .toArray(Operation[]::new)));

    List<OperationAnswer> answers = received.message().getAnswerList();
    assertThat(answers)
        .map(OperationAnswer::hasGet)
        .containsExactly(true, true, true, false, false);
    assertThat(answers.get(3).getRefused().getCodeValue())
        .isEqualTo(RefusalCode.OVERLOADED.number());
  }

  @Test
  void streamHeader_appliesToAllOperations() throws Exception {
    StreamObserver<Operations> stream = converse();

    stream.onNext(
        operations(put(1, GatewayFixture.DELHI)).toBuilder()
            .setOpening(Operations.Opening.newBuilder().setNoForward(true))
            .build());

    assertThat(received.message().getAnswer(0).getRefused().getCodeValue())
        .isEqualTo(RefusalCode.NOT_HOME.number());
    assertThat(node.forwarder.targets).isEmpty();
  }

  /** The Java client refreshes its directory only if the refusal names no endpoint. */
  @Test
  void notHome_namesEndpoint_unlessCallerHasDirectory() throws Exception {
    converse()
        .onNext(
            operations(
                    put(1, GatewayFixture.DELHI),
                    get(2, GatewayFixture.DELHI),
                    routed(put(3, GatewayFixture.DELHI)))
                .toBuilder()
                .setOpening(Operations.Opening.newBuilder().setNoForward(true))
                .build());

    OperationAnswers refused = received.message();
    assertThat(answer(refused, 1).getRefused().getEndpoint().getNode()).isEqualTo("ap-south-a");
    assertThat(answer(refused, 2).getRefused().getEndpoint().getNode()).isEqualTo("ap-south-a");
    assertThat(answer(refused, 3).getRefused().getCodeValue())
        .isEqualTo(RefusalCode.NOT_HOME.number());
    assertThat(answer(refused, 3).getRefused().hasEndpoint()).isFalse();
  }

  @Test
  void everyRefusalOfKindElsewhere_getsEndpoint() {
    for (RefusalCode code : RefusalCode.values()) {
      Refusal refusal =
          node.gateway.redirects().complete(Refusal.of(code, "no"), GatewayFixture.header());

      assertThat(refusal.code()).isEqualTo(code);
      assertThat(refusal.endpoint().isPresent()).isEqualTo(code.kind() == RefusalKind.ELSEWHERE);
      if (code == RefusalCode.CORRUPT) {
        assertThat(refusal.endpoint().orElseThrow().node()).isEqualTo(TwoRegions.NEIGHBOUR);
      }
    }
  }

  @Test
  void answers_haveSessionTokens_unlessCallerHasDirectory() throws Exception {
    StreamObserver<Operations> stream = converse();

    stream.onNext(operations(put(1, GatewayFixture.LYON), routed(put(2, "FR/2"))));
    OperationAnswers written = received.message();
    stream.onNext(operations(get(3, GatewayFixture.LYON)));

    var first = answer(written, 1).getPut().getHeader();
    assertThat(SessionToken.read(ProtoBytes.fromProto(first.getSessionToken())).seen().upTo())
        .containsValue(new HlcTimestamp(first.getVersionHlc()));
    assertThat(answer(written, 2).getPut().getHeader().getSessionToken()).isEmpty();
    assertThat(received.message().getAnswer(0).getGet().getHeader().getSessionToken())
        .isEqualTo(first.getSessionToken());
  }

  @Test
  void put_sessionTokenOfOtherCluster_isRefusedWithoutEffect() throws Exception {
    Operation.Builder put = put(1, GatewayFixture.LYON).toBuilder();
    SessionToken foreign = SessionToken.empty(new ClusterId("f".repeat(32)));
    put.getPutBuilder().getHeaderBuilder().setSessionToken(ProtoBytes.toProto(foreign.bytes()));

    converse().onNext(operations(put.build()));

    assertThat(received.message().getAnswer(0).getRefused().getMessage())
        .contains("another cluster");
    assertThat(node.replica.records().row(lyon()).orThrow()).isEmpty();
  }

  @Test
  void scan_outsideResidencyDomain_isNeitherForwardedNorServedToGateway() {
    node.learnOf(GatewayResidencyTest.directory());
    ScanRequest.Builder india = ScanRequest.newBuilder().setTable("cities");
    india.getHeaderBuilder().setRequestId("r-1");
    india.getPrefixBuilder().addComponentBuilder().setString("IN");
    var outside = new ForwardingGateway(TwoRegions.CLUSTER, TwoRegions.NEIGHBOUR, TwoRegions.EU);
    ForwardedScan forwarded =
        ForwardedScan.newBuilder()
            .setHeader(ForwardingGatewayWire.toProto(outside))
            .setScan(india)
            .build();

    Refusal ofClient = refusalOf(DataGrpc.newBlockingStub(channel()).scan(india.build()));
    Refusal ofGateway = refusalOf(ForwardingGrpc.newBlockingStub(channel()).scan(forwarded));

    assertThat(ofClient.code()).isEqualTo(RefusalCode.NOT_HOME);
    assertThat(ofClient.message()).contains("domain asia");
    assertThat(ofClient.endpoint().orElseThrow().node().name()).isEqualTo("ap-south-a");
    assertThat(ofGateway.code()).isEqualTo(RefusalCode.NOT_RESIDENT);
  }

  /** The deadline of the first read must not apply to the others. */
  @Test
  void forwardedReads_ofOneMessage_keepTheirOwnDeadlines() throws Exception {
    StreamObserver<Operations> stream = converse();
    Operation shortRead = get(1, GatewayFixture.DELHI).toBuilder().setTimeoutMillis(100).build();
    Operation longRead = get(2, "IN/3").toBuilder().setTimeoutMillis(9_000).build();

    stream.onNext(operations(shortRead, longRead));

    assertThat(received.message().getAnswerList()).allMatch(OperationAnswer::hasGet);
    assertThat(node.forwarder.remainingTimes)
        .containsExactly(Duration.ofMillis(100), Duration.ofSeconds(9));
  }

  @Test
  void unknownOperation_isRefused_streamContinues() throws Exception {
    StreamObserver<Operations> stream = converse();

    // Between nodes, this field carries the call of a transaction.
    var call =
        UnknownFieldSet.newBuilder().mergeLengthDelimitedField(15, ByteString.copyFromUtf8("call"));
    stream.onNext(
        operations(Operation.newBuilder().setId(1).setUnknownFields(call.build()).build()));
    assertThat(received.message().getAnswer(0).getRefused().getCodeValue())
        .isEqualTo(RefusalCode.NOT_SUPPORTED.number());

    stream.onNext(operations(put(2, GatewayFixture.LYON)));
    assertThat(received.message().getAnswer(0).hasPut()).isTrue();
  }

  @Test
  void close_completesStreams() throws Exception {
    StreamObserver<Operations> stream = converse();
    stream.onNext(operations(put(1, GatewayFixture.LYON)));
    received.message();

    streams.close();

    assertThat(received.end()).isEqualTo("completed");
  }

  @Test
  void gatewayOfOtherCluster_isRefusedBeforeAnyOperation() throws Exception {
    StreamObserver<ForwardedOperations> stream =
        ForwardingGrpc.newStub(channel()).converse(received);

    stream.onNext(
        ForwardedOperations.newBuilder()
            .setHeader(
                ForwardHeader.newBuilder()
                    .setClusterId("ffffffffffffffffffffffffffffffff")
                    .setFromNode("eu-west-b")
                    .setFromRegion("eu-west")
                    .setFeatureLevelMin(1)
                    .setFeatureLevelMax(1))
            .setOperations(operations(put(1, GatewayFixture.LYON)))
            .build());

    assertThat(received.end()).isEqualTo(RefusalCode.WRONG_CLUSTER.toString());
    assertThat(node.replica.records().row(lyon()).orThrow()).isEmpty();
  }

  private StoredKey lyon() throws Exception {
    return node.gateway
        .findPlace(TwoRegions.CITIES, new KeyForm.Text(GatewayFixture.LYON))
        .orThrow()
        .key();
  }

  private StreamObserver<Operations> converse() {
    return DataGrpc.newStub(channel()).converse(received);
  }

  private ManagedChannel channel() {
    return channels.to(new Address("127.0.0.1", server.port()));
  }

  private static Operations operations(Operation... operations) {
    return Operations.newBuilder().addAllOperation(List.of(operations)).build();
  }

  private static Refusal refusalOf(Iterator<?> pages) {
    return GrpcRefusals.ofRead(catchThrowableOfType(StatusRuntimeException.class, pages::next));
  }

  /** The put as the Java client sends it. */
  private static Operation routed(Operation put) {
    Operation.Builder routed = put.toBuilder();
    routed.getPutBuilder().getHeaderBuilder().setRuleVersion(1).setHomeEpoch(1);
    return routed.build();
  }

  private static Operation put(long id, String key) throws Exception {
    return put(id, key, GatewayFixture.CITY);
  }

  private static Operation put(long id, String key, Document document) throws Exception {
    WriteRequest put =
        new WriteRequest(
            GatewayFixture.header(),
            TwoRegions.CITIES,
            List.of(
                new RowWrite(new KeyForm.Text(key), Optional.of(document), Condition.None.NONE)));
    return OperationWire.toProto(put).orThrow().setId(id).build();
  }

  private static Operation get(long id, String key) {
    return OperationWire.toProto(
            new ReadRequest(
                GatewayFixture.header(),
                TwoRegions.CITIES,
                new KeyForm.Text(key),
                Consistency.STRONG))
        .setId(id)
        .build();
  }

  private static OperationAnswer answer(OperationAnswers message, long id) {
    return message.getAnswerList().stream()
        .filter(answer -> answer.getId() == id)
        .findAny()
        .orElseThrow();
  }

  /** Collects the received messages and the end of the stream. */
  private static final class ReceivedAnswers implements StreamObserver<OperationAnswers> {
    private final BlockingQueue<OperationAnswers> messages = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

    @Override
    public void onNext(OperationAnswers message) {
      messages.add(message);
    }

    @Override
    public void onError(Throwable failure) {
      Refusal refusal = GrpcRefusals.ofRead((StatusRuntimeException) failure);
      ends.add(refusal.code().toString());
    }

    @Override
    public void onCompleted() {
      ends.add("completed");
    }

    OperationAnswers message() throws InterruptedException {
      OperationAnswers next = messages.poll(60, TimeUnit.SECONDS);
      assertThat(next).isNotNull();
      return next;
    }

    String end() throws InterruptedException {
      return String.valueOf(ends.poll(60, TimeUnit.SECONDS));
    }
  }
}
