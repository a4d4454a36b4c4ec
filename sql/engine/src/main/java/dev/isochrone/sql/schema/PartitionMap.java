package dev.isochrone.sql.schema;

import com.google.common.collect.Comparators;
import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.PartitionClause.Strategy;
import dev.isochrone.sql.type.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions of a table with {@code PARTITION BY}, by the values of its partitioning
 * column. Immutable.
 *
 * <p>The <b>bound</b> of a partition is a list: its values for {@code LIST}, the lower and upper
 * end for {@code RANGE}, or modulus and remainder for {@code HASH}. A range includes its lower end
 * but not its upper end, and null is an open end.
 *
 * <p>All partitions have the columns of the table in the same order, so one row fits each of them.
 */
public final class PartitionMap {

  private final Strategy strategy;
  private final int position;
  private final Type type;

  /** By each value of a list, or by the lower end of a range. Null comes first. */
  private final NavigableMap<Optional<Object>, Table> byValue;

  private final Optional<Table> fallback;
  private final List<Table> ordered;

  PartitionMap(Table parent) {
    checkComplete(parent);
    this.strategy = parent.partitionBy().strategy();
    this.position = positionOf(parent);
    this.type = typeOf(parent);
    this.byValue = new TreeMap<>(Comparators.emptiesFirst(type::compare));
    for (Table partition : parent.partitions()) {
      List<@Nullable Object> values = partition.bound();
      // A list is found by each of its values, a range by its lower end, and a hash bound not at
      // all.
      values.stream()
          .limit(
              switch (strategy) {
                case LIST -> values.size();
                case RANGE -> 1;
                case HASH -> 0;
              })
          .forEach(value -> byValue.put(Optional.ofNullable(value), partition));
    }
    this.fallback =
        parent.partitions().stream().filter(each -> each.partitionOf().isDefault()).findAny();
    this.ordered =
        strategy == Strategy.HASH
            ? parent.partitions()
            : Stream.concat(byValue.values().stream(), fallback.stream()).distinct().toList();
  }

  /**
   * Throws if partitions are missing or have other columns. That can happen because a restore works
   * on one table at a time.
   */
  private static void checkComplete(Table parent) {
    if (parent.partitions().size() < parent.partitionBy().partitions().size()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error("table \"%s\" lacks partitions", parent.name())
          .withHint("Finish its restore. To restore under other names, name the partitions.");
    }
    for (Table partition : parent.partitions()) {
      if (!partition.fields().equals(parent.fields())) {
        throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
            .error(
                "partition \"%s\" has other columns than \"%s\"", partition.name(), parent.name())
            .withHint("Give both the same columns, or detach the partition.");
      }
    }
  }

  /** The position of the key among the columns of a partitioned table. */
  public static int positionOf(Table parent) {
    return parent.position(parent.partitionBy().columns().get(0));
  }

  /** The type of the key, with the collation that orders it. */
  public static Type typeOf(Table parent) {
    return parent
        .columns()
        .get(positionOf(parent))
        .type()
        .sortedBy(parent.object().definition().defaultCollation());
  }

  /** Passes on the rows in their order, with neighbors of the same table together. */
  public static void forEachRun(
      List<@Nullable Object[]> rows,
      Function<@Nullable Object[], Table> tableOf,
      BiConsumer<Table, List<@Nullable Object[]>> action) {
    List<Table> tables = rows.stream().map(tableOf).toList();
    int start = 0;
    for (int end = 1; end <= rows.size(); end++) {
      if (end == rows.size() || !tables.get(end).equals(tables.get(start))) {
        action.accept(tables.get(start), rows.subList(start, end));
        start = end;
      }
    }
  }

  public int position() {
    return position;
  }

  public Type type() {
    return type;
  }

  /** The partitions in the order of their bounds. The default partition is the last. */
  public List<Table> ordered() {
    return ordered;
  }

  /** The default partition. */
  public Optional<Table> fallback() {
    return fallback;
  }

  public Optional<Table> ofRow(@Nullable Object[] row) {
    return of(row[position]);
  }

