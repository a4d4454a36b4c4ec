package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses operators by precedence climbing: {@code above} reads an operand, and then takes operators
 * as long as they bind more strongly than a given level.
 */
final class ExprParser {
  /** The levels of table 4.2 in PostgreSQL's manual, from the weakest to the strongest. */
  private enum Level {
    NONE,
    OR,
    AND,
    NOT,
    IS,
    COMPARISON,
    LIKE,
    OTHER,
    SUM,
    PRODUCT,
    POWER,
    AT_TIME_ZONE,
    COLLATE,
    SIGN,
    CAST
  }

  private static final Set<String> AFTER_NOT = Set.of("between", "in", "like", "ilike", "similar");

  private ExprParser() {}

  static Expr expression(Tokens in) {
    return above(in, Level.NONE, /* isRestricted= */ false);
  }

  /**
   * An expression that ends before {@code AND}, {@code IN}, {@code COLLATE} and most other words,
   * for places where these have another meaning.
   */
  static Expr restricted(Tokens in) {
    return above(in, Level.NONE, /* isRestricted= */ true);
  }

  /** Reads an expression whose operators all bind more strongly than the level {@code floor}. */
  private static Expr above(Tokens in, Level floor, boolean isRestricted) {
    int outer = in.descend();
    int sizeBefore = in.size();
    Expr left = prefixed(in, isRestricted);
    for (Level level = level(in, isRestricted);
        level.compareTo(floor) > 0;
        level = level(in, isRestricted)) {
      in.deepen();
      int at = in.at();
      left =
          switch (level) {
            case OR, AND -> junction(in, left, level);
            case IS -> test(in, left, isRestricted);
            case LIKE -> predicate(in, left, in.size() - sizeBefore);
            case AT_TIME_ZONE -> {
              in.expect("at", "time", "zone");
              yield CallParser.call(at, "timezone", List.of(above(in, level, false), left));
            }
            case COLLATE -> new Expr.Collate(in.next().at(), left, in.qualifiedName());
            case CAST -> new Expr.Cast(in.next().at(), left, TypeParser.type(in));
            default -> binary(in, at, left, symbol(in), level, isRestricted);
          };
    }
    in.ascend(outer);
    return left;
  }

  /**
   * Returns the level of the next token as an operator after an operand, or {@code NONE} if it is
   * none.
   */
  private static Level level(Tokens in, boolean isRestricted) {
    Token token = in.peek();
    return switch (token.key()) {
      case "<", ">", "=", "<=", ">=", "<>" -> Level.COMPARISON;
      case "+", "-" -> Level.SUM;
      case "*", "/", "%" -> Level.PRODUCT;
      case "^" -> Level.POWER;
      case "::" -> Level.CAST;
      case "is" -> Level.IS;
      case "operator" -> in.peek(1).is("(") ? Level.OTHER : Level.NONE;
      default ->
          token.kind() == Kind.OPERATOR ? Level.OTHER : isRestricted ? Level.NONE : levelOfWord(in);
    };
  }

  private static Level levelOfWord(Tokens in) {
    return switch (in.peek().key()) {
      case "or" -> Level.OR;
      case "and" -> Level.AND;
      case "isnull", "notnull" -> Level.IS;
      case "between", "in", "like", "ilike" -> Level.LIKE;
      case "similar" -> in.peek(1).is("to") ? Level.LIKE : Level.NONE;
      case "not" -> AFTER_NOT.contains(in.peek(1).key()) ? Level.LIKE : Level.NONE;
      case "at" -> in.peek(1).is("time") ? Level.AT_TIME_ZONE : Level.NONE;
      case "collate" -> Level.COLLATE;
      case "overlaps" -> throw in.notSupported("OVERLAPS");
      default -> Level.NONE;
    };
  }

  private static Expr prefixed(Tokens in, boolean isRestricted) {
    int at = in.at();
    if (!isRestricted && in.accept("not")) {
      return new Expr.Not(at, above(in, Level.NOT, false));
    }
    if (!in.is(Kind.OPERATOR) && !in.is("operator", "(")) {
      return OperandParser.operand(in);
    }
    Level level = level(in, isRestricted);
    in.require(level == Level.SUM || level == Level.OTHER);
    String symbol = symbol(in);
    Expr operand = above(in, level == Level.SUM ? Level.SIGN : level, isRestricted);
    // A minus before a number becomes part of the literal.
    if (symbol.equals("-")
        && operand instanceof Expr.Literal number
        && (number.kind() == Expr.Literal.Kind.INTEGER
            || number.kind() == Expr.Literal.Kind.DECIMAL)) {
      String text = number.text();
      return new Expr.Literal(
          at, number.kind(), text.startsWith("-") ? text.substring(1) : "-" + text);
    }
    return new Expr.Operator(at, symbol, List.of(operand));
  }

  private static String symbol(Tokens in) {
    if (!in.accept("operator", "(")) {
      return in.expect(Kind.OPERATOR);
    }
    if (in.peek(1).is(".")) {
      // Dumps give the operators of extensions a schema. Their operands identify them.
      var _ = in.name();
      in.expect(".");
    }
    String symbol = in.expect(Kind.OPERATOR);
    in.expect(")");
    return symbol;
  }

