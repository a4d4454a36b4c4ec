package dev.isochrone.consensus.ratis;

import static dev.isochrone.consensus.ratis.SegmentContent.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Members of real groups start with torn and damaged logs. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("ci")
@SuppressWarnings("NullAway.Init") // Each test begins by founding its group.
class LogRepairTest {
  private static final String LARGE = "x".repeat(3 * SECTOR_BYTES);

  private final List<String> acknowledged = new ArrayList<>();
  private Path directory;
  private RatisNodes nodes;
  private RatisGroupHarness harness;
  private MemberId leader;
  private MemberId a;
  private MemberId b;

  @BeforeAll
  void startNodes(@TempDir Path temporary) throws IOException {
    directory = temporary;
    nodes =
        new RatisNodes(
            3, directory, RatisGroupContractTest.CONFIG, RatisGroupContractTest::smallSegments);
  }

  @AfterEach
  void closeGroup() {
    harness.close();
    acknowledged.clear();
  }

  @AfterAll
  void stopNodes() {
    nodes.close();
  }

  /** Only the leader still has the last write, and the other two are a majority. */
  @Test
  void repair_acknowledgedEntryLooksTorn_electsNoMemberWithoutIt() throws IOException {
    found(3);
    harness.stop(b);
    write(LARGE);
    stopLeaderLast();
    tearLastEntry(a);

    repair(a);
    harness.start(b);
    assertNoElection(a, b);

    harness.start(leader);
    harness.awaitApplied(acknowledged);
  }

  @Test
  @Tag("full")
  void repair_powerLossToreAllLogs_electsBestLog() throws IOException {
    found(3);
    harness.stop(b);
    write("only two have this");
    stopLeaderLast();
    for (MemberId member : harness.members()) {
      Path open = lastSegment(member).path();
      byte[] bytes = Arrays.copyOf(Files.readAllBytes(open), (int) Files.size(open) + 1_024);
      bytes[bytes.length - 1] = 'x';
      Files.write(open, bytes);
      repair(member);
    }

    harness.awaitApplied(acknowledged);
  }

  @Test
  @Tag("full")
  void repair_closedSegmentDamagedWhileLeaderStays_catchesUpAndCleansUp() throws IOException {
    found(3);
    fillSegments();
    harness.stop(a);
    flipBit(LogSegmentReader.list(log(a)).get(1));

    repair(a);

    harness.awaitApplied(acknowledged);
    assertThat(log(a)).isDirectoryContaining("glob:**damaged_log_*");
    awaitLeaderOf(a);
    write("in a later term");
    harness.awaitApplied(acknowledged);
    harness.stateMachine(a).checkpoint();
    harness.until("the note is gone", () -> !Files.exists(log(a).resolve("cut")));
    assertThat(log(a)).isDirectoryNotContaining("glob:**damaged_log_*");
  }

  @Test
  @Tag("full")
  void repair_appliedEntryDamaged_continuesAfterState() throws IOException {
    found(3);
    write(LARGE);
    harness.awaitApplied(acknowledged);
    harness.stateMachine(a).persist();
    harness.stop(a);
    flipBit(lastSegment(a));

    repair(a);

    awaitLeaderOf(a);
    write("later");
    harness.awaitApplied(acknowledged);
  }

  @Test
  @Tag("full")
  void repair_stateLostAndLogPurged_fetchesState() throws IOException {
    found(3);
    fillSegments();
    for (MemberId member : harness.members()) {
      harness.stateMachine(member).checkpoint();
      long upTo = harness.stateMachine(member).checkpointedUpTo().index() - 1;
      ratis(member).division().getRaftLog().purge(upTo).join();
    }
    harness.stop(a);
    assertThatThrownBy(() -> harness.start(a, new RecordingStateMachine()))
        .hasCauseInstanceOf(LogLostException.class);

    harness.repairAndStart(a, new RecordingStateMachine());

    harness.awaitApplied(acknowledged);
    assertThat(harness.stateMachine(a).installs()).isPositive();
  }

  @Test
  @Tag("full")
  void acceptDamage_majorityDamaged_electsBestLog() throws IOException {
    found(3);
    write(LARGE);
    harness.awaitApplied(acknowledged);
    stopLeaderLast();
    harness.start(leader);
    for (MemberId member : List.of(a, b)) {
      flipBit(lastSegment(member));
      assertThat(offline(member).reached().index()).isEqualTo(Long.MAX_VALUE);
      repair(member);
    }
    assertNoElection(a, leader);

    assertThat(offline(leader).acceptDamage(Set.of())).isFalse();
    assertThat(offline(a).acceptDamage(Set.of())).isTrue();

    harness.awaitApplied(acknowledged);
  }

  @Test
  @Tag("full")
  void acceptDamage_withoutMember_goesOnAndRefusesItsOldDisk() throws IOException {
    found(3);
    harness.stop(b);
    List<String> kept = new ArrayList<>(acknowledged);
    write(LARGE);
    harness.stateMachine(leader).persist();
    stopLeaderLast();
    flipBit(lastSegment(a));
    repair(a);
    harness.start(b);

    assertThat(offline(a).acceptDamage(Set.of())).isTrue();
    assertNoElection(a, b);
    assertThat(offline(a).acceptDamage(Set.of(leader))).isTrue();
    write("later");
    kept.add("later");
    harness.until("b has applied it", () -> harness.stateMachine(b).texts().equals(kept));

    harness.start(leader);
    harness.until("the old disk is refused", () -> harness.failure(leader).isPresent());
    assertThat(harness.failure(leader).orElseThrow()).hasMessageContaining("empty disk");
    harness.stop(leader);
    assertThatThrownBy(() -> harness.start(leader)).hasMessageContaining("empty disk");
    write("without it");
  }

