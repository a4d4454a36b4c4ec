package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Delivers the batches of one stream to all partitions of a region, as a pure state machine.
 *
 * <p>Each round, a batch or a progress query, goes to every partition. A partition works on one
 * round at a time and gets the next one after it has answered. It therefore receives the batches of
 * a stream in order, whatever path they take to its leader. A round is complete when all partitions
 * have answered; its result is the minimum of their answers, and the greatest cursor.
 *
 * <p>The first refusal, or the end of the stream, ends everything: all open rounds are refused, and
 * undelivered parts are dropped. The sender then opens a new stream. It does no harm that some
 * partitions have received a batch and others have not, because each compares it with the cursor in
 * its own log.
 *
 * <p>The number of open rounds is not limited here; the caller must limit it. Not thread-safe.
 */
public final class RegionReceiver {
  private static final Refusal STREAM_ENDED =
      Refusal.of(RefusalCode.NOT_READY, "the stream has ended");

  private record Queued(long round, Optional<ChangeBatch> part) {}

  /** The queued rounds of each partition that has slots; the first one has been delivered. */
  private final SortedMap<Integer, Queue<Queued>> queues = new TreeMap<>();

  /** An open round: how many answers are missing, and the combination of those received. */
  private record Round(int missing, Optional<Inbox.Applied> combined) {
    Round withAnswer(Inbox.Applied answer) {
      return new Round(
          missing - 1, Optional.of(combined.map(l -> combine(l, answer)).orElse(answer)));
    }

    private static Inbox.Applied combine(Inbox.Applied applied, Inbox.Applied other) {
      Inbox.Applied furthest = applied.greatestCursor() > other.greatestCursor() ? applied : other;
      HlcTimestamp greatestFrontier =
          applied.greatestCursor() == other.greatestCursor()
              ? applied.greatestFrontier().min(other.greatestFrontier())
              : furthest.greatestFrontier();
      return new Inbox.Applied(
          Math.min(applied.cursor(), other.cursor()),
          applied.frontier().min(other.frontier()),
          furthest.greatestCursor(),
          greatestFrontier,
          applied.hasRestarted() || other.hasRestarted(),
          applied.resolved().min(other.resolved()));
    }
  }

  private final Layout layout;
  private final SortedMap<Long, Round> openRounds = new TreeMap<>();
  private final List<RegionReceiverAction> actions = new ArrayList<>();
  private Optional<Refusal> ended = Optional.empty();

  /** Creates the receiver of a region with this layout. */
  public RegionReceiver(Layout layout) {
    this.layout = layout;
    for (PartitionEntry partition : layout.partitions()) {
      if (!partition.isMerging()) {
        queues.put(partition.id(), new ArrayDeque<>());
      }
    }
  }

  /** Handles an event and returns the resulting actions. */
  public List<RegionReceiverAction> on(RegionReceiverEvent event) {
    actions.clear();
    if (event instanceof RegionReceiverEvent.ProgressRequested progressRequested) {
      begin(progressRequested.round(), partition -> Optional.empty());
    } else if (event instanceof RegionReceiverEvent.BatchSubmitted submitted) {
      onBatch(submitted);
    } else if (event instanceof RegionReceiverEvent.PartitionAnswered answered) {
      onAnswer(answered);
    } else if (event instanceof RegionReceiverEvent.Ended) {
      end(STREAM_ENDED);
    } else {
      throw new AssertionError(event);
    }
    return List.copyOf(actions);
  }

  private void onBatch(RegionReceiverEvent.BatchSubmitted submitted) {
    if (submitted.batch().interval().elsewhere() != 0) {
      // Senders send whole batches. A part was split by another region's layout.
      end(
          Refusal.of(
              RefusalCode.INVALID_REQUEST, "the batch is only a part; send the whole batch"));
    }
    List<ChangeBatch> parts =
        ended.isPresent() ? List.of() : BatchSplitter.split(submitted.batch(), layout);
    begin(submitted.round(), partition -> Optional.of(parts.get(partition)));
  }

  private void begin(long round, IntFunction<Optional<ChangeBatch>> parts) {
    if (ended.isPresent()) {
      actions.add(new RegionReceiverAction.RoundCompleted(round, Outcome.refused(ended.get())));
      return;
    }
    if (openRounds.put(round, new Round(queues.size(), Optional.empty())) != null) {
      throw new IllegalStateException("round " + round + " was already started");
    }
    queues.forEach(
        (partition, queue) -> {
          queue.add(new Queued(round, parts.apply(partition)));
          if (queue.size() == 1) {
            deliver(partition, queue.element());
          }
        });
  }

  private void onAnswer(RegionReceiverEvent.PartitionAnswered answer) {
    if (ended.isPresent()) {
      return; // The delivery was under way when the stream ended.
    }
    Queue<Queued> queue = queues.get(answer.partition());
    if (queue == null || queue.isEmpty() || queue.element().round() != answer.round()) {
      throw new IllegalStateException("unexpected answer: " + answer);
    }
    if (answer.outcome() instanceof Outcome.Refused<Inbox.Applied> refused) {
      end(refused.refusal());
    } else if (answer.outcome() instanceof Outcome.Done<Inbox.Applied> done) {
      queue.remove();
      if (!queue.isEmpty()) { // First deliver: completing a round may end the stream.
        deliver(answer.partition(), queue.element());
      }
      recordAnswer(answer.round(), done.value());
    } else {
      throw new AssertionError(answer);
    }
  }

  private void recordAnswer(long number, Inbox.Applied answer) {
    Round before = openRounds.get(number);
    if (before == null) {
      throw new IllegalStateException("round " + number + " is already complete");
    }
    Round round = before.withAnswer(answer);
    if (round.missing() > 0) {
      openRounds.put(number, round);
    } else {
      openRounds.remove(number);
      actions.add(
          new RegionReceiverAction.RoundCompleted(
              number, Outcome.done(round.combined().orElseThrow())));
    }
  }

  private void deliver(int partition, Queued next) {
    actions.add(new RegionReceiverAction.Deliver(partition, next.round(), next.part()));
  }

  /** Refuses all open rounds. Later calls have no effect. */
  private void end(Refusal refusal) {
    if (ended.isPresent()) {
      return;
    }
    ended = Optional.of(refusal);
    for (long round : openRounds.keySet()) {
      actions.add(new RegionReceiverAction.RoundCompleted(round, Outcome.refused(refusal)));
    }
    openRounds.clear();
    queues.values().forEach(Queue::clear);
  }
}
