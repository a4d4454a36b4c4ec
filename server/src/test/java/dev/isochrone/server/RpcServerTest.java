package dev.isochrone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.DescribeAnswer;
import dev.isochrone.api.v1.DescribeRequest;
import dev.isochrone.api.v1.StatusAnswer;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.api.v1.WhereAnswer;
import dev.isochrone.api.v1.WhereRequest;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.ListenConfig.Limits;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RpcServerTest {
  private static final String CLUSTER = "isochrone.v1.Cluster";
  private static final Duration SHORT = Duration.ofMillis(200);

  private @Nullable ManagedChannel channel;

  @AfterEach
  void disconnect() {
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  @Test
  void health_isNotServing_untilAnnounced() throws Exception {
    try (RpcServer server = RpcServer.listen(ListenConfig.loopback(0), List.of(new Silent()))) {
      assertThat(health(server, "")).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(health(server, CLUSTER)).isEqualTo(ServingStatus.NOT_SERVING);

      server.announceServing();

      assertThat(health(server, "")).isEqualTo(ServingStatus.SERVING);
      assertThat(health(server, CLUSTER)).isEqualTo(ServingStatus.SERVING);
    }
  }

  @Test
  void reflection_namesTheServices() throws Exception {
    try (RpcServer server = RpcServer.listen(ListenConfig.loopback(0), List.of(new Silent()))) {
      CompletableFuture<ServerReflectionResponse> answer = new CompletableFuture<>();
      StreamObserver<ServerReflectionRequest> questions =
          ServerReflectionGrpc.newStub(connect(server))
              .serverReflectionInfo(
                  new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse response) {
                      answer.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                      answer.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                  });
      questions.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());

      assertThat(answer.get(60, TimeUnit.SECONDS).getListServicesResponse().getServiceList())
          .extracting(ServiceResponse::getName)
          .contains(CLUSTER, "grpc.health.v1.Health");
      questions.onCompleted();
    }
  }

  @Test
  void listen_beyondLoopbackWithoutTls_fails() {
    ListenConfig everywhere =
        new ListenConfig("0.0.0.0", 0, Limits.DEFAULT, Duration.ofSeconds(1), Optional.empty());

    assertThatThrownBy(() -> RpcServer.listen(everywhere, List.of()).close())
        .hasMessageContaining("TLS")
        .isInstanceOf(CannotListenException.class)
        .hasMessageContaining("is reachable from other machines");
  }

  @Test
  void listen_unknownHost_fails() {
    ListenConfig nowhere =
        new ListenConfig(
            "no-such-host.invalid", 0, Limits.DEFAULT, Duration.ofSeconds(1), Optional.empty());

    assertThatThrownBy(() -> RpcServer.listen(nowhere, List.of()).close())
        .isInstanceOf(CannotListenException.class)
        .hasMessageContaining("unknown host");
  }

  @Test
  void listen_portInUse_fails() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();

      assertThatThrownBy(() -> RpcServer.listen(ListenConfig.loopback(port), List.of()).close())
          .hasMessageContaining(":" + port)
          .isInstanceOf(CannotListenException.class)
          .hasMessageContaining("can't listen on");
    }
  }

  /** Sends a huge message, one that is a byte too large, and one that fits, on one connection. */
  @Tag("ci")
  @Test
  void oversizedMessage_isRefusedAndConnectionStaysOpen() throws Exception {
    Limits small = new Limits(1_000, 16 << 10, 10, Duration.ofSeconds(60), Duration.ofSeconds(5));
    try (RpcServer server =
        RpcServer.listen(
            new ListenConfig("127.0.0.1", 0, small, Duration.ofSeconds(1), Optional.empty()),
            List.of(new Answering()))) {
      ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(connect(server));
      for (int bytes : List.of(64 << 20, 1_001, 64 << 20)) {
        StatusRuntimeException tooLarge =
            catchThrowableOfType(
                StatusRuntimeException.class, () -> cluster.where(questionOf(bytes)));

        Refusal refusal = GrpcRefusals.ofWrite(tooLarge, GrpcRefusals.SendState.SENT);
        assertThat(refusal.code()).isEqualTo(RefusalCode.TOO_LARGE);
        assertThat(refusal.message()).contains("1000 bytes", "split it");
        assertThat(cluster.where(questionOf(1_000))).isEqualTo(WhereAnswer.getDefaultInstance());
      }
    }
  }

  private static WhereRequest questionOf(int bytes) {
    WhereRequest about = WhereRequest.newBuilder().setTable("x".repeat(bytes)).build();
    int frame = about.getSerializedSize() - bytes;
    return about.toBuilder().setTable("x".repeat(bytes - frame)).build();
  }

  private static final class Answering extends ClusterGrpc.ClusterImplBase {
    @Override
    public void where(WhereRequest request, StreamObserver<WhereAnswer> answers) {
      answers.onNext(WhereAnswer.getDefaultInstance());
      answers.onCompleted();
    }
  }

  @Test
  void unaryCall_withoutDeadline_endsByDefault() throws Exception {
    Silent silent = new Silent();
    try (RpcServer server = RpcServer.listen(withDefaultDeadline(SHORT), List.of(silent))) {
      do { // On a slow machine the deadline can expire before the service is called.
        assertEnds(server, Status.Code.DEADLINE_EXCEEDED);
      } while (!silent.calls.isDone());

      silent.calls.get().onNext(StatusAnswer.getDefaultInstance());
      silent.calls.get().onCompleted();
    }
  }

  @Test
  void unaryCall_withoutDeadline_hasDefaultInContext() throws Exception {
    CompletableFuture<Boolean> bounded = new CompletableFuture<>();
    BindableService service =
        new ClusterGrpc.ClusterImplBase() {
          @Override
          public void status(StatusRequest request, StreamObserver<StatusAnswer> answers) {
            bounded.complete(Context.current().getDeadline() != null);
            answers.onNext(StatusAnswer.getDefaultInstance());
            answers.onCompleted();
          }
        };
    try (RpcServer server = RpcServer.listen(ListenConfig.loopback(0), List.of(service))) {
      StatusAnswer answer =
          ClusterGrpc.newBlockingStub(connect(server)).status(StatusRequest.getDefaultInstance());

      assertThat(answer).isEqualTo(StatusAnswer.getDefaultInstance());
      assertThat(bounded).isCompletedWithValue(true);
    }
  }

  @Test
  void unaryCall_withDeadline_keepsIt() throws Exception {
    try (RpcServer server =
        RpcServer.listen(withDefaultDeadline(Duration.ofMillis(1)), List.of(new Echo()))) {
      DescribeAnswer answer =
          ClusterGrpc.newBlockingStub(connect(server))
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .describe(DescribeRequest.getDefaultInstance());

      assertThat(answer.getRegion()).isEqualTo("more than a second left");
    }
  }

  @Test
  void stream_hasNoDefaultDeadline() throws Exception {
    try (RpcServer server = RpcServer.listen(withDefaultDeadline(SHORT), List.of(new Silent()))) {
      BlockingQueue<ServingStatus> statuses = new LinkedBlockingQueue<>();
      HealthGrpc.newStub(connect(server))
          .watch(HealthCheckRequest.getDefaultInstance(), new StatusRecorder(statuses));
      assertThat(statuses.poll(60, TimeUnit.SECONDS)).isEqualTo(ServingStatus.NOT_SERVING);

      // The default deadline ends a call that began after the watch, so the watch has none.
      assertEnds(server, Status.Code.DEADLINE_EXCEEDED);
      server.announceServing();

      assertThat(statuses.poll(60, TimeUnit.SECONDS)).isEqualTo(ServingStatus.SERVING);
    }
  }

  @Test
  void close_callExceedsGrace_isCancelled() throws Exception {
    Silent silent = new Silent();
    RpcServer server =
        RpcServer.listen(
            new ListenConfig("127.0.0.1", 0, Limits.DEFAULT, SHORT, Optional.empty()),
            List.of(silent));
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    ClusterGrpc.newStub(connect(server))
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance(), onError(ended));
    silent.calls.get(60, TimeUnit.SECONDS);

    server.close();
    server.close();

    assertThat(Status.fromThrowable(ended.get(60, TimeUnit.SECONDS)).getCode())
        .isIn(
            Status.Code.CANCELLED,
            Status.Code.UNAVAILABLE); // depends on whether the stream or the socket closes first
    try (RpcServer next = RpcServer.listen(ListenConfig.loopback(server.port()), List.of())) {
      assertThat(next.port()).isEqualTo(server.port());
    }
  }

  @Test
  void close_waitsForRunningCalls() throws Exception {
    Silent silent = new Silent();
    ListenConfig config =
        new ListenConfig("127.0.0.1", 0, Limits.DEFAULT, Duration.ofHours(1), Optional.empty());
    RpcServer server = RpcServer.listen(config, List.of(silent));
    CompletableFuture<StatusAnswer> answer = new CompletableFuture<>();
    ClusterGrpc.newStub(connect(server))
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance(), onNext(answer));
    StreamObserver<StatusAnswer> answers = silent.calls.get(60, TimeUnit.SECONDS);

    Thread closing = new Thread(server::close);
    closing.start();
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> closing.getState() == Thread.State.TIMED_WAITING);
    answers.onNext(StatusAnswer.newBuilder().setNode("eu-1").build());
    answers.onCompleted();

    assertThat(answer.get(60, TimeUnit.SECONDS).getNode()).isEqualTo("eu-1");
    closing.join();
  }

  private static ListenConfig withDefaultDeadline(Duration deadline) {
    Limits limits = Limits.DEFAULT;
    return new ListenConfig(
        "127.0.0.1",
        0,
        new Limits(
            limits.messageBytesMax(),
            limits.metadataBytesMax(),
            limits.callsPerConnectionMax(),
            deadline,
            limits.pingPermitted()),
        SHORT,
        Optional.empty());
  }

  private void assertEnds(RpcServer server, Status.Code code) {
    assertThatThrownBy(() ->
            ClusterGrpc.newBlockingStub(connect(server)).status(StatusRequest.getDefaultInstance()))
        .asInstanceOf(type(StatusRuntimeException.class))
        .extracting(failure -> failure.getStatus().getCode())
        .isEqualTo(code);
  }

  private ServingStatus health(RpcServer server, String service) {
    return HealthGrpc.newBlockingStub(connect(server))
        .check(HealthCheckRequest.newBuilder().setService(service).build())
        .getStatus();
  }

  private ManagedChannel connect(RpcServer server) {
    ManagedChannel open = channel;
    if (open == null) {
      open = ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
      channel = open;
    }
    return open;
  }

  private static <A> StreamObserver<A> onNext(CompletableFuture<A> answer) {
    return new StreamObserver<>() {
      @Override
      public void onNext(A value) {
        answer.complete(value);
      }

      @Override
      public void onError(Throwable failure) {
        answer.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {}
    };
  }

  private static <A> StreamObserver<A> onError(CompletableFuture<Throwable> ended) {
    return new StreamObserver<>() {
      @Override
      public void onNext(A value) {}

      @Override
      public void onError(Throwable failure) {
        ended.complete(failure);
      }

      @Override
      public void onCompleted() {
        ended.complete(new AssertionError("completed"));
      }
    };
  }

  /** Records the statuses of a watch; its end is recorded as {@code UNRECOGNIZED}. */
  private record StatusRecorder(BlockingQueue<ServingStatus> statuses)
      implements StreamObserver<HealthCheckResponse> {
    @Override
    public void onNext(HealthCheckResponse response) {
      statuses.add(response.getStatus());
    }

    @Override
    public void onError(Throwable failure) {
      statuses.add(ServingStatus.UNRECOGNIZED);
    }

    @Override
    public void onCompleted() {
      statuses.add(ServingStatus.UNRECOGNIZED);
    }
  }

  /** Accepts calls and never answers. */
  private static final class Silent extends ClusterGrpc.ClusterImplBase {
    private final CompletableFuture<StreamObserver<StatusAnswer>> calls = new CompletableFuture<>();

    @Override
    public void status(StatusRequest request, StreamObserver<StatusAnswer> answers) {
      calls.complete(answers);
    }
  }

  /** Answers with the remaining time of the call. */
  private static final class Echo extends ClusterGrpc.ClusterImplBase {
    @Override
    public void describe(DescribeRequest request, StreamObserver<DescribeAnswer> answers) {
      boolean ample =
          Context.current().getDeadline() != null
              && Context.current().getDeadline().timeRemaining(TimeUnit.SECONDS) > 1;
      answers.onNext(
          DescribeAnswer.newBuilder()
              .setRegion(ample ? "more than a second left" : "hurry")
              .build());
      answers.onCompleted();
    }
  }
}
