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
 * Fetches the state of an <b>orphan</b> from another replica. An orphan is the child of a split
 * that has no rows on this node, because the node has missed the fork (the moment at which the
 * child takes its first rows from its parent's files) or lost the child's files. A replay can't
 * help, because no log has those first rows. Several partitions can share one Raft log, so a log
 * can have several orphans. Used by one thread; blocks.
 */
final class OrphanRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanRecovery.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private final PartitionLogs logs;
  private final Ticker ticker;

  /** By log, until when the next attempt must wait. */
  private final Map<Integer, TimeLimit> pauses = new HashMap<>();

  OrphanRecovery(PartitionLogs logs, Ticker ticker) {
    this.logs = logs;
    this.ticker = ticker;
  }

  /**
   * Fetches the states of a log's orphans from the log's leader. If this member leads, it resigns
   * instead, so that a later attempt has a leader to ask.
   *
   * @return whether the state of at least one orphan is now on the disk. The caller then closes the
   *     log, and opening it again installs the state
   */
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
      // The log must be able to continue from the state: it must have all entries after the state's
      // position. It is sure to have only those after `purgeableUpTo`. So an empty state, or one
      // from before that position, is discarded. A state that is ahead of this member's commit
      // index is not used yet, but its pieces are kept for a retry.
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

  /**
   * Whether this member has applied entries and is in touch with its group. Until then Raft may
   * still install a whole state, which would include the orphans.
   */
  private static boolean isFollowing(Group<?> group) {
    MemberStatus status = group.status();
    return status.appliedIndex() >= 0 && !(status.role() instanceof MemberStatus.Disconnected);
  }
}
