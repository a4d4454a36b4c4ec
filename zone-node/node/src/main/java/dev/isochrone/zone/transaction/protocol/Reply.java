package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a {@link Call}, which is a request to the leader of a partition, or to the
 * coordinator of a transaction.
 */
public sealed interface Reply {
  /**
   * The versions that rows had at a time. A get also returns tombstones.
   *
   * @param at the time as of which the leader has read
   * @param since the rows were the same from this time until {@code at}
   * @param confirmed the partitions for which {@code at} is late enough that a snapshot at this
   *     time has all their acknowledged writes; none unless the leader was asked to confirm that
   * @param cutAfter the last key that was read, if the answer had no room for all
   */
  record Rows(
      HlcTimestamp at,
      HlcTimestamp since,
      Confirmed confirmed,
      List<KeyedRow> rows,
      Optional<StoredKey> cutAfter)
      implements Reply {
    /** The part of a scan's range that this page covers. */
    public StoredKeyRange covered(StoredKeyRange all, ScanDirection direction) {
      return cutAfter
          .map(last ->
              direction == ScanDirection.ASCENDING
                  ? all.below(all.after(last).from())
                  : all.atOrAbove(all.positionOf(last)))
          .orElse(all);
    }
  }

  /**
   * The outputs of a <b>fragment</b>, a part of a query's plan that runs at the partitions. Its
   * input is a list of <b>pieces</b>, each a range of rows in one partition, and one call may read
   * only the first part of them. The times are as in {@link Rows}.
   *
   * @param covered the part that was read, if the call needs digests, by which a commit later
   *     checks that the rows have not changed
   * @param rest the part that is still unread
   */
  record Computed(
      HlcTimestamp at,
      HlcTimestamp since,
      Confirmed confirmed,
      long rowsRead,
      List<Covered> covered,
      List<Piece> rest,
      List<Bytes> outputs)
      implements Reply {}

  /** A range that begins at a slot, with the digest of its keys and versions. */
  record Covered(Slot first, StoredKeyRange keys, Digest digest) {}

  /** The call took effect at this time. */
  record Done(HlcTimestamp at) implements Reply {}

  /**
   * Answers a commit over regions, in which the <b>deputy</b>, a participant in another region,
   * also records that the transaction has committed. All participants in the deputy's region have
   * written their rows, the last one at this time.
   */
  record Decided(HlcTimestamp at) implements Reply {}

  /**
   * The newest versions of rows that a transaction has asked to lock, also of the skipped ones. The
   * time of the rows is not before the commit of any former holder.
   *
   * @param skipped the rows that were not locked, because others hold them and the call did not
   *     wait
   * @param keyChangedAt no update has moved a row away from one of these keys after this time
   */
  record Locked(Rows rows, List<StoredKey> skipped, HlcTimestamp keyChangedAt) implements Reply {}

  /** One row lock of a transaction. */
  record Holding(TransactionId owner, StoredKey key, RowLockMode mode) {}

  /**
   * A page of the row locks that a node's transactions hold, ordered by owner and key. A new leader
   * collects them, because row locks are only in memory. Only a full page may be followed by more.
   */
  record Holdings(List<Holding> locks) implements Reply {}

  /** The transaction goes on, and may be waiting for the locks of others. */
  record Waiting(List<TransactionId> holders) implements Reply {}

  /** The result of a whole query that the node has run. Only SQL can read the bytes. */
  record Output(Bytes bytes) implements Reply {}

  /** Values that were drawn for a sequence of SQL. */
  record Drawn(ValuePool.Drawn drawn) implements Reply {}

  /** The transaction has no effect. */
  record Aborted() implements Reply {}

  /** The transaction has ended, and the server can't say how. */
  record Unknown() implements Reply {}
}
