package dev.isochrone.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.diagnosis.Problem.Kind;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.cluster.NodeStatus.FailingKeys;
import dev.isochrone.wire.cluster.ReplicaStatus.LinkState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** One case for each kind of problem, and for problems that a more serious one hides. */
class DiagnosisTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Instant A_MINUTE_AGO = HealthyCluster.NOW.minus(MINUTE);

  @Test
  void healthyCluster_hasNoProblems() {
    assertThat(new HealthyCluster().problems()).isEmpty();
  }

  @Test
  void silentNode_isReportedWithItsPartition() {
    List<Problem> findings =
        new HealthyCluster()
            .silent("eu-west-b")
            .missed("eu-west-a", "eu-west-b", MINUTE)
            .problems();

    assertThat(findings).extracting(Problem::kind).containsExactly(Kind.NODE_SILENT, Kind.DEGRADED);
    assertThat(findings).allSatisfy(f -> assertThat(f.since()).contains(A_MINUTE_AGO));
    assertThat(findings.get(0).where()).isEqualTo("eu-west-b");
    assertThat(findings.get(0).says()).contains("HOME_UNREACHABLE", "nobody listens");
    assertThat(findings.get(0).next()).contains("isochrone node");
    assertThat(findings.get(1).where()).isEqualTo("eu-west/0");
    assertThat(findings.get(1).says())
        .contains("2 of 3", "eu-west-b", "it stops if it loses another one");
  }

  @Test
  void serverWithNewDisk_isReportedUntilTheOldNodeIsReplaced() {
    assertThat(new HealthyCluster().newDisk(/* hasTakenOver= */ false).problems())
        .extracting(Problem::next)
        .containsOnly("isochrone node replace eu-west-b");
    assertThat(new HealthyCluster().newDisk(/* hasTakenOver= */ true).problems()).isEmpty();
  }

  /** A replacement would wait forever for the rows of the lost node. */
  @Test
  void onlyReplicaSilent_namesForgettingTheRegion() {
    assertThat(new HealthyCluster().onlyReplicaOnA().silent("eu-west-a").problems())
        .extracting(Problem::next)
        .anyMatch(next -> next.endsWith("isochrone region forget eu-west --lost"))
        .noneMatch(next -> next.contains("node replace"));
  }

  @Test
  void memberUnreachableForLeader_isReported() {
    Problem degraded = singleProblem(new HealthyCluster().missed("eu-west-a", "eu-west-c", MINUTE));

    assertThat(degraded.kind()).isEqualTo(Kind.DEGRADED);
    assertThat(degraded.says()).contains("eu-west-c");
    assertThat(degraded.since()).contains(A_MINUTE_AGO);
  }

  @Test
  void silentRegion_isASingleProblem() {
    Problem problem =
        singleProblem(
            new HealthyCluster().silent("us-east-a").link(LinkState.WAITING, Optional.of(MINUTE)));

    assertThat(problem.kind()).isEqualTo(Kind.REGION_SILENT);
    assertThat(problem.where()).isEqualTo("us-east");
    assertThat(problem.since()).contains(A_MINUTE_AGO);
  }

  @Test
  void silentController_isReported() {
    Problem problem = singleProblem(new HealthyCluster().controllerSilent(MINUTE));

    assertThat(problem.kind()).isEqualTo(Kind.CONTROLLER_SILENT);
    assertThat(problem.where()).isEqualTo("127.10.1.200:7401");
    assertThat(problem.since()).contains(A_MINUTE_AGO);
    assertThat(problem.next()).contains("isochrone controller");
  }

  @Test
  void upgradeThatIsNotFinal_isAWarning() {
    Problem problem = singleProblem(new HealthyCluster().formatLevel(FormatLevel.FIRST));

    assertThat(problem.kind()).isEqualTo(Kind.UPGRADE_NOT_FINAL);
    assertThat(problem.kind().isFailure()).isFalse();
    assertThat(problem.next()).contains("isochrone upgrade finalize");
    assertThat(new HealthyCluster().formatLevel(0).problems()).isEmpty(); // without controllers
  }

  @Test
  void unfinishedUpgrade_atEveryEarlierLevel_isReported() {
    for (int level = FormatLevel.FIRST; level < FormatLevel.NEWEST; level++) {
      assertThat(singleProblem(new HealthyCluster().formatLevel(level)).kind())
          .isEqualTo(Kind.UPGRADE_NOT_FINAL);
    }
  }

  @Test
  void revertedDirectory_isReportedOnce() {
    Refusal reverted =
        Refusal.later(RefusalCode.DIRECTORY_REVERTED, "version 3, not 4", Duration.ZERO);

    Problem problem = singleProblem(new HealthyCluster().changesRefused(reverted));

    assertThat(problem.kind()).isEqualTo(Kind.DIRECTORY_REVERTED);
    assertThat(problem.says()).isEqualTo("version 3, not 4");
    assertThat(problem.next()).contains("docs/recovery/failures.md");
  }

  @Test
  void clockOffset_isReported() {
    Problem apart =
        singleProblem(
            new HealthyCluster().clockApart("eu-west-b", Duration.ofMillis(-420), MINUTE));

    assertThat(apart.kind()).isEqualTo(Kind.CLOCK_APART);
    assertThat(apart.where()).isEqualTo("eu-west-b");
    assertThat(apart.says()).contains("eu-west-b is 420 ms behind those of most other servers");
    assertThat(apart.since()).contains(A_MINUTE_AGO);
    assertThat(apart.next()).contains("chronyc");
  }

  @Test
  void failingWrappingKey_isAFailureThatNamesTheCommandWithTheCause() {
    assertThat(
            new HealthyCluster().failingKeys(new FailingKeys(/* ofRegion= */ true, 0)).problems())
        .isNotEmpty()
        .allMatch(problem -> problem.kind().isFailure() && problem.next().contains("rewrap"));
    assertThat(
            new HealthyCluster().failingKeys(new FailingKeys(/* ofRegion= */ false, 2)).problems())
        .isNotEmpty()
        .allMatch(problem -> problem.next().contains("subject list"));
  }

  @Test
  void certificate_isReportedTwoWeeksBeforeItExpires() {
    Instant near = HealthyCluster.NOW.plus(Duration.ofDays(14));

    assertThat(new HealthyCluster().certificateExpires(near).problems()).isEmpty();

    List<Problem> problems =
        new HealthyCluster().certificateExpires(near.minusSeconds(1)).problems();
    assertThat(problems).extracting(Problem::kind).containsOnly(Kind.CERTIFICATE_EXPIRES);
    assertThat(problems.get(0).says()).contains("expires at " + near.minusSeconds(1));
  }

  @Test
  void certificateOfController_isReportedOnceTwoWeeksBeforeItExpires() {
    Instant near = HealthyCluster.NOW.plus(Duration.ofDays(14));

    assertThat(new HealthyCluster().controllerCertificateExpires(near).problems()).isEmpty();

    Problem problem =
        singleProblem(new HealthyCluster().controllerCertificateExpires(near.minusSeconds(1)));
    assertThat(problem.kind()).isEqualTo(Kind.CERTIFICATE_EXPIRES);
    assertThat(problem.where()).isEqualTo("127.10.1.200:7401");
    assertThat(problem.says())
        .startsWith("the certificate of the controller of eu-west at 127.10.1.200:7401 expires at ")
        .contains(near.minusSeconds(1).toString());
  }

  @Test
  void withheldFreeze_isReportedForItsRegion() {
    Problem problem = singleProblem(new HealthyCluster().freezeWithheld());

    assertThat(problem.kind()).isEqualTo(Kind.MOVES_WAIT);
    assertThat(problem.says()).startsWith("rows that move away from us-east wait");
  }

  @Test
  void refusedWrites_areReportedWithReason() {
    Refusal stalled =
        Refusal.later(RefusalCode.CLOCK_STALLED, "until 2 h 59 min are over", Duration.ZERO);

    Problem refused = singleProblem(new HealthyCluster().writesRefused(stalled));

    assertThat(refused.kind()).isEqualTo(Kind.WRITES_REFUSED);
    assertThat(refused.kind().isFailure()).isTrue();
    assertThat(refused.where()).isEqualTo("eu-west/0");
    assertThat(refused.says()).contains("eu-west-a", "CLOCK_STALLED", "until 2 h 59 min are over");
  }

  @Test
  void refusedWrites_diskFull_isReportedOnce() {
    HealthyCluster full =
        new HealthyCluster()
            .full("eu-west-a", MINUTE)
            .writesRefused(Refusal.of(RefusalCode.DISK_FULL, "the leader's disk is full"));

    assertThat(singleProblem(full).kind()).isEqualTo(Kind.DISK_FULL);
    assertThat(singleProblem(full).next())
        .startsWith(
            "isochrone leader transfer --region eu-west --partition 0 --to eu-west-b; then free");
  }

  @Test
  void missingLeader_isReported() {
    Problem headless =
        singleProblem(
            new HealthyCluster()
                .leaderless("eu-west-a", Duration.ofSeconds(2))
                .leaderless("eu-west-b", MINUTE));

    assertThat(headless.kind()).isEqualTo(Kind.NO_LEADER);
    assertThat(headless.where()).isEqualTo("eu-west/0");
    assertThat(headless.since()).contains(A_MINUTE_AGO);
    assertThat(headless.next()).contains("isochrone debug collect");
  }

  @Test
  void missingLeader_silentNodes_suggestsStartingThem() {
    List<Problem> findings =
        new HealthyCluster()
            .silent("eu-west-a", "eu-west-b")
            .leaderless("eu-west-c", MINUTE)
            .link(LinkState.STREAMING, Optional.empty())
            .problems();

    assertThat(findings)
        .extracting(Problem::kind)
        .containsExactly(Kind.NODE_SILENT, Kind.NODE_SILENT, Kind.NO_LEADER);
    assertThat(findings.get(2).next()).contains("isochrone node");
  }

  @Test
  void fetchingReplica_showsItsProgressAndIsNotStuck() {
    Problem fetch =
        singleProblem(
            new HealthyCluster()
                .standingStill("eu-west-a", "eu-west-b", MINUTE)
                .fetching("eu-west-b"));

    assertThat(fetch.kind()).isEqualTo(Kind.FETCHING);
    assertThat(fetch.says()).contains("node eu-west-b", "1.0 of about 4.0 MiB, 30 s left");
  }

  @Test
  void followerFarBehind_isAFailure() {
    Problem behind = singleProblem(new HealthyCluster().behind(5_000, MINUTE));

    assertThat(behind.kind()).isEqualTo(Kind.CATCHING_UP);
    assertThat(behind.kind().isFailure()).isTrue();
    assertThat(behind.says()).contains("eu-west-b is 5000 log entries behind");
  }

  @Test
  void followerBehind_byAMomentOrAFewEntries_isNoProblem() {
    assertThat(new HealthyCluster().behind(5_000, Duration.ofSeconds(1)).problems()).isEmpty();
    assertThat(new HealthyCluster().behind(20, MINUTE).problems()).isEmpty();
  }

  @Test
  void followerFarBehind_forAnotherReason_isNotCatchingUp() {
    for (HealthyCluster cluster :
        List.of(
            new HealthyCluster().fetching("eu-west-b"),
            new HealthyCluster().missed("eu-west-a", "eu-west-b", MINUTE),
            new HealthyCluster().standingStill("eu-west-a", "eu-west-b", MINUTE),
            new HealthyCluster().onlyReplicaOnA())) {
      assertThat(Backlogs.of(cluster.behind(5_000, MINUTE).responses())).isEmpty();
    }
  }

  @Test
  void stuckReplica_isReportedOnce() {
    Problem still =
        singleProblem(
            new HealthyCluster()
                .standingStill("eu-west-a", "eu-west-b", MINUTE)
                .standingStill("eu-west-b", "eu-west-b", Duration.ofSeconds(20)));

    assertThat(still.kind()).isEqualTo(Kind.STANDING_STILL);
    assertThat(still.says()).contains("on eu-west-b");
    assertThat(still.since()).contains(A_MINUTE_AGO);
    assertThat(still.next()).contains("restart eu-west-b");
  }

  @Test
  void fullDisk_isReported() {
    Problem full = singleProblem(new HealthyCluster().full("eu-west-c", MINUTE));

    assertThat(full.kind()).isEqualTo(Kind.DISK_FULL);
    assertThat(full.where()).isEqualTo("eu-west-c");
    assertThat(full.next()).startsWith("free space");
    assertThat(full.since()).contains(A_MINUTE_AGO);
  }

  @Test
  void overdueFlush_isReported() {
    Problem flush =
        singleProblem(
            new HealthyCluster().overdue("eu-west-b", MINUTE, Duration.ZERO, Duration.ZERO));

    assertThat(flush.kind()).isEqualTo(Kind.FLUSH_OVERDUE);
    assertThat(flush.where()).isEqualTo("eu-west-b eu-west/0");
    assertThat(flush.since()).contains(A_MINUTE_AGO);
    assertThat(flush.next()).contains("check the disk of eu-west-b");
  }

  /** Without checkpoints the log is not purged, so that is not reported again. */
  @Test
  void failingCheckpoints_areReportedOnce() {
    Problem checkpoint =
        singleProblem(new HealthyCluster().overdue("eu-west-b", Duration.ZERO, MINUTE, MINUTE));

    assertThat(checkpoint.kind()).isEqualTo(Kind.CHECKPOINT_OVERDUE);
    assertThat(checkpoint.kind().isFailure()).isTrue();
    assertThat(checkpoint.since()).contains(A_MINUTE_AGO);
    assertThat(checkpoint.next()).contains("the log of eu-west-b");
  }

  @Test
  void failingCheckpoints_fullDisk_onlyDiskIsReported() {
    Problem full =
        singleProblem(
            new HealthyCluster()
                .full("eu-west-b", MINUTE)
                .overdue("eu-west-b", Duration.ZERO, MINUTE, Duration.ZERO));

    assertThat(full.kind()).isEqualTo(Kind.DISK_FULL);
  }

  @Test
  void logThatIsNotPurged_isReportedUnlessItIsKeptForAMissingReplica() {
    HealthyCluster cluster =
        new HealthyCluster().overdue("eu-west-b", Duration.ZERO, Duration.ZERO, MINUTE);
    Problem purge = singleProblem(cluster);

    assertThat(purge.kind()).isEqualTo(Kind.PURGE_OVERDUE);
    assertThat(purge.says()).contains("6144 MiB");
    assertThat(purge.since()).contains(A_MINUTE_AGO);
    assertThat(singleProblem(cluster.missed("eu-west-a", "eu-west-c", MINUTE)).kind())
        .isEqualTo(Kind.DEGRADED);
  }

  @Test
  void pausedLink_isReportedWithCommand() {
    Problem paused =
        singleProblem(new HealthyCluster().link(LinkState.PAUSED, Optional.of(MINUTE)));

    assertThat(paused.kind()).isEqualTo(Kind.LINK_PAUSED);
    assertThat(paused.where()).isEqualTo("eu-west/0 -> us-east");
    assertThat(paused.since()).contains(A_MINUTE_AGO);
    assertThat(paused.next()).isEqualTo("isochrone replication resume --from eu-west --to us-east");
  }

  @Test
  void wrongCopies_areReportedWithCommand() {
    Problem wrong = singleProblem(new HealthyCluster().wrongCopies(3));

    assertThat(wrong.kind()).isEqualTo(Kind.WRONG_COPIES);
    assertThat(wrong.says()).isEqualTo("us-east has wrong copies of 3 rows of eu-west");
    assertThat(wrong.next()).isEqualTo("isochrone verify --regions --from eu-west --to us-east");
  }

  @Test
  void parkedLink_isReportedWithReason() {
    Problem parked =
        singleProblem(new HealthyCluster().link(LinkState.PARKED, Optional.of(MINUTE)));

    assertThat(parked.kind()).isEqualTo(Kind.LINK_PARKED);
    assertThat(parked.says()).contains("the test wants it");
    assertThat(parked.next()).isEqualTo("isochrone replication status --from eu-west --to us-east");
  }

  @Test
  void disconnectedLink_lateOrUnknownLag_isReported() {
    assertThat(
            new HealthyCluster()
                .link(LinkState.WAITING, Optional.of(Duration.ofSeconds(2)))
                .problems())
        .isEmpty();
    assertThat(
            singleProblem(new HealthyCluster().link(LinkState.WAITING, Optional.of(MINUTE))).kind())
        .isEqualTo(Kind.LINK_DOWN);
    Problem unheard = singleProblem(new HealthyCluster().link(LinkState.WAITING, Optional.empty()));
    assertThat(unheard.kind()).isEqualTo(Kind.LINK_DOWN);
    assertThat(unheard.since()).isEmpty();
  }

  @Test
  void lag_aboveTenSeconds_isReported() {
    assertThat(
            new HealthyCluster()
                .link(LinkState.STREAMING, Optional.of(Diagnosis.LAG_HIGH.minusMillis(1)))
                .problems())
        .isEmpty();
    Problem late =
        singleProblem(new HealthyCluster().link(LinkState.STREAMING, Optional.of(MINUTE)));

    assertThat(late.kind()).isEqualTo(Kind.LAG_HIGH);
    assertThat(late.says()).contains("60 s", "12 changes");
    assertThat(late.since()).contains(A_MINUTE_AGO);
  }

  @Test
  void singleRegionDomain_isAWarning() {
    Problem problem = singleProblem(new HealthyCluster().loneDomain());

    assertThat(problem.kind()).isEqualTo(Kind.RESIDENCY);
    assertThat(problem.kind().isFailure()).isFalse();
  }

  @Test
  void fullDisk_hasPlaceStartAndNextStep() {
    Problem problem = singleProblem(new HealthyCluster().full("eu-west-c", MINUTE));

    assertThat(problem.kind().label()).isEqualTo("disk-full");
    assertThat(problem.where()).isEqualTo("eu-west-c");
    assertThat(problem.line()).endsWith(", since 2026-11-22T04:59:00Z");
    assertThat(problem.next()).startsWith("free space");
  }

  private static Problem singleProblem(HealthyCluster cluster) {
    List<Problem> findings = cluster.problems();
    assertThat(findings).hasSize(1);
    return findings.get(0);
  }
}
