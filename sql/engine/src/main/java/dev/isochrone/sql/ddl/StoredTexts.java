package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.Defaults;
import dev.isochrone.sql.write.RowChecks;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Produces and maintains the texts in which definitions store expressions, such as defaults and
 * checks. A stored text is the printed form of the bound expression, so it binds to what its author
 * meant in any later session. Renames and changes of types amend these texts.
 */
final class StoredTexts {
  private StoredTexts() {}

  /** How a stored text names a relation. */
  static String regclass(String schema, String name) {
    return SqlObject.textOf(Mention.Kind.RELATION, schema, name) + "::regclass";
  }

  static Optional<String> ofDefault(Edit edit, Table table, SqlColumn column, Expr expr) {
    return ofDefault(edit, table.name(), column, expr);
  }

  /**
   * Returns the stored text of a column's default. {@code DEFAULT NULL} gives none, except in a
   * column of a domain, where it overrides the domain's default.
   */
  static Optional<String> ofDefault(Edit edit, String table, SqlColumn column, Expr expr) {
    if (column.type().domain().isEmpty()
        && expr instanceof Expr.Literal literal
        && literal.kind() == Expr.Literal.Kind.NULL) {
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
  static RowExpression bind(
      Edit edit, Table table, List<Type.Field> columns, Expr expr, Type type, String clause) {
    return bind(edit, table.name(), columns, expr, type, clause);
  }

  static RowExpression bind(
      Edit edit, String table, List<Type.Field> columns, Expr expr, Type type, String clause) {
    RowExpression bound =
        Expressions.over(edit.library(), edit.context(), table, columns, expr, type, clause);
    Context stored = StoredContext.of(edit.context());
    if (!succeeds(
        () ->
            Expressions.over(
                edit.library(),
                stored,
                table,
                columns,
                Parser.expression(bound.text(false)),
                type,
                clause))) {
      throw SqlException.notSupported("storing this expression").at(expr.at());
    }
    return bound;
  }

  /** Checks the default of a column that has a new type, and prints the table's checks anew. */
  static void rebind(Edit edit, Table table, SqlColumn column) {
    if (column.defaultText().isPresent()
        && !succeeds(() -> Defaults.bind(edit.library(), edit.context(), table, column))) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "default for column \"%s\" cannot be cast automatically to type %s",
          column.name(), column.type());
    }
    for (Part.Check check : table.parts(Part.Check.class)) {
      String text =
          RowChecks.bind(edit.library(), edit.context(), table, check).text(/* isPretty= */ false);
      edit.change(table, each -> each.with(check.withTexts(old -> text)));
    }
  }

  static void renameColumn(Edit edit, Table table, SqlColumn old, String newName) {
    respell(
        edit,
        table.object(),
        mention ->
            mention.kind() == Mention.Kind.COLUMN && mention.name().name().equals(old.name()),
        mention ->
            mention.name().schema().map(row -> Names.quote(row) + ".").orElse("")
                + Names.quote(newName));
  }

  /**
   * Amends the texts that name objects which the edit has renamed or moved.
   *
   * @param objects as they were before this edit
   */
  static void rename(Edit edit, List<SqlObject> objects) {
    Dependencies graph = edit.draft().basis().dependencies();
    Set<Integer> oids = Set.copyOf(Lists.transform(objects, SqlObject::oid));
    for (SqlObject user :
        oids.stream()
            .flatMap(oid -> graph.on(oid).stream())
            .map(Dependency::dependent)
            .distinct()
            .toList()) {
      change(
          edit,
          user,
          text ->
              Mention.replace(
                  text,
                  mention ->
                      graph
                          .meaningOf(user, mention)
                          .map(SqlObject::oid)
                          .filter(oids::contains)
                          .flatMap(edit.schema()::objectWithOid)
                          .map(target ->
                              SqlObject.textOf(mention.kind(), target.schema(), target.name()))));
    }
  }

  /** Changes the printed expressions of a table, type or function. */
  static void change(Edit edit, SqlObject user, UnaryOperator<String> change) {
    SqlObject current = edit.schema().objectWithOid(user.oid()).orElseThrow();
    ObjectDefinition old = current.definition();
    ObjectDefinition next =
        old.body() instanceof FunctionDefinition function
            ? old.with(function.withTexts(change))
            : old.shape().map(shape -> old.withShape(shape.withTexts(change))).orElse(old);
    if (!next.equals(old)) {
      edit.put(current.spec(), next);
    }
  }

  private static void respell(
      Edit edit, SqlObject user, Predicate<Mention> isRenamed, Function<Mention, String> spelling) {
    change(
        edit,
        user,
        text ->
            Mention.replace(text, mention -> Optional.of(mention).filter(isRenamed).map(spelling)));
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
