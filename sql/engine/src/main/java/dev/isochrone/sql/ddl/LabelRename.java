package dev.isochrone.sql.ddl;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code ALTER TYPE ... RENAME VALUE}. Rows store labels as text, so it rewrites their tables. */
record LabelRename(SqlObject type, String label, String newLabel) {
  /** The printed constant of an array or row. */
  private static final Pattern CONTAINER = Pattern.compile("'[{(](?:[^']|'')*+'::");

  static void run(Editor editor, QualifiedName name, Alteration.RenameLabel written) {
    if (editor.transaction().isEmpty()) {
      throw SqlException.notSupported("RENAME VALUE during an upgrade")
          .withHint("Run 'isochrone upgrade finalize'.");
    }
    SqlObject type = EnumTypes.get(editor.view(), name).object();
    LabelRename rename = new LabelRename(type, written.label(), written.newLabel());
    editor.run(rename::changeDefinitions);
    for (Table table : UserTypes.tablesOf(editor.view().schema(), type)) {
      editor.run(edit -> rename.rewrite(edit, edit.current(table)));
    }
  }

  /**
   * Renames the label in the type's definition, and in the stored expressions of the type's {@code
   * users}: the type itself, and all objects that depend on it, directly or not.
   */
  private void changeDefinitions(Edit edit) {
    Schema.UserType current =
        EnumTypes.get(edit, new QualifiedName(0, Optional.of(type.schema()), type.name()));
    List<String> labels = new ArrayList<>(current.type().labels());
    EnumTypes.checkLabel(newLabel);
    if (!Collections.replaceAll(labels, label, newLabel)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("\"%s\" is not an existing enum label", label);
    } else if (current.type().labels().contains(newLabel)) {
      throw SqlState.DUPLICATE_OBJECT.error("enum label \"%s\" already exists", newLabel);
    }
    Dependencies graph = edit.schema().dependencies();
    List<SqlObject> users =
        ImmutableList.copyOf(
            Traverser.<SqlObject>forGraph(
                    used -> Lists.transform(graph.on(used.oid()), Dependency::dependent))
                .breadthFirst(type));
    List<Integer> rewritten = Lists.transform(UserTypes.tablesOf(edit.schema(), type), Table::oid);
    // An index of a table that is not rewritten would keep its entries with the old label.
    for (Dependency edge : Iterables.concat(Lists.transform(users, used -> graph.on(used.oid())))) {
      if (edge.kind() == Dependency.Kind.INDEX && !rewritten.contains(edge.dependent().oid())) {
        throw SqlException.notSupported(
            "renaming a label that an index of " + edge.dependent().name() + " may store");
      }
    }
    edit.put(current.object(), new ObjectDefinition.Labels(labels));
    users.forEach(user -> StoredTexts.change(edit, user, this::respell));
    RenamedViews.checkIntact(
        edit, users.stream().flatMap(user -> graph.queryOf(user).stream()).toList());
  }

  /**
   * Replaces the label in the constants of a stored expression, such as {@code 'sad'::mood}. It
   * refuses a constant array or row that may contain the label, such as {@code '{sad,ok}'::mood[]}.
   *
   * <p>A match must not follow a quote, because it would then be the end of another label, as in
   * {@code 'it''sad'::mood}. And the type's name must end with the match, so that {@code
   * 'sad'::mood2} stays.
   */
  private String respell(String text) {
    if (CONTAINER
        .matcher(text)
        .results()
        .anyMatch(constant -> constant.group().contains(label.replace("'", "''")))) {
      throw SqlException.notSupported("renaming a label that this constant has: " + text);
    }
    return text.replaceAll(
        "(?<!')" + Pattern.quote(constant(label)) + "(?![\\w$.\"])",
        Matcher.quoteReplacement(constant(newLabel)));
  }

  private String constant(String text) {
    return Names.literal(text) + "::" + typeName();
  }

  private String typeName() {
    return SqlObject.textOf(Mention.Kind.TYPE, type.schema(), type.name());
  }

  /**
   * Plans a rewrite of each column of the table whose type is the enum or contains it. The new
   * value is computed as text, and then cast back. {@code array_replace} swaps the labels, so a
   * column that is no array is wrapped in an array of one element for it.
   */
  private void rewrite(Edit edit, Table before) {
    for (SqlColumn column : before.columns()) {
      if (!column.type().contains(part -> part.oid() == type.oid())) {
        continue;
      } else if (column.type().contains(Type::isRow) || before.materialization().isPresent()) {
        throw SqlException.notSupported(
            "renaming a label that a composite value or materialized view may store");
      }
      Table table = edit.current(before);
      if (!Columns.foreignKeysOf(edit.schema(), table, column).isEmpty()) {
        throw Columns.inForeignKey();
      }
      Columns.checkConvertible(edit, table, column, column.type(), /* isKept= */ false);
      String form =
          column.type().element().isPresent()
              ? "array_replace(%s::text[], %s, %s)::%s[]"
              : "(array_replace(ARRAY[%s::text], %s, %s))[1]::%s";
      Expr value =
          Parser.expression(
              form.formatted(
                  Names.quote(column.name()),
                  Names.literal(label),
                  Names.literal(newLabel),
                  typeName()));
      RowExpression bound =
          Expressions.over(
              edit.library(),
              StoredContext.of(edit.context()),
              table.name(),
              before.fields(),
              value,
              column.type(),
              "transform expressions");
      Rewrite.plan(
          edit,
          table,
          table.definition(),
          Set.of(column.field()),
          table.position(column.number()),
          new Rewrite.Conversion(bound, /* isForNulls= */ false));
    }
  }
}
