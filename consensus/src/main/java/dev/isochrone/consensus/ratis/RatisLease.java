package dev.isochrone.consensus.ratis;

import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;

/**
 * Tells whether a leader holds its lease. Ratis 3.3.1 does not expose that, so this class uses
 * reflection.
 *
 * <p>Sending Ratis a read request would not be a safe test. Without a lease, Ratis confirms a read
 * by heartbeats. It then confirms every later read without asking again, until the commit index
 * changes ({@code ReadIndexHeartbeats}). So an idle leader would confirm reads after another leader
 * was elected.
 */
final class RatisLease {
  private static final Method ROLE = RatisInternals.method("RaftServerImpl", "getRole");
  private static final Method LEADER_STATE = RatisInternals.method("RoleInfo", "getLeaderState");
  private static final Method HAS_LEASE = RatisInternals.method("LeaderStateImpl", "hasLease");

  private RatisLease() {}

  /** Whether the member leads and its lease is valid. */
  static boolean isHeld(RaftServer.Division member) {
    try {
      Optional<?> leader = (Optional<?>) LEADER_STATE.invoke(ROLE.invoke(member));
      return leader.isPresent() && (Boolean) HAS_LEASE.invoke(leader.get());
    } catch (ReflectiveOperationException e) {
      return false; // The caller asks a majority instead.
    }
  }
}
