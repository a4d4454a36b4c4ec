package dev.isochrone.zone.health.watchdog;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects from periodic samples whether a replica is stuck or lagging. The caller supplies the
 * time. Not thread-safe.
 *
 * <p>A leader is <b>stuck</b> if it led the same term for {@link WatchdogConfig#stuckMax}, had
 * pending work in every sample, and neither its commit index nor apply advanced. Pending work is a
 * proposal without a result, a committed entry that is not applied, or a term in which the leader
 * does not serve yet. A leader without a majority is not stuck: it steps down by itself much
 * earlier.
 *
 * <p>Such a leader is only <b>waiting</b> if it has done its part: it has stored entries that its
 * followers have not acknowledged, perhaps because they fetch a state, or it waits for a flush. It
 * resigns then, and is stuck only if it still leads the same term after twice the time.
 *
 * <p>A follower is <b>lagging</b> if it hears a leader, knows of committed entries that it has not
 * applied, and applies nothing. It detects this itself if it processes the leader's messages. A
 * leader detects it for followers that respond but whose commit index stays below its own. A member
 * that is disconnected or installs a state is not lagging.
 *
 * <p>If two samples are too far apart, the process itself was suspended. Earlier samples are then
 * discarded, because the replica had no chance to make progress.
 */
final class ProgressMonitor {
  /**
   * The values of which at least one changes while a leader makes progress.
   *
   * @param stepsInEntries grows while apply advances within one long entry
   */
  private record Progress(long term, long committed, long applied, long stepsInEntries) {}

  private final MemberId self;
  private final WatchdogConfig config;

  /**
   * How long the replica's Raft member has not been alive. After {@code stoppedMax} the replica is
   * stuck, whatever its role.
   */
  private StallTimer<Boolean> stoppedTimer = new StallTimer<>();

  /** How long this replica has led with pending work, and without progress. */
  private StallTimer<Progress> leaderTimer = new StallTimer<>();

  /**
   * How long this replica has followed without applying the entries that it knows to be committed.
   */
  private StallTimer<Long> followerTimer = new StallTimer<>();

  /**
   * While this replica leads: how long each responding follower's commit index has stood still
   * below its own.
   */
  private Map<MemberId, StallTimer<Long>> followerTimers = new HashMap<>();

  private @Nullable Long lastSampleNanos;

  ProgressMonitor(MemberId self, WatchdogConfig config) {
    this.self = self;
    this.config = config;
  }

  /**
   * Evaluates a sample.
   *
   * @param nanos monotonic time
   */
  ReplicaHealth check(long nanos, ProgressSample sample) {
    if (lastSampleNanos != null && nanos - lastSampleNanos > config.sampleGapMax().toNanos()) {
      reset();
    }
    lastSampleNanos = nanos;
    MemberStatus memberStatus = sample.memberStatus();
    long stoppedNanos =
        stoppedTimer.unchangedFor(nanos, memberStatus.alive() ? null : Boolean.TRUE);
    long idleNanos = leaderTimer.unchangedFor(nanos, pendingWork(sample));
    SortedMap<MemberId, Duration> lagging = laggingMembers(nanos, memberStatus);
    if (stoppedNanos >= config.stoppedMax().toNanos()) {
      return new ReplicaHealth.Stuck(ReplicaHealth.Cause.STOPPED, Duration.ofNanos(stoppedNanos));
    }
    if (idleNanos >= config.stuckMax().toNanos()) {
      Duration idle = Duration.ofNanos(idleNanos);
      Optional<String> awaited = findAwaited(sample);
      return awaited.isPresent() && idle.compareTo(config.stuckMax().multipliedBy(2)) < 0
          ? new ReplicaHealth.Waiting(awaited.get(), idle)
          : new ReplicaHealth.Stuck(ReplicaHealth.Cause.NO_PROGRESS, idle);
    }
    return lagging.isEmpty() ? new ReplicaHealth.Healthy() : new ReplicaHealth.Lagging(lagging);
  }

  /**
   * What a leader without progress waits for, in words, if it has done its part; empty if the fault
   * may be its own.
   *
   * <p>If committed entries are not applied, only a flush of the store that is not overdue excuses
   * the leader. Otherwise it is excused if its own disk has entries that are not committed, because
   * only the followers' acknowledgements are missing then.
   */
  private static Optional<String> findAwaited(ProgressSample sample) {
    MemberStatus status = sample.memberStatus();
    if (status.appliedIndex() < status.commitIndex()) {
      return sample.isFlushing() ? Optional.of("a flush") : Optional.empty();
    }
    return status.storedIndex() > status.commitIndex()
        ? Optional.of("its followers, which may be away or fetch a state")
        : Optional.empty();
  }

  private void reset() {
    stoppedTimer = new StallTimer<>();
    leaderTimer = new StallTimer<>();
    followerTimer = new StallTimer<>();
    followerTimers = new HashMap<>();
  }

  /**
   * The progress of a leader that has pending work. Null if it has none or does not lead, which
   * resets the timer.
   */
  private static @Nullable Progress pendingWork(ProgressSample sample) {
    MemberStatus memberStatus = sample.memberStatus();
    boolean hasWork =
        sample.isProposing()
            || !sample.isServing()
            || memberStatus.appliedIndex() < memberStatus.commitIndex();
    return hasWork && memberStatus.role() instanceof MemberStatus.Leader
        ? new Progress(
            memberStatus.term(),
            memberStatus.commitIndex(),
            memberStatus.appliedIndex(),
            sample.stepsInEntries())
        : null;
  }

  private SortedMap<MemberId, Duration> laggingMembers(long nanos, MemberStatus memberStatus) {
    SortedMap<MemberId, Duration> lagging = new TreeMap<>();
    addIfLagging(
        lagging, self, followerTimer.unchangedFor(nanos, pendingFollowerIndex(memberStatus)));
    SortedMap<MemberId, Long> responsive =
        memberStatus.role() instanceof MemberStatus.Leader leader
            ? leader.followers()
            : new TreeMap<>();
    followerTimers.keySet().retainAll(responsive.keySet());
    responsive.forEach((member, committed) -> {
      StallTimer<Long> timer = followerTimers.computeIfAbsent(member, m -> new StallTimer<>());
      addIfLagging(
          lagging,
          member,
          timer.unchangedFor(nanos, committed < memberStatus.commitIndex() ? committed : null));
    });
    return lagging;
  }

  /** The applied index of a follower that knows of later committed entries; otherwise null. */
  private static @Nullable Long pendingFollowerIndex(MemberStatus memberStatus) {
    return memberStatus.role() instanceof MemberStatus.Follower follower
            && memberStatus.appliedIndex() < follower.leaderCommitIndex()
        ? memberStatus.appliedIndex()
        : null;
  }

  private void addIfLagging(SortedMap<MemberId, Duration> lagging, MemberId member, long nanos) {
    if (nanos >= config.laggingMax().toNanos()) {
      lagging.put(member, Duration.ofNanos(nanos));
    }
  }
}
