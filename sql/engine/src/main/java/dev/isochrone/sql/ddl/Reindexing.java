package dev.isochrone.sql.ddl;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;

/**
 * Runs {@code REINDEX}. For each index it builds a <b>twin</b>: a second index with the same
 * definition, and a new hidden table for its entries. It then gives that table to the index, and
 * drops the old one and the twin. The index is in force throughout.
 */
final class Reindexing {
  private Reindexing() {}

  static void run(Editor editor, Definition.Reindex statement) {
    for (Index index : find(editor.view(), statement)) {
      // The key by which the rows are stored has no entries. A table that a restore has stored
      // under another name is a copy, and the indexes in its definition belong to its original.
      if (!index.isKey() && !index.table().object().isCopy()) {
        rebuild(editor, index);
      }
    }
  }

  private static List<Index> find(Edit edit, Definition.Reindex statement) {
    QualifiedName name = statement.name();
    if (statement.kind() == Definition.Kind.INDEX) {
      Index index = (Index) edit.relation(Definition.Kind.INDEX, name);
      return index.table().isPartitioned()
          ? index.table().partitions().stream()
              .flatMap(each -> Counterparts.of(index, each).stream())
              .toList()
          : List.of(index);
    } else if (statement.kind() == Definition.Kind.TABLE) {
      return Indexes.tableOrView(edit, name).withPartitions().stream()
          .flatMap(each -> each.allIndexes().stream())
          .toList();
    }
    String schema = edit.namespace(name.name()).name();
    return edit.schema().relations(Index.class).stream()
        .filter(index -> index.schema().equals(schema))
        .toList();
  }

  private static void rebuild(Editor editor, Index index) {
    Table table = index.table();
    // An index of a multi-master table has no hidden table. Each replica builds it from its own
    // rows, and does so again when the index is stored anew.
    if (index.isPerCopy()) {
      editor.run(edit -> {
        checkUnchanged(edit.current(table), index.definition());
        Indexes.putPerCopy(edit, table, index.definition());
      });
      return;
    }
    // `run` also does the validation that the step has planned, which fills the twin.
    Part twin =
        editor
            .run(edit -> addTwin(edit, edit.current(table), index.definition()))
            .validation()
            .orElseThrow()
            .part();
    try {
      editor.run(edit -> swap(edit, edit.current(table), index.definition(), (Part.Indexed) twin));
    } catch (RuntimeException e) {
      editor.undo(
          e,
          edit -> {
            if (edit.current(table).definition().parts().contains(twin)) {
              Removal.remove(edit, edit.current(table), twin);
            }
          });
      throw e;
    }
  }

  private static void addTwin(Edit edit, Table table, Part.Indexed old) {
    checkUnchanged(table, old);
    String name = DefaultNames.ofRelation(edit.schema(), table, List.of(), "ccnew");
    Index.Kind kind = old.kind().isConstraint() ? Index.Kind.UNIQUE : old.kind();
    Indexes.add(
        edit,
        table,
        Indexes.part(table, name, old.columns(), kind, old.orders())
            .withDeferral(old.deferral())
            .withEntries(0, old.storedShape()),
        /* allowsPlainKeys= */ true);
  }

  private static void swap(Edit edit, Table table, Part.Indexed old, Part.Indexed twin) {
    checkUnchanged(table, old);
    checkUnchanged(table, twin);
    Part rebuilt =
        old.withEntries(twin.entries(), twin.storedShape()).with(old.name(), /* isValid= */ true);
    edit.schema().object(old.entries()).ifPresent(entries -> edit.draft().drop(entries.spec()));
    edit.change(table, each -> each.without(twin).with(rebuilt));
  }

  private static void checkUnchanged(Table table, Part index) {
    if (!table.definition().parts().contains(index)) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "index \"%s\" was changed or dropped during REINDEX", index.name());
    }
  }
}
