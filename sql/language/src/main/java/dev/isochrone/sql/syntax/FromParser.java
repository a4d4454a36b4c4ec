package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the items of a {@code FROM} clause. The calls of {@code descend}, {@code deepen} and
 * {@code ascend} only track the depth of the syntax tree, which is limited. {@code acceptAsOf}
 * reads an {@code AS OF SYSTEM TIME} wherever it may stand; the tokens keep it for the whole
 * statement.
 */
final class FromParser {
  private static final Set<String> JOINS =
      Set.of("join", "inner", "left", "right", "full", "cross", "natural");

  /**
   * Marks a subquery whose alias may still come after further closing parentheses, as in {@code
   * ((SELECT 1)) AS t}.
   */
  private static final From.Alias NO_ALIAS = new From.Alias(0, "", List.of());

  private FromParser() {}

  static From item(Tokens in) {
    int outer = in.descend();
    From item = joins(in, aliased(in));
    in.acceptAsOf();
    in.ascend(outer);
    return item;
  }

  /** The name of a table. {@code ONLY} matters only if the table is partitioned. */
  static QualifiedName table(Tokens in) {
    if (in.accept("only")) {
      QualifiedName name =
          in.is("(") ? in.inParentheses(Tokens::qualifiedName) : in.qualifiedName();
      return new QualifiedName(name.at(), name.schema(), name.name(), /* isOnly= */ true);
    }
    QualifiedName name = in.qualifiedName();
    in.accept("*");
    return name;
  }

  private static From joins(Tokens in, From first) {
    From left = first;
    while (JOINS.contains(in.peek().key())) {
      in.deepen();
      left = join(in, left);
    }
    return left;
  }

  private static From join(Tokens in, From left) {
    int at = in.at();
    boolean isCross = in.accept("cross");
    boolean isNatural = !isCross && in.accept("natural");
    From.Join.Kind kind = isCross ? From.Join.Kind.INNER : kind(in);
    in.expect("join");
    Optional<Expr> on = Optional.empty();
    List<String> using = List.of();
    From right;
    if (isCross || isNatural) {
      right = aliased(in);
    } else {
      right = item(in);
      on = in.after("on", Tokens::condition);
      if (on.isEmpty()) {
        in.expect("using");
        using = in.listInParentheses(Tokens::name);
        in.refuse("an alias after USING", "as");
      }
    }
    return new From.Join(at, kind, left, right, on, using, isNatural, Optional.empty());
  }

  private static From.Join.Kind kind(Tokens in) {
    if (in.accept("inner") || !(in.is("left") || in.is("right") || in.is("full"))) {
      return From.Join.Kind.INNER;
    }
    From.Join.Kind kind = From.Join.Kind.valueOf(Ascii.toUpperCase(in.next().text()));
    in.accept("outer");
    return kind;
  }

  private static From aliased(Tokens in) {
    int at = in.at();
    return requireAlias(at, primary(in));
  }

  private static From requireAlias(int at, From item) {
    if (withoutAlias(item).isPresent()) {
      throw SqlState.SYNTAX_ERROR
          .error("subquery in FROM must have an alias")
          .withHint("For example, FROM (SELECT ...) [AS] foo.")
          .at(at);
    }
    return item;
  }

  private static Optional<Query> withoutAlias(From item) {
    return item instanceof From.Derived derived && derived.alias().equals(NO_ALIAS)
        ? Optional.of(derived.query())
        : Optional.empty();
  }

  private static From primary(Tokens in) {
    boolean isLateral = in.accept("lateral");
    if (in.is("(")) {
      return parenthesized(in, isLateral);
    }
    if (in.accept("rows", "from")) {
      return functions(in, in.listInParentheses(FromParser::definedCall));
    }
    int at = in.at();
    Optional<Expr> special = CallParser.special(in);
    if (special.isPresent()) {
      return function(in, special.get());
    }
    QualifiedName name =
        in.peek(1).is("(") && in.peek().isTypeOrFunctionName()
            ? QualifiedName.of(at, in.label())
            : table(in);
    if (in.is("(")) {
      return function(in, CallParser.call(in, name));
    }
    in.require(!isLateral);
    From table = new From.Named(name, alias(in));
    in.refuse("TABLESAMPLE", "tablesample");
    return table;
  }

  private static From function(Tokens in, Expr expr) {
    return functions(in, List.of(new From.Call(asCall(expr), List.of())));
  }

  private static From.Call definedCall(Tokens in) {
    return new From.Call(
        asCall(OperandParser.operand(in)),
        in.after("as", UserTypeParser::attributes).orElse(List.of()));
  }

  private static Expr.Call asCall(Expr expr) {
    if (expr instanceof Expr.Call call) {
      return call;
    }
    throw SqlException.notSupported("a cast or another expression in FROM").at(expr.at());
  }

  /** Reads what follows the calls. An alias can define the columns of a single call. */
  private static From functions(Tokens in, List<From.Call> calls) {
    boolean hasOrdinality = in.accept("with", "ordinality");
    int name = in.is("as") ? 1 : 0;
    // Column definitions look like AS (a int) or f (a int). Unlike a list of column aliases, they
    // have a type after the first name.
    if (!in.is("as", "(")
        && !(in.peek(name).isName() && in.peek(name + 1).is("(") && in.peek(name + 3).isLabel())) {
      return new From.Function(calls, hasOrdinality, alias(in));
    }
    in.require(!hasOrdinality && calls.size() == 1 && calls.get(0).columns().isEmpty());
    in.accept("as");
    Optional<From.Alias> alias =
        in.is("(") ? Optional.empty() : Optional.of(new From.Alias(in.at(), in.name(), List.of()));
    return new From.Function(
        List.of(new From.Call(calls.get(0).call(), UserTypeParser.attributes(in))), false, alias);
  }

  private static From parenthesized(Tokens in, boolean isLateral) {
    int outer = in.descend();
    From content = in.inParentheses(FromParser::queryOrJoin);
    in.ascend(outer);
    Optional<From.Alias> alias = alias(in);
    if (content instanceof From.Join join) {
      return new From.Join(
          join.at(),
          join.kind(),
          join.left(),
          join.right(),
          join.on(),
          join.using(),
          join.isNatural(),
          alias);
    }
    return new From.Derived(withoutAlias(content).orElseThrow(), isLateral, alias.orElse(NO_ALIAS));
  }

  /** A join or a subquery, in both cases without an alias. */
  private static From queryOrJoin(Tokens in) {
    if (QueryParser.isQuery(in, 0)) {
      return new From.Derived(QueryParser.query(in), false, NO_ALIAS);
    }
    int at = in.at();
    // A further parenthesis begins either a query, as in ((SELECT 1) UNION ...), or a join.
    From first = primary(in);
    Optional<Query> query = withoutAlias(first);
    if (query.isPresent() && !JOINS.contains(in.peek().key())) {
      return new From.Derived(QueryParser.continued(in, query.get()), false, NO_ALIAS);
    }
    From item = joins(in, requireAlias(at, first));
    in.require(item instanceof From.Join join && join.alias().isEmpty());
    return item;
  }

  private static Optional<From.Alias> alias(Tokens in) {
    in.acceptAsOf();
    if (!in.accept("as") && !in.peek().isName()) {
      return Optional.empty();
    }
    From.Alias alias = new From.Alias(in.at(), in.name(), in.optionalList(Tokens::name));
    in.acceptAsOf();
    return Optional.of(alias);
  }
}
