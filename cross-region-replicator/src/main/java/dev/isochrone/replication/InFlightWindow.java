package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The batches of a link's stream that were sent and are not acknowledged yet. The peer allows a
 * certain number of such batches, its <i>credits</i>, and there are never more. A <i>sequence</i>
 * is the position of a change in the outbox. Each batch begins at the sequence where the previous
 * one ended, and also carries the sender's closed timestamp.
 */
final class InFlightWindow {
  /** A sent batch. It is full if the outbox had further changes when it was sent. */
  private record Batch(long from, long to, HlcTimestamp closed, boolean isFull) {
    boolean carriesOnlyTime() {
      return from == to;
    }

    /**
     * Whether an acknowledgement includes this batch. The sequence alone can't tell, because a
     * batch may carry only a time, and then ends at the same sequence as the batch before it. The
     * peer's frontier is the latest closed timestamp that it has applied. So an acknowledgement
     * whose frontier is below this batch's closed timestamp was sent before this batch was applied.
     */
    boolean isCoveredBy(long sequence, HlcTimestamp frontier) {
      return to <= sequence && closed.compareTo(frontier) <= 0;
    }
  }

  /** 16 batches of 1 MiB fill a link with a round trip of 200 ms at 80 MiB/s, and fit in memory. */
  static final int FULL_BATCHES_MAX = 16;

  /** So many batches may be in flight before the sender pauses between batches. */
  private static final int UNPACED_BATCHES = 4;

  private static final long PAUSE_STEP_NANOS = 2_000_000;

  private final Deque<Batch> unacknowledged = new ArrayDeque<>();
  private int credits;
  private long sent;
  private HlcTimestamp closedSent = HlcTimestamp.MIN;

  /** Starts a new stream to a peer that has applied everything up to {@code applied}. */
  void open(long applied, int newCredits) {
    credits = newCredits;
    rewindTo(applied);
  }

  /** Treats everything sent after the sequence as lost, including all closed timestamps. */
  void rewindTo(long sequence) {
    unacknowledged.clear();
    sent = sequence;
    closedSent = HlcTimestamp.MIN;
  }

  /**
   * Whether no further batch may be sent: all credits are taken, or too many full batches are in
   * flight. The test of the size only saves counting the full batches of a short queue.
   */
  boolean isFull() {
    return unacknowledged.size() >= credits
        || (unacknowledged.size() >= FULL_BATCHES_MAX
            && unacknowledged.stream().filter(Batch::isFull).count() >= FULL_BATCHES_MAX);
  }

  /**
   * How long the next batch should collect changes; the fuller the window, the longer. Without
   * pauses, small batches take all credits at once, and later changes wait for most of a round
   * trip.
   */
  long pauseNanos() {
    return Math.max(0, unacknowledged.size() + 1 - UNPACED_BATCHES) * PAUSE_STEP_NANOS;
  }

  boolean isEmpty() {
    return unacknowledged.isEmpty();
  }

  /** The last sequence that was sent. */
  long sent() {
    return sent;
  }

  /**
   * Whether to send a batch that carries only this closed timestamp. It must be newer than the last
   * one sent, and batches without changes must have less than a quarter of the credits. Several of
   * them may be in flight, because otherwise a frontier would advance only once per round trip.
   */
  boolean shouldSendTime(HlcTimestamp closed) {
    return closed.isAfter(closedSent)
        && 4 * unacknowledged.stream().filter(Batch::carriesOnlyTime).count() < credits;
  }

  /** Records that a batch was sent, with the changes after {@code sent()} up to {@code to}. */
  void sent(long to, HlcTimestamp closed, boolean isFull) {
    unacknowledged.addLast(new Batch(sent, to, closed, isFull));
    sent = to;
    closedSent = closedSent.max(closed);
  }

  /** Handles an acknowledgement. Returns whether it covers a batch that was in flight. */
  boolean acknowledge(long sequence, HlcTimestamp frontier) {
    boolean arrived = false;
    while (!unacknowledged.isEmpty() && unacknowledged.getFirst().isCoveredBy(sequence, frontier)) {
      unacknowledged.removeFirst();
      arrived = true;
    }
    return arrived;
  }
}
