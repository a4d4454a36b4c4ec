package dev.isochrone.zone.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.Entries;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

/**
 * Runs group commit on a log that accepts, refuses and loses entries. Every write gets one result,
 * a proposed write is never refused as if it had not been proposed, and the refusals of one round
 * leave in one message.
 */
class GroupCommitRefusalsTest {
  private static final int QUEUED_MAX = 6;
  private static final long NEVER = Long.MAX_VALUE;
  private static final ProposeOutcome APPLIED = new ProposeOutcome.Applied(new LogPosition(1, 1));
  private static final ProposeOutcome LOST = new ProposeOutcome.Unknown("lost");

  /** A proposed entry and the numbers of its writes. */
  private record Proposed(
      ProposalBatch batch, List<Integer> writes, CompletableFuture<ProposeOutcome> outcome) {}

  private final ResponseBatch responseBatch = new ResponseBatch();
  private final GroupCommit commit =
      new GroupCommit(
          new GroupCommit.Limits(2, QUEUED_MAX, 1 << 20, 4, 1 << 20),
          this::propose,
          Optional::empty,
          responseBatch);
  private long nanos;
  private boolean refusing;

  private final List<Proposed> inFlight = new ArrayList<>();
  private final List<Integer> proposed = new ArrayList<>();

  /** The deadline of each write, by its number. */
  private final List<Long> deadlines = new ArrayList<>();

  /** The outcome of each proposed write; empty if it was applied. */
  private final Map<Integer, Optional<RefusalCode>> expected = new HashMap<>();

  private final Map<Integer, Optional<RefusalCode>> received = new HashMap<>();
  private final Runnable sendMessage = this::countMessage;
  private int messages;

  @Test
  void expiredCommands_areRefusedInOneMessage() {
    submit(2, NEVER);
    submit(4, 10);
    nanos = 10;

    settle(0, LOST);

    assertThat(received).containsOnlyKeys(0, 2, 3, 4, 5);
    assertThat(messages).isEqualTo(2); // One for the lost write and one for the expired ones.
  }

  @Test
  void commandsOfRefusedEntry_areRefusedInOneMessage() {
    submit(6, NEVER);
    settle(0, LOST);
    messages = 0;

    settle(1, refused());

    assertThat(received).containsOnlyKeys(0, 2, 3, 4, 5);
    assertThat(messages).isEqualTo(1);
  }

  /** A former leader refuses one entry after another, all in one round. */
  @Test
  void consecutiveRefusedEntries_areRefusedInOneMessage() {
    submit(2 + QUEUED_MAX, NEVER);
    refusing = true;

    settle(0, LOST);

    assertThat(received).hasSize(1 + QUEUED_MAX);
    assertThat(messages).isEqualTo(2);
  }

  @ForSeeds
  void randomOutcomes_everyWriteGetsItsResultOnce(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    for (int step = 0; step < 200; step++) {
      messages = 0;
      switch (random.nextInt(7)) {
        case 0, 1 -> {
          int writes = random.nextInt(1, QUEUED_MAX);
          long end = random.nextBoolean() ? NEVER : nanos + random.nextInt(4);
          responseBatch.run(() -> submit(writes, end));
        }
        case 2 -> nanos += random.nextInt(4);
        case 3 -> refusing = random.nextInt(4) == 0;
        case 4 -> commit.proposeClose();
        default -> settleAny(random);
      }
      // One for the step itself and one for the round of proposals.
      assertThat(messages).isLessThanOrEqualTo(2);
      int inTheLog = proposed.size() - expected.size();
      assertThat(deadlines.size() - received.size() - inTheLog).isBetween(0, QUEUED_MAX);
    }
    while (!inFlight.isEmpty()) {
      settleAny(random);
    }

    assertThat(received).hasSameSizeAs(deadlines);
    assertThat(proposed).doesNotHaveDuplicates().isSorted();
    received.forEach((write, code) -> {
      if (proposed.contains(write)) {
        assertThat(code).isEqualTo(expected.get(write));
      } else {
        assertThat(code.orElseThrow()).isIn(RefusalCode.DEADLINE_PASSED, RefusalCode.OVERLOADED);
      }
    });
  }

  private void submit(int writes, long end) {
    for (int i = 0; i < writes; i++) {
      int number = deadlines.size();
      deadlines.add(end);
      CompletableFuture<Void> _ =
          commit
              .submit(command(number), new TimeLimit(() -> nanos, end))
              .thenAccept(result -> receive(number, result));
    }
  }

  /** Receives a result like a client's stream. */
  private void receive(int write, ApplyResult result) {
    Optional<RefusalCode> code =
        result instanceof ApplyResult.Refused refused
            ? Optional.of(refused.refusal().code())
            : Optional.empty();
    assertThat(received.put(write, code)).isNull();
    boolean late = code.equals(Optional.of(RefusalCode.DEADLINE_PASSED));
    assertThat(late && deadlines.get(write) > nanos).isFalse();
    responseBatch.defer(sendMessage);
  }

  private void countMessage() {
    messages++;
  }

  private CompletableFuture<ProposeOutcome> propose(ProposalBatch batch) {
    List<Integer> writes = batch.commands().stream().map(GroupCommitRefusalsTest::number).toList();
    proposed.addAll(writes);
    Proposed entry = new Proposed(batch, writes, new CompletableFuture<>());
    if (refusing) {
      settle(entry, refused());
    } else {
      inFlight.add(entry);
    }
    return entry.outcome();
  }

  private void settleAny(RandomGenerator random) {
    if (!inFlight.isEmpty()) {
      List<ProposeOutcome> outcomes = List.of(APPLIED, LOST, refused());
      settle(random.nextInt(inFlight.size()), outcomes.get(random.nextInt(outcomes.size())));
    }
  }

  private void settle(int index, ProposeOutcome outcome) {
    settle(inFlight.remove(index), outcome);
  }

  /** Like the log: completes applied commands in one response batch, then reports the outcome. */
  private void settle(Proposed entry, ProposeOutcome outcome) {
    Optional<RefusalCode> expectedCode = Optional.empty();
    if (outcome instanceof ProposeOutcome.Applied) {
      List<ApplyResult> results =
          Collections.nCopies(entry.writes().size(), ApplyResult.Acknowledged.NOTED);
      responseBatch.run(() -> entry.batch().complete(results));
    } else {
      expectedCode =
          Optional.of(outcome.equals(LOST) ? RefusalCode.OUTCOME_UNKNOWN : RefusalCode.NO_LEADER);
    }
    for (int write : entry.writes()) {
      expected.put(write, expectedCode);
    }
    entry.outcome().complete(outcome);
  }

  private static ProposeOutcome refused() {
    return new ProposeOutcome.Refused(ProposeOutcome.Reason.NOT_LEADER, Optional.empty());
  }

  private static Command command(int number) {
    return new OutboxCommand.PeerAcked(Entries.LOCAL, number);
  }

  private static int number(Command command) {
    return (int) ((OutboxCommand.PeerAcked) command).sequence();
  }
}
