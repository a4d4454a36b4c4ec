package dev.isochrone.sql.type;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An array of one dimension. It keeps the list, which the caller must not change afterwards.
 *
 * @param lowerBound the subscript of the first element
 */
public record SqlArray(List<@Nullable Object> elements, int lowerBound) {
  public static final SqlArray EMPTY = of(List.of());

  public SqlArray {
    lowerBound = elements.isEmpty() ? 1 : lowerBound;
  }

  /** An array whose subscripts start at 1. */
  public static SqlArray of(List<? extends @Nullable Object> elements) {
    return new SqlArray(Collections.<@Nullable Object>unmodifiableList(elements), 1);
  }

  public int size() {
    return elements.size();
  }
}
