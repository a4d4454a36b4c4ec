package dev.isochrone.consensus.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Finds this node's member of a Raft group, which Ratis calls a division. The <b>guards</b> use it:
 * interceptors that check Raft's messages before Ratis handles them. They are created before the
 * Ratis server, so the server is set here afterwards. Thread-safe.
 */
final class Divisions {
  private volatile @Nullable RaftServer server;

  void setServer(RaftServer newServer) {
    server = newServer;
  }

  /** Null if this node is not in the group, or has no server yet. */
  RaftServer.@Nullable Division find(RaftGroupIdProto group) {
    RaftServer current = server;
    try {
      return current == null ? null : current.getDivision(RaftGroupId.valueOf(group.getId()));
    } catch (IOException e) {
      return null;
    }
  }

  static RatisStateMachine<?> machine(RaftServer.Division member) {
    return (RatisStateMachine<?>) member.getStateMachine();
  }

  /** Stops a member that a guard can't keep safe, unless it is stopping already. */
  static void fail(RaftServer.Division member, IOException cause) {
    if (member.getInfo().isAlive()) {
      machine(member).fail(cause);
    }
  }
}
