package dev.isochrone.model.table;

import java.time.Duration;
import java.util.Optional;

/**
 * When the rows of a table expire: some time after their last write, or after the time in a column.
 *
 * @param length whole seconds
 * @param column a key column or field of type timestamp; rows that lack it never expire. Empty: the
 *     length counts from the last write
 */
public record Ttl(Duration length, Optional<String> column) {
  public static final Duration LENGTH_MAX = Duration.ofDays(36_500);

  /** Rows never expire. */
  public static final Ttl NONE = after(Duration.ZERO);

  public Ttl {
    if (length.isNegative() || length.toNanosPart() != 0 || length.compareTo(LENGTH_MAX) > 0) {
      throw new IllegalArgumentException(
          "the ttl must be whole seconds, and at most " + LENGTH_MAX.toDays() + "d");
    }
    column.ifPresent(ColumnName::check);
  }

  /** Rows expire this long after their last write. */
  public static Ttl after(Duration length) {
    return new Ttl(length, Optional.empty());
  }

  /** Rows expire at the time in this column. */
  public static Ttl at(String column) {
    return new Ttl(Duration.ZERO, Optional.of(column));
  }

  public boolean isNone() {
    return equals(NONE);
  }
}
