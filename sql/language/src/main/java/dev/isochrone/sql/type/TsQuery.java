package dev.isochrone.sql.type;

import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@code tsquery}: an immutable tree. Only a whole query can be empty. */
public sealed interface TsQuery extends TextValue {

  /** It bounds every recursion over a query. */
  int NODES_MAX = 1_000;

  /** From the weakest to the strongest. */
  enum Operator {
    OR,
    AND,
    PHRASE
  }

  /** Matches nothing. */
  record Empty() implements TsQuery {}

  /**
   * An operand.
   *
   * @param weights a bit for each weight that it accepts; 0 for all
   */
  record Lexeme(String word, int weights, boolean isPrefix) implements TsQuery {
    public Lexeme {
      LexemeReader.checkLength(word);
    }

    /** Whether a document's lexeme is this word, or for a prefix begins with it. */
    public boolean names(String other) {
      return isPrefix ? other.startsWith(word) : other.equals(word);
    }

    /** Whether the weight of a {@link TsVector} occurrence is allowed. */
    public boolean accepts(int occurrence) {
      return weights == 0 || (weights & (1 << TsVector.weight(occurrence))) != 0;
    }
  }

  record Not(TsQuery operand, int size) implements TsQuery {}

  /** The distance is 0, except in a phrase. */
  record Pair(TsQuery left, Operator operator, int distance, TsQuery right, int size)
      implements TsQuery {}

  /** The number of its operands and operators. */
  default int size() {
    return isEmpty() ? 0 : 1;
  }

  default boolean isEmpty() {
    return this instanceof Empty;
  }

  default TsQuery negate() {
    return isEmpty() ? this : new Not(this, checkSize(size() + 1));
  }

  /** Combines two queries with an operator. If one is empty, the result is the other. */
  default TsQuery join(Operator operator, int distance, TsQuery right) {
    if (distance < 0 || distance > TsVector.POSITION_MAX + 1) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "the distance in a phrase must be between 0 and %s", TsVector.POSITION_MAX + 1);
    } else if (isEmpty() || right.isEmpty()) {
      return isEmpty() ? right : this;
    }
    return new Pair(this, operator, distance, right, checkSize(size() + right.size() + 1));
  }

  @CanIgnoreReturnValue
  static int checkSize(int nodes) {
    if (nodes > NODES_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a tsquery can have at most %s operands and operators", NODES_MAX);
    }
    return nodes;
  }

  /** All its parts: each operator, then its right side, then its left side. */
  default Stream<TsQuery> nodes() {
    Traverser<TsQuery> tree =
        Traverser.forTree((TsQuery node) ->
            node instanceof Pair pair
                ? List.of(pair.right, pair.left)
                : node instanceof Not not ? List.of(not.operand) : List.<TsQuery>of());
    return Streams.stream(tree.depthFirstPreOrder(this));
  }

  default List<Lexeme> lexemes() {
    return nodes().filter(Lexeme.class::isInstance).map(Lexeme.class::cast).distinct().toList();
  }

  @Override
  default Type type() {
    return Types.TSQUERY;
  }

  @Override
  default String text() {
    if (this instanceof Lexeme lexeme) {
      StringBuilder marks = new StringBuilder(lexeme.isPrefix ? "*" : "");
      IntStream.of(3, 2, 1, 0)
          .filter(weight -> (lexeme.weights & (1 << weight)) != 0)
          .forEach(weight -> marks.append(TsVector.WEIGHTS.charAt(weight)));
      return LexemeReader.quote(lexeme.word) + (marks.isEmpty() ? "" : ":" + marks);
    } else if (this instanceof Pair pair) {
      String symbol =
          switch (pair.operator) {
            case OR -> " | ";
            case AND -> " & ";
            case PHRASE -> pair.distance == 1 ? " <-> " : " <" + pair.distance + "> ";
          };
      return pair.left.textUnder(pair.operator)
          + symbol
          + (pair.operator == Operator.PHRASE
              ? pair.right.enclosed()
              : pair.right.textUnder(pair.operator));
    }
    return this instanceof Not not ? "!" + not.operand.enclosed() : "";
  }

  private String textUnder(Operator parent) {
    return (this instanceof Pair pair && pair.operator.compareTo(parent) < 0) ? enclosed() : text();
  }

  private String enclosed() {
    return this instanceof Pair ? "( " + text() + " )" : text();
  }
}