  private static Expr junction(Tokens in, Expr first, Level level) {
    Token word = in.peek();
    List<Expr> operands = new ArrayList<>(List.of(first));
    while (in.accept(word.text())) {
      operands.add(above(in, level, false));
    }
    return new Expr.Junction(word.at(), level == Level.AND, operands);
  }

  private static Expr binary(
      Tokens in, int at, Expr left, String symbol, Level level, boolean isRestricted) {
    if (in.is("any") || in.is("some") || in.is("all")) {
      boolean isAll = in.next().is("all");
      Expr right = in.inParentheses(OperandParser::expressionOrQuery);
      return OperandParser.asQuery(right)
          .<Expr>map(query -> new Expr.EachRow(at, left, symbol, isAll, query))
          .orElseGet(() -> new Expr.EachElement(at, left, symbol, isAll, right));
    }
    Expr right = rightOperand(in, level, isRestricted);
    if (level == Level.LIKE && in.accept("escape")) {
      right = CallParser.call(at, "like_escape", List.of(right, rightOperand(in, level, false)));
    }
    return new Expr.Operator(at, symbol, List.of(left, right));
  }

  /**
   * Reads the right operand of an operator. The levels from {@code IS} to {@code LIKE} don't
   * associate, so it throws if another operator of the same level follows, as in a = b = c.
   */
  private static Expr rightOperand(Tokens in, Level level, boolean isRestricted) {
    Expr right = above(in, level, isRestricted);
    in.require(level.compareTo(Level.LIKE) > 0 || level(in, isRestricted) != level);
    return right;
  }

  private static Expr test(Tokens in, Expr left, boolean isRestricted) {
    Token first = in.next();
    int at = first.at();
    if (!first.is("is")) {
      return new Expr.Is(at, left, Expr.Is.Test.NULL, first.is("notnull"));
    }
    boolean isNegated = in.accept("not");
    if (in.is("normalized") || CallParser.isNormalForm(in)) {
      Expr form = CallParser.normalForm(in, !in.is("normalized"));
      in.expect("normalized");
      Expr test = CallParser.call(at, "is_normalized", List.of(left, form));
      return isNegated ? new Expr.Not(at, test) : test;
    }
    Token word = in.next();
    return switch (word.key()) {
      case "null", "true", "false", "unknown" ->
          new Expr.Is(at, left, Expr.Is.Test.valueOf(Ascii.toUpperCase(word.text())), isNegated);
      case "distinct" -> {
        in.expect("from");
        Expr distinct = new Expr.Distinct(at, left, rightOperand(in, Level.IS, isRestricted));
        yield isNegated ? new Expr.Not(at, distinct) : distinct;
      }
      case "document" -> throw SqlException.notSupported("IS DOCUMENT").at(at);
      default -> throw in.unexpected(word);
    };
  }

  private static Expr predicate(Tokens in, Expr left, int leftSize) {
    int at = in.at();
    boolean isNegated = in.accept("not");
    String not = isNegated ? "!" : "";
    String word = in.next().text();
    return switch (word) {
      case "like" -> binary(in, at, left, not + "~~", Level.LIKE, false);
      case "ilike" -> binary(in, at, left, not + "~~*", Level.LIKE, false);
      case "similar" -> new Expr.Operator(at, not + "~", List.of(left, similarPattern(in, at)));
      default -> {
        Expr test = word.equals("in") ? member(in, at, left) : between(in, at, left, leftSize);
        yield isNegated ? new Expr.Not(at, test) : test;
      }
    };
  }

  private static Expr similarPattern(Tokens in, int at) {
    in.expect("to");
    List<Expr> arguments = new ArrayList<>(List.of(rightOperand(in, Level.LIKE, false)));
    if (in.accept("escape")) {
      arguments.add(rightOperand(in, Level.LIKE, false));
    }
    return CallParser.call(at, "similar_to_escape", arguments);
  }

  private static Expr member(Tokens in, int at, Expr left) {
    List<Expr> list = in.inParentheses(OperandParser::listOrQuery);
    Optional<Query> query =
        list.size() == 1 ? OperandParser.asQuery(list.get(0)) : Optional.empty();
    return query.isPresent()
        ? new Expr.EachRow(at, left, "=", false, query.get())
        : new Expr.In(at, left, list);
  }

  /**
   * Turns {@code BETWEEN} into two comparisons, or into four with {@code SYMMETRIC}. That repeats
   * operands in the tree, which {@code Tokens.repeat} limits.
   *
   * @param leftSize the size of the left operand, in tokens
   */
  private static Expr between(Tokens in, int at, Expr left, int leftSize) {
    int sizeBefore = in.size();
    boolean isSymmetric = !in.accept("asymmetric") && in.accept("symmetric");
    Expr low = restricted(in);
    in.expect("and");
    Expr high = rightOperand(in, Level.LIKE, false);
    in.deepen();
    if (!isSymmetric) {
      in.repeat(leftSize);
      return range(at, left, low, high);
    }
    in.repeat(3 * leftSize + in.size() - sizeBefore);
    return new Expr.Junction(
        at, false, List.of(range(at, left, low, high), range(at, left, high, low)));
  }

  private static Expr range(int at, Expr operand, Expr from, Expr to) {
    return new Expr.Junction(
        at,
        true,
        List.of(
            new Expr.Operator(at, ">=", List.of(operand, from)),
            new Expr.Operator(at, "<=", List.of(operand, to))));
  }
}
