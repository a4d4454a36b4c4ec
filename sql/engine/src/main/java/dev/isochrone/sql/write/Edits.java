package dev.isochrone.sql.write;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import org.jspecify.annotations.Nullable;

/** Takes the updates or deletions of a statement. */
public interface Edits {
  /**
   * Fires the BEFORE triggers, and then updates a row, or deletes it. Returns false if they skip
   * it.
   */
  @CanIgnoreReturnValue
  boolean offer(@Nullable Object[] lockedRow, @Nullable Object @Nullable [] newRow);

  /** Writes the rows so far, if the triggers of the next one must see them. */
  void endRow();

  void finish();
}
