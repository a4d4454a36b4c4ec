package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Definition.OnCommit;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.workspace.Workspace;
import java.util.List;

/** Creates the schema {@code pg_temp}, and runs {@code ON COMMIT} and {@code DISCARD TEMP}. */
public final class TemporaryObjects {
  private TemporaryObjects() {}

  /**
   * Creates the schema on its first use. Its stored name is random, so no table of the cluster is
   * in it.
   */
  static Schema.Namespace namespace(Edit edit) {
    if (!edit.store().isOn(FormatFeature.STAGED_COMMITS)) {
      throw FormatChecks.notSupported(edit.store().hasControllers(), "a temporary object");
    } else if (!edit.schema().hasSchema(QualifiedName.TEMPORARY)) {
      String stored =
          StoredNames.namespace("temp_" + Long.toHexString(edit.context().random()), edit.schema());
      edit.context().workspace().temporary().setNamespace(stored);
      edit.createWithoutRows(
          new TableName(stored, StoredNames.SCHEMA_TABLE),
          QualifiedName.TEMPORARY,
          new ObjectDefinition.Namespace());
    }
    return Temporary.namespaceIn(edit.schema())
        .orElseThrow(() ->
            SqlState.DUPLICATE_SCHEMA.error(
                "temporary objects need the schema pg_temp, which has permanent tables"));
  }

  /** Drops all temporary objects. Their schema stays. */
  public static void discard(Library library, Context context) {
    List<TableSpec> tables =
        Temporary.objectsIn(context.schema()).stream()
            .filter(each -> !(each.definition().body() instanceof ObjectDefinition.Namespace))
            .map(SqlObject::spec)
            .toList();
    if (!tables.isEmpty()) {
      editor(library, context).run(edit -> tables.forEach(edit.draft()::drop));
    }
  }

  /** Empties and drops the tables that ask for it. Call it after the deferred checks. */
  public static void beforeCommit(Library library, Context context) {
    Workspace workspace = context.workspace();
    Schema schema = context.schema();
    List<Table> emptied = workspace.temporary().withAction(OnCommit.DELETE_ROWS, schema);
    for (Table table : emptied) {
      if (!emptied.containsAll(Lists.transform(schema.referencesTo(table), Reference::child))) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error(
            "unsupported ON COMMIT and foreign key combination");
      }
      workspace.clear(table);
    }
    for (Table table : workspace.temporary().withAction(OnCommit.DROP, schema)) {
      workspace.edit(draft ->
          new Removal(new Edit(editor(library, context), draft), /* isCascade= */ true)
              .dropRelation(table.oid()));
    }
  }

  private static Editor editor(Library library, Context context) {
    return new Editor(library, context, Editor.Mode.WITHOUT_READERS);
  }
}
