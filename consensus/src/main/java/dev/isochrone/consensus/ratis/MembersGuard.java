package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps a follower from going back to a former list of members. If it were elected with that list,
 * it would undo committed changes.
 *
 * <p>A <i>change</i> here is a log entry that names the members. A <i>state</i> is Raft's snapshot.
 * Our states don't name the members, so the leader's request to install a state <i>announces</i>
 * them.
 *
 * <p>Ratis 3.3.1 keeps the changes in a map by index, beside the log, and that map forgets:
 *
 * <ul>
 *   <li>the changes in a request that also replaces entries of a former leader;
 *   <li>the changes that follow the entries of a repeated request;
 *   <li>the members that came with a state, if the leader named them at a later index;
 *   <li>all later changes, if a request to install a state is delayed, or from a deposed leader.
 * </ul>
 *
 * <p>For the first two cases, the guard refills the map from the log after the append. For the
 * third, it moves the members to an index that no append can remove. For the fourth, it takes the
 * members out of the request. It also tells {@link AnnouncedMembers} when announced members are on
 * disk, because the install waits for that.
 *
 * <p>Must run inside {@link GroupGate}, and needs a Ratis that appends on the request's thread
 * ({@link RatisSettings}). Thread-safe.
 */
final class MembersGuard implements ServerInterceptor {
  /**
   * The term that marks moved members in Ratis' file of members: they are stored at an earlier
   * index than the one at which the leader named them.
   */
  static final long MOVED = -1;

  private static final Method STATE = RatisInternals.method("RaftServerImpl", "getState");
  private static final Method SET_MEMBERS =
      RatisInternals.method("ServerState", "setRaftConf", LogEntryProto.class);
  private static final Method FORGET_MEMBERS_FROM =
      RatisInternals.method("ServerState", "truncate", long.class);
  private static final Method WRITE_MEMBERS =
      RatisInternals.method("ServerState", "writeRaftConfiguration", LogEntryProto.class);

  private final Divisions divisions;

