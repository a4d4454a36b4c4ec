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

/** The answer to a {@link Call}. */
public sealed interface Reply {
  /**
   * The versions that rows had at a time. A get also returns tombstones.
   *
   * @param at the time as of which the leader has read
   * @param since the rows were the same from this time until {@code at}
   * @param confirmed the partitions whose acknowledged writes {@code at} covers; none unless the
   * leader was asked to confirm that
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
   * The outputs of a fragment for the part of its pieces that it has read. The times are as in
   * {@link Rows}.
   *
   * @param covered the part that was read, if the call needs digests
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

  /** All participants in the deputy's region have written their rows, the last one at this time. */
  record Decided(HlcTimestamp at) implements Reply {}

  /**
   * The newest versions of rows that a transaction has asked to lock, also of the skipped ones. The
   * time of the rows is not before the commit of any former holder.
   *
   * @param keyChangedAt no update has moved a row away from one of these keys after this time
   */
  record Locked(Rows rows, List<StoredKey> skipped, HlcTimestamp keyChangedAt) implements Reply {}

  record Holding(TransactionId owner, StoredKey key, RowLockMode mode) {}

  /** The next locks by owner and key. Only a full answer may be followed by more. */
  record Holdings(List<Holding> locks) implements Reply {}

  /** The transaction goes on, and may be waiting for the locks of others. */
  record Waiting(List<TransactionId> holders) implements Reply {}

  record Output(Bytes bytes) implements Reply {}

  record Drawn(ValuePool.Drawn drawn) implements Reply {}

  /** The transaction has no effect. */
  record Aborted() implements Reply {}

  /** The transaction has ended, and the server can't say how. */
  record Unknown() implements Reply {}
}
