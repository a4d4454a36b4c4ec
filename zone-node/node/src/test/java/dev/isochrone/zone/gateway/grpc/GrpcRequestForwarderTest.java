package dev.isochrone.zone.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.internal.v1.ForwardingGrpc;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.RefusalKind;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.health.clocks.RegionWatch;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.routing.RequestForwarder.Target;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Forwards requests to a leader that sends invalid or unusual answers. */
@Timeout(120)
class GrpcRequestForwarderTest {
  private static final Target TARGET = new Target(TwoRegions.EU, 0);
  private static final KeyForm KEY = new KeyForm.Text("FR/1");
  private static final RequestHeader HEADER =
      new RequestHeader("r-1", Optional.empty(), false, Optional.empty());

  private volatile Function<Operation, byte[]> leaderAnswer = operation -> new byte[0];
  private final RpcServer leader =
      RpcServer.listen(ListenConfig.loopback(0), List.of(new InvalidAnswerService()));
  private final AtomicLong nowNanos = new AtomicLong();
  private final Ticker ticker = nowNanos::get;
  private final Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, Optional.empty());
  private final Directory directory =
      TwoRegions.directory(leader.port() - 1); // the client port; the server port is the next one
  private final GrpcRequestForwarder forwarder =
      new GrpcRequestForwarder(
          () -> directory,
          new ForwardingGateway(TwoRegions.CLUSTER, TwoRegions.SELF, TwoRegions.EU),
          channels,
          new RegionWatch(() -> directory, ticker, (node, callback) -> {}),
          /* writeBytesMax= */ 8 << 20);

  GrpcRequestForwarderTest() throws IOException {}

  /** A request gives up after two seconds without a stream, which a busy machine can need. */
  @BeforeEach
  void openStream() {
    leaderAnswer = to -> refused(to, RefusalKind.LATER_VALUE);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> refusal(write(Duration.ofSeconds(20))).code() == RefusalCode.NOT_READY);
  }

  @AfterEach
  void close() {
    channels.close();
    leader.close();
  }

  /** Answers that no release sends. */
  enum Unreadable {
    /** Not a protobuf message, so the stream breaks. */
    BYTES_OF_NOTHING {
      @Override
      byte[] answer(Operation to) {
        return new byte[] {-1, -1, -1, -1};
      }
    },
    NO_ANSWER {
      @Override
      byte[] answer(Operation to) {
        return message(OperationAnswer.newBuilder().setId(to.getId()));
      }
    },
    OF_ANOTHER_KIND {
      @Override
      byte[] answer(Operation to) {
        OperationAnswer.Builder answer = OperationAnswer.newBuilder().setId(to.getId());
        if (to.hasGet()) {
          answer.getPutBuilder();
        } else {
          answer.getGetBuilder();
        }
        return message(answer);
      }
    },
    /** The right kind of answer, but without its header. */
    WITHOUT_ITS_HEADER {
      @Override
      byte[] answer(Operation to) {
        OperationAnswer.Builder answer = OperationAnswer.newBuilder().setId(to.getId());
        if (to.hasGet()) {
          answer.getGetBuilder();
        } else {
          answer.getPutBuilder();
        }
        return message(answer);
      }
    };

    abstract byte[] answer(Operation to);

    private static byte[] message(OperationAnswer.Builder answer) {
      return OperationAnswers.newBuilder().addAnswer(answer).build().toByteArray();
    }
  }

  @ParameterizedTest
  @EnumSource
  void write_invalidAnswer_isUnknown(Unreadable unreadable) throws Exception {
    leaderAnswer = unreadable::answer;

    Refusal refusal = refusal(write(Duration.ofSeconds(20)));

    assertThat(refusal.code()).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
    assertForPeople(refusal);
  }

  /** The refusal must not look like an error in the caller's request. */
  @ParameterizedTest
  @EnumSource
  void read_invalidAnswer_mayBeRetried(Unreadable unreadable) throws Exception {
    leaderAnswer = unreadable::answer;

    Refusal refusal = refusal(read(Duration.ofSeconds(20)));

    assertThat(refusal.code()).isEqualTo(RefusalCode.HOME_UNREACHABLE);
    assertForPeople(refusal);
  }

  @Test
  void write_unknownRefusalCode_usesItsKind() throws Exception {
    leaderAnswer = to -> refused(to, RefusalKind.LATER_VALUE);
    assertThat(refusal(write(Duration.ofSeconds(20))).code()).isEqualTo(RefusalCode.NOT_READY);

    leaderAnswer = to -> refused(to, /* kind= */ 77);
    assertThat(refusal(write(Duration.ofSeconds(20))).code())
        .isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
  }

  /** This node has become the leader since it decided to forward the request. */
  @Test
  void forward_redirectedBackToThisNode_mayBeRetried() throws Exception {
    Refusal redirect =
        Refusal.notLeader(
            TwoRegions.EU, Optional.of(new Endpoint(TwoRegions.SELF, "127.0.0.1", 1)));
    leaderAnswer =
        to ->
            Unreadable.message(
                OperationAnswer.newBuilder()
                    .setId(to.getId())
                    .setRefused(RefusalWire.toProto(redirect, "")));

    assertThat(refusal(write(Duration.ofSeconds(20))).code()).isEqualTo(RefusalCode.NO_LEADER);
    assertThat(refusal(read(Duration.ofSeconds(20))).code()).isEqualTo(RefusalCode.NO_LEADER);
  }

  @Tag("ci")
  @Test
  void answer_unknownId_isIgnoredUntilTimeout() throws Exception {
    AtomicInteger received = new AtomicInteger();
    leaderAnswer =
        to ->
            received.incrementAndGet() > 2
                ? refused(to, RefusalKind.LATER_VALUE)
                : Unreadable.message(OperationAnswer.newBuilder().setId(to.getId() + 1_000));
    Duration timeout = Duration.ofSeconds(5);
    CompletableFuture<? extends Outcome<?>> write = write(timeout);
    CompletableFuture<? extends Outcome<?>> read = read(timeout);
    // This answer arrives after the two with unknown ids.
    assertThat(refusal(write(timeout)).code()).isEqualTo(RefusalCode.NOT_READY);
    assertThat(write.isDone() || read.isDone()).isFalse();

    nowNanos.addAndGet(timeout.toNanos());

    assertThat(refusal(write).code()).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
    assertThat(refusal(read).code()).isEqualTo(RefusalCode.HOME_UNREACHABLE);
  }

  private static byte[] refused(Operation to, int kind) {
    OperationAnswer.Builder answer = OperationAnswer.newBuilder().setId(to.getId());
    answer.getRefusedBuilder().setCodeValue(9_999).setKindValue(kind).setMessage("of tomorrow");
    return Unreadable.message(answer);
  }

  private CompletableFuture<? extends Outcome<?>> write(Duration time) {
    Document city = Document.of(Map.of("name", new Value.Text("Lyon")));
    return forwarder.write(
        TARGET,
        new WriteRequest(
            HEADER,
            TwoRegions.CITIES,
            List.of(new RowWrite(KEY, Optional.of(city), Condition.None.NONE))),
        TimeLimit.in(time, ticker));
  }

  private CompletableFuture<? extends Outcome<?>> read(Duration time) {
    return forwarder.read(
        TARGET,
        new ReadRequest(HEADER, TwoRegions.CITIES, KEY, Consistency.STRONG),
        TimeLimit.in(time, ticker));
  }

  private static Refusal refusal(CompletableFuture<? extends Outcome<?>> outcome) throws Exception {
    return ((Outcome.Refused<?>) outcome.get(60, TimeUnit.SECONDS)).refusal();
  }

  private static void assertForPeople(Refusal refusal) {
    assertThat(refusal.message()).isNotBlank().doesNotContain("Exception", "dev.isochrone", "\n");
  }

  /** Answers every operation with the bytes that the test defines. */
  private final class InvalidAnswerService implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
      MethodDescriptor<ForwardedOperations, byte[]> converse =
          ForwardingGrpc.getConverseMethod().toBuilder(
                  ForwardingGrpc.getConverseMethod().getRequestMarshaller(), new Raw())
              .build();
      return ServerServiceDefinition.builder(ForwardingGrpc.SERVICE_NAME)
          .addMethod(converse, ServerCalls.asyncBidiStreamingCall(this::converse))
          .build();
    }

    private StreamObserver<ForwardedOperations> converse(StreamObserver<byte[]> caller) {
      return new StreamObserver<>() {
        @Override
        public void onNext(ForwardedOperations message) {
          message
              .getOperations()
              .getOperationList()
              .forEach(operation -> caller.onNext(leaderAnswer.apply(operation)));
        }

        @Override
        public void onError(Throwable exception) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
