package dev.isochrone.zone.sql.fragment;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.sql.fragment.Fragment;
import dev.isochrone.sql.fragment.Partition;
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
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of one page of a fragment, from a snapshot of a leader's store. Not thread-safe. */
final class PageRows implements Partition {
  /** The clock is read after so many rows. */
  private static final int CLOCK_INTERVAL = 16;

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

  private Digest digest = Digest.ZERO;
  private HlcTimestamp since;
  private long examined;
  private long rowsRead;
  private long checks;

  /** After the end, it returns no further rows. */
  PageRows(
      Source source, Call.Compute call, TimeLimit end, Supplier<Optional<Refusal>> checkWanted) {
    this.source = source;
    this.call = call;
    this.end = end;
    this.checkWanted = checkWanted;
    this.rest = new ArrayDeque<>(call.pieces());
    this.since = source.view().floor();
  }

  @Override
  public @Nullable Row next() {
    Row row = null;
    while (row == null
        && !rest.isEmpty()
        && !(++examined % CLOCK_INTERVAL == 0 && end.isExpired())) {
      if (cursor == null) {
        cursor = new RowCursor(source.stored(), rest.element().keys(), source.atHome());
      }
      if (cursor.hasKey()) {
        row = take(cursor, call.needsDigests());
      } else {
        cover(rest.element().keys());
      }
    }
    return row;
  }

  /** Ends the first piece, of which these keys were read. */
  private void cover(StoredKeyRange keys) {
    Piece piece = rest.remove();
    if (call.needsDigests()) {
      covered.add(new Reply.Covered(new Slot(piece.slots().first()), keys, digest));
    }
    since = since.max(requireNonNull(cursor).passed().latest());
    digest = Digest.ZERO;
    cursor = null;
  }

  @Override
  public Iterator<Row> find(int tableId, Key prefix) {
    Slot slot = requireNonNull(cursor).last().flatMap(StoredKey::slot).orElseThrow();
    StoredKeyRange keys = StoredKeyRange.ofPrefix(tableId, slot, KeyTuple.encode(prefix));
    RowCursor found = new RowCursor(source.stored(), keys, key -> true);
    return new AbstractIterator<>() {
      @Override
      protected @Nullable Row computeNext() {
        Row row = null;
        while (row == null && found.hasKey()) {
          checkCancelled();
          row = take(found, /* isDigested= */ false);
        }
        since = since.max(found.passed().latest());
        return row == null ? endOfData() : row;
      }
    };
  }

  /** Null if the row has another home, or does not exist at the moment of the page. */
  private @Nullable Row take(RowCursor from, boolean isDigested) {
    try {
      KeyedRow found = from.row();
      from.advance();
      if (found == null) {
        return null;
      }
      StoredKey key = found.key();
      StoredRow row = found.row();
      rowsRead++;
      since = since.max(row.time());
      digest = isDigested ? digest.plus(RowDigests.of(key, row)) : digest;
      Optional<Bytes> document = source.sealer().open(key, RecordCodec.decode(key, row.record()));
      return document.isEmpty() ? null : new Row(key.tuple(), document.get());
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
          .ifPresent(
              refusal -> {
                throw new Stopped(refusal);
              });
    }
  }

  /** Ends the page. */
  Reply.Computed reply(Fragment.Page page) {
    if (cursor != null) {
      StoredKey cut = cursor.last().orElseThrow();
      Piece piece = rest.element();
      boolean hasMore = page.unfinished() > 0 || cursor.hasKey();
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
