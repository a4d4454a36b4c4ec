package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Ratis notice that the install of a state has finished, as soon as any leader sends a
 * message.
 *
 * <p>Ratis 3.3.1 notices that a state was installed only when a leader repeats its request to
 * install it, and rejects all entries until then. If that leader has died, the repetition may never
 * come. The next leader may have all entries that this member needs, and then sends no such
 * request. Or its log begins earlier, and Ratis rejects its request. Therefore this interceptor
 * itself repeats the original request, before it passes on the message of a leader. Thread-safe.
 */
final class InstallGuard extends RequestGuard {
  private static final Logger LOG = LoggerFactory.getLogger(InstallGuard.class);

  private final Map<RaftGroupId, StateMachine> machines;
  private volatile @Nullable RaftServer server;

  /**
   * @param machines the state machines of the groups that this node has joined
   */
  InstallGuard(Map<RaftGroupId, StateMachine> machines) {
    this.machines = machines;
  }

  /** Sets the server that installs. Messages pass unchecked before this call. */
  void setServer(RaftServer newServer) {
    server = newServer;
  }

  @Override
  AppendEntriesRequestProto onAppend(AppendEntriesRequestProto append) {
    finishInstall(append.getServerRequest(), append.getLeaderTerm());
    return append;
  }

  @Override
  void onInstall(InstallSnapshotRequestProto install) {
    finishInstall(install.getServerRequest(), install.getLeaderTerm());
  }

  private void finishInstall(RaftRpcRequestProto leader, long leaderTerm) {
    RaftServer currentServer = server;
    RaftGroupId group = RaftGroupId.valueOf(leader.getRaftGroupId().getId());
    TermIndex requested =
        machines.get(group) instanceof RatisStateMachine<?> machine
            ? machine.unfinishedInstall()
            : null;
    if (requested == null || currentServer == null) {
      return;
    }
    NotificationProto repeated =
        NotificationProto.newBuilder().setFirstAvailableTermIndex(requested.toProto()).build();
    try {
      var _ =
          currentServer.installSnapshot(
              InstallSnapshotRequestProto.newBuilder()
                  .setServerRequest(leader)
                  .setLeaderTerm(leaderTerm)
                  .setNotification(repeated)
                  .build());
    } catch (IOException | RuntimeException e) {
      LOG.debug("{}: install not finished; the next message tries again", group, e);
    }
  }
}
