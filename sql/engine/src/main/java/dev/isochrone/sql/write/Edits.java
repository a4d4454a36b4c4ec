package dev.isochrone.sql.write;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import org.jspecify.annotations.Nullable;

/**
 * Collects the rows that a statement updates or deletes, so that they can be written in batches.
 * For each row that it has locked, the caller calls {@code offer} and then {@code endRow}. After
 * the last row, it calls {@code finish}.
 */
public interface Edits {
  /**
   * Fires the BEFORE triggers, and then takes the update or deletion of a row. Returns false if a
   * trigger skips the row.
   *
   * @param newRow null for a deletion
   */
  @CanIgnoreReturnValue
  boolean offer(@Nullable Object[] lockedRow, @Nullable Object @Nullable [] newRow);

  /**
   * Writes the rows so far if the triggers of the next row must see them, and otherwise does
   * nothing.
   */
  void endRow();

  /** Writes the rows that are not written yet. */
  void finish();
}
