package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses {@code INSERT}, {@code UPDATE} and {@code DELETE}. */
final class WriteParser {
  private WriteParser() {}

  /** Reads a query or a write. One method reads both, because both may begin with {@code WITH}. */
  static Statement queryOrWrite(Tokens in) {
    Query.With with = QueryParser.with(in);
    return switch (in.peek().key()) {
      case "insert" -> insert(in, with);
      case "update" -> update(in, with);
      case "delete" -> delete(in, with);
      case "merge" -> throw in.notSupported("MERGE").withHint("Use INSERT with ON CONFLICT.");
      default -> QueryParser.query(in, with);
    };
  }

  private static Write insert(Tokens in, Query.With with) {
    in.expect("insert", "into");
    From.Named table = new From.Named(in.qualifiedName(), in.after("as", WriteParser::alias));
    // A parenthesis begins either the list of columns or the query.
    boolean hasColumns = in.is("(") && !in.peek(1).is("(") && !QueryParser.isQuery(in, 1);
    List<Write.Target> columns = hasColumns ? in.listInParentheses(WriteParser::target) : List.of();
    in.refuse("OVERRIDING USER VALUE", "overriding", "user");
    boolean isOverriding = in.accept("overriding", "system", "value");
    Optional<Query> source =
        !hasColumns && in.accept("default", "values")
            ? Optional.empty()
            : Optional.of(QueryParser.query(in));
    Optional<Write.OnConflict> onConflict =
        in.is("on") ? Optional.of(onConflict(in)) : Optional.empty();
    return new Write.Insert(with, table, columns, isOverriding, source, onConflict, returning(in));
  }

  private static Write.OnConflict onConflict(Tokens in) {
    int at = in.at();
    in.expect("on", "conflict");
    Optional<String> constraint =
        in.accept("on", "constraint") ? Optional.of(in.name()) : Optional.empty();
    List<Definition.IndexKey> keys =
        constraint.isPresent() ? List.of() : in.optionalList(DefinitionParser::indexKey);
    Optional<Expr> predicate =
        keys.isEmpty() ? Optional.empty() : in.after("where", ExprParser::expression);
    in.expect("do");
    if (in.accept("nothing")) {
      return new Write.OnConflict(at, keys, predicate, constraint, List.of(), Optional.empty());
    }
    in.expect("update");
    if (keys.isEmpty() && constraint.isEmpty()) {
      throw SqlState.SYNTAX_ERROR
          .error("ON CONFLICT DO UPDATE requires inference specification or constraint name")
          .withHint("For example, ON CONFLICT (column_name).")
          .at(at);
    }
    return new Write.OnConflict(at, keys, predicate, constraint, assignments(in), where(in));
  }

  private static Write update(Tokens in, Query.With with) {
    in.expect("update");
    return new Write.Update(
        with, table(in), assignments(in), others(in, "from"), where(in), returning(in));
  }

  private static Write delete(Tokens in, Query.With with) {
    in.expect("delete", "from");
    return new Write.Delete(with, table(in), others(in, "using"), where(in), returning(in));
  }

  private static From.Named table(Tokens in) {
    QualifiedName name = FromParser.table(in);
    boolean hasAlias = in.accept("as") || (in.peek().isName() && !in.is("set"));
    return new From.Named(name, hasAlias ? Optional.of(alias(in)) : Optional.empty());
  }

  private static From.Alias alias(Tokens in) {
    return new From.Alias(in.at(), in.name(), List.of());
  }

  /** Reads a column in the list of an {@code INSERT}, where no subscript may follow. */
  static Write.Target target(Tokens in) {
    return whole(in, new Write.Target(in.at(), in.name(), List.of()));
  }

  private static Write.Target elementOrTarget(Tokens in) {
    Write.Target target = new Write.Target(in.at(), in.name(), new ArrayList<>());
    while (in.accept("[")) {
      in.refuse("assignments to a slice", ":");
      target.subscripts().add(ExprParser.expression(in));
      in.refuse("assignments to a slice", ":");
      in.expect("]");
    }
    return whole(in, target);
  }

  /** Returns the target, unless a subscript or a field name follows, which is not supported. */
  private static Write.Target whole(Tokens in, Write.Target target) {
    if (in.is("[") || in.is(".")) {
      throw in.notSupported("assignments to a part of a column")
          .withHint("Assign the whole value, and write the column without its table.");
    }
    return target;
  }

  private static List<Write.Assignment> assignments(Tokens in) {
    in.expect("set");
    return in.list(WriteParser::assignment);
  }

  private static Write.Assignment assignment(Tokens in) {
    boolean isList = in.is("(");
    List<Write.Target> columns =
        isList ? in.listInParentheses(WriteParser::elementOrTarget) : List.of(elementOrTarget(in));
    in.expect("=");
    return new Write.Assignment(columns, isList, in.columnValue());
  }

  private static List<From> others(Tokens in, String key) {
    return in.accept(key) ? in.list(FromParser::item) : List.of();
  }

  private static Optional<Expr> where(Tokens in) {
    in.refuse("WHERE CURRENT OF", "where", "current", "of");
    return in.after("where", Tokens::condition);
  }

  private static List<Query.Item> returning(Tokens in) {
    return in.accept("returning") ? in.list(QueryParser::item) : List.of();
  }
}
