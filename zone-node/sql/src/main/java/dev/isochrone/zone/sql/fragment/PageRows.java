package dev.isochrone.zone.sql.fragment;

import static java.util.Objects.requireNonNull;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.subject.SealedPayload;
import dev.isochrone.sql.fragment.Fragment;
import dev.isochrone.sql.fragment.Partition;
import dev.isochrone.sql.schema.RowBytes;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.scan.RowCursor;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.participant.SnapshotReads;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Piece;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.RowDigests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a fragment, a part of a query's plan, with the rows of one page, from a snapshot of a
 * replica's store. Not thread-safe.
 *
 * <p>It reads the call's <b>pieces</b>, which are ranges of keys, in batches until the page's time
 * is over. The fragment may stop within a batch. So a batch counts as read only when the next one
 * begins, or when {@code reply} knows where the page has ended. The reply has the remaining pieces,
 * and digests of the keys that were read if the transaction validates them.
 */
final class PageRows implements Partition {
  /** The clock is read after so many rows. */
  private static final int CLOCK_INTERVAL = 16;

  /** A batch ends with the row that reaches this size. */
  private static final int BATCH_BYTES = 256 << 10;

  /** Carries a refusal through the fragment. */
  static final class Stopped extends RuntimeException {
    private final transient Refusal refusal;

    Stopped(Refusal refusal) {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
      this.refusal = refusal;
    }

    Refusal refusal() {
      return refusal;
    }
  }

  /** What a page reads from. */
  record Source(
      RowCursor.Source stored,
      SnapshotReads.View view,
      RowCursor.Filter atHome,
      RowSealer sealer) {}

  private final Source source;
  private final Call.Compute call;
  private final TimeLimit end;
  private final Supplier<Optional<Refusal>> checkWanted;
  private final Deque<Piece> rest;
  private final List<Reply.Covered> covered = new ArrayList<>();

  /** Reads the first piece of the rest, once it is begun. */
  private @Nullable RowCursor cursor;

  private List<RowBytes> batch = List.of();

  /**
   * The versions of the present batch, also those without a document. They don't count as read yet,
   * because the page may end among them.
   */
  private final List<KeyedRow> unsettled = new ArrayList<>();

  private final Map<Integer, ColocatedRows> colocated = new HashMap<>();

  private Digest digest = Digest.ZERO;

  /** The latest time of the versions and deletions that the page depends on. */
  private HlcTimestamp since;

  /** Whether the page has made its first step, which it does even if its time is over. */
  private boolean hasBegun;

  private long examined;
  private long rowsRead;
  private long checks;

  /**
   * Prepares a page.
   *
   * @param end after this time it returns no further rows, though it always makes a first step
   */
  PageRows(
      Source source, Call.Compute call, TimeLimit end, Supplier<Optional<Refusal>> checkWanted) {
    this.source = source;
    this.call = call;
    this.end = end;
    this.checkWanted = checkWanted;
    this.rest = new ArrayDeque<>(call.pieces());
    this.since = source.view().floor();
  }

  /**
   * Returns the next batch; it is empty at the end of the pieces, or once the page's time is over.
   * The loop goes on past keys without a row and past finished pieces. It always makes the page's
   * first step, so that a page which begins too late still advances.
   */
  @Override
  public List<RowBytes> next(int rowsMax) {
    batch = new ArrayList<>(rowsMax);
    while (batch.isEmpty() && !rest.isEmpty() && !(hasBegun && end.isExpired())) {
      hasBegun = true;
      settle();
      if (cursor == null) {
        cursor = new RowCursor(source.stored(), rest.element().keys(), source.atHome());
      }
      if (cursor.hasKey()) {
        fill(cursor, rowsMax);
      } else {
        cover(rest.element().keys());
      }
    }
    return batch;
  }

  /**
   * Reads the next keys into the batch. A version without a document, such as the row of an erased
   * subject, goes only into {@code unsettled}, because the digest must include it.
   */
  private void fill(RowCursor from, int keysMax) {
    for (int keys = 0, bytes = 0; keys < keysMax && bytes < BATCH_BYTES && from.hasKey(); keys++) {
      KeyedRow version = take(from);
      if (version != null) {
        unsettled.add(version);
        bytes += version.row().to() - version.row().from();
        RowBytes row = open(version);
        if (row != null) {
          batch.add(row);
        }
      }
    }
  }

  @Override
  public boolean isLate() {
    return ++examined % CLOCK_INTERVAL == 0 && end.isExpired();
  }

  /** Counts the versions of the batch as read. */
  private void settle() {
    for (KeyedRow version : unsettled) {
      count(version);
      if (call.needsDigests()) {
        digest = digest.plus(RowDigests.of(version.key(), version.row()));
      }
    }
    unsettled.clear();
  }

