package dev.isochrone.sql.write;

import dev.isochrone.sql.schema.RowCodec;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An insert, update or deletion of a row. Both versions end with their keys. */
// No caller compares or hashes changes.
@SuppressWarnings("ArrayRecordComponent")
record RowEdit(@Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after) {
  /** Whether the row appears, disappears, or differs at one of these positions. */
  boolean affects(List<Integer> positions) {
    if (before == null || after == null) {
      return true;
    }
    for (int position : positions) {
      if (!Objects.equals(before[position], after[position])) {
        return true;
      }
    }
    return false;
  }

  boolean affectsKey() {
    return before == null || after == null || !RowCodec.keyOf(before).equals(RowCodec.keyOf(after));
  }
}
