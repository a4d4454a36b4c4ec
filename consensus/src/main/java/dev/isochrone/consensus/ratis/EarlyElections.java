package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speeds up the election after a leader's process has died. When the leader's stream of requests
 * ends, a follower stands for election just after the shortest election timeout. By itself, Ratis
 * 3.3.1 checks for a silent leader only once in each random timeout, so it can need twice the
 * longest timeout.
 *
 * <p>This class only adds an earlier check. The follower must still have heard no leader for the
 * shortest timeout, and still begins with a pre-vote. Thread-safe.
 */
final class EarlyElections implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyElections.class);

  private static final Method ROLE = RatisInternals.method("RaftServerImpl", "getRole");
  private static final Method FOLLOWER = RatisInternals.method("RoleInfo", "getFollowerState");
  private static final Method IS_DUE =
      RatisInternals.method("FollowerState", "roleChangeChecking", TimeDuration.class);
  private static final Method STAND =
      RatisInternals.method("RaftServerImpl", "changeToCandidate", boolean.class);

  private final Duration timeout;
  private final Executor threads;
  private volatile @Nullable RaftServer server;

  /**
   * Does nothing until {@link #setServer}.
   *
   * @param timeout the shortest election timeout
   * @param threads may wait for a group's lock
   */
  EarlyElections(Duration timeout, Executor threads) {
    this.timeout = timeout;
    this.threads = threads;
  }

  void setServer(RaftServer newServer) {
    server = newServer;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private @Nullable RaftRpcRequestProto leader;

      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto append) {
          leader = append.getServerRequest();
        }
        super.onMessage(message);
      }

      @Override
      public void onHalfClose() {
        super.onHalfClose();
        onEnded(leader);
      }

      @Override
      public void onCancel() {
        super.onCancel();
        onEnded(leader);
      }
    };
  }

  private void onEnded(@Nullable RaftRpcRequestProto leader) {
    RaftServer current = server;
    if (leader == null || current == null) {
      return;
    }
    try {
      RaftServer.Division member =
          current.getDivision(RaftGroupId.valueOf(leader.getRaftGroupId().getId()));
      Duration wait = waitOf(member, RaftPeerId.valueOf(leader.getRequestorId()));
      Timestamp due = Timestamp.currentTime().addTimeMs(wait.toMillis());
      CompletableFuture.delayedExecutor(wait.toMillis(), TimeUnit.MILLISECONDS, threads)
          .execute(() -> standIfSilent(member, due));
    } catch (IOException e) {
      LOG.debug("no early election, because the member is leaving", e);
    }
  }

  /**
   * How long this follower waits before it stands. The followers stand in the order of their names,
   * half a timeout apart, so that they don't split the vote. Even the first one waits a tenth
   * longer than the timeout, because the others refuse its pre-vote until their own timeouts have
   * passed.
   */
  private Duration waitOf(RaftServer.Division member, RaftPeerId leader) {
    long earlier =
        member.getRaftConf().getCurrentPeers().stream()
            .map(RaftPeer::getId)
            .filter(
                id -> !id.equals(leader) && id.toString().compareTo(member.getId().toString()) < 0)
            .count();
    return timeout.plus(timeout.dividedBy(10)).plus(timeout.dividedBy(2).multipliedBy(earlier));
  }

  /** Lets a member stand at once if it is its group's only one, because no other can lead. */
  static void standIfAlone(RaftServer.Division member) {
    if (member.getRaftConf().getAllPeers().stream()
        .map(RaftPeer::getId)
        .toList()
        .equals(List.of(member.getId()))) {
      stand(member, Duration.ZERO);
    }
  }

  /**
   * Stands for election if the member has still heard no leader for the shortest timeout. It does
   * nothing if this check runs more than half a timeout after it was {@code due}. The whole process
   * has then paused, so a live leader may only seem silent because its requests are still unread.
   */
  private void standIfSilent(RaftServer.Division member, Timestamp due) {
    if (due.elapsedTimeMs() > timeout.toMillis() / 2) {
      return; // This process has paused, so the leader's requests may be unread.
    }
    stand(member, timeout);
  }

  /**
   * Makes a follower a candidate if it has heard no leader for {@code silenceMin}. {@code FOLLOWER}
   * is empty if the member is no follower, and {@code IS_DUE} is Ratis' own test for an election
   * timeout. Ratis' lock of the member keeps the role from changing between that test and the step.
   */
  private static void stand(RaftServer.Division member, Duration silenceMin) {
    TimeDuration silence = TimeDuration.valueOf(silenceMin.toMillis(), TimeUnit.MILLISECONDS);
    try {
      synchronized (member) { // Ratis' lock of the member.
        Optional<?> follower = (Optional<?>) FOLLOWER.invoke(ROLE.invoke(member));
        if (follower.isPresent() && (Boolean) IS_DUE.invoke(follower.get(), silence)) {
          STAND.invoke(member, false); // True would skip the pre-vote.
        }
      }
    } catch (ReflectiveOperationException e) {
      LOG.warn("{} waits for its usual election timeout", member.getMemberId(), e);
    }
  }
}