  MembersGuard(Divisions divisions) {
    this.divisions = divisions;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto append) {
          guard(append, () -> super.onMessage(message));
        } else if (message instanceof InstallSnapshotRequestProto install) {
          guard(
              install,
              request ->
                  super.onMessage(
                      call.getMethodDescriptor().parseRequest(request.toByteString().newInput())));
        } else {
          super.onMessage(message);
        }
      }
    };
  }

  /**
   * Passes a request to install a state on to Ratis. A request from a deposed leader, or one that a
   * later request of the same leader has overtaken, goes on without its members, because these may
   * be outdated. Otherwise the announced members count as stored once they are on disk, and no
   * older change waits to be applied over them.
   */
  private void guard(
      InstallSnapshotRequestProto install, Consumer<InstallSnapshotRequestProto> ratis) {
    RaftServer.Division member = divisions.find(install.getServerRequest().getRaftGroupId());
    if (member == null || !install.hasLastRaftConfigurationLogEntryProto()) {
      ratis.accept(install);
      return;
    }
    AnnouncedMembers announced = Divisions.machine(member).announcedMembers();
    if (install.getLeaderTerm() < member.getInfo().getCurrentTerm()
        || announced.isOvertaken(install)) {
      ratis.accept(install.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
      return;
    }
    ratis.accept(install);
    if (hasApplied(member, announced.heardCommitIndex())
        && hasStored(member, install.getLastRaftConfigurationLogEntryProto())) {
      announced.onStored(install);
    }
  }

  /**
   * Whether no committed entry waits to be applied. A waiting entry could be an older change, which
   * would overwrite the announced members on disk. The method first raises the commit index to the
   * one heard from a leader, because Ratis may have refused the request that brought it.
   */
  private static boolean hasApplied(RaftServer.Division member, long heard) {
    RaftLog log = member.getRaftLog();
    log.updateCommitIndex(heard, member.getInfo().getCurrentTerm(), /* isLeader= */ false);
    return member.getInfo().getLastAppliedIndex() >= Math.max(heard, log.getLastCommittedIndex());
  }

  /**
   * Whether these members are on disk. It reads Ratis' file of members, because Ratis reports a
   * failure to write that file only to the leader.
   */
  private static boolean hasStored(RaftServer.Division member, LogEntryProto members) {
    try {
      return LogProtoUtils.toRaftConfiguration(members)
          .equals(((RaftStorageImpl) member.getRaftStorage()).readRaftConfiguration());
    } catch (IOException unreadable) {
      return false;
    }
  }

  private void guard(AppendEntriesRequestProto append, Runnable ratis) {
    RaftServer.Division member = divisions.find(append.getServerRequest().getRaftGroupId());
    if (member == null || !member.getInfo().isAlive()) {
      ratis.run();
      return;
    }
    if (append.getEntriesCount() == 0) {
      ratis.run();
    } else {
      keepChanges(member, append, ratis);
    }
    noteCommit(member, append);
  }

  /**
   * Notes the request's commit index for {@code hasApplied}, if a change of members is not
   * committed yet and no install is running. Ratis itself commits later, on another thread, and
   * possibly after an install has begun.
   *
   * <p>The index counts only if this log has the request's last entry, or a heartbeat's previous
   * entry. Up to that entry the log equals the leader's. Later entries may be those of a former
   * leader, so the noted index never exceeds that entry's.
   */
  private static void noteCommit(RaftServer.Division member, AppendEntriesRequestProto append) {
    RaftLog log = member.getRaftLog();
    RatisStateMachine<?> machine = Divisions.machine(member);
    if (lastKnownChange(member) <= log.getLastCommittedIndex() || machine.isInstalling()) {
      return;
    }
    int count = append.getEntriesCount();
    TermIndex last =
        count == 0
            ? TermIndex.valueOf(append.getPreviousLog())
            : TermIndex.valueOf(append.getEntries(count - 1));
    if (log.contains(last)) {
      machine.announcedMembers().onCommitted(Math.min(last.getIndex(), append.getLeaderCommit()));
    }
  }

  /**
   * Lets Ratis process an append with entries, and restores the changes that it forgets. An append
   * that begins at or before the latest known change can remove that change from the map. Members
   * that came with a state can't be read from the log again, so they are protected first. After the
   * append, the map should reach the latest change that it had before or that the request has. If
   * it does not, it is refilled from the log.
   */
  private static void keepChanges(
      RaftServer.Division member, AppendEntriesRequestProto append, Runnable ratis) {
    try {
      long first = append.getEntries(0).getIndex();
      if (first <= lastKnownChange(member)) {
        keepAnnouncedMembers(member);
      }
      long lastChange = lastKnownChange(member);
      for (LogEntryProto entry : append.getEntriesList()) {
        if (entry.hasConfigurationEntry()) {
          lastChange = Math.max(lastChange, entry.getIndex());
        }
      }
      ratis.run();
      if (lastKnownChange(member) < lastChange) {
        readChanges(member, first); // Not from the request, which Ratis may have refused.
      }
    } catch (IOException | ReflectiveOperationException e) {
      Divisions.fail(member, new IOException("the members could not be read from the log", e));
      throw new IllegalStateException(e); // Ends the stream, whose request may be unanswered.
    }
  }

  /**
   * Protects the members that a request to install a state has announced. Ratis stores them at the
   * leader's index, which this log may lack, and would forget them when an append begins at or
   * before it. So this method moves them to the index of the last committed entry, which no request
   * removes.
   */
  private static void keepAnnouncedMembers(RaftServer.Division member)
      throws IOException, ReflectiveOperationException {
    synchronized (member) { // Ratis' lock of the member.
      RaftLog log = member.getRaftLog();
      RaftConfiguration members = member.getRaftConf();
      long committed = log.getLastCommittedIndex();
      // Nothing is moved in these cases: no entry is committed, so there is no index to move to;
      // the members are committed, so no append removes them; they come from this log, where they
      // can be read again; the committed entry is itself a change, which has that index in the map;
      // or an install is running.
      if (committed == RaftLog.INVALID_LOG_INDEX
          || members.getLogEntryIndex() <= committed
          || isChange(log, members.getLogEntryIndex())
          || isChange(log, committed)
          || Divisions.machine(member).isInstalling()) {
        return;
      }
      Object state = STATE.invoke(member);
      LogEntryProto moved = LogProtoUtils.toLogEntryProto(members, MOVED, committed);
      FORGET_MEMBERS_FROM.invoke(state, committed);
      SET_MEMBERS.invoke(state, moved);
      WRITE_MEMBERS.invoke(state, moved);
      readChanges(member, committed);
    }
  }

  /** Tells Ratis the changes in the log, from this index on, that follow those it knows. */
  private static void readChanges(RaftServer.Division member, long from)
      throws IOException, ReflectiveOperationException {
    synchronized (member) {
      RaftLog log = member.getRaftLog();
      for (long index :
          changes(log, Math.max(from, lastKnownChange(member) + 1), log.getNextIndex())) {
        LogEntryProto entry = log.get(index);
        if (entry != null) {
          SET_MEMBERS.invoke(STATE.invoke(member), entry);
        }
      }
    }
  }

  private static boolean isChange(RaftLog log, long index) {
    return !changes(log, index, index + 1).isEmpty();
  }

  /** The indexes of the entries that name members, up to but without the end. Reads no file. */
  private static List<Long> changes(RaftLog log, long from, long end) {
    long start = Math.max(from, log.getStartIndex());
    return log.getLastEntryTermIndex() == null || start >= end
        ? List.of()
        : Arrays.stream(log.getEntries(start, end))
            .filter(header -> header.getLogEntryBodyCase() == LogEntryBodyCase.CONFIGURATIONENTRY)
            .map(LogEntryHeader::getIndex)
            .toList();
  }

  /** The index of the latest change in Ratis' map. */
  private static long lastKnownChange(RaftServer.Division member) {
    return member.getRaftConf().getLogEntryIndex();
  }
}
