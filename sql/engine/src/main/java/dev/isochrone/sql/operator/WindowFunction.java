package dev.isochrone.sql.operator;

import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions that exist only over windows. */
public enum WindowFunction {
  ROW_NUMBER,
  RANK,
  DENSE_RANK,
  PERCENT_RANK,
  CUME_DIST,
  NTILE,
  LAG,
  LEAD,
  FIRST_VALUE,
  LAST_VALUE,
  NTH_VALUE;

  public static Optional<WindowFunction> named(String name) {
    return Stream.of(values())
        .filter(function -> function.name().toLowerCase(Locale.ROOT).equals(name))
        .findAny();
  }

  /**
   * Computes the function's value for one row.
   *
   * @param rows the rows of one {@code PARTITION BY} group, in the window's order. Rows that are
   *     equal in that order are peers, and {@code rows.group} numbers these sets of peers from 0
   * @param row the position among them, from 0
   */
  @Nullable Object evaluate(WindowPartition rows, int row) {
    return switch (this) {
      case ROW_NUMBER -> row + 1L;
      case RANK -> rows.firstPeer(row) + 1L;
      case DENSE_RANK -> rows.group(row) + 1L;
      case PERCENT_RANK -> rows.firstPeer(row) / Math.max(1.0, rows.size() - 1);
      case CUME_DIST -> rows.afterPeers(row) / (double) rows.size();
      case NTILE ->
          rows.argument(0, 0) instanceof Long tiles ? tile(row, rows.size(), tiles) : null;
      case LAG, LEAD -> neighbour(rows, row);
      case FIRST_VALUE -> nth(rows, row, 1);
      case LAST_VALUE -> last(rows, rows.frame(row));
      case NTH_VALUE -> rows.argument(row, 1) instanceof Long n ? nth(rows, row, n) : null;
    };
  }

  /**
   * Divides the rows into this many tiles, and returns the row's tile, from 1. A tile has {@code
   * small} rows, but the first {@code large} tiles get one row more.
   */
  private static Long tile(int row, int size, long tiles) {
    if (tiles < 1) {
      throw SqlState.INVALID_ARGUMENT_FOR_NTILE.error(
          "argument of ntile must be greater than zero");
    }
    long small = size / tiles;
    long large = size % tiles;
    return 1 + (row < large * (small + 1) ? row / (small + 1) : (row - large) / small);
  }

  /**
   * Computes {@code lag} or {@code lead}. The binder always supplies all three arguments: the
   * value, the distance, and the default for a row outside the partition.
   */
  private @Nullable Object neighbour(WindowPartition rows, int row) {
    if (!(rows.argument(row, 1) instanceof Long distance)) {
      return null;
    }
    long other = this == LAG ? row - distance : row + distance;
    return other >= 0 && other < rows.size()
        ? rows.argument((int) other, 0)
        : rows.argument(row, 2);
  }

  private static @Nullable Object nth(WindowPartition rows, int row, long n) {
    if (n < 1) {
      throw SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE.error(
          "argument of nth_value must be greater than zero");
    }
    long skipped = n - 1;
    for (WindowPartition.Span span : rows.frame(row)) {
      if (span.start() + skipped < span.end()) {
        return rows.argument(span.start() + (int) skipped, 0);
      }
      skipped -= span.end() - span.start();
    }
    return null;
  }

  private static @Nullable Object last(WindowPartition rows, List<WindowPartition.Span> frame) {
    return frame.isEmpty() ? null : rows.argument(frame.get(frame.size() - 1).end() - 1, 0);
  }
}
