package dev.isochrone.sql.type;

import dev.isochrone.sql.type.TsQuery.Lexeme;
import dev.isochrone.sql.type.TsQuery.Operator;
import java.util.function.Function;

/** Reads the text of a {@code tsquery}. */
public final class TsQueryParser {
  private static final String DELIMITERS = "!&|()<:";

  /**
   * A query, and the distances that dropped stop words add to a phrase on either side of it. If
   * {@code the} is a stop word, {@code cat <-> the} is {@code cat} with an {@code after} of 1, so
   * {@code cat <-> the <-> dog} becomes {@code cat <2> dog}.
   */
  private record Padded(int before, TsQuery query, int after) {
    Padded join(Operator operator, int distance, Padded right) {
      boolean isPhrase = operator == Operator.PHRASE;
      int gap = isPhrase ? after + distance + right.before : 0;
      TsQuery both = query.join(operator, gap, right.query);
      if (isPhrase) {
        return new Padded(
            query.isEmpty() ? gap : before, both, right.query.isEmpty() ? gap : right.after);
      } else if (query.isEmpty() != right.query.isEmpty()) {
        return query.isEmpty() ? right : this;
      }
      // Two dropped sides with the same padding keep it. Otherwise AND and OR have no padding.
      return (both.isEmpty() && before == right.before) ? this : new Padded(0, both, 0);
    }
  }

  private final LexemeReader in;
  private final Function<Lexeme, TsQuery> normalize;

  private TsQueryParser(String text, Function<Lexeme, TsQuery> normalize) {
    this.in = new LexemeReader("tsquery", text);
    this.normalize = normalize;
  }

  /**
   * Parses a query, and replaces each operand by the result of {@code normalize}, which is empty
   * for a stop word.
   */
  public static TsQuery parse(String text, Function<Lexeme, TsQuery> normalize) {
    TsQueryParser parser = new TsQueryParser(text, normalize);
    TsQuery query = parser.in.hasMore() ? parser.chain(Operator.OR, 0).query : new TsQuery.Empty();
    parser.in.require(!parser.in.hasMore());
    return query;
  }

  /** Reads operands that are joined by the operator {@code weakest} or by stronger ones. */
  private Padded chain(Operator weakest, int depth) {
    Padded left = operand(depth);
    while (in.hasMore()) {
      if (in.accept('<')) {
        int distance = in.accept('-') ? 1 : in.number();
        in.require(in.accept('>'));
        left = left.join(Operator.PHRASE, distance, operand(depth));
      } else if (weakest != Operator.PHRASE && in.accept('&')) {
        left = left.join(Operator.AND, 0, chain(Operator.PHRASE, depth));
      } else if (weakest == Operator.OR && in.accept('|')) {
        left = left.join(Operator.OR, 0, chain(Operator.AND, depth));
      } else {
        break;
      }
    }
    return left;
  }

  private Padded operand(int depth) {
    TsQuery.checkSize(depth);
    in.require(in.hasMore());
    if (in.accept('!')) {
      Padded negated = operand(depth + 1);
      return new Padded(negated.before, negated.query.negate(), negated.after);
    } else if (in.accept('(')) {
      // Parentheses usually add an operator and an operand.
      Padded inner = chain(Operator.OR, depth + 2);
      in.require(in.accept(')'));
      return inner;
    }
    in.require(in.acceptAny(DELIMITERS) < 0);
    String word = in.lexeme(DELIMITERS);
    // Bit 0 stands for the star of a prefix, and the next four bits for the weights.
    int marks = 0;
    if (in.accept(':')) {
      for (int mark; (mark = in.acceptAny("*" + TsVector.WEIGHTS)) >= 0; ) {
        marks |= 1 << mark;
      }
    }
    return new Padded(0, normalize.apply(new Lexeme(word, marks >> 1, (marks & 1) != 0)), 0);
  }
}
