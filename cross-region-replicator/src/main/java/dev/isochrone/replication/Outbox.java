package dev.isochrone.replication;

import dev.isochrone.model.row.ChangeBatch;
import java.util.Optional;

/**
 * Changes of a partition that peer regions have not acknowledged yet, as the link to one peer sees
 * them. The changes are numbered with <b>sequences</b>. When a link opens, the peer reports what it
 * has applied ({@code Inbox.Applied}), and the link asks the checks below whether it may continue
 * from there. Thread-safe.
 */
public interface Outbox {
  /**
   * The last sequence, with the closed timestamp that holds once all changes up to it have arrived,
   * as apply has last published them. Cheap.
   */
  OutboxWatermark announced();

  /**
   * Reads changes after {@code from}: at least one if there is any, then as many as fit into {@code
   * bytesMax}, measured by {@code Change.bytesMax}. The slice ends at the end of a log entry if one
   * ends within it. If changes after {@code from} were already trimmed, the slice begins at the
   * first remaining change, so that the caller sees the gap.
   *
   * @param from exclusive
   */
  OutboxSlice read(long from, int bytesMax);

  /** Says why the peer may not get these changes yet; empty if it may. The link tries again. */
  default Optional<String> findWait(OutboxSlice slice) {
    return Optional.empty();
  }

  /**
   * Returns whether the partition is known to have closed the times that the peer names as its
   * frontiers. If it certainly has not, the peer has received something that the partition has
   * forgotten, and the partition records that it runs on older disks.
   */
  default boolean verifyFrontier(Inbox.Applied peer) {
    return true;
  }

  /**
   * Whether the partition may lack changes that another peer has, because it has lost changes, or
   * is still checking whether it has started from older disks. No link opens then, because the
   * peer's frontier would pass these changes.
   */
  default boolean isInDoubt() {
    return false;
  }

  /**
   * Whether the peer may lack rows that the partition got by a split or merge. The outbox never had
   * their changes, so no position can show that.
   */
  default boolean mayLackInheritedRows(Inbox.Applied peer) {
    return false;
  }

  /**
   * Whether the peer has all rows up to the sequence that it has acknowledged. False while it gets
   * a copy of all rows.
   */
  default boolean hasPeerAllRows() {
    return true;
  }

  /**
   * The description of the sender for the next batch: {@code atStart}, updated by the splits and
   * merges since. The result includes every split that happened before any closed timestamp that
   * was read before this call.
   */
  default ChangeBatch.Source current(ChangeBatch.Source atStart) {
    return atStart;
  }
}
