package dev.isochrone.zone.replicas.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.CurrentTermAnswer;
import dev.isochrone.api.internal.v1.CurrentTermRequest;
import dev.isochrone.api.internal.v1.TermsGrpc;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queries a member that is temporarily unavailable. */
@Timeout(120)
class TermStreamTest {
  private static final CurrentTermRequest.Subject SUBJECT =
      CurrentTermRequest.Subject.newBuilder()
          .setToNode("b")
          .setGroupId(ByteString.copyFromUtf8("0123456789abcdef"))
          .build();

  private final Channels channels =
      Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty());
  private final Queue<Long> terms = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    channels.close();
  }

  /** A member that always reports term 7. */
  private static final class Member extends TermsGrpc.TermsImplBase {
    @Override
    public StreamObserver<CurrentTermRequest> currentTerm(
        StreamObserver<CurrentTermAnswer> observer) {
      return new StreamObserver<>() {
        @Override
        public void onNext(CurrentTermRequest query) {
          observer.onNext(
              CurrentTermAnswer.newBuilder()
                  .setNumber(query.getNumber())
                  .setTerm(7)
                  .setNode(SUBJECT.getToNode())
                  .setGroupId(SUBJECT.getGroupId())
                  .build());
        }

        @Override
        public void onError(Throwable exception) {}

        @Override
        public void onCompleted() {
          observer.onCompleted();
        }
      };
    }
  }

  private static RpcServer member(int port) throws IOException {
    return RpcServer.listen(ListenConfig.loopback(port), List.of(new Member()));
  }

  private static ConditionFactory awaitPolling() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        // Longer than the delay before a broken stream is opened again.
        .pollInterval(Duration.ofMillis(120));
  }

  /**
   * If the channel has just failed, a call ends before its start returns. Such a stream must not
   * count as open, because the member would never be queried again, and a leader with two such
   * streams could not confirm any strong read.
   */
  @Tag("ci")
  @Test
  void ask_memberReturns_isAnsweredAgain() throws IOException {
    int port = TestPorts.free();
    TermStream stream =
        new TermStream(channels, new Endpoint(new NodeId("b"), "127.0.0.1", port), SUBJECT);
    AtomicInteger queryCount = new AtomicInteger();
    awaitPolling()
        .until(() -> {
          stream.ask(terms::add);
          return queryCount.incrementAndGet() == 10;
        });
    assertThat(terms).isEmpty();

    try (RpcServer restarted = member(port)) {
      awaitPolling()
          .until(() -> {
            stream.ask(terms::add);
            return !terms.isEmpty();
          });
      assertThat(terms).containsOnly(7L);
      assertThat(restarted.port()).isEqualTo(port);
    }
  }
}
