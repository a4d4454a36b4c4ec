package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Parses queries by recursive descent.
 *
 * <p>A <b>term</b> is a {@code SELECT}, {@code VALUES}, {@code TABLE} or a query in parentheses.
 * Set operations and the closing clauses, such as {@code ORDER BY} and {@code LIMIT},
 * <b>continue</b> a term. {@code INTERSECT} binds tighter than {@code UNION} and {@code EXCEPT}.
 *
 * <p>The calls {@code descend}, {@code ascend} and {@code deepen} of {@link Tokens} parse nothing.
 * They count the depth of the syntax tree, and refuse a statement that is too deep.
 */
final class QueryParser {
  private static final Set<String> CONTINUATIONS =
      Set.of("union", "intersect", "except", "order", "limit", "offset", "fetch", "for");

  /** The tokens that follow the select list. If one comes first, the list is empty. */
  private static final Set<String> AFTER_ITEMS =
      Set.of(")", "from", "into", "where", "group", "having", "window");

  private static final Set<String> WRITES = Set.of("insert", "update", "delete", "merge");

  private QueryParser() {}

  /** Whether a query without parentheses begins that many tokens ahead. */
  static boolean isQuery(Tokens in, int ahead) {
    return switch (in.peek(ahead).key()) {
      case "select", "with", "table" -> true;
      case "values" -> in.peek(ahead + 1).is("(");
      default -> false;
    };
  }

  static boolean isWrite(Tokens in) {
    return WRITES.contains(in.peek().key());
  }

  /** Whether the next token continues a query that stood in parentheses. */
  static boolean isContinued(Tokens in) {
    return CONTINUATIONS.contains(in.peek().key());
  }

  static Query query(Tokens in) {
    int outer = in.descend();
    Query query = query(in, with(in));
    in.ascend(outer);
    return query;
  }

  static Query query(Tokens in, Query.With with) {
    int at = in.at();
    Query query = continued(in, term(in));
    if (with.tables().isEmpty()) {
      return query;
    }
    if (!query.with().tables().isEmpty()) {
      throw repeated("WITH", at);
    }
    return new Query(
        with, query.body(), query.orderBy(), query.limit(), query.offset(), query.locking());
  }

  /** The query that begins with a term that was already read. */
  static Query continued(Tokens in, Query first) {
    if (!isContinued(in)) {
      return first;
    }
    Query left = intersections(in, first);
    while (in.is("union") || in.is("except")) {
      left = setOperation(in, left, rest -> intersections(rest, term(rest)));
    }
    return orderAndLimits(in, left);
  }

  private static Query intersections(Tokens in, Query first) {
    Query left = first;
    while (in.is("intersect")) {
      left = setOperation(in, left, QueryParser::term);
    }
    return left;
  }

  private static Query setOperation(Tokens in, Query left, Function<Tokens, Query> operand) {
    in.deepen();
    Token word = in.next();
    boolean isAll = !in.accept("distinct") && in.accept("all");
    int outer = in.descend();
    Query right = operand.apply(in);
    in.ascend(outer);
    var kind = Query.SetOperation.Kind.valueOf(Ascii.toUpperCase(word.text()));
    return of(new Query.SetOperation(word.at(), kind, isAll, left, right));
  }

  static Query.With with(Tokens in) {
    return in.accept("with")
        ? new Query.With(in.accept("recursive"), in.list(QueryParser::commonTable))
        : Query.With.NONE;
  }

  private static Query.CommonTable commonTable(Tokens in) {
    int at = in.at();
    String name = in.name();
    List<String> columns = in.optionalList(Tokens::name);
    in.expect("as");
    if (!in.accept("materialized")) {
      in.accept("not", "materialized");
    }
    in.expect("(");
    int outer = in.descend();
    Statement statement = WriteParser.queryOrWrite(in);
    in.ascend(outer);
    in.expect(")");
    in.refuse("SEARCH", "search");
    in.refuse("CYCLE", "cycle");
    return new Query.CommonTable(at, name, columns, statement);
  }

