package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the state of a split's child from another replica, if this node has missed the fork or
 * lost the child's files. A replay can't help, because the child got its first rows from its
 * parent's files, and no log has them. Used by one thread; blocks.
 */
final class OrphanRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanRecovery.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private final PartitionLogs logs;
  private final Ticker ticker;

  /** By log. */
  private final Map<Integer, TimeLimit> pauses = new HashMap<>();

  OrphanRecovery(PartitionLogs logs, Ticker ticker) {
    this.logs = logs;
    this.ticker = ticker;
  }

  /** Returns whether a child's state is on the disk, so that opening the log again installs it. */
  boolean tryFetch(int log, List<Integer> orphans, Group<?> group) throws IOException {
    if (group.isLeader() && group.members().size() == 1) {
      throw new IOException(
          "the only replica of partition %s has lost its files; see 'The only replica is lost' in docs/recovery/failures.md"
              .formatted(orphans.get(0)));
    }
    TimeLimit pause = pauses.get(log);
    if (!isFollowing(group) || (pause != null && !pause.isExpired())) {
      return false;
    }
    pauses.put(log, TimeLimit.in(RETRY_INTERVAL, ticker));
    Optional<MemberId> leader = group.leader().filter(member -> !member.equals(group.self()));
    if (leader.isEmpty()) {
      group.resign();
      return false;
    }
    boolean hasState = false;
    for (int orphan : orphans) {
      hasState |= tryFetch(log, orphan, group, leader.get());
    }
    return hasState;
  }

  private boolean tryFetch(int log, int orphan, Group<?> group, MemberId leader)
      throws IOException {
    LOG.warn(
        "partition {} lacks the rows of its split; fetching its state from {}", orphan, leader);
    try (StateSource state = logs.fetch(orphan, leader)) {
      // A state from before the purge is useless. One that is ahead keeps its pieces for a retry.
      if (state.position().equals(LogPosition.START)
          || logs.purgeableUpTo(log).isAfter(state.position())) {
        state.discard();
      } else if (isFollowing(group) && state.position().index() <= group.commitIndex()) {
        state.persist();
        return true;
      }
      return false;
    }
  }

  /** False while Raft may still install a state, which would include the orphans. */
  private static boolean isFollowing(Group<?> group) {
    MemberStatus status = group.status();
    return status.appliedIndex() >= 0 && !(status.role() instanceof MemberStatus.Disconnected);
  }
}
