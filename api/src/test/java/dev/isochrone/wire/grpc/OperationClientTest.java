package dev.isochrone.wire.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.SharedHeader;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class OperationClientTest {
  private static final Duration AMPLE = Duration.ofSeconds(60);
  private static final Operations.Opening OPENING =
      Operations.Opening.newBuilder().setCallerRegion("eu-west").setNoForward(true).build();

  private final FakeServer server = new FakeServer();
  private final AtomicLong nowNanos = new AtomicLong();
  private final Ticker ticker = nowNanos::get;
  private final Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, Optional.empty());

  OperationClientTest() throws IOException {}

  @AfterEach
  void close() {
    channels.close();
    server.close();
  }

  @Test
  void answers_inAnyOrder_reachTheirOperations() throws Exception {
    OperationClient<Operations> client = operationClient();
    RecordedReply first = send(client, "a", AMPLE);
    RecordedReply second = send(client, "b", AMPLE);

    List<Operation> arrived = server.operations(2);
    server.answer(arrived.get(1));
    server.answer(arrived.get(0));

    assertThat(first.get()).isEqualTo("a");
    assertThat(second.get()).isEqualTo("b");
  }

  @Test
  void queuedOperations_areSentAsOneMessage() throws Exception {
    OperationClient<Operations> client = operationClient();
    awaitAnswer(send(client, "first", AMPLE));
    CompletableFuture<Void> release = new CompletableFuture<>();
    channels.eventLoop().execute(release::join);

    for (int i = 0; i < 50; i++) {
      send(client, "op" + i, AMPLE);
    }
    release.complete(null);

    List<Operation> operations = server.operations(50);
    assertThat(operations).extracting(it -> it.getGet().getTable()).contains("op0", "op49");
    assertThat(server.messages).hasSize(2);
    assertThat(server.messages.get(0).getOpening()).isEqualTo(OPENING);
    assertThat(server.messages.get(1).hasOpening()).isFalse();
    assertThat(server.streams).hasSize(1);
  }

  @Test
  void operation_carriesRemainingTime() throws Exception {
    send(operationClient(), "a", Duration.ofSeconds(15));

    assertThat(server.operations(1).get(0).getTimeoutMillis()).isEqualTo(15_000);
  }

  @Test
  void operation_deadlineExpired_ignoresLateAnswer() throws Exception {
    OperationClient<Operations> client = operationClient();
    awaitAnswer(send(client, "first", AMPLE));

    RecordedReply reply = send(client, "slow", Duration.ofMillis(200));
    Operation slow = server.operations(1).get(0);
    nowNanos.addAndGet(Duration.ofMillis(200).toNanos());
    assertThat(reply.get()).isEqualTo("DEADLINE_EXCEEDED sent");

    server.answer(slow);
    RecordedReply next = send(client, "next", AMPLE);
    server.answer(server.operations(1).get(0));
    assertThat(next.get()).isEqualTo("next");
    assertThat(reply.count).isEqualTo(1);
  }

  @Test
  void operation_overdue_stillReceivesItsAnswer() throws Exception {
    RecordedReply reply = new RecordedReply();
    operationClient()
        .send(
            Operation.newBuilder().setGet(GetRequest.newBuilder().setTable("slow")),
            TimeLimit.in(Duration.ofMillis(200), ticker),
            TimeLimit.in(AMPLE, ticker),
            reply);
    Operation slow = server.operations(1).get(0);

    nowNanos.addAndGet(Duration.ofMillis(200).toNanos());
    reply.overdue.get(60, TimeUnit.SECONDS);
    server.answer(slow);

    assertThat(slow.getTimeoutMillis()).isGreaterThan(1_000);
    assertThat(reply.get()).isEqualTo("slow");
  }

  @Test
  void operation_attemptDeadlineExpiredBeforeSending_isNotSent() throws Exception {
    try (ServerSocket silentServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      RecordedReply reply = new RecordedReply();
      operationClient(silentServer.getLocalPort())
          .send(
              Operation.newBuilder(),
              TimeLimit.in(Duration.ZERO, ticker),
              TimeLimit.in(AMPLE, ticker),
              reply);

      assertThat(reply.get()).isEqualTo("DEADLINE_EXCEEDED not sent");
      assertThat(reply.overdue).isNotDone();
    }
  }

  @Test
  void brokenStream_failsSentOperations_andIsReplaced() throws Exception {
    OperationClient<Operations> client = operationClient();
    RecordedReply reply = send(client, "lost", AMPLE);
    server.operations(1);

    server.streams.get(0).onError(Status.UNAVAILABLE.asRuntimeException());

    assertThat(reply.get()).isEqualTo("UNAVAILABLE sent");
    awaitAnswer(send(client, "again", AMPLE));
    assertThat(server.streams).hasSize(2);
  }

  @Test
  void streamEndedByServer_isReplaced() throws Exception {
    OperationClient<Operations> client = operationClient();
    awaitAnswer(send(client, "first", AMPLE));
    RecordedReply reply = send(client, "lost", AMPLE);
    server.operations(1);

    server.streams.get(0).onCompleted();

    assertThat(reply.get()).isEqualTo("UNAVAILABLE sent");
    awaitAnswer(send(client, "again", AMPLE));
    if (!reply.get().equals("next")) {
      assertThat(reply.get()).isEqualTo("UNAVAILABLE sent");
      awaitAnswer(send(client, "again", AMPLE));
    }
    assertThat(server.streams).hasSize(2);
  }

  @Test
  void operation_noServerListens_isNotSent() throws Exception {
    int port = TestPorts.free();

    assertThat(send(operationClient(port), "a", AMPLE).get()).isEqualTo("UNAVAILABLE not sent");
  }

  /**
   * A server that accepts connections and never answers, like a machine that hangs or a route that
   * drops packets.
   */
  @Test
  void operation_connectionTakesTooLong_isNotSent() throws Exception {
    try (ServerSocket silentServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      OperationClient<Operations> client = operationClient(silentServer.getLocalPort());

      assertThat(send(client, "short", Duration.ZERO).get())
          .isEqualTo("DEADLINE_EXCEEDED not sent");
      RecordedReply waiting = send(client, "long", AMPLE);
      nowNanos.addAndGet(Duration.ofSeconds(2).toNanos());
      assertThat(waiting.get()).isEqualTo("CANCELLED not sent");
    }
  }

  @Test
  void operation_queueIsFull_isRefused() throws Exception {
    try (ServerSocket silentServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      OperationClient<Operations> client = operationClient(silentServer.getLocalPort());
      CompletableFuture<Void> release = new CompletableFuture<>();
      channels.eventLoop().execute(release::join);
      for (int i = 0; i < OperationClient.UNSENT_MAX; i++) {
        send(client, "waits", AMPLE);
      }
      CompletableFuture<Refusal> refused = new CompletableFuture<>();

      client.send(
          Operation.newBuilder(),
          TimeLimit.in(AMPLE, ticker),
          new OperationClient.Reply() {
            @Override
            public void onAnswer(OperationAnswer answer, SharedHeader shared) {}

            @Override
            public void onFailure(StatusRuntimeException failure, SendState departure) {
              refused.complete(GrpcRefusals.ofWrite(failure, departure));
            }
          });
      release.complete(null);

      assertThat(refused.get(60, TimeUnit.SECONDS).code()).isEqualTo(RefusalCode.OVERLOADED);
    }
  }

  @Test
  void close_endsAllOperations() throws Exception {
    OperationClient<Operations> client = operationClient();
    RecordedReply reply = send(client, "a", AMPLE);
    server.operations(1);

    channels.close();

    assertThat(reply.get()).endsWith("sent");
    assertThat(send(client, "b", AMPLE).get()).isEqualTo("UNAVAILABLE not sent");
  }

  /**
   * Only the event loop may access the state of streams, but gRPC reports some events on other
   * threads.
   */
  @Test
  void close_whileConnecting_isReportedOnEventLoop() throws Exception {
    try (ServerSocket silentServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      RecordedReply reply = send(operationClient(silentServer.getLocalPort()), "a", AMPLE);
      channels.eventLoop().submit(() -> {}).get(); // Now the stream waits for its connection.

      channels.close();

      assertThat(reply.get()).endsWith("not sent");
      assertThat(reply.threadName).startsWith("isochrone-channels");
    }
  }

  private void awaitAnswer(RecordedReply reply) throws Exception {
    server.answer(server.operations(1).get(0));
    assertThat(reply.get()).isNotEmpty();
  }

  private OperationClient<Operations> operationClient() {
    return operationClient(server.server.getPort());
  }

  private OperationClient<Operations> operationClient(int port) {
    return OperationClients.forClientPorts(channels, OPENING).to(new Address("127.0.0.1", port));
  }

  private RecordedReply send(OperationClient<Operations> client, String name, Duration time) {
    RecordedReply reply = new RecordedReply();
    client.send(
        Operation.newBuilder().setGet(GetRequest.newBuilder().setTable(name)),
        TimeLimit.in(time, ticker),
        reply);
    return reply;
  }

  /** Records the result as text. */
  private static final class RecordedReply implements OperationClient.Reply {
    private final CompletableFuture<String> result = new CompletableFuture<>();
    private final CompletableFuture<Void> overdue = new CompletableFuture<>();
    private volatile int count;
    private volatile String threadName = "";

    @Override
    public void onAnswer(OperationAnswer answer, SharedHeader shared) {
      record(answer.getGet().getHeader().getRequestId());
    }

    @Override
    public void onFailure(StatusRuntimeException failure, SendState departure) {
      record(failure.getStatus().getCode() + (departure == SendState.SENT ? " sent" : " not sent"));
    }

    @Override
    public void onOverdue() {
      assertThat(overdue.complete(null)).isTrue();
    }

    private synchronized void record(String text) {
      count++;
      threadName = Thread.currentThread().getName();
      result.complete(text);
    }

    String get() throws Exception {
      return result.get(60, TimeUnit.SECONDS);
    }
  }

  /** Receives operations and answers on request with the name of the requested table. */
  private static final class FakeServer extends DataGrpc.DataImplBase {
    private final List<StreamObserver<OperationAnswers>> streams = new CopyOnWriteArrayList<>();
    private final List<Operations> messages = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Operation> arrived = new LinkedBlockingQueue<>();
    private final Server server;

    FakeServer() throws IOException {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .directExecutor()
              .addService(this)
              .build()
              .start();
    }

    @Override
    public StreamObserver<Operations> converse(StreamObserver<OperationAnswers> caller) {
      streams.add(caller);
      return new StreamObserver<>() {
        @Override
        public void onNext(Operations message) {
          messages.add(message);
          arrived.addAll(message.getOperationList());
        }

        @Override
        public void onError(Throwable exception) {}

        @Override
        public void onCompleted() {}
      };
    }

    List<Operation> operations(int n) throws InterruptedException {
      List<Operation> operations = new ArrayList<>();
      for (int i = 0; i < n; i++) {
        Operation next = arrived.poll(60, TimeUnit.SECONDS);
        assertThat(next).as("operation %d", i).isNotNull();
        operations.add(next);
      }
      return operations;
    }

    void answer(Operation operation) {
      GetAnswer.Builder answer = GetAnswer.newBuilder();
      answer.getHeaderBuilder().setRequestId(operation.getGet().getTable());
      streams
          .get(streams.size() - 1)
          .onNext(
              OperationAnswers.newBuilder()
                  .addAnswer(OperationAnswer.newBuilder().setId(operation.getId()).setGet(answer))
                  .build());
    }

    void close() {
      server.shutdownNow();
    }
  }
}
