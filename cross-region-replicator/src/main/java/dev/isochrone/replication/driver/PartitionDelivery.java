package dev.isochrone.replication.driver;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.Advance;
import dev.isochrone.replication.Inbox;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Delivers the changes from other regions to the partitions of this region. Thread-safe; never
 * blocks.
 *
 * <p>A batch comes from one partition of another region, the <b>origin partition</b>. It is split
 * into <b>parts</b>, one for each local partition that has rows in it. The other partitions must
 * still learn that the batch has passed, and an <b>advance</b> moves their cursors in bulk.
 */
@FunctionalInterface
public interface PartitionDelivery {
  /**
   * Delivers the part, if there is one, and returns what the partition has then applied of the
   * origin partition. The future completes within a few seconds and never exceptionally: if the
   * partition is unreachable or has no leader, the outcome is a refusal. A refused part may still
   * be applied later.
   */
  CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> part);

  /**
   * Delivers advances of one origin, and returns for each what these partitions have then applied
   * together. The future completes like that of {@link #deliver}. This implementation makes a call
   * for each advance and partition, which is all that the release 0.3.0 understands.
   */
  default CompletableFuture<List<Outcome<Inbox.Applied>>> advance(
      List<Integer> partitions, List<Advance> advances) {
    AdvanceAnswers answers = new AdvanceAnswers(advances.size());
    for (int i = 0; i < advances.size(); i++) {
      Advance advance = advances.get(i);
      for (int partition : partitions) {
        if (advance.isFor(partition)) {
          answers.expect(i, deliver(partition, advance.sender(), advance.partFor(partition)));
        }
      }
    }
    return answers.whenComplete();
  }
}
