package dev.isochrone.consensus.ratis;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of other members to a group one at a time, holds votes back while a leader
 * can have a lease, and rejects requests of leaders while the group is starting.
 *
 * <p>Ratis 3.3.1 checks an append request under one lock and appends its entries under another. If
 * it voted in between, it would acknowledge entries that the next leader does not have, and they
 * would be lost. If it appended the entries of the next leader in between, it would overwrite them.
 *
 * <p>Ratis votes for a candidate with a later term even if this member has just acknowledged a
 * leader, which then has a lease: a delayed heartbeat can arrive between the pre-vote and the vote.
 * The next leader would commit writes while the old one still answers leased reads. {@link
 * LeaseHold} says when the vote is safe.
 *
 * <p>An append or install request that arrives during the start makes the member a follower. The
 * start then tries to do the same and fails permanently ("previous != null"). Rejected leaders
 * retry.
 *
 * <p>Ratis processes requests on the threads that deliver them. The guards that use the group's log
 * must follow this interceptor, so that they run under the group's lock too. Thread-safe.
 */
final class GroupGate implements ServerInterceptor {
  /** Call ids are not negative. */
  static final long NO_CALL = -1;

  private final Map<ByteString, LeaseHold> groups = new ConcurrentHashMap<>();
  private final Set<ByteString> starting = ConcurrentHashMap.newKeySet();

  /** How long a vote is held back after a leader's request. */
  private final Duration lease;

  /**
   * @param lease the longest time for which an acknowledgement can extend a leader's lease
   */
  GroupGate(Duration lease) {
    this.lease = lease;
  }

  /**
   * Rejects leaders' requests to the group until {@code open}. After this returns, no append
   * reaches the group.
   */
  void close(RaftGroupId group) {
    runLocked(group.toByteString(), () -> starting.add(group.toByteString()));
  }

  /** The group has started, or failed to start. */
  void open(RaftGroupId group) {
    starting.remove(group.toByteString());
  }

  private void runLocked(@Nullable ByteString group, Runnable task) {
    if (group == null) {
      task.run();
      return;
    }
    Lock lock = hold(group).lock();
    lock.lock();
    try {
      task.run();
    } finally {
      lock.unlock();
    }
  }

  private LeaseHold hold(ByteString group) {
    return groups.computeIfAbsent(group, key -> new LeaseHold(lease));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(
        next.startCall(unlinkingRefusals(call), headers)) {
      // The group of the last message; null if the message names none.
      private @Nullable ByteString group;

      private @Nullable RequestVoteRequestProto vote;
      private boolean isRejected;

      @Override
      public void onMessage(Q message) {
        RaftRpcRequestProto from = AddresseeGuard.request(message);
        group = from == null ? null : from.getRaftGroupId().getId();
        vote = message instanceof RequestVoteRequestProto request ? request : null;
        runLocked(group, () -> pass(message));
      }

      private void pass(Q message) {
        if (isRejected) {
          return;
        }
        if (group != null && isFromLeader(message) && starting.contains(group)) {
          reject("the group member is starting");
        } else {
          // The acknowledgement of this request can extend the leader's lease, so votes must wait.
          if (group != null && message instanceof AppendEntriesRequestProto append) {
            hold(group).onLeader(append.getLeaderTerm());
          }
          super.onMessage(message);
        }
      }

      private void reject(String reason) {
        isRejected = true;
        call.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
      }

      // Ratis processes a vote request here. It would also answer a call that is already closed.
      @Override
      public void onHalfClose() {
        if (!isRejected) {
          runLocked(group, this::endRequest);
        }
      }

      // Lets Ratis finish the call. A real vote, unlike a pre-vote, first waits until no leader can
      // have a lease. The wait releases the group's lock. The vote is rejected if a leader keeps
      // sending requests meanwhile, or the candidate has given up. All other calls pass at once.
      private void endRequest() {
        RequestVoteRequestProto request = vote;
        if (group == null
            || request == null
            || request.getPreVote()
            || hold(group).awaitVote(request.getCandidateTerm())) {
          super.onHalfClose();
        } else {
          reject("this member follows a leader");
        }
      }
    };
  }

  /** Passes each refusal of a former leader's request through {@link #withoutCallId}. */
  private static <Q, A> ServerCall<Q, A> unlinkingRefusals(ServerCall<Q, A> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendMessage(A answer) {
        super.sendMessage(
            answer instanceof AppendEntriesReplyProto reply
                    && reply.getResult() == AppendResult.NOT_LEADER
                ? withoutCallId(call, reply)
                : answer);
      }
    };
  }

  /**
   * Removes the call id from a refusal of a former leader's request, so that this leader can't
   * match the refusal to its request. Otherwise Ratis would count the refusal as an answer to that
   * request, and extend the former leader's lease before it steps down.
   */
  private static <A> A withoutCallId(ServerCall<?, A> call, AppendEntriesReplyProto refusal) {
    AppendEntriesReplyProto.Builder anonymous = refusal.toBuilder();
    anonymous.getServerReplyBuilder().setCallId(NO_CALL);
    return VoteCalls.asMessage(call, anonymous.build());
  }

  private static boolean isFromLeader(Object message) {
    return message instanceof AppendEntriesRequestProto
        || message instanceof InstallSnapshotRequestProto;
  }
}
