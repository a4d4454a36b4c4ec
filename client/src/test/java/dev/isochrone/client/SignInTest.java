package dev.isochrone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.v1.AccessGrpc;
import dev.isochrone.api.v1.LoginAnswer;
import dev.isochrone.api.v1.LoginRequest;
import dev.isochrone.api.v1.PolicyChanged;
import dev.isochrone.api.v1.PrincipalName;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Logins and changes of the access policy, at a server that only has the service {@code Access}.
 */
class SignInTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  private final AtomicInteger logins = new AtomicInteger();
  private final AtomicInteger drops = new AtomicInteger();
  private final Server server;
  private final ClientConfig config;

  SignInTest() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new AccessGrpc.AccessImplBase() {
                  @Override
                  public void login(LoginRequest request, StreamObserver<LoginAnswer> observer) {
                    int number = logins.incrementAndGet();
                    observer.onNext(
                        LoginAnswer.newBuilder()
                            .setToken("token-" + number)
                            .setValidMillis(number < 3 ? 20 : 3_600_000)
                            .build());
                    observer.onCompleted();
                  }

                  @Override
                  public void dropUser(
                      PrincipalName request, StreamObserver<PolicyChanged> observer) {
                    drops.incrementAndGet();
                    observer.onError(Status.UNAVAILABLE.asException());
                  }
                })
            .build()
            .start();
    config = ClientConfig.forEndpoints("127.0.0.1:" + server.getPort()).withTimeout(DEADLINE);
  }

  @AfterEach
  void stop() {
    server.shutdownNow();
  }

  @Test
  void keepLoggedIn_tokenRunsOut_getsTheNextOne() throws RefusedException {
    ClientChannels opened =
        ClientChannels.open(config.withPassword("alice", "secret"), Ticker.system());
    try {
      opened.keepLoggedIn(config::endpoints);

      await().atMost(DEADLINE).until(() -> opened.issued().text().equals("token-3"));
    } finally {
      opened.channels().close();
    }
  }

  @Test
  void sendOnce_triesTheNextServerOnlyIfTheRequestWasNotSent() throws Exception {
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      Address running = config.endpoints().get(0);
      Outcome<PolicyChanged> outcome =
          IsochroneClient.outcome(
              new AnyServerCall<PrincipalName, PolicyChanged, PolicyChanged>(
                      channels,
                      AccessGrpc.getDropUserMethod(),
                      PrincipalName.getDefaultInstance(),
                      Outcome::done,
                      TimeLimit.in(DEADLINE, Ticker.system()))
                  .sendOnce(List.of(new Address("127.0.0.1", TestPorts.free()), running, running)));

      String result = outcome.fold(done -> "done", refusal -> refusal.code().name());
      assertThat(result).isEqualTo("OUTCOME_UNKNOWN");
      assertThat(drops).hasValue(1);
    }
  }

  @Test
  void open_passwordForAnotherMachineWithoutTls_isRefusedBeforeAnyCall() {
    ClientConfig remote =
        ClientConfig.forEndpoints(config.endpoints().get(0).toString(), "db.invalid:7400")
            .withPassword("alice", "secret");

    assertThatThrownBy(() -> ClientChannels.open(remote, Ticker.system()))
        .hasMessageContaining("NOT_TRUSTED");
    assertThat(logins).hasValue(0);
    assertThat(remote.toString()).doesNotContain("secret");
  }
}
