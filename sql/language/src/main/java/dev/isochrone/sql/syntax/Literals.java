package dev.isochrone.sql.syntax;

import com.google.common.primitives.Longs;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The text of one query or write, divided into its literals and its <b>shape</b>: the tokens with a
 * placeholder for each literal. Statements with the same shape can share a plan, such as {@code
 * SELECT * FROM t WHERE id = 7} and the same with 8. Texts with equal shapes differ only in
 * comments, in white space, and in the values of literals that have the same types.
 *
 * <p>The literals have numbers from 0, in the order of the text.
 */
public final class Literals {
  private static final Set<String> VERBS =
      Set.of("select", "insert", "update", "delete", "with", "(");

  /** The type that a literal has by itself. */
  public enum Form {
    STRING,
    INTEGER,
    BIGINT,
    NUMERIC,
    /** Its type depends on a minus sign before it, or it is too large for a bigint. */
    OTHER
  }

  private final String text;
  private final String shape;
  private final List<Token> literals;

  private Literals(String text, String shape, List<Token> literals) {
    this.text = text;
    this.shape = shape;
    this.literals = literals;
  }

  /** Empty unless the text is a single query or write without parameters. */
  public static Optional<Literals> of(String text) {
    List<Token> tokens = Lexer.split(text);
    if (!VERBS.contains(tokens.get(0).key())) {
      return Optional.empty();
    }
    int count = tokens.size() - (tokens.get(tokens.size() - 2).is(";") ? 2 : 1);
    StringBuilder shape = new StringBuilder(text.length());
    List<Token> literals = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Token token = tokens.get(i);
      if (token.kind() == Kind.PARAMETER || token.is(";")) {
        return Optional.empty();
      } else if (i > 0 && tokens.get(i - 1).end() < token.at()) {
        shape.append(' ');
      }
      switch (token.kind()) {
        case STRING, INTEGER, DECIMAL -> {
          literals.add(token);
          shape.append('\'').append(formOf(token)); // No other token begins so.
        }
        default -> shape.append(text, token.at(), token.end());
      }
    }
    return Optional.of(new Literals(text, shape.toString(), literals));
  }

  /**
   * Takes a text whole, without literals, so that only the same text has the same shape. The
   * leading semicolon keeps that shape apart from all that {@code of} makes.
   */
  public static Literals none(String text) {
    return new Literals(text, ";" + text, List.of());
  }

  private static Form formOf(Token literal) {
    if (literal.kind() != Kind.INTEGER) {
      return literal.kind() == Kind.STRING ? Form.STRING : Form.NUMERIC;
    }
    Long value = Longs.tryParse(literal.text());
    // 2147483648 is a bigint, but an integer after a minus sign.
    if (value == null || value == -(long) Integer.MIN_VALUE) {
      return Form.OTHER;
    }
    return value <= Integer.MAX_VALUE ? Form.INTEGER : Form.BIGINT;
  }

  public String text() {
    return text;
  }

  public String shape() {
    return shape;
  }

  public int count() {
    return literals.size();
  }

  /** The text of a literal, without quotes, escapes and a sign. */
  public String value(int number) {
    return literals.get(number).text();
  }

  public Form form(int number) {
    return formOf(literals.get(number));
  }

  /**
   * Finds the literals that a parameter can replace without changing the statement's meaning, and
   * returns their numbers. See {@link PlainValues}.
   */
  public SortedSet<Integer> findReplaceable() {
    SortedSet<Integer> numbers = new TreeSet<>();
    int number = 0;
    for (int at : literals.isEmpty() ? Set.<Integer>of() : PlainValues.in(text)) {
      while (literals.get(number).at() < at) { // A negative number begins at its sign.
        number++;
      }
      if (form(number) != Form.OTHER) {
        numbers.add(number);
      }
    }
    return numbers;
  }

  /** The text with {@code $1}, {@code $2} and so on in the places of these literals. */
  public String replace(SortedSet<Integer> numbers) {
    StringBuilder replaced = new StringBuilder();
    int copied = 0;
    int parameter = 0;
    for (int number : numbers) {
      Token literal = literals.get(number);
      replaced.append(text, copied, literal.at()).append(" $").append(++parameter).append(' ');
      copied = literal.end();
    }
    return replaced.append(text, copied, text.length()).toString();
  }
}
