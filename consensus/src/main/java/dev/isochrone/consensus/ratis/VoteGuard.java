package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;

/**
 * Makes the vote of a member count that was away while its group began or changed: docs/adr/0053.
 * Raft needs these votes, but Ratis 3.3.0 withholds them:
 *
 * <ul>
 *   <li>A candidate ignores a vote from an empty log, which it takes for a lost disk. So the answer
 *       does not say that the log is empty; lost disks are refused before they join a group.
 *   <li>A member does not vote if its own log lacks the entry that admitted it or the candidate.
 *       This guard then votes for it by Raft's rules, which don't consult the voter's members.
 *   <li>A member that restarts while it is being admitted does not stand for election, although it
 *       may have the only log that the others can elect. This guard lets it.
 * </ul>
 *
 * <p>Must run inside {@link GroupGate} and {@link CutLogGuard}. Thread-safe.
 */
final class VoteGuard implements ServerInterceptor {
  private static final Method STATE = RatisInternals.method("RaftServerImpl", "getState");
  private static final Method FOLLOW =
      RatisInternals.method(
          "RaftServerImpl",
          "changeToFollowerAndPersistMetadata",
          long.class,
          boolean.class,
          Object.class);
  private static final Method START =
      RatisInternals.method("RaftServerImpl", "startAsPeer", RaftPeerRole.class);
  private static final Method LAST_ENTRY = RatisInternals.method("ServerState", "getLastEntry");
  private static final Method VOTED_FOR = RatisInternals.method("ServerState", "getVotedFor");
  private static final Method GRANT =
      RatisInternals.method("ServerState", "grantVote", RaftPeerId.class);
  private static final Method PERSIST = RatisInternals.method("ServerState", "persistMetadata");

  private final Map<RaftGroupId, Voter> voters = new ConcurrentHashMap<>();

  /**
   * @param deleted where the log ended that it deleted when it once left the group. Until the group
   *     has accepted it again, a former member with less could ask for its vote
   */
  private record Voter(RaftServer.Division self, TermIndex deleted) {
    /** Whether Ratis would refuse the candidate only because of the members that it knows. */
    boolean lacksMembersFor(RaftPeerId candidate, TermIndex offered) {
      LifeCycle.State state = self.getInfo().getLifeCycleState();
      return state == LifeCycle.State.STARTING
          ? offered.compareTo(deleted) >= 0
          : state == LifeCycle.State.RUNNING
              && self.getRaftConf().getPeer(candidate) == null
              && self.getInfo().getLeaderId() == null;
    }

    /** Makes it a full member if its log admits it, and that is not a former admission. */
    void resumeAdmission() throws ReflectiveOperationException {
      synchronized (self) {
        if (self.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
            && self.getRaftConf().getCurrentPeers().stream()
                .anyMatch(peer -> peer.getId().equals(self.getId()))
            && LAST_ENTRY.invoke(STATE.invoke(self)) instanceof TermIndex last
            && last.compareTo(deleted) > 0) {
          START.invoke(self, RaftPeerRole.FOLLOWER);
        }
      }
    }

    /** Votes durably if Raft allows it and Ratis does not; returns whether it did. */
    boolean grants(RequestVoteRequestProto request) throws ReflectiveOperationException {
      RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
      TermIndex offered = TermIndex.valueOf(request.getCandidateLastEntry());
      long term = request.getCandidateTerm();
      Object state = STATE.invoke(self);
      CompletableFuture<?> following;
      synchronized (self) { // Ratis' lock of the member.
        TermIndex own = (TermIndex) LAST_ENTRY.invoke(state);
        boolean isUpToDate = offered.getTerm() > 0 && (own == null || offered.compareTo(own) >= 0);
        if (!isUpToDate || !lacksMembersFor(candidate, offered)) {
          return false;
        } else if (request.getPreVote()) {
          return true;
        }
        long current = self.getInfo().getCurrentTerm();
        Object votedFor = VOTED_FOR.invoke(state);
        if (term < current
            || (term == current && votedFor != null && !votedFor.equals(candidate))) {
          return false;
        }
        following = (CompletableFuture<?>) FOLLOW.invoke(self, term, true, "vote");
        GRANT.invoke(state, candidate);
        PERSIST.invoke(state);
      }
      following.join();
      return true;
    }
  }

  /** Guards a group that has started, and so knows its term and vote. */
  void add(RaftGroupId group, RaftServer.Division self, LogPosition deleted) throws IOException {
    Voter voter = new Voter(self, TermIndex.valueOf(deleted.term(), deleted.index()));
    try {
      voter.resumeAdmission();
    } catch (ReflectiveOperationException e) {
      throw new IOException("group " + group + " could not be started", e);
    }
    voters.put(group, voter);
  }

  /** The group is about to stop. */
  void remove(RaftGroupId group) {
    voters.remove(group);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    ServerCall<Q, A> answering =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(A answer) {
            super.sendMessage(
                answer instanceof RequestVoteReplyProto reply && reply.getLastEntry().getTerm() <= 0
                    ? VoteCalls.asMessage(call, reply.toBuilder().clearLastEntry().build())
                    : answer);
          }
        };
    return VoteCalls.intercept(call, next.startCall(answering, headers), this::grant);
  }

  /** The answer in place of Ratis' own; empty if Ratis may decide. */
  private Optional<RequestVoteReplyProto> grant(RequestVoteRequestProto request)
      throws ReflectiveOperationException {
    RaftRpcRequestProto from = request.getServerRequest();
    Voter voter = voters.get(RaftGroupId.valueOf(from.getRaftGroupId().getId()));
    if (voter == null || !voter.grants(request)) {
      return Optional.empty();
    }
    RequestVoteReplyProto.Builder reply =
        VoteCalls.reply(request, voter.self().getInfo().getCurrentTerm(), /* isGranted= */ true);
    // A candidate whose log was cut relies on it.
    if (LAST_ENTRY.invoke(STATE.invoke(voter.self())) instanceof TermIndex last) {
      reply.setLastEntry(last.toProto());
    }
    return Optional.of(reply.build());
  }
}