  private static Query term(Tokens in) {
    if (in.accept("select")) {
      return of(select(in));
    }
    if (in.accept("values")) {
      return of(new Query.Values(in.list(row -> row.listInParentheses(Tokens::columnValue))));
    }
    if (in.accept("table")) {
      return columnsOf(FromParser.table(in), List.of());
    }
    return in.inParentheses(QueryParser::query);
  }

  /** The query for these columns of a table, or for all if none is named. */
  static Query columnsOf(QualifiedName table, List<Write.Target> columns) {
    List<Query.Item> items = new ArrayList<>();
    for (Write.Target column : columns) {
      Expr name = new Expr.Name(column.at(), List.of(column.name()));
      items.add(new Query.Item(name, Optional.empty()));
    }
    if (items.isEmpty()) {
      items.add(new Query.Item(new Expr.Star(table.at(), List.of()), Optional.empty()));
    }
    List<From> from = List.of(new From.Named(table, Optional.empty()));
    return of(
        new Query.Select(
            false,
            List.of(),
            items,
            from,
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Map.of()));
  }

  private static Query of(Query.Body body) {
    return new Query(
        Query.With.NONE, body, List.of(), Optional.empty(), Optional.empty(), List.of());
  }

  private static Query.Select select(Tokens in) {
    boolean isDistinct = !in.accept("all") && in.accept("distinct");
    List<Expr> distinctOn =
        isDistinct && in.accept("on") ? in.listInParentheses(ExprParser::expression) : List.of();
    boolean hasNoItems =
        in.isAtEndOfStatement() || AFTER_ITEMS.contains(in.peek().key()) || isContinued(in);
    List<Query.Item> items = hasNoItems && !isDistinct ? List.of() : in.list(QueryParser::item);
    if (in.accept("into")) {
      in.setInto(into(in));
    }
    return new Query.Select(
        isDistinct && distinctOn.isEmpty(),
        distinctOn,
        items,
        in.accept("from") ? in.list(FromParser::item) : List.of(),
        in.after("where", Tokens::condition),
        in.accept("group") ? groupBy(in) : List.of(),
        in.after("having", ExprParser::expression),
        WindowParser.clause(in));
  }

  private static QualifiedName into(Tokens in) {
    boolean isTemporary =
        (in.peek(1).isName() || in.peek(1).is("table")) && in.acceptAny("temp", "temporary");
    in.accept("table");
    return DefinitionParser.newName(in, isTemporary);
  }

  static Query.Item item(Tokens in) {
    if (in.is("*")) {
      return new Query.Item(new Expr.Star(in.next().at(), List.of()), Optional.empty());
    }
    Expr expr = ExprParser.expression(in);
    boolean hasAlias =
        in.accept("as") || (in.peek().isLabel() && Keywords.isBareLabel(in.peek().key()));
    if (!hasAlias) {
      in.onBareItem(expr);
    }
    return new Query.Item(expr, hasAlias ? Optional.of(in.label()) : Optional.empty());
  }

  private static List<Expr> groupBy(Tokens in) {
    in.expect("by");
    in.acceptAny("all", "distinct");
    List<Expr> keys = new ArrayList<>();
    do {
      if (in.is("rollup", "(") || in.is("cube", "(") || in.is("grouping") || in.is("(", ")")) {
        throw in.notSupported("GROUPING SETS, ROLLUP and CUBE")
            .withHint("Combine the groupings with UNION ALL.");
      }
      boolean isList = in.is("(");
      Expr key = ExprParser.expression(in);
      keys.addAll(isList && key instanceof Expr.Row row ? row.fields() : List.of(key));
    } while (in.accept(","));
    return keys;
  }

  /** The keys of an {@code ORDER BY}, if one comes next. */
  static List<Query.SortKey> orderBy(Tokens in) {
    if (!in.accept("order")) {
      return List.of();
    }
    in.expect("by");
    return in.list(key -> direction(key, ExprParser.expression(key)));
  }

