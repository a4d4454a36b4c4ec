package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class GroupGateTest {
  private final GroupGate gate = new GroupGate(Duration.ZERO);
  private final List<String> processed = new CopyOnWriteArrayList<>();

  /**
   * Ratis appends entries after it has released the lock under which it checked them. A vote must
   * not come in between.
   */
  @Test
  void vote_duringAppendOfSameGroup_waits() throws Exception {
    RaftGroupId group = RaftGroupId.valueOf(new UUID(1, 1));
    CountDownLatch isAppending = new CountDownLatch(1);
    CountDownLatch appended = new CountDownLatch(1);
    Thread append =
        run(
            appendTo(group),
            () -> {
              isAppending.countDown();
              appended.await();
              processed.add("append");
            });
    isAppending.await();

    Thread vote =
        run(
            RequestVoteRequestProto.newBuilder().setServerRequest(to(group)).build(),
            () -> processed.add("vote"));
    run(appendTo(RaftGroupId.valueOf(new UUID(1, 2))), () -> processed.add("other group")).join();
    await().until(() -> vote.getState() == Thread.State.WAITING || !vote.isAlive());
    assertThat(processed).containsExactly("other group");

    appended.countDown();
    append.join();
    vote.join();
    assertThat(processed).containsExactly("other group", "append", "vote");
  }

  private static AppendEntriesRequestProto appendTo(RaftGroupId group) {
    return AppendEntriesRequestProto.newBuilder().setServerRequest(to(group)).build();
  }

  private static RaftRpcRequestProto to(RaftGroupId group) {
    return RaftRpcRequestProto.newBuilder()
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
        .build();
  }

  private interface Processing {
    void run() throws InterruptedException;
  }

  /** Delivers a request through the gate, on a new thread. */
  private Thread run(Object request, Processing processing) {
    ServerCall.Listener<Object> listener =
        gate.interceptCall(new NoCall(), new Metadata(), (call, headers) -> server(processing));
    Thread thread =
        new Thread(() -> {
          listener.onMessage(request);
          listener.onHalfClose();
        });
    thread.start();
    return thread;
  }

  /** Processes appends when they arrive, and votes at the end of the call, as gRPC does. */
  private static ServerCall.Listener<Object> server(Processing processing) {
    return new ServerCall.Listener<>() {
      private boolean isVote;

      @Override
      public void onMessage(Object request) {
        isVote = request instanceof RequestVoteRequestProto;
        process(!isVote);
      }

      @Override
      public void onHalfClose() {
        process(isVote);
      }

      private void process(boolean isNow) {
        try {
          if (isNow) {
            processing.run();
          }
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    };
  }

  private static final class NoCall extends ServerCall<Object, Object> {
    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Object, Object> getMethodDescriptor() {
      throw new UnsupportedOperationException();
    }
  }
}
