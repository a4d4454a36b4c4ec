package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.Timestamp;

/**
 * Holds back all other requests to a Raft group until an append request that replaces entries of
 * this follower's log is answered.
 *
 * <p>Ratis 3.3.1 replaces entries in memory at once, but lowers its flush index only when the disk
 * follows. In between, {@link MatchIndexGuard}, which tells the leader what this member has
 * flushed, would report the new entries as stored.
 *
 * <p>Must run inside {@link GroupGate}, which passes a group's requests one at a time under a lock.
 * This guard holds the others back simply by blocking under that lock. Thread-safe.
 */
final class TruncationGuard implements ServerInterceptor {
  /** After this time the member fails. Its requests stay held back until it is closed. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  private final Divisions divisions;

  TruncationGuard(Divisions divisions) {
    this.divisions = divisions;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    CountingCall<Q, A> counting = new CountingCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(counting, headers)) {
      @Override
      public void onMessage(Q message) {
        if (!(message instanceof AppendEntriesRequestProto append)
            || append.getEntriesCount() == 0) {
          super.onMessage(message);
          return;
        }
        RaftServer.Division member = divisions.find(append.getServerRequest().getRaftGroupId());
        boolean isReplacing = member != null && isReplacing(append, member);
        counting.onRequest();
        super.onMessage(message);
        if (member != null && isReplacing) {
          awaitAnswers(counting, member);
        }
      }
    };
  }

  /**
   * Whether this member's log has an entry with the index of one of the request's entries, but of
   * another term. Raft then removes that entry and all later ones. Call it before Ratis gets the
   * request, because the log in memory has the new entries afterwards.
   */
  private static boolean isReplacing(AppendEntriesRequestProto append, RaftServer.Division member) {
    if (!member.getInfo().isAlive()) {
      return false;
    }
    RaftLog log = member.getRaftLog();
    long end = log.getNextIndex();
    for (LogEntryProto entry : append.getEntriesList()) {
      TermIndex own = entry.getIndex() < end ? log.getTermIndex(entry.getIndex()) : null;
      if (own != null && own.getTerm() != entry.getTerm()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Blocks until the stream has answered all its requests with entries, the stream is closed, or
   * the member has stopped. A timeout does not end the wait, because that would let the other
   * requests in while the flush index is wrong. It fails the member instead, and the wait ends once
   * that has stopped.
   */
  private static void awaitAnswers(CountingCall<?, ?> call, RaftServer.Division member) {
    Timestamp began = Timestamp.currentTime();
    try {
      while (!call.awaitAnswers(CHECK_INTERVAL) && member.getInfo().isAlive()) {
        if (began.elapsedTimeMs() > WAIT_MAX.toMillis()) {
          Divisions.fail(member, new IOException("the disk took no log entries for a minute"));
        }
      }
    } catch (InterruptedException isClosing) {
      Thread.currentThread().interrupt();
    }
  }

  /** Counts the requests with entries that a stream has not answered. */
  private static final class CountingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private int unanswered;
    private boolean isClosed;

    CountingCall(ServerCall<Q, A> call) {
      super(call);
    }

    synchronized void onRequest() {
      unanswered++;
    }

    /** Waits about that long at most, and returns whether no answer is to come. */
    synchronized boolean awaitAnswers(Duration timeout) throws InterruptedException {
      Timestamp began = Timestamp.currentTime();
      while (!isDone() && began.elapsedTimeMs() < timeout.toMillis()) {
        wait(timeout.toMillis());
      }
      return isDone();
    }

    private boolean isDone() {
      return unanswered == 0 || isClosed;
    }

    @Override
    public void sendMessage(A answer) {
      if (answer instanceof AppendEntriesReplyProto reply && !reply.getIsHearbeat()) {
        synchronized (this) {
          unanswered--;
          notifyAll();
        }
      }
      super.sendMessage(answer);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      synchronized (this) {
        isClosed = true;
        notifyAll();
      }
      super.close(status, trailers);
    }
  }
}
