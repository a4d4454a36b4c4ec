package dev.isochrone.zone.partition.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches commands into log entries. While two entries are in flight, commands wait in a queue; the
 * next entry takes as many as its limits allow. An idle leader proposes immediately, without a
 * linger timer. An entry costs the nodes as much as dozens of commands, so batching determines the
 * write throughput.
 *
 * <p>While one entry is in flight, the second one waits until the queue has as many commands as the
 * first, or enough to fill an entry. Otherwise a few early commands would use up the second entry,
 * and the many behind them would have to wait.
 *
 * <p>Thread-safe. Callers' futures are never completed while the lock is held. Results that are
 * available together are sent in one {@link ResponseBatch}.
 */
final class GroupCommit {
  /**
   * Limits of the queue and of entries.
   *
   * @param inFlightMax entries that are proposed and have no outcome yet
   * @param queuedMax commands in the queue
   * @param queuedBytesMax no command is accepted while the queue has this size or more, so a single
   *     command can exceed it
   * @param entryCommandsMax commands in an entry
   * @param entryBytesMax bytes of all commands in an entry, and therefore of one command
   */
  record Limits(
      int inFlightMax,
      int queuedMax,
      long queuedBytesMax,
      int entryCommandsMax,
      int entryBytesMax) {
    /**
     * Two entries in flight: with one, throughput was 5 percent lower in measurements; more than
     * two gained nothing.
     */
    static final Limits DEFAULT =
        new Limits(
            2, 16_384, 64L << 20, Command.PER_ENTRY_MAX, WriteLimits.DEFAULT.writeBytesMax());

    Limits {
      if (inFlightMax < 1
          || queuedMax < 1
          || entryCommandsMax < 1
          || entryBytesMax < 1
          || queuedBytesMax < entryBytesMax) {
        throw new IllegalArgumentException(
            ("invalid limits: %s entries in flight with %s commands and %s bytes each;"
                    + " %s commands and %s bytes queued")
                .formatted(
                    inFlightMax, entryCommandsMax, entryBytesMax, queuedMax, queuedBytesMax));
      }
    }
  }

  private static final Duration RETRY_AFTER = Duration.ofMillis(50);

  /** A shared batch below this size is small; see {@code submitShared}. */
  private static final int SMALL_BYTES = 2 << 10;

  private final Limits limits;
  private final Function<ProposalBatch, CompletableFuture<ProposeOutcome>> propose;

  /** Supplies the command that each new entry must begin with, if there is one. */
  private final Supplier<Optional<Command>> first;

  @GuardedBy("this") private final Queue<ProposalBatch.Pending> queue = new ArrayDeque<>();

  @GuardedBy("this") private long queuedBytes;

  @GuardedBy("this") private int inFlight;

  /**
   * Of those in flight, the entries that are {@linkplain ProposalBatch#isAnnounced announced}:
   * other regions will receive their closed timestamps.
   */
  @GuardedBy("this") private int announcedInFlight;

  /** The number of commands in the last entry. A second entry in flight waits for as many. */
  @GuardedBy("this") private int lastEntryCommands;

  @GuardedBy("this") private boolean closeRequested;

  /** The calls of {@code pump} that no round has handled yet; 0 while no thread is pumping. */
  private final AtomicInteger pumpRequests = new AtomicInteger();

  private final ResponseBatch responseBatch;
  private final Runnable pump = this::pump;

  /**
   * Creates the queue in front of a log.
   *
   * @param first a small command that each new entry must begin with, if there is one
   * @param responseBatch writes that arrive within one batch are proposed at its end, so that the
   *     writes of one request message form one entry; refusals are sent in one batch too
   */
  GroupCommit(
      Limits limits,
      Function<ProposalBatch, CompletableFuture<ProposeOutcome>> propose,
      Supplier<Optional<Command>> first,
      ResponseBatch responseBatch) {
    this.limits = limits;
    this.propose = propose;
    this.first = first;
    this.responseBatch = responseBatch;
  }

  /** Queues a command and ignores its result. For commands that are repeated if they get lost. */
  void submitAndForget(Command command) {
    var _ = submit(command);
  }

  /** Queues a command without a deadline. */
  CompletableFuture<ApplyResult> submit(Command command) {
    return submit(command, null);
  }

  /**
   * Queues a command. The future completes on the apply thread; if the command was never appended,
   * on any thread.
   *
   * @param deadline if it expires while the command is queued, the command is refused and never
   *     proposed
   */
  CompletableFuture<ApplyResult> submit(Command command, @Nullable TimeLimit deadline) {
    ProposalBatch.Pending pending = pending(command, deadline);
    if (pending.bytes().length() > limits.entryBytesMax()) {
      return CompletableFuture.completedFuture(tooLarge(pending.bytes().length()));
    }
    synchronized (this) {
      if (queue.size() >= limits.queuedMax() || queuedBytes >= limits.queuedBytesMax()) {
        return CompletableFuture.completedFuture(
            refused(RefusalCode.OVERLOADED, "the partition's queue is full"));
      }
      queue.add(pending);
      queuedBytes += pending.bytes().length();
    }
    responseBatch.defer(pump);
    return pending.reply();
  }

  /**
   * Proposes a {@linkplain ProposalBatch#shared shared} batch directly, bypassing the queue.
   * Several partitions of one log propose the same such batch, so that the log stores it once. Its
   * command is queued instead if the next entry must begin with another command, or if the batch is
   * small and an entry is in flight, because it would otherwise delay the next entry.
   */
  CompletableFuture<ApplyResult> submitShared(ProposalBatch batch, Group<ProposalBatch> group) {
    if (first.get().isPresent()
        || (batch.entry().length < SMALL_BYTES && queue().entriesInFlight() > 0)) {
      return submit(batch.commands().get(0));
    }
    return group
        .propose(batch)
        .thenApply(outcome ->
            outcome instanceof ProposeOutcome.Applied
                ? ApplyResult.Acknowledged.NOTED
                : toFailure(outcome));
  }

