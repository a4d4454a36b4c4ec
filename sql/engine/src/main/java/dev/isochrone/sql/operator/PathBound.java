package dev.isochrone.sql.operator;

import com.google.common.collect.Lists;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.schema.Index;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * The lower or upper bound that one condition sets for the columns of an index that follow its
 * equalities.
 *
 * <p>A bound has one alternative for each branch of an {@code OR}. For example, {@code a > $1 OR (a
 * = $1 AND b > $2)} has the alternatives {@code a > $1} and {@code (a, b) > ($1, $2)}. The values
 * may be parameters, so only a run can tell which alternative reaches farthest.
 */
public record PathBound(List<Alternative> alternatives) {
  /** The operator {@code LIKE}. */
  public static final String LIKE = "~~";

  /**
   * A comparison of the columns with a row of values, such as {@code (a, b) > (1, 2)}. Without
   * values, it excludes only nulls.
   *
   * @param symbol the operator of the last value
   */
  public record Alternative(List<Scalar> values, String symbol) {
    /** Empty if no row meets it. */
    private Optional<Bound> evaluate(Side side, Execution run) {
      List<Object> row = new ArrayList<>();
      for (Object value : run.evaluate(values)) {
        if (value == null) {
          return Optional.empty();
        }
        row.add(value);
      }
      // The side's own symbol is its strict operator, so only that one excludes the values
      // themselves.
      if (!symbol.equals(LIKE)) {
        return Optional.of(new Bound(row, !symbol.equals(side.symbol)));
      }
      // LIKE 'abc%' becomes the range from 'abc' to below 'abd'. If no text lies above all matches,
      // as for LIKE '%', the upper bound has only the earlier values, and includes them.
      String start = fixedStart((String) row.remove(row.size() - 1));
      Optional<String> text = side == Side.LOWER ? Optional.of(start) : afterAllWith(start);
      text.ifPresent(row::add);
      return Optional.of(new Bound(row, side == Side.LOWER || text.isEmpty()));
    }
  }

  /** An end of a range. */
  public enum Side {
    LOWER(">", " from ", " above "),
    UPPER("<", " to ", " below ");

    private final String symbol;
    private final String inclusiveWord;
    private final String exclusiveWord;

    Side(String symbol, String inclusiveWord, String exclusiveWord) {
      this.symbol = symbol;
      this.inclusiveWord = inclusiveWord;
      this.exclusiveWord = exclusiveWord;
    }

    public boolean isBoundBy(String operator) {
      return operator.startsWith(symbol) || operator.equals(LIKE);
    }

    /**
     * Combines the bounds of several conditions: it takes the widest alternative of each condition,
     * and the tightest of those. Empty if a condition can have no row.
     */
    Optional<Bound> tightest(List<PathBound> bounds, List<Index.KeyPart> columns, Execution run) {
      Comparator<Bound> tightness = (left, right) -> compare(left, right, columns);
      Bound tightest = Lookup.NOT_NULL;
      for (PathBound bound : bounds) {
        Optional<Bound> widest =
            bound.alternatives.stream()
                .flatMap(each -> each.evaluate(this, run).stream())
                .min(tightness);
        if (widest.isEmpty()) {
          return widest;
        }
        tightest = Collections.max(List.of(tightest, widest.get()), tightness);
      }
      return Optional.of(tightest);
    }

    /** Positive if the left bound is tighter than the right one. */
    private int compare(Bound left, Bound right, List<Index.KeyPart> columns) {
      int shared = Math.min(left.values().size(), right.values().size());
      for (int i = 0; i < shared; i++) {
        int order = columns.get(i).type().compare(left.values().get(i), right.values().get(i));
        if (order != 0) {
          return this == LOWER ? order : -Integer.signum(order);
        }
      }
      return Integer.compare(excluded(left, shared), excluded(right, shared));
    }

    /**
     * Breaks the tie between two bounds whose first {@code length} values are equal. Of the rows
     * that have these values, a bound excludes none (0), some (1) or all (2).
     */
    private static int excluded(Bound bound, int length) {
      return bound.values().size() > length ? 1 : bound.isInclusive() ? 0 : 2;
    }
  }

  /** The text with which all matches of a pattern begin. */
  public static String fixedStart(String pattern) {
    StringBuilder start = new StringBuilder();
    int at = 0;
    while (at < pattern.length() && "%_".indexOf(pattern.charAt(at)) < 0) {
      if (pattern.charAt(at) != '\\' || ++at < pattern.length()) {
        start.append(pattern.charAt(at++));
      }
    }
    return start.toString();
  }

  /**
   * The least text above all texts that begin with {@code start}; empty if there is none. It skips
   * the code points of surrogates.
   */
  private static Optional<String> afterAllWith(String start) {
    int[] points = start.codePoints().toArray();
    for (int i = points.length - 1; i >= 0; i--) {
      if (points[i] < Character.MAX_CODE_POINT) {
        points[i] =
            points[i] + 1 == Character.MIN_SURROGATE ? Character.MAX_SURROGATE + 1 : points[i] + 1;
        return Optional.of(new String(points, 0, i + 1));
      }
    }
    return Optional.empty();
  }

  Stream<Scalar> scalars() {
    return alternatives.stream().flatMap(each -> each.values.stream());
  }

  String describe(Side side, List<String> columns, ScalarText text) {
    StringJoiner all = new StringJoiner(" or ");
    for (Alternative each : alternatives) {
      String word = each.symbol.equals(side.symbol) ? side.exclusiveWord : side.inclusiveWord;
      all.add(
          each.values.isEmpty()
              ? columns.get(0) + " is not null"
              : row(columns.subList(0, each.values.size()))
                  + (each.symbol.equals(LIKE) ? " like " : word)
                  + row(Lists.transform(each.values, text::of)));
    }
    return all.toString();
  }

  private static String row(List<String> fields) {
    return fields.size() == 1 ? fields.get(0) : "(" + String.join(", ", fields) + ")";
  }
}
