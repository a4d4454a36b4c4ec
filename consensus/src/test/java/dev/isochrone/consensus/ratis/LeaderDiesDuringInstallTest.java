package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A member was down for long. The leader tells it to fetch a state, and dies meanwhile. Two of
 * three members are alive, so they must elect a leader and commit.
 *
 * <p>Ratis only ends an install when the leader asks about it again. The next leader does not ask
 * if its own log has all that the member needs, and Ratis refused its entries for ever.
 */
@Tag("full")
class LeaderDiesDuringInstallTest {
  /** Enough to fill several segments. */
  private static final int ENTRIES = 1_300;

  private final CountDownLatch requested = new CountDownLatch(1);
  private final CountDownLatch leaderDied = new CountDownLatch(1);

  /** What the next leader's log lacks, compared to the first entry that the dead one had. */
  enum NextLog {
    COMPLETE,
    BEGINS_EARLIER,
    BEGINS_AT_THE_SAME_ENTRY
  }

  @ParameterizedTest
  @CsvSource({
    "COMPLETE, false",
    "COMPLETE, true",
    "BEGINS_EARLIER, false",
    "BEGINS_EARLIER, true",
    "BEGINS_AT_THE_SAME_ENTRY, false"
  })
  void leaderDies_duringInstall_othersContinue(
      NextLog nextLog, boolean isStateComplete, @TempDir Path directory) throws Exception {
    try (RatisNodes nodes =
            new RatisNodes(
                3,
                directory,
                RatisGroupContractTest.CONFIG,
                RatisGroupContractTest::smallSegments);
        RatisGroupHarness harness =
            new RatisGroupHarness(nodes, transfer -> slow(transfer, isStateComplete))) {
      MemberId leader = harness.leader();
      MemberId away = harness.followers(leader).get(0);
      MemberId next = harness.followers(leader).get(1);
      propose(harness, leader, "a", 3);
      harness.until("applied", () -> harness.stateMachine(away).texts().size() == 3);
      harness.stateMachine(away).persist();
      harness.stop(away);
      harness.fill("b", ENTRIES);
      harness.until("applied", () -> harness.stateMachine(next).texts().size() == 3 + ENTRIES);
      if (nextLog == NextLog.BEGINS_EARLIER) {
        harness.purge(next);
      }
      harness.fill("c", ENTRIES);
      harness.until("applied", () -> harness.stateMachine(next).texts().size() == 3 + 2 * ENTRIES);
      harness.purge(leader);
      if (nextLog == NextLog.BEGINS_AT_THE_SAME_ENTRY) {
        harness.purge(next);
      }

      harness.start(away);
      requested.await();
      harness.stop(leader);
      leaderDied.countDown();

      harness.until("a leader", () -> harness.isLeader(next) || harness.isLeader(away));
      propose(harness, harness.isLeader(next) ? next : away, "d", 3);
      harness.until(
          "both have everything",
          () -> harness.stateMachine(away).texts().size() == 6 + 2 * ENTRIES);
      assertThat(harness.stateMachine(away).entries())
          .isEqualTo(harness.stateMachine(next).entries());
      assertThat(harness.stateMachine(away).violations()).isEmpty();
      assertThat(harness.failure(away)).isEmpty();
    }
  }

  /** What the watchdog sees and does while the only other member fetches a state. */
  @Test
  void leaderResigns_duringInstall_commitsAfterIt(@TempDir Path directory) throws Exception {
    try (RatisNodes nodes =
            new RatisNodes(
                3,
                directory,
                RatisGroupContractTest.CONFIG,
                RatisGroupContractTest::smallSegments);
        RatisGroupHarness harness =
            new RatisGroupHarness(nodes, transfer -> slow(transfer, true))) {
      MemberId leader = harness.leader();
      MemberId away = harness.followers(leader).get(0);
      harness.stop(away);
      harness.fill("a", ENTRIES);
      harness.purge(leader);
      harness.start(away);
      requested.await();
      harness.stop(harness.followers(leader).get(1));
      Group<TestProposal> group = harness.group(leader);
      var _ = group.propose(new TestProposal("b"));

      for (int round = 0; round < 3; round++) {
        harness.until("it leads and waits", () -> isWaiting(group.status()));
        long term = group.term();
        group.resign();
        harness.until("another term", () -> group.term() > term);
      }
      leaderDied.countDown();

      propose(harness, harness.leader(), "c", 1);
      harness.until("applied", () -> harness.stateMachine(away).texts().contains("c0"));
    }
  }

  private static boolean isWaiting(MemberStatus status) {
    return status.role() instanceof MemberStatus.Leader
        && status.storedIndex() > status.commitIndex();
  }

  /** A state takes minutes to fetch; here, until the leader has died. */
  private StateTransfer slow(StateTransfer transfer, boolean isStateComplete) {
    return from -> {
      StateSource complete = transfer.fetch(from);
      requested.countDown();
      try {
        leaderDied.await();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      return isStateComplete ? complete : transfer.fetch(from);
    };
  }

  private static void propose(RatisGroupHarness harness, MemberId to, String prefix, int count) {
    harness
        .propose(to, prefix, count)
        .forEach(outcome -> assertThat(harness.result(outcome)).isInstanceOf(Applied.class));
  }
}
