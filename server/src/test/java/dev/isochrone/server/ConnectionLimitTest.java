package dev.isochrone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final ConnectionLimit limit = new ConnectionLimit("client", 4);
  private final MeterRegistry metrics = new SimpleMeterRegistry();

  @BeforeEach
  void bindMetrics() {
    limit.bind(metrics);
  }

  private final class Connection {
    final CompletableFuture<Void> spoken = new CompletableFuture<>();
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    boolean isDropped;
    final boolean isAdmitted = limit.admit(spoken, closed, () -> isDropped = true);

    Connection speak() {
      spoken.complete(null);
      return this;
    }
  }

  @Test
  void admit_atTheLimit_refusesUntilAConnectionEnds() {
    List<Connection> open = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      open.add(new Connection().speak());
    }

    assertThat(open).allMatch(connection -> connection.isAdmitted && !connection.isDropped);
    assertThat(new Connection().isAdmitted).isFalse();
    assertThat(metrics.get("isochrone_connections").gauge().value()).isEqualTo(4);
    assertThat(dropped()).isOne();

    open.get(0).closed.complete(null);
    assertThat(new Connection().isAdmitted).isTrue();
  }

  @Test
  void admit_halfAreSilent_dropsTheOldestSilentOne() {
    List<Connection> open =
        List.of(new Connection().speak(), new Connection(), new Connection(), new Connection());

    assertThat(open)
        .map(connection -> connection.isDropped)
        .containsExactly(false, true, false, false);
    assertThat(new Connection().isAdmitted).as("the dropped one is not closed yet").isFalse();
  }

  @Test
  void port_manySilentCallers_keepsFewAndGreetsTheNext() throws IOException {
    List<Socket> callers = new ArrayList<>();
    try (RpcServer server = listen()) {
      for (int i = 0; i < 6; i++) {
        callers.add(connect(server));
        assertThat(callers.get(i).getInputStream().read()).as("gRPC's greeting").isNotNegative();
        await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(() -> limit.open() <= 2);
      }

      assertThat(dropped()).isPositive();
      assertThat(callers.get(0).getInputStream().readAllBytes()).isNotEmpty();
      for (Socket caller : callers) {
        caller.close();
      }
      await().atMost(TIMEOUT).until(() -> limit.open() == 0);
    }
  }

  @Tag("full")
  @Test
  void port_callerNeverFinishesItsHandshake_closesTheConnection() throws IOException {
    try (RpcServer server = listen();
        Socket caller = connect(server)) {
      caller.getOutputStream().write('P');

      assertThat(caller.getInputStream().readAllBytes()).isNotEmpty();
    }
  }

  private double dropped() {
    return metrics.get("isochrone_connections_dropped").functionCounter().count();
  }

  private RpcServer listen() throws IOException {
    return RpcServer.listen(ListenConfig.loopback(0), List.of(), Optional.empty(), limit);
  }

  private static Socket connect(RpcServer server) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
    return socket;
  }
}
