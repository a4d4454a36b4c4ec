package dev.isochrone.sql.operator;

import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.PathBound.Side;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.HomeSearch;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexTokens;
import dev.isochrone.sql.schema.TokenQuery;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One way to read a table: an index, and what the conditions of a query say about its columns. The
 * index may be the table's own stored key ({@code Index.isKey}).
 *
 * <p>For an index on {@code (a, b, c)}, the condition {@code a = 1 AND b > $1} gives one equality
 * and a lower bound for {@code b}. The path holds expressions, and {@code evaluate} turns them into
 * a {@link Lookup} with values.
 *
 * @param keys the columns and expressions of the index, in terms of the scan's output values
 * @param equalities one for each of the leading keys that the conditions fix
 * @param from the lower bounds of the keys after the equalities
 * @param to the upper bounds of those keys
 * @param isCovered whether the entries have all values that the query reads
 * @param searches what an inverted index has instead of equalities and bounds
 */
public record IndexPath(
    Index index,
    List<Scalar> keys,
    List<Equality> equalities,
    List<PathBound> from,
    List<PathBound> to,
    boolean isCovered,
    List<Search> searches) {
  private static final int KEYS_MAX = 1 << 20;

  public IndexPath(
      Index index,
      List<Scalar> keys,
      List<Equality> equalities,
      List<PathBound> from,
      List<PathBound> to,
      boolean isCovered) {
    this(index, keys, equalities, from, to, isCovered, List.of());
  }

  /** An operator such as {@code @>} holds between the key at a position and a value. */
  public record Search(int key, String operator, Scalar value) {}

  /**
   * A column equals a value. With {@code isAny}, the value is an array, and the column equals any
   * element of it.
   */
  public record Equality(Scalar value, boolean isAny) {
    /** The column is null. */
    public static final Equality IS_NULL =
        new Equality(new Scalar.Constant(Types.VOID, null), /* isAny= */ false);

    public boolean isNullTest() {
      return value.type().is(Types.VOID);
    }

    /** The distinct values to look up. It leaves nulls out, because they equal nothing. */
    List<Object> values(Execution run) {
      if (isNullTest()) {
        return List.of(Lookup.NULL);
      }
      Object result = value.evaluate(run);
      if (!isAny || result == null) {
        return result == null ? List.of() : List.of(result);
      }
      Type type = value.type().element().orElseThrow();
      Map<Object, Object> distinct = new LinkedHashMap<>();
      for (Object element : ((SqlArray) result).elements()) {
        if (element != null) {
          distinct.put(type.hashKey(element), element);
        }
      }
      return List.copyOf(distinct.values());
    }
  }

  /**
   * Whether the equalities give a value for each column of the index. Except in the table's own
   * key, {@code IS NULL} does not count as a value, because even a unique index can have many rows
   * with null.
   */
  public boolean isWhole() {
    return equalities.size() == keys.size()
        && (index.isKey() || equalities.stream().noneMatch(Equality::isNullTest));
  }

  /**
   * Whether it names unique values, or values of the {@code home_of} column, which refers to the
   * parent whose home the row shares. For such a lookup, a {@link HomeSearch} asks only some homes.
   *
   * <p>Unique values need an equality for each key of a unique index that is not deferrable. A
   * deferrable index may have duplicates during a transaction. The {@code home_of} column must be
   * among the keys with an equality, and that equality must not be {@code IS NULL}, which names no
   * parent.
   */
  public boolean findsHomes() {
    return (isWhole() && index.isUnique() && !index.isDeferrable())
        || index.table().parentPosition().stream()
            .map(index.columns()::indexOf)
            .anyMatch(
                key -> key >= 0 && key < equalities.size() && !equalities.get(key).isNullTest());
  }

  /**
   * Whether its equalities lack a part of the partition key, so that its rows are spread over all
   * partitions. Only a read in order can follow such a path.
   */
  public boolean isSpread() {
    return equalities.size() < index.prefixMin();
  }

  /** Whether it has a bound, so that the key after the equalities can't be null. */
  public boolean excludesNulls() {
    return !from.isEmpty() || !to.isEmpty();
  }

  /** How many ends of its range have a value: 0 to 2. A search counts as a closed range. */
  public int boundedSides() {
    if (index.isInverted()) {
      return 2;
    }
    return (int)
        Stream.of(from, to)
            .filter(side -> side.stream().flatMap(PathBound::scalars).findAny().isPresent())
            .count();
  }

  /**
   * The same path, marked as covered if the entries have the values at these positions of a row.
   */
  IndexPath reading(List<Integer> positions) {
    // The position after the columns has the row's key. Only locks and writes read that key, and
    // they need the row itself.
    boolean covers =
        !index.isKey()
            && !positions.contains(index.table().columns().size())
            && index.covers(positions);
    return new IndexPath(index, keys, equalities, from, to, covers, searches);
  }

  /** The path by its equalities alone; empty if it has none. */
  Optional<IndexPath> withoutRange() {
    return equalities.isEmpty()
        ? Optional.empty()
        : Optional.of(new IndexPath(index, keys, equalities, List.of(), List.of(), isCovered));
  }

  /**
   * The lookup for the current row. Its prefixes are all combinations of the equalities' values. If
   * a value or bound is null, it has no prefix, and so finds no row.
   */
  public Lookup evaluate(Execution run) {
    // An inverted index gets one query for its tokens in place of a prefix. All searches must hold.
    if (index.isInverted()) {
      TokenQuery query =
          searches.stream()
              .map(each ->
                  new IndexTokens(index, each.key())
                      .query(each.operator(), each.value().evaluate(run)))
              .reduce(TokenQuery.ALL, TokenQuery::and);
      return Lookup.of(index, List.of(List.of(query)));
    }
    List<List<Object>> choices = new ArrayList<>();
    long count = 1;
    for (Equality equality : equalities) {
      List<Object> values = equality.values(run);
      choices.add(values);
      count *= values.size();
      if (count > KEYS_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "the lists of the query name more than %s keys of %s", KEYS_MAX, index.name());
      }
    }
    if (!excludesNulls()) {
      return new Lookup(
          index, Lists.cartesianProduct(choices), Optional.empty(), Optional.empty(), isCovered);
    }
    List<Index.KeyPart> next = index.keys().subList(equalities.size(), keys.size());
    // A side without bounds still gives a bound, which only excludes nulls. So an empty result
    // means that a condition can have no row, as when its value is null.
    Optional<Bound> first = Side.LOWER.tightest(from, next, run);
    Optional<Bound> last = Side.UPPER.tightest(to, next, run);
    boolean hasNullBound = first.isEmpty() || last.isEmpty();
    return new Lookup(
        index, hasNullBound ? List.of() : Lists.cartesianProduct(choices), first, last, isCovered);
  }

  /** Whether its values are the same throughout one execution of the plan. */
  public boolean isFixed() {
    return scalars().stream().allMatch(Scalars::isFixed);
  }

  Stream<Scalar> boundValues() {
    return Stream.concat(
        Stream.concat(from.stream(), to.stream()).flatMap(PathBound::scalars),
        searches.stream().map(Search::value));
  }

  public List<Scalar> scalars() {
    return Stream.concat(equalities.stream().map(Equality::value), boundValues()).toList();
  }

  String describe(ScalarText text) {
    List<String> names =
        Lists.transform(keys, key -> key instanceof ValueSlot slot ? slot.name() : text.of(key));
    Set<String> parts = new LinkedHashSet<>();
    for (int i = 0; i < equalities.size(); i++) {
      Equality each = equalities.get(i);
      parts.add(
          names.get(i)
              + (each.isNullTest()
                  ? " is null"
                  : (each.isAny() ? " in " : " = ") + text.of(each.value())));
    }
    searches.forEach(each ->
        parts.add(names.get(each.key()) + " " + each.operator() + " " + text.of(each.value())));
    List<String> next = names.subList(equalities.size(), names.size());
    from.forEach(bound -> parts.add(bound.describe(Side.LOWER, next, text)));
    to.forEach(bound -> parts.add(bound.describe(Side.UPPER, next, text)));
    return (index.isKey() ? "key" : "index " + index.name())
        + (isCovered ? " alone" : "")
        + (parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")");
  }
}
