package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.Optional;

/**
 * Whether a peer's position belongs to the history of an outbox. The sender checks this when a link
 * opens.
 *
 * <p>Suppose that a peer has applied the changes up to sequence 100, and the sender then starts
 * from older disks that end at 90. The sender gives the sequences 91 to 100 to new changes, which
 * the peer would mistake for those that it has. The times reveal this: the new change 100 was
 * closed later than the peer's frontier.
 */
public enum HistoryCheck {
  /** The peer has applied a prefix of this outbox, and the outbox still has the rest. */
  SHARED,
  /** The peer has applied changes that this outbox does not have. */
  SENDER_LOST_CHANGES,
  /** The peer once had changes that it lacks now, and the outbox no longer has them. */
  PEER_LOST_CHANGES;

  /**
   * Compares a peer's position and frontier with the outbox. In a shared history, the frontier of a
   * peer is at or above the closed timestamp of the last log entry that it has completely. Changes
   * that replaced lost ones have later timestamps.
   *
   * @param applied the last sequence that the peer has applied
   * @param frontier the peer's frontier for this outbox; {@link HlcTimestamp#MIN} if a peer of the
   *     first release does not name it: only the ends of the outbox are compared then
   * @param batchBytesMax the maximum size of the batches by which the peer received the changes
   */
  public static HistoryCheck compare(
      Outbox outbox, long applied, HlcTimestamp frontier, int batchBytesMax) {
    if (applied > outbox.announced().sequence()) {
      return SENDER_LOST_CHANGES;
    }
    if (outbox.read(applied, 1).from() > applied) {
      return PEER_LOST_CHANGES;
    }
    if (frontier.equals(HlcTimestamp.MIN)) {
      return SHARED;
    }
    // Go back from the peer's position to the end of the last log entry that it has completely, and
    // compare that entry's closed timestamp with the peer's frontier.
    long entryEnd = applied;
    while (entryEnd > 0) {
      OutboxSlice last = outbox.read(entryEnd - 1, 1);
      if (last.from() != entryEnd - 1 || last.to() != entryEnd) {
        break; // Trimmed, so a peer has acknowledged this position.
      }
      if (!last.endsInsideEntry()) {
        if (last.closed().isAfter(frontier)) {
          return SENDER_LOST_CHANGES;
        }
        break;
      }
      entryEnd--;
    }
    if (entryEnd == applied) {
      return SHARED;
    }
    // The peer's position lies inside a log entry. A batch ends there only if the entry is too
    // large for one batch. If the entry fits, the peer has applied other changes than these.
    OutboxSlice batch = outbox.read(entryEnd, batchBytesMax);
    boolean trimmedMeanwhile = batch.from() > entryEnd;
    return batch.endsInsideEntry() || trimmedMeanwhile ? SHARED : SENDER_LOST_CHANGES;
  }

  /**
   * Compares a peer's <b>welcome</b> with the outbox. The welcome is the peer's answer when a link
   * opens, and says how far the peer has come. Returns the event for the sender: the welcome if the
   * link may stream, {@code Diverged} if the histories differ, or {@code Broken} if the link must
   * try again later.
   *
   * <p>After a broken stream, the peer's partitions can be at different cursors, and perhaps only
   * the greatest one lies in the part that the outbox has lost. So both the greatest and the least
   * cursor are compared.
   */
  public static SenderEvent.OnStream check(
      SenderEvent.Welcomed welcome, Outbox outbox, int batchBytesMax) {
    Inbox.Applied applied = welcome.applied();
    // False if the partition is not known to have closed the times that the peer names as its
    // frontiers. Either a new leader has not applied its whole log yet, or the partition runs on
    // older disks, which the call then records. The link tries again in both cases.
    if (!outbox.verifyFrontier(applied)) {
      return new SenderEvent.Broken(
          welcome.session(), "the peer has a time that this replica has not closed");
    }
    long greatest = applied.greatestCursor();
    if (compare(outbox, greatest, applied.greatestFrontier(), batchBytesMax)
        == SENDER_LOST_CHANGES) {
      return new SenderEvent.Diverged(welcome.session(), greatest, SENDER_LOST_CHANGES);
    }
    HistoryCheck result = compare(outbox, applied.cursor(), applied.frontier(), batchBytesMax);
    // The outbox never had the changes of rows that came by a split or merge, so a matching
    // position does not prove that the peer has them.
    if (result == SHARED && outbox.mayLackInheritedRows(applied)) {
      return new SenderEvent.Diverged(welcome.session(), applied.cursor(), PEER_LOST_CHANGES);
    }
    // In doubt, the partition may lack changes that another peer has: it has lost changes, or is
    // still checking whether it has started from older disks. If this link opened, this peer's
    // frontier would pass those changes although it has never got them.
    if (result == SHARED && outbox.isInDoubt()) {
      return new SenderEvent.Broken(
          welcome.session(), "the partition has just started, and waits for its other links");
    }
    // The welcome gets the outbox's latest watermark. Read it after the comparison, so that it
    // reflects a copy of all rows that has begun meanwhile.
    return result == SHARED
        ? new SenderEvent.Welcomed(
            welcome.session(), applied, welcome.credits(), Optional.of(outbox.announced()))
        : new SenderEvent.Diverged(welcome.session(), applied.cursor(), result);
  }
}
