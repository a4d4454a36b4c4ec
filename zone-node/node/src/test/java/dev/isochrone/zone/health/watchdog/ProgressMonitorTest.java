package dev.isochrone.zone.health.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.testing.ForSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class ProgressMonitorTest {
  private static final MemberId SELF = new MemberId("a");
  private static final MemberId OTHER = new MemberId("b");
  private static final MemberId THIRD = new MemberId("c");
  private static final MemberStatus.Role ALONE =
      new MemberStatus.Leader(new TreeMap<>(), Collections.emptySortedMap());
  private static final ReplicaHealth HEALTHY = new ReplicaHealth.Healthy();

  private final ProgressMonitor monitor = new ProgressMonitor(SELF, WatchdogConfig.DEFAULT);
  private long nanos = -3_000_000_000L; // A ticker may start at any value.

  @Test
  void check_leaderWithProposalsCommitsNothing_isStuck() {
    ProgressSample waiting =
        new ProgressSample(status(3, 70, 70, ALONE), true, true, /* isFlushing= */ false);

    assertThat(checkFor(9, waiting)).isEqualTo(HEALTHY);
    // The ten seconds start with the first sample.
    assertThat(checkFor(1, waiting)).isEqualTo(HEALTHY);

    assertThat(checkFor(1, waiting)).isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 10));
  }

  @Test
  void check_followersAcknowledgeNothing_leaderWaitsInEveryTerm() {
    for (int term = 3; term < 10; term++) {
      MemberStatus stored = new MemberStatus(true, term, 71, 70, 70, ALONE);

      assertThat(checkFor(12, new ProgressSample(stored, false, false, /* isFlushing= */ false)))
          .isInstanceOf(ReplicaHealth.Waiting.class);
    }
  }

  @Test
  void check_waitingLeaderCannotResign_isStuck() {
    MemberStatus stored = new MemberStatus(true, 3, 71, 70, 70, ALONE);

    assertThat(checkFor(21, new ProgressSample(stored, true, true, /* isFlushing= */ false)))
        .isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 20));
  }

  @Test
  void check_leaderAppliesNothing_waitsOnlyForAFlush() {
    MemberStatus unapplied = new MemberStatus(true, 3, 72, 71, 70, ALONE);

    assertThat(checkFor(11, new ProgressSample(unapplied, true, true, true)))
        .isEqualTo(new ReplicaHealth.Waiting("a flush", Duration.ofSeconds(10)));
    assertThat(checkFor(1, new ProgressSample(unapplied, true, true, false)))
        .isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 11));
  }

  @Test
  void check_leaderCommitsOccasionally_isHealthy() {
    assertThat(
            checkFor(
                10,
                new ProgressSample(status(3, 70, 70, ALONE), true, true, /* isFlushing= */ false)))
        .isEqualTo(HEALTHY);
    assertThat(
            checkFor(
                10,
                new ProgressSample(status(3, 71, 70, ALONE), true, true, /* isFlushing= */ false)))
        .isEqualTo(HEALTHY);
    assertThat(
            checkFor(
                10,
                new ProgressSample(status(3, 71, 71, ALONE), true, true, /* isFlushing= */ false)))
        .isEqualTo(HEALTHY);
  }

  @Test
  void check_leaderAppliesNothing_isStuck() {
    ReplicaHealth last =
        checkFor(
            11, new ProgressSample(status(3, 71, 70, ALONE), true, false, /* isFlushing= */ false));

    assertThat(last).isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 10));
  }

  @Test
  void check_leaderReplaysALongEntry_isStuckOnlyWhenItsStepsEnd() {
    MemberStatus replaying = status(3, 71, 70, ALONE);
    for (int steps = 0; steps < 10; steps++) {
      assertThat(checkFor(5, new ProgressSample(replaying, false, false, false, steps)))
          .isEqualTo(HEALTHY);
    }

    assertThat(checkFor(11, new ProgressSample(replaying, false, false, false, 10)))
        .isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 10));
  }

  @Test
  void check_leaderNeverServes_isStuck() {
    ReplicaHealth last =
        checkFor(
            11,
            new ProgressSample(status(3, 70, 70, ALONE), false, false, /* isFlushing= */ false));

    assertThat(last).isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 10));
  }

  @Test
  void check_newTerm_restartsTimeout() {
    checkFor(10, new ProgressSample(status(3, 70, 70, ALONE), true, true, /* isFlushing= */ false));

    ReplicaHealth last =
        checkFor(
            10, new ProgressSample(status(4, 70, 70, ALONE), true, true, /* isFlushing= */ false));

    assertThat(last).isEqualTo(HEALTHY);
  }

  @Test
  void check_idleLeader_isHealthy() {
    ProgressSample busy =
        new ProgressSample(status(3, 70, 70, ALONE), true, true, /* isFlushing= */ false);

    assertThat(
            checkFor(
                600,
                new ProgressSample(status(3, 70, 70, ALONE), true, false, /* isFlushing= */ false)))
        .isEqualTo(HEALTHY);
    checkFor(9, busy);
    checkFor(1, new ProgressSample(status(3, 70, 70, ALONE), true, false, /* isFlushing= */ false));
    assertThat(checkFor(9, busy)).isEqualTo(HEALTHY);
  }

  /**
   * Pending proposals of a former leader end with an unknown outcome, which is the log's
   * responsibility.
   */
  @Test
  void check_formerLeaderWithProposals_isHealthy() {
    MemberStatus disconnected = status(3, 70, 65, new MemberStatus.Disconnected());

    assertThat(checkFor(60, new ProgressSample(disconnected, false, true, /* isFlushing= */ false)))
        .isEqualTo(HEALTHY);
  }

  @Test
  void check_processWasSuspended_restartsTimeout() {
    ProgressSample waiting =
        new ProgressSample(status(3, 70, 70, ALONE), true, true, /* isFlushing= */ false);
    checkFor(9, waiting);
    nanos += Duration.ofSeconds(15).toNanos();

    assertThat(checkFor(10, waiting)).isEqualTo(HEALTHY);
    assertThat(checkFor(1, waiting)).isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 10));
  }

  @Test
  void check_slightlyLateSample_continuesTimeout() {
    ProgressSample waiting =
        new ProgressSample(status(3, 70, 70, ALONE), true, true, /* isFlushing= */ false);
    checkFor(8, waiting);
    // The next sample is taken four seconds after the last one.
    nanos += Duration.ofSeconds(3).toNanos();

    assertThat(checkFor(1, waiting)).isEqualTo(stuck(ReplicaHealth.Cause.NO_PROGRESS, 11));
  }

  @Test
  void check_stoppedMember_isStuckAfterTimeout() {
    ProgressSample stopped =
        new ProgressSample(
            new MemberStatus(false, 3, 70, 70, 70, new MemberStatus.Disconnected()),
            false,
            false,
            /* isFlushing= */ false);

    assertThat(checkFor(3, stopped)).isEqualTo(HEALTHY);
    assertThat(checkFor(1, stopped)).isEqualTo(stuck(ReplicaHealth.Cause.STOPPED, 3));
  }

  @Test
  void check_followerAppliesNothing_isLagging() {
    ProgressSample waiting =
        new ProgressSample(
            status(3, 70, 70, new MemberStatus.Follower(90)),
            false,
            false,
            /* isFlushing= */ false);

    assertThat(checkFor(10, waiting)).isEqualTo(HEALTHY);
    assertThat(checkFor(1, waiting)).isEqualTo(lagging(SELF, 10));
    assertThat(checkFor(50, waiting)).isEqualTo(lagging(SELF, 60));
  }

  @Test
  void check_followerMakesProgress_isHealthy() {
    for (int applied = 70; applied < 80; applied++) {
      MemberStatus slow = status(3, 90, applied, new MemberStatus.Follower(90));
      assertThat(checkFor(9, new ProgressSample(slow, false, false, /* isFlushing= */ false)))
          .isEqualTo(HEALTHY);
    }
    MemberStatus memberStatus = status(3, 90, 90, new MemberStatus.Follower(90));
    assertThat(
            checkFor(60, new ProgressSample(memberStatus, false, false, /* isFlushing= */ false)))
        .isEqualTo(HEALTHY);
  }

  @Test
  void check_disconnectedMember_isHealthy() {
    MemberStatus disconnected = status(3, 90, 70, new MemberStatus.Disconnected());

    assertThat(
            checkFor(60, new ProgressSample(disconnected, false, false, /* isFlushing= */ false)))
        .isEqualTo(HEALTHY);
  }

  /**
   * The follower rejects the leader's messages, so only the leader knows that entries are missing.
   */
  @Test
  void check_responsiveFollowerWithoutProgress_isReportedByLeader() {
    ReplicaHealth last = HEALTHY;
    for (int second = 0; second <= 10; second++) {
      MemberStatus.Role role = leader(OTHER, 70, THIRD, 80 + second);
      last =
          checkFor(
              1,
              new ProgressSample(
                  status(3, 90 + second, 90 + second, role), true, true, /* isFlushing= */ false));
    }

    assertThat(last).isEqualTo(lagging(OTHER, 10));
  }

  @Test
  void check_followerReturns_restartsTimeout() {
    ProgressSample both =
        new ProgressSample(
            status(3, 90, 90, leader(OTHER, 70, THIRD, 90)), true, false, /* isFlushing= */ false);
    checkFor(10, both);
    TreeMap<MemberId, Long> one = new TreeMap<>();
    one.put(THIRD, 90L);
    checkFor(
        1,
        new ProgressSample(
            status(3, 90, 90, new MemberStatus.Leader(one, Collections.emptySortedMap())),
            true,
            false,
            /* isFlushing= */ false));

    assertThat(checkFor(10, both)).isEqualTo(HEALTHY);
    assertThat(checkFor(1, both)).isEqualTo(lagging(OTHER, 10));
  }

  /**
   * Compares the monitor with a slow model that evaluates all samples: it goes back in time for as
   * long as no gap is too long and the value is unchanged.
   */
  @ForSeeds(500)
  void check_anySamples_matchesModel(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<TimedSample> samples = new ArrayList<>();
    ProgressSample sample = randomSample(random);
    for (int i = 0; i < 120; i++) {
      nanos += Duration.ofMillis(gapMillis(random)).toNanos();
      if (random.nextInt(8) == 0) {
        sample = random.nextInt(3) == 0 ? randomSample(random) : withoutProgress(sample, random);
      }
      samples.add(new TimedSample(nanos, sample));

      assertThat(monitor.check(nanos, sample))
          .as("sample %d", i)
          .isEqualTo(expectedHealth(samples));
    }
  }

  private record TimedSample(long nanos, ProgressSample sample) {}

  private interface ProgressValue {
    /** The values that should change; empty if nothing should. */
    List<Long> of(ProgressSample sample);
  }

  private static ReplicaHealth expectedHealth(List<TimedSample> samples) {
    long stopped =
        unchangedFor(samples, sample -> sample.memberStatus().alive() ? List.of() : List.of(0L));
    if (stopped >= Duration.ofSeconds(3).toNanos()) {
      return new ReplicaHealth.Stuck(ReplicaHealth.Cause.STOPPED, Duration.ofNanos(stopped));
    }
    long idle = unchangedFor(samples, ProgressMonitorTest::pendingWork);
    if (idle >= Duration.ofSeconds(10).toNanos()) {
      return new ReplicaHealth.Stuck(ReplicaHealth.Cause.NO_PROGRESS, Duration.ofNanos(idle));
    }
    SortedMap<MemberId, Duration> lagging = new TreeMap<>();
    for (MemberId member : List.of(SELF, OTHER, THIRD)) {
      long pendingNanos =
          unchangedFor(samples, sample -> pendingIndex(member, sample.memberStatus()));
      if (pendingNanos >= Duration.ofSeconds(10).toNanos()) {
        lagging.put(member, Duration.ofNanos(pendingNanos));
      }
    }
    return lagging.isEmpty() ? HEALTHY : new ReplicaHealth.Lagging(lagging);
  }

  private static List<Long> pendingWork(ProgressSample sample) {
    MemberStatus memberStatus = sample.memberStatus();
    boolean work =
        sample.isProposing()
            || !sample.isServing()
            || memberStatus.commitIndex() > memberStatus.appliedIndex();
    return memberStatus.role() instanceof MemberStatus.Leader && work
        ? List.of(memberStatus.term(), memberStatus.commitIndex(), memberStatus.appliedIndex())
        : List.of();
  }

  private static List<Long> pendingIndex(MemberId member, MemberStatus memberStatus) {
    if (memberStatus.role() instanceof MemberStatus.Follower follower && member.equals(SELF)) {
      return follower.leaderCommitIndex() > memberStatus.appliedIndex()
          ? List.of(memberStatus.appliedIndex())
          : List.of();
    }
    if (memberStatus.role() instanceof MemberStatus.Leader role
        && role.followers().containsKey(member)) {
      long followerIndex = role.followers().get(member);
      return followerIndex < memberStatus.commitIndex() ? List.of(followerIndex) : List.of();
    }
    return List.of();
  }

  private static long unchangedFor(List<TimedSample> samples, ProgressValue value) {
    int last = samples.size() - 1;
    List<Long> now = value.of(samples.get(last).sample());
    int first = last;
    while (!now.isEmpty()
        && first > 0
        && samples.get(first).nanos() - samples.get(first - 1).nanos()
            <= Duration.ofSeconds(4).toNanos()
        && value.of(samples.get(first - 1).sample()).equals(now)) {
      first--;
    }
    return samples.get(last).nanos() - samples.get(first).nanos();
  }

  /**
   * Usually one second, sometimes longer, and sometimes so long that earlier samples are discarded.
   */
  private static long gapMillis(RandomGenerator random) {
    return switch (random.nextInt(40)) {
      case 0 -> 4_001L + random.nextInt(20_000);
      case 1 -> 4_000;
      case 2 -> 2_500;
      default -> 1_000;
    };
  }

  private static ProgressSample randomSample(RandomGenerator random) {
    long committed = 3L + random.nextInt(2);
    long applied = random.nextInt(4) == 0 ? committed - 1 : committed;
    MemberStatus.Role role =
        switch (random.nextInt(4)) {
          case 0 -> new MemberStatus.Disconnected();
          case 1 -> new MemberStatus.Follower(committed + random.nextInt(2));
          case 2 -> leader(OTHER, committed - random.nextInt(2), THIRD, committed);
          default -> leader(OTHER, committed, THIRD, committed - random.nextInt(2));
        };
    return new ProgressSample(
        new MemberStatus(
            random.nextInt(8) != 0, 1 + random.nextInt(2), committed, committed, applied, role),
        random.nextInt(4) != 0,
        random.nextBoolean(),
        /* isFlushing= */ false);
  }

  /** Changes values that are not progress, so the time without progress must continue. */
  private static ProgressSample withoutProgress(ProgressSample sample, RandomGenerator random) {
    MemberStatus memberStatus = sample.memberStatus();
    if (memberStatus.role() instanceof MemberStatus.Follower follower) {
      return new ProgressSample(
          new MemberStatus(
              memberStatus.alive(),
              memberStatus.term() + random.nextInt(2),
              memberStatus.commitIndex(),
              memberStatus.commitIndex(),
              memberStatus.appliedIndex(),
              new MemberStatus.Follower(follower.leaderCommitIndex() + 1)),
          sample.isServing(),
          sample.isProposing(),
          /* isFlushing= */ false);
    }
    return new ProgressSample(
        memberStatus, sample.isServing(), random.nextInt(4) != 0, /* isFlushing= */ false);
  }

  private ReplicaHealth checkFor(int seconds, ProgressSample sample) {
    ReplicaHealth last = HEALTHY;
    for (int i = 0; i < seconds; i++) {
      nanos += Duration.ofSeconds(1).toNanos();
      last = monitor.check(nanos, sample);
    }
    return last;
  }

  private static MemberStatus status(
      long term, long committed, long applied, MemberStatus.Role role) {
    return new MemberStatus(true, term, committed, committed, applied, role);
  }

  private static MemberStatus.Leader leader(
      MemberId second, long secondIndex, MemberId third, long thirdIndex) {
    TreeMap<MemberId, Long> followers = new TreeMap<>();
    followers.put(second, secondIndex);
    followers.put(third, thirdIndex);
    return new MemberStatus.Leader(followers, Collections.emptySortedMap());
  }

  private static ReplicaHealth stuck(ReplicaHealth.Cause cause, int seconds) {
    return new ReplicaHealth.Stuck(cause, Duration.ofSeconds(seconds));
  }

  private static ReplicaHealth lagging(MemberId member, int seconds) {
    TreeMap<MemberId, Duration> members = new TreeMap<>();
    members.put(member, Duration.ofSeconds(seconds));
    return new ReplicaHealth.Lagging(members);
  }
}
