package dev.isochrone.zone.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.Entries;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GroupCommitTest {
  private static final GroupCommit.Limits LIMITS =
      new GroupCommit.Limits(2, 10, 1 << 20, 4, 1 << 20);

  private static final int COMMAND_BYTES = command(0).encode().length();

  /** A proposed batch, whose outcome the test decides. */
  private record Proposed(ProposalBatch batch, CompletableFuture<ProposeOutcome> outcome) {
    /** Like the log: applies the batch, completes its commands, and then reports the outcome. */
    void apply() {
      batch.complete(batch.commands().stream().map(GroupCommitTest::resultOf).toList());
      outcome.complete(new ProposeOutcome.Applied(new LogPosition(1, 1)));
    }
  }

  private final List<Proposed> proposed = new ArrayList<>();
  private final ResponseBatch responseBatch = new ResponseBatch();
  private long nanos;

  @Test
  void submit_insideResponseBatch_proposesOneEntry() {
    GroupCommit commit = commit(LIMITS);

    responseBatch.run(() -> submit(commit, 3));

    assertThat(sizes()).containsExactly(3);
  }

  @Test
  void submit_idle_proposesUpToTwoEntries() {
    GroupCommit commit = commit(LIMITS);

    submit(commit, 3);

    assertThat(sizes()).containsExactly(1, 1);
  }

  @Test
  void submit_entriesInFlight_batchesQueuedCommandsInOrder() {
    GroupCommit commit = commit(LIMITS);
    List<CompletableFuture<ApplyResult>> results = submit(commit, 6);

    proposed.get(1).apply();

    assertThat(sizes()).containsExactly(1, 1, 4);
    assertThat(proposed.get(2).batch().commands())
        .containsExactly(command(2), command(3), command(4), command(5));
    assertThat(results.stream().map(CompletableFuture::isDone))
        .containsExactly(false, true, false, false, false, false);
  }

  @Test
  void queue_countsQueuedCommandsAndEntriesInFlight() {
    GroupCommit commit = commit(LIMITS);
    assertThat(commit.queue()).isEqualTo(new ReplicaStatus.Queue(0, 0, 0));

    submit(commit, 5);
    assertThat(commit.queue())
        .isEqualTo(new ReplicaStatus.Queue(3, 3L * COMMAND_BYTES, /* entriesInFlight= */ 2));

    proposed.get(0).apply();
    proposed.get(1).apply();
    assertThat(commit.queue()).isEqualTo(new ReplicaStatus.Queue(0, 0, 1));
  }

  @Test
  void propose_manyCommands_respectsCommandLimit() {
    GroupCommit commit = commit(LIMITS);
    submit(commit, 9);

    proposed.get(0).apply();
    proposed.get(1).apply();
    proposed.get(2).apply();

    assertThat(sizes()).containsExactly(1, 1, 4, 3);
  }

  @Test
  void submit_largerEntryInFlight_waitsUntilNextIsAsLarge() {
    GroupCommit commit = commit(LIMITS);
    responseBatch.run(() -> submit(commit, 3));

    submit(commit, 2);
    assertThat(sizes()).containsExactly(3);
    submit(commit, 1);

    assertThat(sizes()).containsExactly(3, 3);
  }

  @Test
  void submit_largerEntryInFlight_waitsNoLongerThanItsOutcome() {
    GroupCommit commit = commit(LIMITS);
    responseBatch.run(() -> submit(commit, 3));
    submit(commit, 1);

    proposed.get(0).outcome().complete(new ProposeOutcome.Unknown("lost leadership"));

    assertThat(sizes()).containsExactly(3, 1);
  }

  @Test
  void submit_fewCommandsFillEntry_doNotWait() {
    GroupCommit commit = commit(new GroupCommit.Limits(2, 10, 1 << 20, 4, 1_000));
    responseBatch.run(() -> submit(commit, 3));

    var _ = commit.submit(Entries.write(Entries.putBytes(1, 600)));
    var unusedToo = commit.submit(Entries.write(Entries.putBytes(2, 600)));

    assertThat(sizes()).containsExactly(3, 1);
  }

  @Test
  void propose_manyCommands_respectsByteLimit() {
    GroupCommit commit = commit(new GroupCommit.Limits(1, 10, 1 << 20, 100, 2 * COMMAND_BYTES));
    submit(commit, 4);

    proposed.get(0).apply();
    proposed.get(1).apply();

    assertThat(sizes()).containsExactly(1, 2, 1);
  }

  @Test
  void submit_commandAboveByteLimit_isRefusedNamingLimit() {
    GroupCommit commit = commit(new GroupCommit.Limits(1, 10, 1 << 20, 100, COMMAND_BYTES - 1));

    CompletableFuture<ApplyResult> result = commit.submit(command(0));

    assertThat(refusal(result).code()).isEqualTo(RefusalCode.TOO_LARGE);
    assertThat(refusal(result).message()).contains(String.valueOf(COMMAND_BYTES - 1));
    assertThat(proposed).isEmpty();
  }

  /** Encodes the largest write into a log entry that the log accepts. */
  @Test
  void submit_largestWrite_fitsLogEntry() throws FormatException {
    GroupCommit commit = commit(GroupCommit.Limits.DEFAULT);
    int limit = WriteLimits.DEFAULT.writeBytesMax();

    CompletableFuture<ApplyResult> largest = commit.submit(ofBytes(limit));
    CompletableFuture<ApplyResult> tooLarge = commit.submit(ofBytes(limit + 1));

    assertThat(largest).isNotDone();
    byte[] entry = proposed.get(0).batch().entry();
    assertThat(entry.length).isLessThanOrEqualTo(GroupConfig.DEFAULT.entryBytesMax());
    assertThat(LogEntryCodec.decode(ByteBuffer.wrap(entry)).commands())
        .containsExactly(ofBytes(limit));
    assertThat(refusal(tooLarge).code()).isEqualTo(RefusalCode.TOO_LARGE);
    assertThat(proposed).hasSize(1);
  }

  /** A write of two rows whose encoded command has the given size. */
  private static RowCommand.Write ofBytes(int bytes) {
    int firstBytes = 1_000_000;
    int headers = ofDocuments(firstBytes, firstBytes).encode().length() - 2 * firstBytes;
    return ofDocuments(firstBytes, bytes - headers - firstBytes);
  }

  private static RowCommand.Write ofDocuments(int first, int second) {
    return Entries.write(Entries.putBytes(1, first), Entries.putBytes(2, second));
  }

  @Test
  void propose_deadlineExpiredInQueue_isRefused() {
    GroupCommit commit = commit(new GroupCommit.Limits(1, 10, 1 << 20, 2, 1 << 20));
    CompletableFuture<ApplyResult> first = commit.submit(command(1), until(100));
    CompletableFuture<ApplyResult> expired = commit.submit(command(2), until(10));
    CompletableFuture<ApplyResult> inTime = commit.submit(command(3), until(100));
    CompletableFuture<ApplyResult> withoutDeadline = commit.submit(command(4));
    nanos = 10;
    assertThat(expired).isNotDone();

    proposed.get(0).apply();

    assertThat(refusal(expired).code()).isEqualTo(RefusalCode.DEADLINE_PASSED);
    assertThat(refusal(expired).kind()).isEqualTo(RefusalKind.LATER);
    assertThat(proposed.get(1).batch().commands()).containsExactly(command(3), command(4));
    assertThat(first).isDone();
    assertThat(List.of(inTime, withoutDeadline)).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void propose_onlyExpiredCommands_proposesNothing() {
    GroupCommit commit = commit(new GroupCommit.Limits(1, 2, 1 << 20, 2, 1 << 20));
    CompletableFuture<ApplyResult> expired = commit.submit(command(1), until(0));

    assertThat(refusal(expired).code()).isEqualTo(RefusalCode.DEADLINE_PASSED);
    assertThat(proposed).isEmpty();
    assertThat(submit(commit, 3)).noneMatch(CompletableFuture::isDone);
    assertThat(sizes()).containsExactly(1);
  }

  private TimeLimit until(long endNanos) {
    return new TimeLimit(() -> nanos, endNanos);
  }

  @Test
  void submit_queueFullByCount_isRefused() {
    GroupCommit commit = commit(LIMITS);
    List<CompletableFuture<ApplyResult>> accepted = submit(commit, 2 + 10);

    CompletableFuture<ApplyResult> refused = commit.submit(command(99));

    assertThat(refusal(refused).code()).isEqualTo(RefusalCode.OVERLOADED);
    assertThat(refusal(refused).retryAfter()).isPositive();
    assertThat(accepted).noneMatch(CompletableFuture::isDone);

    proposed.get(0).apply();
    assertThat(commit.submit(command(100))).isNotDone();
  }

  @Test
  void submit_queueFullByBytes_isRefusedUntilSpaceIsFree() {
    GroupCommit commit =
        commit(new GroupCommit.Limits(1, 1_000, 3L * COMMAND_BYTES, 2, 2 * COMMAND_BYTES));
    submit(commit, 1 + 3);

    assertThat(refusal(commit.submit(command(99))).code()).isEqualTo(RefusalCode.OVERLOADED);

    proposed.get(0).apply(); // Two of the three queued commands are proposed.
    assertThat(submit(commit, 2)).noneMatch(CompletableFuture::isDone);
    assertThat(refusal(commit.submit(command(99))).code()).isEqualTo(RefusalCode.OVERLOADED);
  }

  @Test
  void apply_completesEachCommandWithItsResult() {
    GroupCommit commit = commit(LIMITS);
    List<CompletableFuture<ApplyResult>> results = submit(commit, 5);

    proposed.get(0).apply();
    proposed.get(2).apply();

    assertThat(results.get(3)).isCompletedWithValue(resultOf(command(3)));
    assertThat(results.get(4)).isCompletedWithValue(resultOf(command(4)));
  }

  @ParameterizedTest
  @EnumSource
  void propose_entryRefused_refusesItsCommands(ProposeOutcome.Reason reason) {
    GroupCommit commit = commit(LIMITS);
    List<CompletableFuture<ApplyResult>> results = submit(commit, 4);
    proposed.get(0).apply();

    proposed.get(2).outcome().complete(new ProposeOutcome.Refused(reason, Optional.empty()));

    Map<ProposeOutcome.Reason, RefusalCode> codes = new EnumMap<>(ProposeOutcome.Reason.class);
    codes.put(ProposeOutcome.Reason.NOT_LEADER, RefusalCode.NO_LEADER);
    codes.put(ProposeOutcome.Reason.OVERLOADED, RefusalCode.OVERLOADED);
    codes.put(ProposeOutcome.Reason.TOO_LARGE, RefusalCode.TOO_LARGE);
    codes.put(ProposeOutcome.Reason.CLOSED, RefusalCode.NOT_READY);
    assertThat(results.subList(2, 4))
        .allSatisfy(result -> {
          assertThat(refusal(result).code()).isEqualTo(codes.get(reason));
          assertThat(refusal(result).kind()).isNotEqualTo(RefusalKind.UNKNOWN);
        });
    assertThat(results.get(1)).isNotDone();
  }

  @Test
  void propose_outcomeUnknownOrException_isOutcomeUnknown() {
    GroupCommit commit = commit(LIMITS);
    List<CompletableFuture<ApplyResult>> results = submit(commit, 2);

    proposed.get(0).outcome().complete(new ProposeOutcome.Unknown("the leader changed"));
    proposed.get(1).outcome().completeExceptionally(new IllegalStateException("a defect"));

    assertThat(results)
        .extracting(result -> refusal(result).code())
        .containsExactly(RefusalCode.OUTCOME_UNKNOWN, RefusalCode.OUTCOME_UNKNOWN);
  }

  @Test
  void propose_outcomeUnknownAfterApply_keepsResult() {
    GroupCommit commit = commit(LIMITS);
    CompletableFuture<ApplyResult> result = commit.submit(command(1));
    proposed.get(0).batch().complete(List.of(resultOf(command(1))));

    proposed.get(0).outcome().complete(new ProposeOutcome.Unknown("closed"));

    assertThat(result).isCompletedWithValue(resultOf(command(1)));
  }

  @Test
  void propose_anyOutcome_allowsNextEntry() {
    List<ProposeOutcome> outcomes =
        List.of(
            new ProposeOutcome.Applied(new LogPosition(1, 1)),
            new ProposeOutcome.Refused(ProposeOutcome.Reason.OVERLOADED, Optional.empty()),
            new ProposeOutcome.Unknown("lost"));
    GroupCommit commit = commit(new GroupCommit.Limits(1, 100, 1 << 20, 1, 1 << 20));
    submit(commit, 5);

    for (int i = 0; i < outcomes.size(); i++) {
      proposed.get(i).outcome().complete(outcomes.get(i));
      assertThat(proposed).hasSize(i + 2);
    }
    proposed.get(3).outcome().completeExceptionally(new IllegalStateException("a defect"));
    assertThat(proposed).hasSize(5);
  }

  @Test
  void results_completeWithoutLock() {
    GroupCommit commit = commit(new GroupCommit.Limits(1, 1, 1 << 20, 1, 1 << 20));
    List<Boolean> lockHeld = new ArrayList<>();
    for (int i = 0; i < 3; i++) { // The third is refused immediately, because the queue holds one.
      CompletableFuture<Void> _ =
          commit.submit(command(i)).thenRun(() -> lockHeld.add(Thread.holdsLock(commit)));
    }

    proposed
        .get(0)
        .outcome()
        .complete(new ProposeOutcome.Refused(ProposeOutcome.Reason.CLOSED, Optional.empty()));
    proposed.get(1).outcome().complete(new ProposeOutcome.Unknown("lost"));

    assertThat(lockHeld).containsExactly(false, false, false);
  }

  @Test
  void propose_isCalledWithoutLock() {
    List<Boolean> lockHeld = new ArrayList<>();
    List<GroupCommit> self = new ArrayList<>();
    GroupCommit commit =
        new GroupCommit(
            LIMITS,
            batch -> {
              lockHeld.add(Thread.holdsLock(self.get(0)));
              return new CompletableFuture<>();
            },
            Optional::empty,
            new ResponseBatch());
    self.add(commit);

    commit.proposeClose();
    commit.submitAndForget(command(1));

    assertThat(lockHeld).containsExactly(false, false);
  }

  @Test
  void proposeClose_idle_proposesEmptyEntry() {
    GroupCommit commit = commit(LIMITS);

    commit.proposeClose();

    assertThat(sizes()).containsExactly(0);
  }

  @Test
  void proposeClose_writeInFlight_proposesNothing() {
    GroupCommit commit = commit(LIMITS);
    submit(commit, 1);

    commit.proposeClose();
    assertThat(sizes()).containsExactly(1);

    proposed.get(0).apply();
    commit.proposeClose();
    commit.proposeClose();
    assertThat(sizes()).containsExactly(1, 0);
  }

  /** Otherwise a region that receives all the time would never tell its peers its own time. */
  @Test
  void proposeClose_busyWithUnannouncedEntries_takesNextTurn() {
    GroupCommit commit = commit(LIMITS);
    for (int i = 0; i < 4; i++) {
      commit.submitAndForget(new OutboxCommand.PeerAcked(Entries.LOCAL, i));
    }

    commit.proposeClose();
    assertThat(sizes()).containsExactly(1, 1);

    proposed.get(0).apply();
    proposed.get(1).apply();
    assertThat(sizes()).containsExactly(1, 1, 0, 2);
  }

  @Test
  void proposeClose_countsAsEntryInFlight() {
    GroupCommit commit = commit(LIMITS);
    commit.proposeClose();

    submit(commit, 3);
    assertThat(sizes()).containsExactly(0, 1);

    proposed.get(0).apply();
    assertThat(sizes()).containsExactly(0, 1, 2);
  }

  private GroupCommit commit(GroupCommit.Limits limits) {
    return new GroupCommit(
        limits,
        batch -> {
          proposed.add(new Proposed(batch, new CompletableFuture<>()));
          return proposed.get(proposed.size() - 1).outcome();
        },
        Optional::empty,
        responseBatch);
  }

  private static List<CompletableFuture<ApplyResult>> submit(GroupCommit commit, int n) {
    return IntStream.range(0, n).mapToObj(i -> commit.submit(command(i))).toList();
  }

  private List<Integer> sizes() {
    return proposed.stream().map(entry -> entry.batch().commands().size()).toList();
  }

  private static Command command(int i) {
    return Entries.write(Entries.put(i + 1, i)); // Key 0 would be shorter than the others.
  }

  private static ApplyResult resultOf(Command command) {
    long first = Arrays.hashCode(command.encode().shared()) & 0xFFFF;
    return new ApplyResult.Written(Entries.version(first, Entries.LOCAL));
  }

  private static Refusal refusal(CompletableFuture<ApplyResult> result) {
    assertThat(result).isCompleted();
    return ((ApplyResult.Refused) result.join()).refusal();
  }
}
