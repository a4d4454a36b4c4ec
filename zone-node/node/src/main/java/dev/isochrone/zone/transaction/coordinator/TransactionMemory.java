package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.SharedMemory;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;

/**
 * The memory budgets of the transactions that a node coordinates: one for open transactions, and
 * one for running commits. Thread-safe; never blocks.
 */
final class TransactionMemory {
  static final Refusal USED_UP =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "the transaction is too large for the memory that other transactions leave at this node",
          Duration.ofMillis(100));

  /**
   * Transactions below this size always have room. A large transaction of SQL depends on such small
   * ones, for example to advance its sequences.
   */
  private static final int BLOCK_BYTES = 8 << 10;

  /** A payload is in the plan, in the log's entry, and in the state of a participant. */
  private static final int COMMITTED_COPIES = 3;

  private final SharedMemory open;

  /** Apart from the open ones, so that a commit never waits for an idle transaction. */
  private final SharedMemory committing;

  TransactionMemory(long bytesMax) {
    this.open = new SharedMemory(bytesMax, BLOCK_BYTES);
    this.committing = new SharedMemory(bytesMax, BLOCK_BYTES);
  }

  SharedMemory.Share newShare() {
    return open.newShare();
  }

  /**
   * Runs one attempt to commit, or refuses it for now if the budget of commits lacks room. An
   * attempt holds all payloads on the heap, including those that the write buffer has spilled to
   * its file. So it reserves memory for them, and for each row that it writes or has read, until it
   * ends.
   */
  <T> Step<T> committing(Reads reads, WriteBuffer writes, Step.Start<T> attempt) {
    long rows = Math.max(writes.size(), reads.rows().size() + reads.needed().size());
    SharedMemory.Share share = committing.newShare();
    return share.tryResize(rows * HeapSizes.COMMITTED_ROW + COMMITTED_COPIES * writes.bytes())
        ? Step.OK.then(any -> writes.payloads().reading(attempt)).always(share::close)
        : Step.refused(USED_UP);
  }
}
