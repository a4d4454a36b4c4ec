package dev.isochrone.sql.search;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.ImmutableIntArray;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import dev.isochrone.sql.type.TsQuery.Operator;
import dev.isochrone.sql.type.TsVector;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.function.Function;

/**
 * Tests a {@code tsquery} against a document, as {@code @@} does. Phrases need positions, so a set
 * of positions is a {@code BigInteger} with one bit for each. For {@code a <-> b}, the bits of
 * {@code a} are shifted by one and intersected with those of {@code b}.
 *
 * @param positions gives a bit for each position where an operand occurs. Bit 0 stands for an
 *     occurrence with an unknown position, as in a stripped vector
 */
public record QueryMatch(Function<Lexeme, BigInteger> positions, Environment environment) {
  /**
   * The matches of a part of a phrase.
   *
   * @param ends a bit for each position where a match ends. A negation matches at infinitely many
   *     positions, so its number is negative
   * @param width the distance from the first position of a match to its last
   */
  private record Spans(BigInteger ends, int width) {
    static final Spans NONE = new Spans(BigInteger.ZERO, 0);

    boolean isEmpty() {
      return ends.signum() == 0;
    }

    /** Whether an operand had an unknown position: bit 0 is set, or is clear in a negation. */
    boolean isUnknown() {
      return ends.testBit(0) != (ends.signum() < 0);
    }

    Spans negate() {
      return new Spans(ends.not(), width);
    }

    /** Extends the matches to a greater width. Their starts stay, so their ends move. */
    Spans widen(int to) {
      return ends.signum() < 0
          ? negate().widen(to).negate()
          : new Spans(ends.shiftLeft(to - width), to);
    }

    Spans and(Spans other) {
      return new Spans(ends.and(other.ends), width);
    }
  }

  public static QueryMatch of(TsVector vector, Environment environment) {
    return new QueryMatch(operand -> positionsIn(vector, operand), environment);
  }

  private static BigInteger positionsIn(TsVector vector, Lexeme operand) {
    BitSet found = new BitSet();
    for (ImmutableIntArray occurrences : vector.find(operand)) {
      if (occurrences.isEmpty()) {
        found.set(0);
      }
      occurrences.stream().filter(operand::accepts).map(TsVector::position).forEach(found::set);
    }
    byte[] magnitude = found.toByteArray();
    Bytes.reverse(magnitude);
    return new BigInteger(1, magnitude);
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
    // An unknown position suffices for a single lexeme, but not for a phrase.
    return !spans.isEmpty() && (query instanceof Lexeme || !spans.isUnknown());
  }

  private Spans spans(TsQuery query) {
    environment.checkCancelled();
    if (query instanceof Lexeme lexeme) {
      return new Spans(positions.apply(lexeme), 0);
    } else if (query instanceof TsQuery.Pair pair) {
      return join(spans(pair.left()), pair, spans(pair.right()));
    }
    return query instanceof TsQuery.Not not ? spans(not.operand()).negate() : Spans.NONE;
  }

  /**
   * Applies an operator within a phrase. There, the sides of {@code AND} and {@code OR} are aligned
   * at their starts, and the result has the greater width.
   */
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
