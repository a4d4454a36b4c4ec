package dev.isochrone.consensus.ratis;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Divides a purge of the log into steps of about one segment. Ratis deletes segments on the thread
 * that writes the log, and a file system can need 3 ms for each. So deleting the 32 segments
 * between two checkpoints at once would stop all writes for 100 ms.
 *
 * <p>The class counts the bytes of the entries that were applied since the start. It does not know
 * the sizes of earlier entries, so the first step covers all of them. Thread-safe.
 */
final class PurgeSteps {
  static final long STEP_BYTES = 8L << 20;

  /** The indexes at which steps end, ascending. */
  private final Queue<Long> ends = new ArrayDeque<>();

  private long bytesAfterLastEnd;

  synchronized void onApplied(long index, int bytes) {
    bytesAfterLastEnd += bytes;
    if (bytesAfterLastEnd >= STEP_BYTES) {
      ends.add(index);
      bytesAfterLastEnd = 0;
    }
  }

  /**
   * Takes the next step towards an index. Returns its end, which is that index for the last step.
   */
  synchronized long next(long target) {
    return !ends.isEmpty() && ends.element() <= target ? ends.remove() : target;
  }
}