  @Test
  @Tag("full")
  void purge_checkpointEndsAfterTheLastEntry_needsNoFurtherEntry() throws IOException {
    found(3);
    fillSegments();

    harness.stateMachine(a).checkpoint();

    harness.until("the log is purged", () -> ratis(a).division().getRaftLog().getStartIndex() > 0);
  }

  @Test
  @Tag("full")
  void repair_soleMember_goesOnAfterTearButNotAfterDamage() throws IOException {
    found(1);
    List<String> before = List.copyOf(acknowledged);
    write(LARGE);
    harness.stop(leader);
    tearLastEntry(leader);
    repair(leader);
    harness.awaitApplied(before);

    write(LARGE);
    harness.stop(leader);
    flipBit(lastSegment(leader));
    assertThatThrownBy(() -> repair(leader)).hasMessageContaining("accept-damage");
    assertThatThrownBy(() -> harness.start(leader)).hasMessageContaining("accept-damage");

    assertThat(offline(leader).acceptDamage(Set.of())).isTrue();
    harness.start(leader);
    harness.awaitApplied(before);
  }

  @Test
  @Tag("full")
  void join_segmentBeforeStateDamaged_needsNoRepair() throws IOException {
    found(1);
    fillSegments();
    harness.stateMachine(leader).persist();
    harness.stop(leader);
    flipBit(LogSegmentReader.list(log(leader)).get(1));

    harness.start(leader);

    write("later");
    harness.awaitApplied(acknowledged);
  }

  private void found(int members) {
    harness = new RatisGroupHarness(nodes, nodes.members().subList(0, members), t -> t);
    write("first");
    harness.awaitApplied(acknowledged);
    leader = harness.leader();
    if (members > 1) {
      a = harness.followers(leader).get(0);
      b = harness.followers(leader).get(1);
    }
  }

  private void write(String text) {
    assertThat(harness.result(harness.group(harness.leader()).propose(new TestProposal(text))))
        .isInstanceOf(Applied.class);
    acknowledged.add(text);
  }

  /** Otherwise the others could still elect one, whose first entry would end their logs. */
  private void stopLeaderLast() {
    harness.followers(leader).forEach(harness::stop);
    harness.stop(leader);
  }

  private void fillSegments() {
    for (int i = 0; i < 30; i++) {
      write(LARGE + i);
    }
    harness.awaitApplied(acknowledged);
  }

  private void repair(MemberId member) throws IOException {
    assertThatThrownBy(() -> harness.start(member)).hasCauseInstanceOf(LogDamagedException.class);
    harness.repairAndStart(member, harness.stateMachine(member).afterCrash());
  }

  /** A member whose log was cut deposes the leader of its former term. */
  private void awaitLeaderOf(MemberId member) {
    harness.until(
        "a leader of the member's term",
        () -> harness.group(harness.leader()).term() >= harness.group(member).term());
  }

  /** Waits until each member has stood for election twice. */
  private void assertNoElection(MemberId... members) {
    for (MemberId member : members) {
      for (int round = 0; round < 2; round++) {
        long since = System.nanoTime();
        harness.until(
            "an election has ended",
            () -> {
              assertThat(harness.members()).noneMatch(harness::isLeader);
              var role = ratis(member).division().getInfo().getRoleInfoProto();
              return role.getRole() == RaftPeerRole.FOLLOWER
                  && role.getRoleElapsedTimeMs() + 10 < (System.nanoTime() - since) / 1_000_000;
            });
      }
    }
  }

  private void tearLastEntry(MemberId member) throws IOException {
    change(
        lastSegment(member),
        (bytes, start) -> {
          int sector = (start / SECTOR_BYTES + 1) * SECTOR_BYTES;
          Arrays.fill(bytes, sector, sector + SECTOR_BYTES, (byte) 0);
        });
  }

  private static void flipBit(LogSegmentReader segment) throws IOException {
    change(segment, (bytes, start) -> bytes[start + 100] ^= 1);
  }

  /** Passes the bytes of the segment, and where its last entry begins. */
  private static void change(LogSegmentReader segment, ObjIntConsumer<byte[]> change)
      throws IOException {
    byte[] bytes = Files.readAllBytes(segment.path());
    change.accept(bytes, segment.read().bytesBefore(segment.end()));
    Files.write(segment.path(), bytes);
  }

  private LogSegmentReader lastSegment(MemberId member) throws IOException {
    List<LogSegmentReader> segments = LogSegmentReader.list(log(member));
    return segments.get(segments.size() - 1);
  }

  private Path log(MemberId member) {
    return new GroupFiles(RatisNode.groupsIn(directory.resolve(member.name())), id()).log();
  }

  private OfflineLog offline(MemberId member) throws IOException {
    return OfflineLog.list(directory.resolve(member.name())).stream()
        .filter(log -> log.group().equals(id()))
        .findFirst()
        .orElseThrow();
  }

  private GroupId id() {
    return harness.group(leader).id();
  }

  private RatisGroup<?> ratis(MemberId member) {
    return (RatisGroup<?>) harness.group(member);
  }
}
