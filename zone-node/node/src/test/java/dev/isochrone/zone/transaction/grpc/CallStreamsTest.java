package dev.isochrone.zone.transaction.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.ParticipantCall;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.transaction.protocol.Reply;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallStreamsTest {
  private static final int THROWING = 99;
  private static final Outcome<Reply> DONE = Outcome.done(new Reply.Done(HlcTimestamp.MIN));

  private final List<CompletableFuture<Outcome<Reply>>> served = new ArrayList<>();
  private final ResponseBatch batch = new ResponseBatch();
  private final CallStreams streams = new CallStreams(this::serve, batch, () -> 0);
  private final Peer peer = new Peer();
  private final StreamObserver<Operations> stream = streams.open(peer);

  @Test
  void replies_toOneEntry_shareAMessageAndPassAWaitingCall() {
    send(1, 2, 3);
    batch.run(() -> served.subList(1, 3).forEach(call -> call.complete(DONE)));

    assertThat(peer.messages).hasSize(1);
    assertThat(peer.messages.get(0).getAnswerList())
        .extracting(OperationAnswer::getId)
        .containsExactly(2L, 3L);
  }

  @Test
  void call_throws_failsAloneAndIsNoRefusal() {
    send(THROWING, 1);
    served.get(0).complete(DONE);

    assertThat(peer.messages.get(0).getAnswerList())
        .containsExactly(OperationAnswer.newBuilder().setId(THROWING).build());
    assertThat(CallField.in(peer.messages.get(1).getAnswer(0))).isNotEmpty();
  }

  @Test
  void close_refusesNewCallsAndEndsAfterTheLastAnswer() {
    send(1);
    streams.close();
    send(2);

    assertThat(served).hasSize(1);
    assertThat(peer.messages.get(0).getAnswer(0).hasRefused()).isTrue();
    assertThat(peer.isEnded).isFalse();
    served.get(0).complete(DONE);
    assertThat(peer.messages).hasSize(2);
    assertThat(peer.isEnded).isTrue();
  }

  @Test
  void field_survivesTheWire() throws IOException {
    ByteString call = ByteString.copyFromUtf8("call");
    Operation sent = Operation.newBuilder().setUnknownFields(CallField.of(call)).setId(1).build();

    assertThat(CallField.in(Operation.parseFrom(sent.toByteString()))).isEqualTo(call);
    assertThat(CallField.in(OperationAnswer.getDefaultInstance())).isEmpty();
  }

  @Test
  void stream_peerDoesNotRead_takesNoFurtherMessage() {
    peer.isReady = false;
    send(1);
    assertThat(peer.requested).isEqualTo(1);

    peer.isReady = true;
    peer.onReady.run();
    assertThat(peer.requested).isEqualTo(2);
  }

  private CompletableFuture<Outcome<Reply>> serve(ParticipantCall call, TimeLimit deadline) {
    if (call.getPartition() == THROWING) {
      throw new IllegalStateException("planted");
    }
    assertThat(deadline.remaining()).isEqualTo(Duration.ofSeconds(3));
    CompletableFuture<Outcome<Reply>> reply = new CompletableFuture<>();
    served.add(reply);
    return reply;
  }

  private void send(int... ids) {
    Operations.Builder message = Operations.newBuilder();
    for (int id : ids) {
      message.addOperation(
          Operation.newBuilder()
              .setId(id)
              .setTimeoutMillis(3_000)
              .setUnknownFields(
                  CallField.of(
                      ParticipantCall.newBuilder().setPartition(id).build().toByteString())));
    }
    stream.onNext(message.build());
  }

  private static final class Peer extends ServerCallStreamObserver<OperationAnswers> {
    final List<OperationAnswers> messages = new ArrayList<>();
    Runnable onReady = () -> {};
    boolean isReady = true;
    boolean isEnded;
    int requested;

    @Override
    public void onNext(OperationAnswers message) {
      messages.add(message);
    }

    @Override
    public void onError(Throwable failure) {
      throw new AssertionError(failure);
    }

    @Override
    public void onCompleted() {
      isEnded = true;
    }

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      onReady = handler;
    }

    @Override
    public void request(int count) {
      requested += count;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setCompression(String name) {}

    @Override
    public void setMessageCompression(boolean isOn) {}

    @Override
    public void disableAutoRequest() {}

    @Override
    public void disableAutoInboundFlowControl() {}
  }
}
