package dev.isochrone.sql.search;

import com.google.common.collect.Sets;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import dev.isochrone.sql.type.TsQuery.Operator;
import dev.isochrone.sql.type.TsVector;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Tests a query against a document.
 *
 * @param positions where an operand occurs; 0 stands for an unknown position
 */
public record QueryMatch(Function<Lexeme, Set<Integer>> positions, Environment environment) {
  /**
   * The matches of a part of a phrase.
   *
   * @param ends where they end; if negated, where they don't
   * @param width from the first position of a match to its last
   */
  private record Spans(Set<Integer> ends, boolean isNegated, int width) {
    static final Spans NONE = new Spans(Set.of(), /* isNegated= */ false, 0);

    boolean isEmpty() {
      return ends.isEmpty() && !isNegated;
    }

    boolean isUnknown() {
      return ends.contains(0);
    }

    Spans negate() {
      return new Spans(ends, !isNegated, width);
    }

    /** Keeps their starts. */
    Spans widen(int to) {
      return new Spans(
          ends.stream().map(end -> end + to - width).collect(Collectors.toSet()), isNegated, to);
    }

    Spans and(Spans other) {
      Sets.SetView<Integer> both =
          isNegated
              ? (other.isNegated ? Sets.union(ends, other.ends) : Sets.difference(other.ends, ends))
              : (other.isNegated
                  ? Sets.difference(ends, other.ends)
                  : Sets.intersection(ends, other.ends));
      return new Spans(both.immutableCopy(), isNegated && other.isNegated, width);
    }
  }

  public static QueryMatch of(TsVector vector, Environment environment) {
    return new QueryMatch(
        lexeme ->
            vector.find(lexeme).stream()
                .flatMapToInt(
                    all ->
                        all.isEmpty()
                            ? IntStream.of(0)
                            : all.stream().filter(lexeme::accepts).map(TsVector::position))
                .boxed()
                .collect(Collectors.toSet()),
        environment);
  }

  public boolean test(TsQuery query) {
    if (query instanceof TsQuery.Not not) {
      return !test(not.operand());
    } else if (query instanceof TsQuery.Pair pair && pair.operator() != Operator.PHRASE) {
      return pair.operator() == Operator.AND
          ? (test(pair.left()) && test(pair.right()))
          : (test(pair.left()) || test(pair.right()));
    }
    Spans spans = spans(query);
    return !spans.isEmpty() && (query instanceof Lexeme || !spans.isUnknown());
  }

  private Spans spans(TsQuery query) {
    environment.checkCancelled();
    if (query instanceof Lexeme lexeme) {
      return new Spans(positions.apply(lexeme), /* isNegated= */ false, 0);
    } else if (query instanceof TsQuery.Pair pair) {
      return join(spans(pair.left()), pair, spans(pair.right()));
    }
    return query instanceof TsQuery.Not not ? spans(not.operand()).negate() : Spans.NONE;
  }

  private static Spans join(Spans left, TsQuery.Pair pair, Spans right) {
    if (left.isEmpty() || right.isEmpty()) {
      Spans other = left.isEmpty() ? right : left;
      return (pair.operator() == Operator.OR && !other.isEmpty()) ? other : Spans.NONE;
    } else if (left.isUnknown() || right.isUnknown()) {
      return left.isUnknown() ? left : right;
    }
    int width = Math.max(left.width, right.width);
    return switch (pair.operator()) {
      case PHRASE -> left.widen(left.width + pair.distance() + right.width).and(right);
      case AND -> left.widen(width).and(right.widen(width));
      case OR -> left.widen(width).negate().and(right.widen(width).negate()).negate();
    };
  }
}