  /** The partition that takes a value. */
  public Optional<Table> of(@Nullable Object value) {
    Optional<Table> found =
        switch (strategy) {
          case LIST -> Optional.ofNullable(byValue.get(Optional.ofNullable(value)));
          case RANGE ->
              value == null
                  ? Optional.empty()
                  : Optional.ofNullable(byValue.floorEntry(Optional.of(value)))
                      .map(Map.Entry::getValue)
                      .filter(each -> endsAfter(each, value));
          case HASH -> ofHash(PartitionHash.of(value));
        };
    return found.or(() -> fallback);
  }

  private Optional<Table> ofHash(long hash) {
    return ordered.stream()
        .filter(each ->
            Long.remainderUnsigned(hash, number(each.bound(), 0)) == number(each.bound(), 1))
        .findAny();
  }

  private static long number(List<@Nullable Object> bound, int at) {
    return (Long) Objects.requireNonNull(bound.get(at));
  }

  /** Whether a partition's range ends above this value. A null value is below all ends. */
  private boolean endsAfter(Table partition, @Nullable Object value) {
    return isBelow(value, partition.bound().get(1));
  }

  /** Compares a lower end with an upper end. Each may be open. */
  private boolean isBelow(@Nullable Object lower, @Nullable Object upper) {
    return lower == null || upper == null || type.compare(lower, upper) < 0;
  }

  /**
   * At least the partitions with a key between two values. Null is an open end.
   *
   * <p>It takes the partitions with a listed value or a lower end in that span. For ranges it adds
   * the partition that contains {@code lower}, which may begin earlier. The default partition is
   * added for lists always, and for ranges unless they cover the whole span.
   */
  public Set<Table> between(@Nullable Object lower, @Nullable Object upper, boolean includesUpper) {
    if (strategy == Strategy.HASH) {
      return Set.copyOf(ordered);
    } else if (lower != null && upper != null && type.compare(lower, upper) > 0) {
      return Set.of();
    }
    var from = byValue.tailMap(Optional.ofNullable(lower), /* inclusive= */ true);
    Set<Table> found =
        new HashSet<>(
            (upper == null ? from : from.headMap(Optional.of(upper), includesUpper)).values());
    if (strategy == Strategy.RANGE && lower != null) {
      of(lower).ifPresent(found::add);
    }
    fallback
        .filter(any -> strategy == Strategy.LIST || !covers(lower, upper, includesUpper))
        .ifPresent(found::add);
    return found;
  }

  /**
   * Whether ranges that follow each other without gaps have all keys between two values, so that
   * the default partition has none of them.
   */
  private boolean covers(@Nullable Object lower, @Nullable Object upper, boolean includesUpper) {
    var first = byValue.floorEntry(Optional.ofNullable(lower));
    Table next = (first != null && endsAfter(first.getValue(), lower)) ? first.getValue() : null;
    while (next != null) {
      Object end = next.bound().get(1);
      // A range excludes its end. So `upper` must be below the end, or may equal it if `upper` is
      // excluded too. Otherwise the next range must begin exactly at this end.
      if (end == null || (upper != null && type.compare(upper, end) < (includesUpper ? 0 : 1))) {
        return true;
      }
      next = byValue.get(Optional.of(end));
    }
    return false;
  }

  /** A partition that takes some values of another bound. */
  public Optional<Table> overlapping(List<@Nullable Object> bound) {
    return ordered.stream()
        .filter(each -> !each.partitionOf().isDefault() && overlap(each.bound(), bound))
        .findFirst();
  }

  private boolean overlap(List<@Nullable Object> one, List<@Nullable Object> other) {
    return switch (strategy) {
      case LIST ->
          other.stream()
              .anyMatch(value ->
                  one.stream()
                      .anyMatch(own ->
                          byValue
                                  .comparator()
                                  .compare(Optional.ofNullable(own), Optional.ofNullable(value))
                              == 0));
      case RANGE -> isBelow(one.get(0), other.get(1)) && isBelow(other.get(0), one.get(1));
      // Two hash bounds share a value if their remainders agree modulo the gcd of their moduli.
      case HASH ->
          (number(one, 1) - number(other, 1)) % LongMath.gcd(number(one, 0), number(other, 0)) == 0;
    };
  }
}
