package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;

/**
 * Reads the {@link MemberStatus} of a Ratis division without taking its locks. It does not read the
 * last log entry, because a thread that appends to a hanging disk holds the lock of the log.
 *
 * <p>A follower learns the commit indexes of others from each append request that it accepts,
 * including heartbeats, but not from requests that do not match its log. The leader learns a
 * follower's commit index from each successful answer, and its responsiveness from any answer.
 * Therefore only the leader can see that a follower permanently rejects its entries, because its
 * log differs where the leader takes it for equal.
 *
 * @param recentWindow members that were last heard longer ago count as unresponsive
 */
record RatisMemberStatus(RaftServer.Division division, Duration recentWindow) {

  /** Whether the server and its log are open. */
  boolean alive() {
    LifeCycle.State state = division.getInfo().getLifeCycleState();
    boolean open = !(division.getRaftLog() instanceof RaftLogBase log) || log.isOpened();
    return open && !state.isClosingOrClosed() && state != LifeCycle.State.EXCEPTION;
  }

  /** The last index that Ratis passed to the state machine, or processed itself. */
  long appliedIndex() {
    return division.getInfo().getLastAppliedIndex();
  }

  MemberStatus.Role role() {
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    if (role.hasLeaderInfo()) {
      return new MemberStatus.Leader(responsiveFollowers(role), unresponsiveFollowers(role));
    }
    ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
    return leader.hasId() && isRecent(leader)
        ? new MemberStatus.Follower(
            commitIndexes().values().stream().mapToLong(Long::longValue).max().orElse(-1))
        : new MemberStatus.Disconnected();
  }

  /**
   * Whether this leader and the followers that answered recently are a majority. True if this
   * member does not lead.
   */
  boolean hasMajority() {
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    Set<MemberId> members =
        division.getRaftConf().getAllPeers().stream()
            .map(peer -> new MemberId(peer.getId().toString()))
            .collect(Collectors.toSet());
    long silent = unresponsiveFollowers(role).keySet().stream().filter(members::contains).count();
    return !role.hasLeaderInfo() || 2 * silent < members.size();
  }

  private SortedMap<MemberId, Long> responsiveFollowers(RoleInfoProto leader) {
    Map<MemberId, Long> committed = commitIndexes();
    SortedMap<MemberId, Long> answering = new TreeMap<>();
    for (ServerRpcProto follower : leader.getLeaderInfo().getFollowerInfoList()) {
      MemberId member = member(follower.getId().getId());
      Long at = committed.get(member);
      if (at != null && isRecent(follower)) {
        answering.put(member, at);
      }
    }
    return answering;
  }

  private SortedMap<MemberId, Duration> unresponsiveFollowers(RoleInfoProto leader) {
    SortedMap<MemberId, Duration> away = new TreeMap<>();
    for (ServerRpcProto follower : leader.getLeaderInfo().getFollowerInfoList()) {
      if (!isRecent(follower)) {
        away.put(
            member(follower.getId().getId()),
            Duration.ofMillis(follower.getLastRpcElapsedTimeMs()));
      }
    }
    return away;
  }

  private Map<MemberId, Long> commitIndexes() {
    return division.getCommitInfos().stream()
        .collect(
            Collectors.toMap(
                info -> member(info.getServer().getId()),
                CommitInfoProto::getCommitIndex,
                Math::max));
  }

  private boolean isRecent(ServerRpcProto rpc) {
    return rpc.getLastRpcElapsedTimeMs() <= recentWindow.toMillis();
  }

  private static MemberId member(ByteString id) {
    return new MemberId(RaftPeerId.valueOf(id).toString());
  }
}