  private void count(KeyedRow version) {
    rowsRead++;
    since = since.max(version.row().time());
  }

  /**
   * Ends the first piece, of which these keys were read. The page also depends on the deletions
   * that the cursor has passed without returning them, so their time counts for {@code since}.
   */
  private void cover(StoredKeyRange keys) {
    Piece piece = rest.remove();
    if (call.needsDigests()) {
      covered.add(new Reply.Covered(new Slot(piece.slots().first()), keys, digest));
    }
    since = since.max(requireNonNull(cursor).passed().latest());
    digest = Digest.ZERO;
    cursor = null;
  }

  /**
   * Looks up the rows of a <b>colocated</b> table, for a join within the partition. Such rows are
   * in the same slot as the scanned row. They count for {@code since} and {@code rowsRead}, but
   * enter no digest.
   */
  @Override
  public Iterator<RowBytes> find(RowBytes scanned, int tableId, Key prefix) {
    Slot slot = new StoredKey(scanned.key()).slot().orElseThrow();
    return colocated
        .computeIfAbsent(
            tableId,
            any ->
                new ColocatedRows(
                    source.stored(), this::takeColocated, time -> since = since.max(time)))
        .find(StoredKeyRange.ofPrefix(tableId, slot, KeyTuple.encode(prefix)));
  }

  private @Nullable RowBytes takeColocated(RowCursor from) {
    checkCancelled();
    KeyedRow version = take(from);
    if (version == null) {
      return null;
    }
    count(version);
    return open(version);
  }

  /** Null if the row has another home, or does not exist at the moment of the page. */
  private static @Nullable KeyedRow take(RowCursor from) {
    try {
      KeyedRow version = from.row();
      from.advance();
      return version;
    } catch (RefusedException e) {
      throw new Stopped(e.refusal());
    }
  }

  /**
   * Verifies a version, and returns its document, which is decrypted if it is <b>sealed</b> with
   * the key of a subject. Null for a tombstone, and for the row of an erased subject.
   */
  private @Nullable RowBytes open(KeyedRow version) {
    StoredKey key = version.key();
    StoredRow row = version.row();
    try {
      // The fast path reads an ordinary, unsealed document in its place, without a copy.
      // findPayload gives -1 for all other records, also for tombstones and damaged ones.
      int payload = RecordCodec.findPayload(key, row.array(), row.from(), row.to());
      if (payload >= 0
          && !SealedPayload.isSealed(row.array(), payload)
          && !source.sealer().isErased(key)) {
        return new RowBytes(key.bytes(), key.tupleOffset(), row.array(), payload, row.to());
      }
      return source
          .sealer()
          .open(key, RecordCodec.decode(key, row.record()))
          .map(document ->
              new RowBytes(key.bytes(), key.tupleOffset(), document.shared(), 0, document.length()))
          .orElse(null);
    } catch (FormatException e) {
      throw new Stopped(Scan.corrupt());
    } catch (RefusedException e) {
      throw new Stopped(e.refusal());
    }
  }

  @Override
  public void checkCancelled() {
    if (++checks % (CLOCK_INTERVAL * CLOCK_INTERVAL) == 0) {
      checkWanted
          .get()
          .ifPresent(refusal -> {
            throw new Stopped(refusal);
          });
    }
  }

  /**
   * Ends the page at the last row that the fragment has used, and puts the unread keys back. The
   * page says how many rows of the last batch the fragment has not reached ({@code unread}), and
   * how many join results of its last row it has returned if it stopped among them ({@code
   * unfinished}).
   */
  Reply.Computed reply(Fragment.Page page) {
    if (cursor != null) {
      boolean endsInBatch = page.unread() > 0 || page.unfinished() > 0;
      // The key of the last row that the fragment has used. If it has used the whole batch, that is
      // the last key that the cursor has passed, with or without a row.
      StoredKey cut =
          endsInBatch
              ? new StoredKey(batch.get(batch.size() - 1 - page.unread()).key())
              : cursor.last().orElseThrow();
      unsettled.removeIf(version -> version.key().compareTo(cut) > 0);
      settle();
      Piece piece = rest.element();
      boolean hasMore = endsInBatch || cursor.hasKey();
      // Covers the keys up to and including that key. The rest of the piece begins after the key.
      // If the row is unfinished, the rest begins with it again, and names how many results to
      // skip.
      cover(hasMore ? piece.keys().below(piece.keys().after(cut).from()) : piece.keys());
      if (hasMore) {
        rest.addFirst(piece.after(cut, page.unfinished()));
      }
    }
    SnapshotReads.View view = source.view();
    return new Reply.Computed(
        view.at(),
        since,
        view.confirmed(),
        rowsRead,
        covered,
        List.copyOf(rest),
        List.of(page.output()));
  }
}
