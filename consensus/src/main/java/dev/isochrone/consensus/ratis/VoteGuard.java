package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a member vote that was away while its group began or changed. Without that vote, a majority
 * with one complete log might elect no leader. Raft allows these votes, but Ratis 3.3.1 withholds
 * them:
 *
 * <ul>
 *   <li>A candidate ignores a vote from an empty log, which it takes for a lost disk. So this guard
 *       removes from the answer that the log is empty. That is safe, because lost disks are refused
 *       before they join a group.
 *   <li>A member does not vote if its own log lacks the entry that admitted it or the candidate.
 *       This guard then votes in its place by Raft's rules, which don't consult the voter's list of
 *       members.
 *   <li>A member that restarts while it is being admitted does not stand for election, although it
 *       may have the only log that the others can elect. This guard lets it stand.
 * </ul>
 *
 * <p>A member that has left the group and deleted its log votes only for a log with the deleted
 * entries, and does not stand for election without them. Otherwise it could help to elect a leader
 * that lacks entries which it once acknowledged.
 *
 * <p>Ratis keeps a member in the state STARTING until the group has admitted it. This guard must
 * run inside {@link GroupGate}, which passes a group's requests one at a time, and inside {@link
 * CutLogGuard}, which restricts the votes of a member whose damaged log was shortened (cut).
 * Thread-safe.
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
  private static final Method SET_MEMBERS =
      RatisInternals.method("ServerState", "setRaftConf", LogEntryProto.class);
  private static final Method FORGET_MEMBERS_FROM =
      RatisInternals.method("ServerState", "truncate", long.class);

  /** No log reaches this index. */
  private static final long ENDLESS = Long.MAX_VALUE;

  private final Map<RaftGroupId, Voter> voters = new ConcurrentHashMap<>();

  /**
   * This node's member of one group.
   *
   * @param deleted the last entry of the log that the member deleted when it left the group; the
   *     start of the log if it misses no such entries. It matters until the group has accepted the
   *     member again, because a former member with a shorter log could ask for its vote. The index
   *     is {@link #ENDLESS} if only the term is known
   */
  private record Voter(RaftServer.Division self, GroupFiles files, TermIndex deleted) {
    static Voter of(RaftServer.Division self, GroupFiles files) throws IOException {
      LogPosition deleted = files.deletedUpTo();
      return new Voter(self, files, TermIndex.valueOf(deleted.term(), deleted.index()));
    }

    /**
     * Updates {@code deleted} durably when a leader's request arrives, and returns the voter with
     * the new value. It is cleared once the log has the deleted entries again.
     *
     * <p>If only its term is known, {@code deleted} stands for the very end of that term, which no
     * log of that term reaches. It then becomes the commit index of the leader that admits the
     * member. Ratis marks the requests of such a leader as {@code initializing}. A leader of an
     * earlier term than {@code deleted} is outdated, and does not count.
     */
    Voter learnFrom(AppendEntriesRequestProto append)
        throws IOException, ReflectiveOperationException {
      if (deleted.getIndex() == LogPosition.START.index()) {
        return this;
      } else if (hasDeletedEntries()) {
        files.noteDeletedUpTo(LogPosition.START);
        return of(self, files);
      } else if (deleted.getIndex() == ENDLESS
          && append.getInitializing()
          && append.getLeaderTerm() >= deleted.getTerm()) {
        // This leader is about to admit the member, so it has committed the member's removal. Its
        // commit index thus covers every entry that was committed with the member's help.
        for (CommitInfoProto commit : append.getCommitInfosList()) {
          if (commit.getServer().getId().equals(append.getServerRequest().getRequestorId())) {
            files.noteDeletedUpTo(new LogPosition(append.getLeaderTerm(), commit.getCommitIndex()));
            return of(self, files);
          }
        }
      }
      return this;
    }

    /**
     * Whether the log goes beyond the end of the deleted one, so that the member has got those
     * entries again. The comparison is strict: the member is admitted anew only by an entry after
     * the deleted ones. For a member that misses no entries, this holds as soon as its log has any
     * entry.
     */
    private boolean hasDeletedEntries() throws ReflectiveOperationException {
      return LAST_ENTRY.invoke(STATE.invoke(self)) instanceof TermIndex last
          && last.compareTo(deleted) > 0;
    }

    /**
     * Whether Ratis would refuse the candidate only because of the members that it knows. Either
     * this member is not admitted yet, and the candidate's log (which ends at {@code offered}) has
     * the deleted entries. Or this member runs, but knows neither the candidate nor a leader.
     */
    boolean lacksMembersFor(RaftPeerId candidate, TermIndex offered) {
      LifeCycle.State state = self.getInfo().getLifeCycleState();
      return state == LifeCycle.State.STARTING
          ? offered.compareTo(deleted) >= 0
          : state == LifeCycle.State.RUNNING
              && self.getRaftConf().getPeer(candidate) == null
              && self.getInfo().getLeaderId() == null;
    }

    /**
     * Undoes {@code hideMembers}: Ratis forgets the empty list at the index {@code ENDLESS}, and
     * goes by the members in its log again. Then makes a member that is still STARTING a follower,
     * if its log admits it. The log must go beyond the deleted one, or the entry could be from a
     * former admission.
     */
    void resumeAdmission() throws ReflectiveOperationException {
      synchronized (self) {
        FORGET_MEMBERS_FROM.invoke(STATE.invoke(self), ENDLESS);
        if (self.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
            && self.getRaftConf().getCurrentPeers().stream()
                .anyMatch(peer -> peer.getId().equals(self.getId()))
            && hasDeletedEntries()) {
          START.invoke(self, RaftPeerRole.FOLLOWER);
        }
      }
    }

    /**
     * Votes durably if Raft allows it and Ratis does not; returns whether it did. Raft's rules are
     * that the candidate's log is at least as new as this one, that its term is not outdated, and
     * that this member has voted for no other candidate in that term. A candidate with an empty log
     * (term 0) gets no vote here. A pre-vote only asks whether the member would vote, and so
     * changes nothing.
     */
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

  /**
   * Hides the members of a group that is starting, until {@link #add}. It gives Ratis an empty list
   * at an index that is later than any entry. Otherwise Ratis would start a full member if the log
   * names it, even if the log is only replayed up to a former membership.
   */
  static void hideMembers(RaftServer.Division self) throws IOException {
    LogEntryProto none =
        LogEntryProto.newBuilder()
            .setIndex(ENDLESS)
            .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
            .build();
    try {
      SET_MEMBERS.invoke(STATE.invoke(self), none);
    } catch (ReflectiveOperationException e) {
      throw new IOException(self.getMemberId() + " could not be started", e);
    }
  }

  /**
   * Begins to guard a group. The group must have started, so that it knows its term and vote, and
   * no leader may have reached it yet.
   */
  void add(RaftGroupId group, RaftServer.Division self, GroupFiles files) throws IOException {
    Voter voter = Voter.of(self, files);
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

  /**
   * Guards a call of Ratis in three ways. It grants the votes that Ratis would withhold. It removes
   * the last entry from the answer to a vote if that shows an empty log (no term above 0), so that
   * the candidate counts the vote. And it shows each append to the voter before Ratis gets it.
   */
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
    return new SimpleForwardingServerCallListener<>(
        VoteCalls.intercept(call, next.startCall(answering, headers), this::grant)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto append) {
          onAppend(append);
        }
        super.onMessage(message);
      }
    };
  }

  /**
   * Lets the voter learn from a leader's request. This is atomic with {@link #remove}, after which
   * the files may be deleted.
   */
  private void onAppend(AppendEntriesRequestProto append) {
    voters.computeIfPresent(
        RaftGroupId.valueOf(append.getServerRequest().getRaftGroupId().getId()),
        (group, voter) -> {
          try {
            return voter.learnFrom(append);
          } catch (IOException | ReflectiveOperationException e) { // The leader tries again.
            throw new IllegalStateException("the deleted log of " + group + " was not noted", e);
          }
        });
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
    // Say where this log ends, because a candidate whose log was cut relies on that.
    if (LAST_ENTRY.invoke(STATE.invoke(voter.self())) instanceof TermIndex last) {
      reply.setLastEntry(last.toProto());
    }
    return Optional.of(reply.build());
  }
}
