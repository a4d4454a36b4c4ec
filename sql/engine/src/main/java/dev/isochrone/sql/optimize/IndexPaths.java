package dev.isochrone.sql.optimize;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import dev.isochrone.sql.fragment.Portable;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.function.TrigramFunctions;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.IndexPath.Equality;
import dev.isochrone.sql.operator.PathBound;
import dev.isochrone.sql.operator.PathBound.Alternative;
import dev.isochrone.sql.operator.PathBound.Side;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Implication;
import dev.isochrone.sql.plan.IndexScalars;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexTokens;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds what the conditions of a scan say about each index of its table: equalities for the leading
 * keys, and bounds for the next ones. For an inverted index, it finds searches such as {@code
 * tags @> $1}. The result is an {@link IndexPath}.
 *
 * <p>A <b>key</b> is one column or expression of an index; but {@code index.isKey()} says that the
 * index is the table's own stored key. The <b>alternatives</b> of a condition are its branches when
 * it is written as an {@code OR} of {@code AND}s.
 */
final class IndexPaths {
  /** For each operator, the one that means the same with swapped operands. */
  private static final Map<String, String> SEARCH_MIRRORS =
      Map.of("@>", "<@", "<@", "@>", "&&", "&&", "@@", "@@");

  private final TableScan scan;
  private final List<Scalar> conditions;
  private final Predicate<Scalar> isUsable;
  private final Context context;
  private final List<Comparison> comparisons;

  /** For each condition, the comparisons of each of its alternatives. */
  private final Supplier<List<List<List<Comparison>>>> byAlternative;

  /** Creates a finder that ignores each comparison whose other value fails {@code isUsable}. */
  IndexPaths(TableScan scan, List<Scalar> conditions, Predicate<Scalar> isUsable, Context context) {
    this.context = context;
    this.scan = scan;
    this.conditions = conditions;
    this.isUsable = isUsable;
    this.comparisons = comparisons(conditions);
    this.byAlternative =
        Suppliers.memoize(() ->
            conditions.stream()
                .map(each ->
                    alternatives(each).stream()
                        .map(parts -> comparisons(Comparison.withoutGuarded(parts, scan.outputs())))
                        .toList())
                .toList());
  }

  /**
   * Returns the path for one index. Empty if the index may lack some of the rows, or the home of
   * its entries is unknown. Also empty if the session is not in UTC and the index depends on the
   * time zone, because entries are computed in UTC.
   */
  Optional<IndexPath> of(Index index) {
    if (index.isPartial() && !implies(IndexScalars.predicate(index, scan.outputs()))) {
      return Optional.empty();
    }
    List<Scalar> keys = IndexScalars.keys(index, scan.outputs());
    if (!context.isInUtc() && IndexScalars.mayNeedUtc(index, scan.outputs())) {
      return Optional.empty();
    } else if (index.isInverted()) {
      return inverted(index, keys);
    }
    List<Equality> equalities = new ArrayList<>();
    for (Scalar key : keys) {
      // IS NULL counts as an equality only where nulls have entries: not in the table's stored key,
      // and not in the first prefixMin columns, which choose the home. An index in the first stored
      // format (without hasLeadingNulls) also has no entry for a row whose first key is null.
      boolean hasNulls =
          !index.isKey()
              && equalities.size() >= index.prefixMin()
              && (index.hasLeadingNulls() || !equalities.isEmpty());
      Optional<Equality> equality = equality(key, hasNulls);
      if (equality.isEmpty()) {
        break;
      }
      equalities.add(equality.get());
    }
    List<Scalar> next = keys.subList(equalities.size(), keys.size());
    List<Index.KeyPart> stored = index.keys().subList(equalities.size(), keys.size());
    IndexPath path =
        new IndexPath(
            index,
            keys,
            equalities,
            bounds(next, stored, Side.LOWER),
            bounds(next, stored, Side.UPPER),
            /* isCovered= */ false);
    // An index in the first format lacks the rows whose first key is null. That does no harm if an
    // equality or a bound excludes these rows, or if the column can't be null. A path is spread if
    // its equalities lack columns that choose the home of the entries; only the table's stored key
    // allows that.
    boolean hasRows =
        !equalities.isEmpty()
            || path.excludesNulls()
            || index.hasLeadingNulls()
            || index.hasAllRows();
    return (index.isKey() || (hasRows && !path.isSpread())) ? Optional.of(path) : Optional.empty();
  }