  /**
   * The current queue length. Takes the lock for three reads, so it suits callers that poll every
   * few seconds.
   */
  synchronized ReplicaStatus.Queue queue() {
    return new ReplicaStatus.Queue(queue.size(), queuedBytes, inFlight);
  }

  /**
   * Proposes an entry without commands, to close a timestamp. It precedes all queued commands. Does
   * nothing if an entry is in flight whose closed timestamp peers will receive.
   */
  void proposeClose() {
    synchronized (this) {
      closeRequested = announcedInFlight == 0;
    }
    pump();
  }

  /**
   * Proposes queued commands until the limit of entries in flight is reached. One thread at a time
   * does this, so entries are proposed in the order in which they were built. Other callers,
   * including a proposal that completes immediately, only increase the counter, and the active
   * thread runs another round.
   */
  private void pump() {
    if (pumpRequests.getAndIncrement() != 0) {
      return;
    }
    int handled = 1;
    while (handled != 0) {
      responseBatch.run(this::proposeQueued);
      handled = pumpRequests.addAndGet(-handled);
    }
  }

  /** Runs inside one response batch, so that all refusals leave together. */
  private void proposeQueued() {
    List<ProposalBatch.Pending> expired = new ArrayList<>();
    for (ProposalBatch next = nextBatch(expired); next != null; next = nextBatch(expired)) {
      send(next);
    }
    expired.forEach(GroupCommit::refuseExpired);
  }

  /**
   * Builds the next entry from the queue; null if nothing can be proposed now.
   *
   * @param expired receives the commands whose deadline has expired
   */
  private synchronized @Nullable ProposalBatch nextBatch(List<ProposalBatch.Pending> expired) {
    if (inFlight >= limits.inFlightMax()) {
      return null;
    }
    List<ProposalBatch.Pending> commands = new ArrayList<>();
    first.get().ifPresent(command -> commands.add(pending(command, null)));
    int leading = commands.size();
    if (closeRequested) {
      closeRequested = false;
      return countInFlight(new ProposalBatch(commands));
    }
    // A second entry waits until the queue has as many commands as the last entry, or enough bytes
    // to fill an entry.
    if (inFlight > 0 && queue.size() < lastEntryCommands && queuedBytes < limits.entryBytesMax()) {
      return null;
    }
    int bytesLeft = limits.entryBytesMax();
    while (!queue.isEmpty() && commands.size() < limits.entryCommandsMax()) {
      ProposalBatch.Pending next = queue.element();
      int bytes = next.bytes().length();
      if (next.isExpired()) {
        expired.add(next);
      } else if (bytes <= bytesLeft) {
        commands.add(next);
        bytesLeft -= bytes;
      } else {
        break;
      }
      queue.remove();
      queuedBytes -= bytes;
    }
    // The command from `first` alone is not worth an entry.
    return commands.size() == leading ? null : countInFlight(new ProposalBatch(commands));
  }

  private static ProposalBatch.Pending pending(Command command, @Nullable TimeLimit deadline) {
    return new ProposalBatch.Pending(
        command, command.encode(), deadline, new CompletableFuture<>());
  }

  private synchronized ProposalBatch countInFlight(ProposalBatch batch) {
    inFlight++;
    lastEntryCommands = batch.commands().size();
    announcedInFlight += batch.isAnnounced() ? 1 : 0;
    return batch;
  }

  private static void refuseExpired(ProposalBatch.Pending expired) {
    expired
        .reply()
        .complete(
            refused(
                RefusalCode.DEADLINE_PASSED,
                "the deadline expired while the request was queued; nothing was written"));
  }

  private ApplyResult tooLarge(int bytes) {
    return new ApplyResult.Refused(
        Refusal.of(
            RefusalCode.TOO_LARGE,
            "the encoded write has " + bytes + " bytes; the limit is " + limits.entryBytesMax()));
  }

  private void send(ProposalBatch batch) {
    CompletableFuture<ProposeOutcome> _ =
        propose
            .apply(batch)
            .whenComplete((outcome, failure) -> {
              synchronized (this) {
                inFlight--;
                if (outcome instanceof ProposeOutcome.Refused) {
                  // The log will probably refuse the queued commands too, so don't hold them
                  // back.
                  lastEntryCommands = 0;
                }
                announcedInFlight -= batch.isAnnounced() ? 1 : 0;
              }
              // Applied commands already have their results. The others must not wait forever.
              responseBatch.run(() -> batch.completeRemaining(() -> toFailure(outcome)));
              pump();
            });
  }

  private static ApplyResult toFailure(@Nullable ProposeOutcome outcome) {
    return outcome instanceof ProposeOutcome.Refused refused
        ? toResult(refused)
        : refused(RefusalCode.OUTCOME_UNKNOWN, "leadership was lost while the write was in flight");
  }

  private static ApplyResult toResult(ProposeOutcome.Refused refused) {
    return switch (refused.reason()) {
      case NOT_LEADER -> refused(RefusalCode.NO_LEADER, "the leader changed; nothing was proposed");
      case OVERLOADED -> refused(RefusalCode.OVERLOADED, "the log's queue is full");
      case TOO_LARGE -> refused(RefusalCode.TOO_LARGE, "the entry exceeds the log's size limit");
      case CLOSED -> refused(RefusalCode.NOT_READY, "the server is stopping");
    };
  }

  private static ApplyResult refused(RefusalCode code, String message) {
    return new ApplyResult.Refused(Refusal.later(code, message, RETRY_AFTER));
  }
}
