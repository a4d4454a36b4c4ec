package dev.isochrone.server.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.ReportLogsAnswer;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ControllerHealthMonitorTest {
  private static final Instant EXPIRES = Instant.parse("2027-01-01T00:00:00Z");

  private final AtomicLong nanos = new AtomicLong();

  /** A controller that says when its certificate expires. */
  private static final class Controller extends DirectoriesGrpc.DirectoriesImplBase {
    @Override
    public void reportLogs(ReportLogsRequest request, StreamObserver<ReportLogsAnswer> observer) {
      observer.onNext(
          ReportLogsAnswer.newBuilder().setCertificateExpires(EXPIRES.getEpochSecond()).build());
      observer.onCompleted();
    }
  }

  @Test
  void status_hasTheEndOfTheCertificate() throws Exception {
    try (RpcServer server = RpcServer.listen(ListenConfig.loopback(0), List.of(new Controller()));
        Channels channels =
            Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      server.announceServing();
      Address at = new Address("127.0.0.1", server.port());
      ControllerHealthMonitor monitor =
          new ControllerHealthMonitor(new ControllerClient(channels, List.of(at)), nanos::get);

      await()
          .untilAsserted(() -> {
            monitor.checkAll();
            assertThat(monitor.status())
                .containsExactly(
                    new NodeStatus.Controller(at, Duration.ZERO, Optional.of(EXPIRES)));
          });
    }
  }

  @Test
  void status_stoppedController_isReportedUntilItAnswers() throws Exception {
    RpcServer rpcServer = RpcServer.listen(ListenConfig.loopback(0), List.of());
    Address at = new Address("127.0.0.1", rpcServer.port());
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      ControllerHealthMonitor controllerHealthMonitor =
          new ControllerHealthMonitor(new ControllerClient(channels, List.of(at)), nanos::get);
      assertThat(controllerHealthMonitor.status())
          .containsExactly(new NodeStatus.Controller(at, Duration.ZERO));

      rpcServer.cancelAll();
      nanos.set(Duration.ofSeconds(9).toNanos());
      controllerHealthMonitor.checkAll();
      await()
          .untilAsserted(() ->
              assertThat(controllerHealthMonitor.status())
                  .containsExactly(new NodeStatus.Controller(at, Duration.ofSeconds(9))));

      try (RpcServer again = RpcServer.listen(ListenConfig.loopback(at.port()), List.of())) {
        again.announceServing();
        await()
            .untilAsserted(() -> {
              controllerHealthMonitor.checkAll();
              assertThat(controllerHealthMonitor.status())
                  .containsExactly(new NodeStatus.Controller(at, Duration.ZERO));
            });
      }
    }
  }

  @Test
  void status_controllerThatWaitsToJoin_isReported() throws Exception {
    try (RpcServer waiting = RpcServer.listen(ListenConfig.loopback(0), List.of(new Controller()));
        Channels channels =
            Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      Address at = new Address("127.0.0.1", waiting.port());
      ControllerHealthMonitor monitor =
          new ControllerHealthMonitor(new ControllerClient(channels, List.of(at)), nanos::get);
      nanos.set(Duration.ofSeconds(9).toNanos());

      await()
          .untilAsserted(() -> {
            monitor.checkAll();
            assertThat(monitor.status())
                .containsExactly(
                    new NodeStatus.Controller(at, Duration.ofSeconds(9), Optional.of(EXPIRES)));
          });
    }
  }
}