  /**
   * Whether the conditions imply the predicate of a partial index. Statements that differ only in
   * their literals can share a plan, but the proof depends on the literals with which the
   * conditions compare the predicate's columns. So this method pins those literals: a shared plan
   * must keep them.
   */
  private boolean implies(List<Scalar> predicate) {
    Set<ValueSlot> columns = Scalars.slots(predicate);
    for (Scalar condition : conditions) {
      if (Scalars.readsAny(condition, columns)) {
        context.template().ifPresent(template -> template.pin(condition));
      }
    }
    return Implication.holds(conditions, Simplifier.conditions(predicate));
  }

  private Optional<IndexPath> inverted(Index index, List<Scalar> keys) {
    List<IndexPath.Search> searches = new ArrayList<>();
    for (Scalar.Call call : Iterables.filter(conditions, Scalar.Call.class)) {
      List<Scalar> sides = call.operands();
      if (sides.size() == 2 && !call.isVolatile() && Portable.is(call.routine())) {
        String operator = call.routine().name();
        if (SEARCH_MIRRORS.containsKey(operator)
            && sides.get(0).type().element().isPresent()
                != sides.get(1).type().element().isPresent()) {
          continue; // An array of ltree has such operators with a single path.
        }
        // Tries each side as the key. The searches that the index can't serve are removed below.
        searches.add(new IndexPath.Search(position(keys, sides.get(0)), operator, sides.get(1)));
        searches.addAll(similarities(keys, call));
        searches.add(
            new IndexPath.Search(
                position(keys, sides.get(1)),
                SEARCH_MIRRORS.getOrDefault(operator, ""),
                sides.get(0)));
      }
    }
    // A search needs a key of the index, an operator that the index serves, and a usable value that
    // does not read the scanned table.
    searches.removeIf(each ->
        each.key() < 0
            || !new IndexTokens(index, each.key()).serves(each.operator())
            || Scalars.readsAny(each.value(), scan.outputs())
            || !isUsable.test(each.value()));
    return searches.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new IndexPath(
                index, keys, List.of(), List.of(), List.of(), /* isCovered= */ false, searches));
  }

  /**
   * The searches for {@code similarity(a, b) >= threshold}, or the same with {@code >}, where the
   * function is one of {@code pg_trgm}. Either text can be the key, but for the similarity of words
   * only {@code b} can. The search asks for some trigrams of the other text, of which every text
   * that reaches the threshold has at least one; the function {@code NEEDED} computes them.
   */
  private static List<IndexPath.Search> similarities(List<Scalar> keys, Scalar.Call comparison) {
    Scalar threshold = comparison.operands().get(1);
    if (!Set.of(">", ">=").contains(comparison.routine().name())
        || !threshold.type().is(Types.FLOAT8)
        || !(withoutWidening(comparison.operands().get(0)) instanceof Scalar.Call call)
        || !call.routine().name().matches("pg_trgm\\..*similarity")) {
      return List.of();
    }
    Routine needed =
        Routines.BUILT_IN.function(TrigramFunctions.NEEDED, List.of(Types.TEXT, Types.FLOAT8));
    List<Scalar> texts = call.operands();
    return IntStream.range(call.routine().name().contains("word") ? 1 : 0, 2)
        .mapToObj(at ->
            new IndexPath.Search(
                position(keys, texts.get(at)),
                IndexTokens.SIMILAR,
                new Scalar.Call(needed, List.of(texts.get(1 - at), threshold))))
        .toList();
  }

  private static Scalar withoutWidening(Scalar value) {
    return value instanceof Scalar.Conversion cast && cast.type().is(Types.FLOAT8)
        ? cast.operand()
        : value;
  }

  /**
   * The position of the index's key that a value is; -1 if it is none. The value must have the
   * key's type, unless the key is a string (category {@code S}), which may be relabeled as another
   * string type.
   */
  private static int position(List<Scalar> keys, Scalar value) {
    return Iterables.indexOf(
        keys,
        key ->
            (value.type().is(key.type()) || key.type().category() == 'S')
                && Comparison.isKey(value, key));
  }

  /** Whether a key is a column that is {@code NOT NULL}. */
  static boolean isNeverNull(TableScan scan, Scalar key) {
    int position = scan.outputs().indexOf(key);
    return position >= 0 && scan.table().columns().get(position).isNotNull();
  }

  private List<Comparison> comparisons(List<Scalar> all) {
    return all.stream()
        .flatMap(condition -> Comparison.impliedBy(condition, scan.outputs()))
        .filter(found -> isUsable.test(found.other()))
        .flatMap(found -> Stream.concat(Stream.of(found), TimeBounds.impliedBy(found)))
        .toList();
  }

  /**
   * An equality for a key. One with a single value is preferred to {@code = ANY}, which takes a
   * lookup for each element.
   *
   * @param hasNulls whether the index has entries for a null in this key, so that {@code IS NULL}
   *     counts
   */
  private Optional<Equality> equality(Scalar key, boolean hasNulls) {
    return comparisons.stream()
        .filter(each -> each.isOf(key))
        .filter(each ->
            each.symbol().equals("=") || (hasNulls && each.symbol().equals(Comparison.IS_NULL)))
        .min(Comparator.comparing(Comparison::isAny))
        .map(each ->
            each.symbol().equals("=")
                ? new Equality(each.other(), each.isAny())
                : Equality.IS_NULL);
  }

  /**
   * The lower or upper bounds of the keys after the equalities. A condition gives a bound only if
   * each of its alternatives does. Without any bound, {@code IS NOT NULL} gives a lower bound
   * without values.
   */
  private List<PathBound> bounds(List<Scalar> keys, List<Index.KeyPart> stored, Side side) {
    if (keys.isEmpty()) {
      return List.of();
    }
    Scalar first = keys.get(0);
    List<PathBound> bounds = new ArrayList<>();
    for (List<List<Comparison>> condition : byAlternative.get()) {
      List<Alternative> each =
          condition.stream().map(all -> bound(all, keys, stored, side)).toList();
      if (each.stream().noneMatch(bound -> bound.values().isEmpty())) {
        bounds.add(new PathBound(each));
      }
    }
    boolean isNotNull =
        side == Side.LOWER
            && !isNeverNull(scan, first)
            && comparisons.stream()
                .anyMatch(each -> each.isOf(first) && each.symbol().equals(Comparison.IS_NOT_NULL));
    return (bounds.isEmpty() && isNotNull)
        ? List.of(new PathBound(List.of(new Alternative(List.of(), "="))))
        : bounds;
  }

  /**
   * The bound that one alternative sets: equalities for the first keys, and at most one other
   * comparison after them. For example, {@code a = 1 AND b > 2} implies {@code (a, b) > (1, 2)}.
   */
  private static Alternative bound(
      List<Comparison> all, List<Scalar> keys, List<Index.KeyPart> stored, Side side) {
    List<Scalar> values = new ArrayList<>();
    String symbol = "=";
    for (Scalar key : keys) {
      Optional<Comparison> found =
          all.stream()
              .filter(
                  each -> each.isOf(key) && (each.isEquality() || side.isBoundBy(each.symbol())))
              .filter(each -> each.fitsOrderOf(stored.get(values.size()).type()))
              .findFirst();
      // The bound ends at a key without a comparison, after a comparison that is no equality, and
      // at a type whose stored form does not sort like its values, such as an enum.
      if (found.isEmpty() || !symbol.equals("=") || !KeyValues.keepsOrder(key.type())) {
        break;
      }
      values.add(found.get().other());
      symbol = found.get().symbol();
    }
    return new Alternative(values, symbol);
  }

  /**
   * A condition as an {@code OR} of lists of conditions. Parts with many alternatives stay whole.
   */
  static List<List<Scalar>> alternatives(Scalar condition) {
    boolean isOr = Form.OR.isOf(condition);
    List<List<Scalar>> whole = List.of(List.of(condition));
    if (!isOr && !Form.AND.isOf(condition)) {
      return whole;
    }
    List<List<Scalar>> all = isOr ? List.of() : List.of(List.of());
    for (Scalar operand : condition.operands()) {
      List<List<Scalar>> next = alternatives(operand);
      all =
          isOr
              ? Cursors.concat(all, next)
              : all.stream()
                  .flatMap(left -> next.stream().map(right -> Cursors.concat(left, right)))
                  .toList();
      if (Math.max(all.size(), all.get(0).size()) > Comparison.ALTERNATIVES_MAX) {
        return whole;
      }
    }
    return all;
  }
}