  static Query.SortKey direction(Tokens in, Expr expr) {
    boolean isDescending =
        !in.accept("asc")
            && !in.accept("using", "<")
            && (in.accept("desc") || in.accept("using", ">"));
    in.refuse("ORDER BY with this operator", "using");
    boolean areNullsFirst =
        in.accept("nulls", "first") || (!in.accept("nulls", "last") && isDescending);
    return new Query.SortKey(expr, isDescending, areNullsFirst);
  }

  /** Adds the closing clauses to those that the query had inside its parentheses. */
  private static Query orderAndLimits(Tokens in, Query query) {
    if (in.is("order") && !query.orderBy().isEmpty()) {
      throw repeated("ORDER BY", in.at());
    }
    List<Query.SortKey> orderBy = in.is("order") ? orderBy(in) : query.orderBy();
    List<Query.Locking> locking = new ArrayList<>(query.locking());
    addLocking(in, locking);
    Optional<Expr> limit = query.limit();
    Optional<Expr> offset = query.offset();
    while (in.is("limit") || in.is("fetch") || in.is("offset")) {
      boolean isOffset = in.is("offset");
      if ((isOffset ? offset : limit).isPresent()) {
        throw repeated(isOffset ? "OFFSET" : "LIMIT", in.at());
      }
      if (isOffset) {
        offset = in.after("offset", ExprParser::expression);
        in.acceptAny("row", "rows");
      } else {
        limit = Optional.of(in.accept("limit") ? limit(in) : fetchFirst(in));
      }
    }
    addLocking(in, locking);
    return new Query(query.with(), query.body(), orderBy, limit, offset, locking);
  }

  private static Expr limit(Tokens in) {
    int at = in.at();
    Expr count =
        in.accept("all")
            ? new Expr.Literal(at, Expr.Literal.Kind.NULL, "null")
            : ExprParser.expression(in);
    if (in.is(",")) {
      throw SqlState.SYNTAX_ERROR
          .error("LIMIT #,# syntax is not supported")
          .withHint("Use separate LIMIT and OFFSET clauses.")
          .at(at);
    }
    return count;
  }

  private static Expr fetchFirst(Tokens in) {
    in.expect("fetch");
    in.require(in.acceptAny("first", "next"));
    Expr count =
        in.is("row") || in.is("rows")
            ? new Expr.Literal(in.at(), Expr.Literal.Kind.INTEGER, "1")
            : ExprParser.restricted(in);
    in.require(in.acceptAny("row", "rows"));
    in.refuse("WITH TIES", "with", "ties");
    in.expect("only");
    return count;
  }

  private static void addLocking(Tokens in, List<Query.Locking> clauses) {
    while (!in.accept("for", "read", "only") && in.accept("for")) {
      RowLockMode mode = lockMode(in);
      List<QualifiedName> tables = in.accept("of") ? in.list(Tokens::qualifiedName) : List.of();
      LockWait onLocked =
          in.accept("nowait")
              ? LockWait.NOWAIT
              : in.accept("skip", "locked") ? LockWait.SKIP_LOCKED : LockWait.WAIT;
      clauses.add(new Query.Locking(mode, onLocked, tables));
    }
  }

  private static RowLockMode lockMode(Tokens in) {
    if (in.accept("update")) {
      return RowLockMode.UPDATE;
    } else if (in.accept("share")) {
      return RowLockMode.SHARE;
    } else if (in.accept("no", "key", "update")) {
      return RowLockMode.NO_KEY_UPDATE;
    }
    in.require(in.accept("key", "share"));
    return RowLockMode.KEY_SHARE;
  }

  private static SqlException repeated(String clause, int at) {
    return SqlState.SYNTAX_ERROR.error("multiple %s clauses not allowed", clause).at(at);
  }
}
