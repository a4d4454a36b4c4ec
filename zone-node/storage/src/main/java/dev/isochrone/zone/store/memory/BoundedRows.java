package dev.isochrone.zone.store.memory;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The first rows of a range, for one step of background work. The step ends after a number of rows,
 * or earlier if they are large. It has at least one row. Not thread-safe.
 */
public final class BoundedRows implements Iterator<KeyedRow> {
  /** Reading so much takes a few milliseconds. */
  private static final long BYTES_MAX = 1L << 20;

  private final Iterator<KeyedRow> rows;
  private int rowsLeft;
  private long bytesLeft = BYTES_MAX;
  private @Nullable StoredKey last;

  public BoundedRows(Iterator<KeyedRow> rows, int rowsMax) {
    this.rows = rows;
    this.rowsLeft = rowsMax;
  }

  @Override
  public boolean hasNext() {
    return rowsLeft > 0 && bytesLeft > 0 && rows.hasNext();
  }

  @Override
  public KeyedRow next() {
    KeyedRow row = rows.next();
    rowsLeft--;
    bytesLeft -= row.row().record().length();
    last = row.key();
    return row;
  }

  /** The last key that was returned, if the range has rows after it. */
  public Optional<StoredKey> resumeAfter() {
    return Optional.ofNullable(last).filter(_ -> rows.hasNext());
  }
}
