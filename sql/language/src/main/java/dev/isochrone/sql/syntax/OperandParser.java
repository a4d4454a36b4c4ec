package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses what stands between operators: constants, columns, calls, subqueries and the like. */
final class OperandParser {
  private OperandParser() {}

  static Expr operand(Tokens in) {
    return switch (in.peek().kind()) {
      case INTEGER -> literal(in, Expr.Literal.Kind.INTEGER);
      case DECIMAL -> literal(in, Expr.Literal.Kind.DECIMAL);
      case STRING -> literal(in, Expr.Literal.Kind.STRING);
      case PARAMETER -> selections(in, parameter(in.next()));
      case WORD, QUOTED_NAME -> word(in);
      default -> {
        int at = in.at();
        List<Expr> list = in.inParentheses(OperandParser::listOrQuery);
        yield list.size() == 1 ? selections(in, list.get(0)) : new Expr.Row(at, list);
      }
    };
  }

  /**
   * Reads the content of parentheses, which is an expression or a query. A query comes back as a
   * scalar subquery. After {@code ((SELECT 1)}, only the next token tells which it is: {@code +}
   * continues an expression, and {@code UNION} a query. So a subquery that was already read can
   * still become the first term of a larger query.
   */
  static Expr expressionOrQuery(Tokens in) {
    int at = in.at();
    if (QueryParser.isQuery(in, 0)) {
      return new Expr.Subquery(at, Expr.Subquery.Kind.SCALAR, QueryParser.query(in));
    }
    Expr first = ExprParser.expression(in);
    Optional<Query> query = asQuery(first);
    return query.isPresent() && QueryParser.isContinued(in)
        ? new Expr.Subquery(at, Expr.Subquery.Kind.SCALAR, QueryParser.continued(in, query.get()))
        : first;
  }

  static List<Expr> listOrQuery(Tokens in) {
    boolean isQuery = QueryParser.isQuery(in, 0);
    List<Expr> list = new ArrayList<>();
    list.add(expressionOrQuery(in));
    while (!isQuery && in.accept(",")) {
      list.add(ExprParser.expression(in));
    }
    return list;
  }

  static Optional<Query> asQuery(Expr expr) {
    return expr instanceof Expr.Subquery subquery && subquery.kind() == Expr.Subquery.Kind.SCALAR
        ? Optional.of(subquery.query())
        : Optional.empty();
  }

  private static Expr literal(Tokens in, Expr.Literal.Kind kind) {
    Token token = in.next();
    return new Expr.Literal(token.at(), kind, token.text());
  }

  private static Expr parameter(Token token) {
    Integer number = Ints.tryParse(token.text());
    if (number == null || number < 1 || number > Parser.PARAMETERS_MAX) {
      throw SqlState.UNDEFINED_PARAMETER
          .error("there is no parameter $%s", Ascii.truncate(token.text(), 20, "..."))
          .withHint("Parameters have the numbers 1 to %s.".formatted(Parser.PARAMETERS_MAX))
          .at(token.at());
    }
    return new Expr.Parameter(token.at(), number);
  }

  private static Expr word(Tokens in) {
    int at = in.at();
    return switch (in.peek().key()) {
      case "true", "false" -> literal(in, Expr.Literal.Kind.BOOLEAN);
      case "null" -> literal(in, Expr.Literal.Kind.NULL);
      case "default" -> new Expr.Default(in.next().at());
      case "case" -> caseExpression(in);
      case "array" -> array(in);
      default -> {
        if (in.accept("row", "(")) {
          yield new Expr.Row(at, listUntil(in, ")"));
        }
        if (in.is("exists", "(")) {
          in.next();
          yield subquery(in, at, Expr.Subquery.Kind.EXISTS);
        }
        yield TypeParser.isConstant(in)
            ? TypeParser.constant(in)
            : CallParser.special(in).orElseGet(() -> named(in));
      }
    };
  }

  /** A column, a call, or a constant after the name of its type. */
  private static Expr named(Tokens in) {
    Token first = in.next();
    int at = first.at();
    if (!(in.is("(") ? first.isTypeOrFunctionName() : first.isName())) {
      throw first.isName() || first.isTypeOrFunctionName() ? in.unexpected() : in.unexpected(first);
    }
    List<String> parts = in.dotted(first.text());
    if (in.accept(".", "*")) {
      return new Expr.Star(at, parts);
    }
    if (in.is("(")) {
      return CallParser.call(in, in.qualifiedName(at, parts));
    }
    if (in.is(Kind.STRING)) {
      TypeName type = new TypeName(in.qualifiedName(at, parts), List.of(), false);
      return new Expr.Cast(at, literal(in, Expr.Literal.Kind.STRING), type);
    }
    return selections(in, new Expr.Name(at, parts));
  }

  /** The subscripts and fields after an operand. */
  private static Expr selections(Tokens in, Expr operand) {
    Expr result = operand;
    while (in.is("[") || in.is(".")) {
      in.deepen();
      int at = operand.at();
      if (in.accept(".", "*")) {
        return new Expr.AllFields(at, result);
      }
      result = in.accept(".") ? new Expr.Field(at, result, in.label()) : subscript(in, at, result);
    }
    return result;
  }

  private static Expr subscript(Tokens in, int at, Expr operand) {
    in.expect("[");
    Optional<Expr> from = in.is(":") ? Optional.empty() : Optional.of(ExprParser.expression(in));
    Expr result =
        in.accept(":")
            ? new Expr.Slice(
                at,
                operand,
                from,
                in.is("]") ? Optional.empty() : Optional.of(ExprParser.expression(in)))
            : new Expr.Subscript(at, operand, from.orElseThrow());
    in.expect("]");
    return result;
  }

  private static Expr caseExpression(Tokens in) {
    int at = in.next().at();
    Optional<Expr> operand =
        in.is("when") ? Optional.empty() : Optional.of(ExprParser.expression(in));
    List<Expr.Case.When> whens = new ArrayList<>();
    do {
      in.expect("when");
      Expr condition = ExprParser.expression(in);
      in.expect("then");
      whens.add(new Expr.Case.When(condition, ExprParser.expression(in)));
    } while (in.is("when"));
    Optional<Expr> otherwise = in.after("else", ExprParser::expression);
    in.expect("end");
    return new Expr.Case(at, operand, whens, otherwise);
  }

  private static Expr array(Tokens in) {
    int at = in.next().at();
    if (!in.accept("[")) {
      return subquery(in, at, Expr.Subquery.Kind.ARRAY);
    }
    in.refuse("arrays of several dimensions", "[");
    return new Expr.ArrayOf(at, listUntil(in, "]"));
  }

  private static Expr subquery(Tokens in, int at, Expr.Subquery.Kind kind) {
    return new Expr.Subquery(at, kind, in.inParentheses(QueryParser::query));
  }

  private static List<Expr> listUntil(Tokens in, String end) {
    List<Expr> list = in.is(end) ? List.of() : in.list(ExprParser::expression);
    in.expect(end);
    return list;
  }
}
