package dev.isochrone.consensus.ratis;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the match index that a follower reports after a reconnect, so that the leader knows
 * exactly which entries are on this member's disk. Ratis 3.3.1 does not ensure this:
 *
 * <ul>
 *   <li>It acknowledges repeated entries immediately, even if their first write has not reached the
 *       disk. This interceptor never reports more than was flushed.
 *   <li>After a reconnect, the leader no longer knows what it had sent, and answers to heartbeats
 *       contain no match index. The leader would learn that those entries have arrived only when it
 *       sends further ones. So a leader that waits for them to commit before it appends more could
 *       block forever. This interceptor answers a heartbeat with the index of the heartbeat's
 *       previous entry, which implies all entries before it.
 *   <li>If a heartbeat's previous entry is in this member's state (Raft's snapshot) but not in its
 *       log, Ratis rejects the heartbeat and asks for earlier entries. After many rejections a
 *       leader sends nothing but heartbeats, so the member would never catch up. This interceptor
 *       asks for the entries after the committed ones.
 *   <li>A leader that knows nothing about the member starts with its first entry. If that entry is
 *       purged, the leader asks the member to install a state. This interceptor reports what the
 *       member has, and the leader continues from there.
 *   <li>A leader asks each new member to install a state, even if the leader's log has all entries.
 *       Then this interceptor reports that nothing is missing, and the member receives the entries.
 *   <li>During an install, a leader stops repeating its request to install if the member reports a
 *       long log. This interceptor then reports only committed entries, because {@link
 *       AnnouncedMembers} needs the further requests.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class MatchIndexGuard implements ServerInterceptor {
  /** An index before the first entry: no entry is known to match. */
  private static final long NOTHING = -1;

  /**
   * Finds this node's member of a Raft group, which Ratis calls a division. A <b>state</b>, which
   * such a member may have to install, is Raft's snapshot.
   */
  private final Divisions divisions;

  MatchIndexGuard(Divisions divisions) {
    this.divisions = divisions;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    // Heartbeats without an answer yet, by call id.
    Map<Long, AppendEntriesRequestProto> heartbeats = new ConcurrentHashMap<>();
    ServerCall<Q, A> correctingCall =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(A answer) {
            super.sendMessage(
                answer instanceof AppendEntriesReplyProto reply
                    ? correctMatchIndex(call, answer, reply, heartbeats)
                    : answer);
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(correctingCall, headers)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto append) {
          if (append.getEntriesCount() == 0 && append.hasPreviousLog()) {
            heartbeats.put(append.getServerRequest().getCallId(), append);
          }
        } else if (message instanceof InstallSnapshotRequestProto install) {
          InstallSnapshotReplyProto nothingMissing = alreadyInstalledReply(install);
          if (nothingMissing != null) {
            call.sendHeaders(new Metadata());
            call.sendMessage(VoteCalls.asMessage(call, nothingMissing));
            call.request(1);
          } else {
            super.onMessage(
                call.getMethodDescriptor().parseRequest(withLaterFirstEntry(install).newInput()));
          }
          return;
        }
        super.onMessage(message);
      }
    };
  }

  private <A> A correctMatchIndex(
      ServerCall<?, A> call,
      A answer,
      AppendEntriesReplyProto reply,
      Map<Long, AppendEntriesRequestProto> heartbeats) {
    AppendEntriesRequestProto heartbeat = heartbeats.remove(reply.getServerReply().getCallId());
    RaftServer.Division division = divisions.find(reply.getServerReply().getRaftGroupId());
    if (reply.getResult() == AppendResult.INCONSISTENCY && division != null) {
      return VoteCalls.asMessage(
          call, reply.toBuilder().setNextIndex(nextAfterRejection(reply, division)).build());
    } else if (reply.getResult() != AppendResult.SUCCESS || division == null) {
      return answer;
    }
    // Ratis' answer to a heartbeat has no match index, so it is derived. In both cases, report only
    // what is on disk.
    long match = heartbeat == null ? reply.getMatchIndex() : provenMatchIndex(heartbeat, division);
    long flushed = Math.min(match, division.getRaftLog().getFlushIndex());
    return flushed == reply.getMatchIndex()
        ? answer
        : VoteCalls.asMessage(call, reply.toBuilder().setMatchIndex(flushed).build());
  }

  /**
   * The entry with which the leader should go on. It is never a committed one, because this member
   * has those. During an install it is the first one after them. If this member reported more
   * entries, the leader would stop repeating its request to install.
   */
  private static long nextAfterRejection(
      AppendEntriesReplyProto rejection, RaftServer.Division division) {
    long firstUncommitted = rejection.getFollowerCommit() + 1;
    return Divisions.machine(division).isInstalling()
        ? Math.min(rejection.getNextIndex(), firstUncommitted)
        : Math.max(rejection.getNextIndex(), firstUncommitted);
  }

  /**
   * The match index that an accepted heartbeat proves: the index of its previous entry. A leader
   * that has been replaced since gets no match index.
   */
  private static long provenMatchIndex(
      AppendEntriesRequestProto heartbeat, RaftServer.Division division) {
    return division.getInfo().getCurrentTerm() == heartbeat.getLeaderTerm()
        ? heartbeat.getPreviousLog().getIndex()
        : NOTHING;
  }

  /**
   * The answer to a request to install a state if this member needs none, because the leader's log
   * has all entries that it lacks. Null if the member needs a state, or can't tell.
   *
   * <p>This method answers only a "notification", the request that names the first entry of the
   * leader's log. A request during an install, or of another term than the member's, is left to
   * Ratis.
   */
  private @Nullable InstallSnapshotReplyProto alreadyInstalledReply(
      InstallSnapshotRequestProto install) {
    RaftRpcRequestProto from = install.getServerRequest();
    RaftServer.Division division = divisions.find(from.getRaftGroupId());
    if (!install.hasNotification()
        || division == null
        || Divisions.machine(division).isInstalling()
        || division.getInfo().getCurrentTerm() != install.getLeaderTerm()) {
      return null;
    }
    TermIndexProto first = install.getNotification().getFirstAvailableTermIndex();
    long sharedIndex = sharedUpTo(division.getRaftLog(), first);
    // A member that shares no entry needs a state, unless the leader has purged nothing.
    if (sharedIndex == NOTHING && first.getIndex() != RaftLog.LEAST_VALID_LOG_INDEX) {
      return null;
    }
    return InstallSnapshotReplyProto.newBuilder()
        .setServerReply(VoteCalls.replyTo(from).setSuccess(true))
        .setTerm(install.getLeaderTerm())
        .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
        .setSnapshotIndex(sharedIndex)
        .build();
  }

  /**
   * The last index up to which this log is known to equal the leader's log, which begins with
   * {@code first}. Committed entries are equal in all logs, so the commit index is the answer if it
   * reaches {@code first}. The commit index is unknown after a restart; but if two logs share an
   * entry, they share all entries before it. So the index of {@code first} is the answer if this
   * log has that entry on disk. Otherwise the answer is {@code NOTHING}, because the leader could
   * not continue from an earlier index.
   */
  private static long sharedUpTo(RaftLog log, TermIndexProto first) {
    long committed = log.getLastCommittedIndex();
    if (committed >= first.getIndex()) {
      return committed;
    }
    boolean sharesFirst = log.contains(TermIndex.valueOf(first));
    return sharesFirst && log.getFlushIndex() >= first.getIndex() ? first.getIndex() : NOTHING;
  }

  /**
   * Returns the request with the leader's first index raised by one.
   *
   * <p>Suppose a member has all entries before the leader's first one, but not that entry itself.
   * Ratis then answers that nothing is missing. But the leader can't append an entry whose
   * predecessor is purged, so it would repeat its request forever. With the raised index, the
   * member installs a state.
   *
   * <p>The index is also never below that of a running install. Otherwise Ratis would refuse the
   * request, and would not take the members that it announces.
   */
  private ByteString withLaterFirstEntry(InstallSnapshotRequestProto install) {
    if (!install.hasNotification()) {
      return install.toByteString();
    }
    InstallSnapshotRequestProto.Builder later = install.toBuilder();
    TermIndexProto.Builder first =
        later.getNotificationBuilder().getFirstAvailableTermIndexBuilder();
    RaftServer.Division division = divisions.find(install.getServerRequest().getRaftGroupId());
    TermIndex running = division == null ? null : Divisions.machine(division).runningInstall();
    first.setIndex(Math.max(first.getIndex() + 1, running == null ? NOTHING : running.getIndex()));
    return later.build().toByteString();
  }
}
