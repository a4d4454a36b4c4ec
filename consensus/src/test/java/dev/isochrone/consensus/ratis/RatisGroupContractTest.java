package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContract;
import dev.isochrone.consensus.GroupTestHarness;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract on three Ratis servers in one process, with a new group for each test. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("ci")
class RatisGroupContractTest extends GroupContract {
  /** Many tests need a leader that stays, so elections begin no earlier than on a server. */
  static final GroupConfig CONFIG =
      new GroupConfig(
          GroupConfig.DEFAULT.electionTimeoutMin(),
          GroupConfig.DEFAULT.electionTimeoutMax(),
          Duration.ofSeconds(1),
          ENTRY_BYTES_MAX,
          /* keptEntriesMax= */ Long.MAX_VALUE);

  /** Small segments, because Ratis purges only whole ones. */
  private static final int SEGMENT_BYTES = 16 * 1024;

  /** Enough to fill several segments. */
  private static final int ENTRIES = 1_300;

  private RatisNodes nodes;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    nodes = new RatisNodes(3, directory, CONFIG, RatisGroupContractTest::smallSegments);
  }

  @AfterAll
  void stop() {
    nodes.close();
  }

  @Override
  protected GroupTestHarness threeMembers() {
    return new RatisGroupHarness(nodes);
  }

  /**
   * A member returns after the others have purged entries that it needs. Members do not purge while
   * another one is down, so the test does it for them. In this situation Ratis can ask for an
   * install in an endless loop (RATIS-2500).
   */
  @Test
  void restart_neededEntriesPurged_installsStateAndContinues() {
    RatisGroupHarness harness = new RatisGroupHarness(nodes);
    MemberId leader = harness.leader();
    MemberId stopped = harness.followers(leader).get(0);
    propose(harness, leader, "a", 3);
    harness.until(
        "the entries are applied", () -> harness.stateMachine(stopped).texts().size() == 3);
    harness.stateMachine(stopped).persist();

    harness.stop(stopped);
    harness.fill("b", ENTRIES);
    harness.members().stream().filter(m -> !m.equals(stopped)).forEach(m -> purge(harness, m));
    harness.start(stopped);

    harness.until(
        "the member has caught up",
        () -> harness.stateMachine(stopped).texts().size() == 3 + ENTRIES);
    assertThat(harness.stateMachine(stopped).installs()).isEqualTo(1);
    propose(harness, harness.leader(), "c", 5);
    harness.until(
        "the member has caught up",
        () -> harness.stateMachine(stopped).texts().size() == 8 + ENTRIES);

    harness.stop(stopped);
    propose(harness, harness.leader(), "d", 5);
    harness.start(stopped);

    harness.until(
        "the member has caught up",
        () -> harness.stateMachine(stopped).texts().size() == 13 + ENTRIES);
    RecordingStateMachine stateMachine = harness.stateMachine(stopped);
    assertThat(stateMachine.entries()).isEqualTo(harness.stateMachine(harness.leader()).entries());
    assertThat(stateMachine.installs()).isZero();
    assertThat(stateMachine.violations()).isEmpty();
    assertThat(harness.failure(stopped)).isEmpty();
    harness.close();
  }

  /**
   * Without purging, the log would fill memory and disk: Ratis keeps a record of each entry in
   * memory.
   */
  @Test
  void purge_keepsEntriesThatAStoppedMemberNeeds() {
    RatisGroupHarness harness = new RatisGroupHarness(nodes);
    int proposed = 0;
    for (; proposed < 4 * ENTRIES; proposed += ENTRIES) {
      harness.fill("a" + proposed + "-", ENTRIES);
      int soFar = proposed + ENTRIES;
      checkpoint(harness, harness.members(), soFar);
    }
    for (MemberId member : harness.members()) {
      assertThat(logOf(harness, member).getStartIndex()).as("%s", member).isGreaterThan(1_000);
    }

    MemberId stopped =
        harness.members().stream().filter(m -> !m.equals(harness.leader())).findAny().get();
    long committedIndex = logOf(harness, stopped).getLastCommittedIndex();
    harness.stop(stopped);
    List<MemberId> others = harness.followers(stopped);
    for (int round = 0; round < 3; round++, proposed += ENTRIES) {
      harness.fill("b" + proposed + "-", ENTRIES);
      checkpoint(harness, others, proposed + ENTRIES);
    }
    for (MemberId member : others) {
      assertThat(logOf(harness, member).getStartIndex())
          .as("%s", member)
          .isLessThan(committedIndex);
    }
    MemberId before = harness.leader();
    harness.stop(before);
    harness.start(stopped);
    harness.start(before);

    int all = proposed;
    for (MemberId member : harness.members()) {
      harness.until(
          "the entries are applied", () -> harness.stateMachine(member).texts().size() == all);
      assertThat(harness.stateMachine(member).installs()).as("%s", member).isZero();
      assertThat(harness.stateMachine(member).violations()).isEmpty();
      assertThat(harness.failure(member)).isEmpty();
    }
    harness.close();
  }

  /** Simulates a crash during an install, which the next start completes. */
  @Test
  void restart_stateAheadOfLog_continuesFromState() throws IOException {
    RatisGroupHarness harness = new RatisGroupHarness(nodes);
    MemberId leader = harness.leader();
    MemberId stopped = harness.followers(leader).get(0);
    propose(harness, leader, "a", 5);
    harness.until(
        "the entries are applied", () -> harness.stateMachine(stopped).texts().size() == 5);
    harness.stop(stopped);
    propose(harness, harness.leader(), "b", 20);
    RecordingStateMachine ahead = harness.stateMachine(stopped).afterCrash();
    ahead.install(harness.stateMachine(harness.leader()).export());

    harness.start(stopped, ahead.afterCrash());
    propose(harness, harness.leader(), "c", 5);

    harness.until(
        "the member has caught up", () -> harness.stateMachine(stopped).texts().size() == 30);
    assertThat(harness.stateMachine(stopped).installs()).isZero();
    assertThat(harness.stateMachine(stopped).violations()).isEmpty();
    assertThat(harness.failure(stopped)).isEmpty();
    harness.close();
  }

  private static void checkpoint(RatisGroupHarness harness, List<MemberId> members, int entries) {
    for (MemberId member : members) {
      harness.until("applied", () -> harness.stateMachine(member).texts().size() == entries);
      harness.stateMachine(member).checkpoint();
    }
  }

  private static RaftLog logOf(RatisGroupHarness harness, MemberId member) {
    return ((RatisGroup<TestProposal>) harness.group(member)).division().getRaftLog();
  }

  static RatisConfig smallSegments(RatisConfig config) {
    return new RatisConfig(
        config.listen(),
        config.directory(),
        config.groups(),
        SEGMENT_BYTES,
        config.pendingMax(),
        config.pendingBytesMax(),
        config.confirmationsMax(),
        config.tls());
  }

  private static void propose(RatisGroupHarness harness, MemberId to, String prefix, int count) {
    assertThat(harness.propose(to, prefix, count))
        .allSatisfy(o -> assertThat(harness.result(o)).isInstanceOf(Applied.class));
  }

  private static void purge(RatisGroupHarness harness, MemberId member) {
    RecordingStateMachine stateMachine = harness.stateMachine(member);
    harness.until("applied", () -> stateMachine.texts().size() == 3 + ENTRIES);
    stateMachine.checkpoint();
    RatisGroup<TestProposal> group = (RatisGroup<TestProposal>) harness.group(member);
    long upTo = group.division().getRaftLog().purge(stateMachine.checkpointedUpTo().index()).join();
    assertThat(upTo).isGreaterThan(1_000);
  }
}
