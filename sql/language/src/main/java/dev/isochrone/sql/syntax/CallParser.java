package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses calls of functions. A function with a syntax of its own becomes the plain call that
 * PostgreSQL makes of it, so that result columns have the same names. For example, {@code
 * TRIM(LEADING 'x' FROM a)} becomes {@code ltrim(a, 'x')}.
 */
final class CallParser {
  private CallParser() {}

  static Expr.Call call(int at, String name, List<Expr> arguments) {
    return new Expr.Call(
        at,
        QualifiedName.of(at, name),
        arguments,
        /* isStar= */ false,
        /* isDistinct= */ false,
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  /** An ordinary call, from its opening parenthesis on. */
  static Expr.Call call(Tokens in, QualifiedName name) {
    in.expect("(");
    boolean isStar = in.accept("*");
    boolean isEmpty = isStar || in.is(")");
    boolean isDistinct = !isEmpty && !in.accept("all") && in.accept("distinct");
    List<Expr> arguments = isEmpty ? List.of() : in.list(CallParser::argument);
    List<Query.SortKey> orderBy = isEmpty ? List.of() : QueryParser.orderBy(in);
    in.expect(")");
    if (in.accept("within", "group")) {
      if (!Expr.Call.ORDERED_SETS.contains(name.name())) {
        throw in.notSupported(name + " with WITHIN GROUP");
      }
      in.require(orderBy.isEmpty() && !isDistinct && !isStar && in.is("(", "order"));
      // The sort keys also become arguments, so they stand in the tree twice. `repeat` counts their
      // tokens against a limit, because nested calls could otherwise double the tree again and
      // again.
      int size = in.size();
      orderBy = in.inParentheses(QueryParser::orderBy);
      in.repeat(in.size() - size);
      arguments =
          Stream.concat(arguments.stream(), orderBy.stream().map(Query.SortKey::expr)).toList();
    } else if (Expr.Call.ORDERED_SETS.contains(name.name())
        && name.schema().stream()
            .allMatch(schema -> schema.matches("pg_catalog|information_schema"))) {
      throw SqlState.WRONG_OBJECT_TYPE
          .error("WITHIN GROUP is required for ordered-set aggregate %s", name)
          .at(name.at());
    }
    Optional<Expr> filter = Optional.empty();
    if (in.accept("filter")) {
      in.expect("(", "where");
      filter = Optional.of(ExprParser.expression(in));
      in.expect(")");
    }
    Optional<Window> over = in.after("over", WindowParser::over);
    return new Expr.Call(name.at(), name, arguments, isStar, isDistinct, orderBy, filter, over);
  }

  private static Expr argument(Tokens in) {
    int at = in.at();
    boolean isVariadic = in.accept("variadic");
    Optional<String> name = Optional.empty();
    if (in.peek(1).is("=>") || in.peek(1).is(":=")) {
      name = Optional.of(in.label());
      in.next();
    }
    Expr value = ExprParser.expression(in);
    in.require(!isVariadic || !in.is(","));
    return (isVariadic || name.isPresent())
        ? new Expr.Argument(at, name, isVariadic, value)
        : value;
  }

  /** The call that comes next, if its name is a keyword. */
  static Optional<Expr> special(Tokens in) {
    int at = in.at();
    String name = in.peek().key();
    return switch (name) {
      case "current_date",
          "current_user",
          "current_role",
          "session_user",
          "user",
          "current_catalog" ->
          Optional.of(call(at, in.label(), List.of()));
      case "current_timestamp" -> Optional.of(clock(in, "timestamptz"));
      case "current_time" -> Optional.of(clock(in, "timetz"));
      case "localtimestamp" -> Optional.of(clock(in, "timestamp"));
      case "localtime" -> Optional.of(clock(in, "time"));
      case "current_schema" ->
          in.peek(1).is("(") ? Optional.empty() : Optional.of(call(at, in.label(), List.of()));
      default -> in.peek(1).is("(") ? withArguments(in, at, name) : Optional.empty();
    };
  }

  private static Optional<Expr> withArguments(Tokens in, int at, String name) {
    Function<Tokens, Expr> content =
        switch (name) {
          case "cast" -> rest -> cast(rest, at);
          case "trim" -> rest -> trim(rest, at);
          case "coalesce", "greatest", "least" ->
              rest -> call(at, name, rest.list(ExprParser::expression));
          case "nullif" -> rest -> call(at, name, pair(rest));
          case "extract" -> rest -> call(at, name, extract(rest));
          case "position" -> rest -> call(at, name, position(rest));
          case "substring" -> rest -> call(at, name, substring(rest));
          case "overlay" -> rest -> call(at, name, overlay(rest));
          case "normalize" ->
              rest ->
                  call(
                      at,
                      name,
                      List.of(ExprParser.expression(rest), normalForm(rest, rest.accept(","))));
          case "grouping",
              "treat",
              "xmlconcat",
              "xmlelement",
              "xmlexists",
              "xmlforest",
              "xmlparse",
              "xmlpi",
              "xmlroot",
              "xmlserialize",
              "xmltable" ->
              throw in.notSupported(Ascii.toUpperCase(name));
          default -> null;
        };
    return content == null ? Optional.empty() : in.after(name, rest -> rest.inParentheses(content));
  }

  /** {@code CURRENT_TIMESTAMP} and its like. A precision becomes a cast. */
  private static Expr clock(Tokens in, String type) {
    int at = in.at();
    Expr call = call(at, in.label(), List.of());
    return in.is("(")
        ? new Expr.Cast(at, call, TypeParser.named(at, type, TypeParser.modifiers(in)))
        : call;
  }

  private static Expr cast(Tokens in, int at) {
    Expr operand = ExprParser.expression(in);
    in.expect("as");
    return new Expr.Cast(at, operand, TypeParser.type(in));
  }

  /** Reads a word such as {@code NFKC} if one is expected. The default is {@code NFC}. */
  static Expr normalForm(Tokens in, boolean isGiven) {
    int at = in.at();
    in.require(!isGiven || isNormalForm(in));
    return new Expr.Literal(at, Expr.Literal.Kind.STRING, isGiven ? in.next().key() : "nfc");
  }

  static boolean isNormalForm(Tokens in) {
    return in.is("nfc") || in.is("nfd") || in.is("nfkc") || in.is("nfkd");
  }

  private static List<Expr> pair(Tokens in) {
    return List.of(ExprParser.expression(in), after(in, ","));
  }

  private static List<Expr> extract(Tokens in) {
    int at = in.at();
    String field = in.is(Kind.STRING) ? in.string() : in.name();
    return List.of(new Expr.Literal(at, Expr.Literal.Kind.STRING, field), after(in, "from"));
  }

  private static List<Expr> position(Tokens in) {
    Expr part = ExprParser.restricted(in);
    in.expect("in");
    return List.of(ExprParser.restricted(in), part);
  }

  private static List<Expr> substring(Tokens in) {
    List<Expr> arguments = in.list(ExprParser::expression);
    if (arguments.size() > 1) {
      return arguments;
    }
    int at = in.at();
    if (in.is("similar")) {
      arguments.addAll(List.of(after(in, "similar"), after(in, "escape")));
    } else if (in.is("from")) {
      arguments.add(after(in, "from"));
      in.after("for", ExprParser::expression).ifPresent(arguments::add);
    } else if (in.is("for")) {
      Expr count = after(in, "for");
      arguments.addAll(
          in.is("from")
              ? List.of(after(in, "from"), count)
              : List.of(
                  new Expr.Literal(at, Expr.Literal.Kind.INTEGER, "1"),
                  new Expr.Cast(at, count, TypeParser.named(at, "int4", List.of()))));
    }
    return arguments;
  }

  private static List<Expr> overlay(Tokens in) {
    List<Expr> arguments = in.list(ExprParser::expression);
    if (arguments.size() == 1 && in.is("placing")) {
      arguments.addAll(List.of(after(in, "placing"), after(in, "from")));
      in.after("for", ExprParser::expression).ifPresent(arguments::add);
    }
    return arguments;
  }

  private static Expr trim(Tokens in, int at) {
    String name = in.accept("leading") ? "ltrim" : in.accept("trailing") ? "rtrim" : "btrim";
    if (name.equals("btrim")) {
      in.accept("both");
    }
    boolean hasFrom = in.accept("from");
    List<Expr> arguments = in.list(ExprParser::expression);
    if (!hasFrom && arguments.size() == 1 && in.accept("from")) {
      arguments.addAll(0, in.list(ExprParser::expression));
    }
    return call(at, name, arguments);
  }

  private static Expr after(Tokens in, String key) {
    in.expect(key);
    return ExprParser.expression(in);
  }
}
