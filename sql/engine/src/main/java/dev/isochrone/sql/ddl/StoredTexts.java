package dev.isochrone.sql.ddl;

import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.bind.RowExpression;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Column;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.Defaults;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.StoredContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the texts of defaults and checks such that they bind to what their author meant. */
final class StoredTexts {
  private static final String NAME = "(?:(?:\"[^\"]*\")+|[A-Za-z_][A-Za-z0-9_]*)";

  /**
   * A string, or a name with its schema and with the cast before it or the parenthesis after it.
   */
  private static final Pattern TOKEN =
      Pattern.compile("'[^']*'|(?:::)?" + NAME + "(?:\\." + NAME + ")?\\(?");

  private StoredTexts() {}

  /** How a stored text names a relation. */
  static String regclass(String schema, String name) {
    return "'" + StoredContext.nameOf(schema, name).replace("'", "''") + "'::regclass";
  }

  static Optional<String> ofDefault(Edit edit, Table table, Column column, Expr expr) {
    if (expr instanceof Expr.Literal literal && literal.kind() == Expr.Literal.Kind.NULL) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          bind(edit, table, List.of(), expr, column.type(), "DEFAULT expressions")
              .text(/* isPretty= */ false));
    } catch (SqlException e) {
      throw e.state() == SqlState.UNDEFINED_COLUMN
          ? SqlState.FEATURE_NOT_SUPPORTED
              .error("cannot use column reference in DEFAULT expression")
              .at(expr.at())
          : e;
    }
  }

  static RowExpression ofCheck(Edit edit, Table table, Expr expr) {
    return bind(edit, table, table.fields(), expr, Types.BOOL, "check constraints");
  }

  /** Binds with the session's search path, and makes sure that the printed text binds, too. */
  private static RowExpression bind(
      Edit edit, Table table, List<Type.Field> columns, Expr expr, Type type, String clause) {
    RowExpression bound =
        Expressions.over(edit.library(), edit.context(), table.name(), columns, expr, type, clause);
    Context stored = StoredContext.of(edit.context());
    if (!succeeds(
        () ->
            Expressions.over(
                edit.library(),
                stored,
                table.name(),
                columns,
                Parser.expression(bound.text(false)),
                type,
                clause))) {
      throw SqlException.notSupported("storing this expression").at(expr.at());
    }
    return bound;
  }

  /** Binds the default and the checks of a column that has a new type. */
  static void rebind(Edit edit, Table table, Column column) {
    if (column.defaultText().isPresent()
        && !succeeds(() -> Defaults.bind(edit.library(), edit.context(), table, column))) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "default for column \"%s\" cannot be cast automatically to type %s",
          column.name(), column.type());
    }
    for (Part.Check check : table.parts(Part.Check.class)) {
      String text =
          RowChecks.bind(edit.library(), edit.context(), table, check).text(/* isPretty= */ false);
      edit.change(table, each -> each.with(check.withText(text)));
    }
  }

  static void renameColumn(Edit edit, Table table, Column old, String newName) {
    for (Part.Check check : table.parts(Part.Check.class)) {
      if (check.columns().contains(old.number())) {
        edit.change(
            table,
            each ->
                each.with(
                    check.withText(
                        replace(check.text(), Names.quote(old.name()), Names.quote(newName)))));
      }
    }
  }

  static void renameType(Edit edit, Schema.Enumeration type, String newName) {
    String schema = type.object().schema();
    String old = "::" + StoredContext.nameOf(schema, type.type().name());
    String cast = "::" + StoredContext.nameOf(schema, newName);
    edit.schema().tables().forEach(table -> rewrite(edit, table, text -> replace(text, old, cast)));
  }

  static void renameRelation(Edit edit, Relation relation, String newName) {
    String old = regclass(relation.schema(), relation.name());
    edit.schema()
        .tables()
        .forEach(
            table ->
                rewrite(
                    edit, table, text -> text.replace(old, regclass(relation.schema(), newName))));
  }

  private static void rewrite(Edit edit, Table table, UnaryOperator<String> change) {
    TableDefinition definition = table.definition();
    for (Column column : table.columns()) {
      definition = definition.with(column.withDefault(column.defaultText().map(change)));
    }
    for (Part.Check check : table.parts(Part.Check.class)) {
      definition = definition.with(check.withText(change.apply(check.text())));
    }
    if (!definition.equals(table.definition())) {
      edit.put(table.object(), definition);
    }
  }

  /**
   * Stored texts are printed, not typed, so each name has one spelling and there are no comments.
   */
  private static String replace(String text, String old, String replacement) {
    return TOKEN
        .matcher(text)
        .replaceAll(
            token ->
                Matcher.quoteReplacement(token.group().equals(old) ? replacement : token.group()));
  }

  /** Describes a table or view whose texts could be bound before this edit, but can't now. */
  static Optional<String> findBroken(Edit edit) {
    Schema basis = edit.draft().basis();
    return edit.schema().relations().stream()
        .filter(relation -> !binds(edit, edit.schema(), relation))
        .filter(
            relation ->
                basis.relation(relation.oid()).filter(old -> binds(edit, basis, old)).isPresent())
        .map(
            relation ->
                (Edit.kindOf(relation) == Definition.Kind.TABLE
                        ? "a default or check of table "
                        : "view ")
                    + relation.name())
        .findFirst();
  }

  private static boolean binds(Edit edit, Schema schema, Relation relation) {
    if (relation instanceof View view) {
      return succeeds(() -> Views.plan(edit, schema, view));
    } else if (relation instanceof Table table) {
      Context context = new StoredContext(edit.context(), schema, List.of());
      if (table.materialization().isPresent()) {
        return succeeds(
            () -> Queries.plan(edit.library(), context, table.materialization().get().query()));
      }
      return table.parts(Part.Check.class).stream()
              .allMatch(
                  check -> succeeds(() -> RowChecks.bind(edit.library(), context, table, check)))
          && table.columns().stream()
              .filter(column -> column.defaultText().isPresent())
              .allMatch(
                  column -> succeeds(() -> Defaults.bind(edit.library(), context, table, column)));
    }
    return true;
  }

  private static boolean succeeds(Supplier<?> binding) {
    try {
      return binding.get() != null;
    } catch (SqlException e) {
      if (e.state() == SqlState.QUERY_CANCELED) {
        throw e;
      }
      return false;
    }
  }
}
