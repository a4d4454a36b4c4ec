package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.SqlArray;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partitions of a table with {@code PARTITION BY} that a scan must read. Each test is a
 * condition of the scan on the partitioning column, such as {@code day >= $1}. A wanted row passes
 * all tests.
 */
public record PartitionChoice(Table table, List<Test> tests) {
  /** How the key relates to a value. */
  public enum Kind {
    EQUAL,
    AMONG,
    IS_NULL,
    AT_LEAST,
    AT_MOST,
    BELOW
  }

  /**
   * One condition, which compares the partitioning column with a value. The value has no subquery,
   * and reads no column of the table.
   */
  public record Test(Kind kind, Scalar value) {}

  /** A copy with only the tests whose values satisfy the predicate. */
  public PartitionChoice by(Predicate<Scalar> isUsable) {
    return new PartitionChoice(
        table, tests.stream().filter(test -> isUsable.test(test.value())).toList());
  }

  /**
   * A copy with only the tests that can be evaluated before the run: those that need neither a row
   * nor a user's function.
   */
  PartitionChoice ahead() {
    return by(value ->
        Scalars.isFixed(value) && Scalars.parts(value).noneMatch(UserCall.class::isInstance));
  }

  /** At least the partitions that have wanted rows. */
  public Set<Table> choose(Function<Scalar, @Nullable Object> values) {
    PartitionMap map = table.partitionMap();
    Set<Table> chosen = new HashSet<>(map.ordered());
    Object lower = null;
    Object upper = null;
    boolean includesUpper = true;
    for (Test test : tests) {
      Object value = values.apply(test.value());
      if (value == null) {
        return Set.of();
      }
      switch (test.kind()) {
        case EQUAL -> chosen.retainAll(holding(Stream.of(value)));
        case AMONG ->
            chosen.retainAll(
                holding(((SqlArray) value).elements().stream().filter(Objects::nonNull)));
        case IS_NULL -> chosen.retainAll(map.of(null).stream().toList());
        case AT_LEAST ->
            lower = (lower == null || map.type().compare(value, lower) > 0) ? value : lower;
        case AT_MOST, BELOW -> {
          if (upper == null || map.type().compare(value, upper) < 0) {
            upper = value;
            includesUpper = test.kind() == Kind.AT_MOST;
          }
        }
      }
    }
    if (lower != null || upper != null) {
      chosen.retainAll(map.between(lower, upper, includesUpper));
    }
    return chosen;
  }

  private Set<Table> holding(Stream<?> keys) {
    return keys.flatMap(key -> table.partitionMap().of(key).stream()).collect(Collectors.toSet());
  }
}
