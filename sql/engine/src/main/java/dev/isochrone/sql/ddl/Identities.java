package dev.isochrone.sql.ddl;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.Optional;

/**
 * Adds, changes and drops the identity of a column ({@code GENERATED ... AS IDENTITY}). An identity
 * column has a sequence of its own, and a default that calls {@code nextval} on it.
 */
final class Identities {
  private Identities() {}

  static SqlColumn.Identity of(Definition.Generation generation) {
    return switch (generation) {
      case BY_DEFAULT -> SqlColumn.Identity.BY_DEFAULT;
      case ALWAYS -> SqlColumn.Identity.ALWAYS;
      case NONE, SERIAL, STORED -> SqlColumn.Identity.NONE;
    };
  }

  static SqlColumn filledBy(Table table, SqlColumn column, String sequence) {
    return column.withDefault(
        Optional.of("nextval(" + StoredTexts.regclass(table.schema(), sequence) + ")"));
  }

  static Sequence sequenceOf(Schema schema, Table table, SqlColumn column) {
    return schema.sequencesOf(table).stream()
        .filter(each -> each.isIdentityOf(column))
        .findAny()
        .orElseThrow(() -> error(table, column, "owns no identity sequence"));
  }

  static void add(Edit edit, Table before, Alteration.AddIdentity add) {
    Table table = edit.adopt(before);
    SqlColumn column = Columns.get(table, add.column());
    // An earlier SET NOT NULL of the statement may still have to check the rows. This attempt is
    // then discarded, and the action runs again afterwards.
    if (!column.isNotNull() && !edit.hasWork()) {
      throw error(table, column, "must be declared NOT NULL before identity can be added");
    } else if (column.defaultText().isPresent()) {
      throw error(
          table,
          column,
          column.isIdentity() ? "is already an identity column" : "already has a default value");
    }
    String sequence = SequenceSettings.createFor(edit, table, column, add.options());
    edit.change(
        table,
        each -> each.with(filledBy(table, column, sequence).withIdentity(of(add.generation()))));
  }

  static void set(Edit edit, Table table, Alteration.SetIdentity set) {
    SqlColumn column = Columns.get(table, set.column());
    if (!column.isIdentity()) {
      throw error(table, column, "is not an identity column");
    }
    set.generation()
        .ifPresent(how -> edit.change(table, each -> each.with(column.withIdentity(of(how)))));
  }

  /** Passes the options or the new type of an identity column on to its sequence. */
  static void alterSequence(Editor editor, Table table, Alteration action) {
    if (action instanceof Alteration.SetIdentity set) {
      set.options().forEach(options -> alterSequence(editor, table, set.column(), options));
    } else if (action instanceof Alteration.SetType set) {
      alterSequence(
          editor, table, set.column(), Definition.SequenceOptions.ofType(Optional.of(set.type())));
    }
  }

  private static void alterSequence(
      Editor editor, Table before, String name, Definition.SequenceOptions options) {
    Edit view = editor.view();
    Table table = view.current(before);
    SqlColumn column = Columns.get(table, name);
    if (column.isIdentity()) {
      Sequence sequence = sequenceOf(view.schema(), table, column);
      SequenceSettings.alter(
          editor,
          new Definition.AlterSequence(
              new QualifiedName(0, Optional.of(sequence.schema()), sequence.name()),
              /* ifExists= */ false,
              options));
    }
  }

  static void drop(Edit edit, Table table, Alteration.DropIdentity drop) {
    SqlColumn column = Columns.get(table, drop.column());
    if (!column.isIdentity()) {
      edit.skipIf(drop.ifExists(), error(table, column, "is not an identity column"));
      return;
    }
    Sequence sequence = sequenceOf(edit.schema(), table, column);
    edit.change(
        table,
        each ->
            each.with(column.withIdentity(SqlColumn.Identity.NONE).withDefault(Optional.empty())));
    new Removal(edit, /* isCascade= */ false).dropRelation(sequence.oid());
  }

  private static SqlException error(Table table, SqlColumn column, String problem) {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "%s %s", Columns.label(table, column), problem);
  }
}
