package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleAttribute;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.WriteBatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies the objects and stored rows of a template into a new database, in the session's
 * transaction.
 */
final class TemplateCopy {
  private final Database template;
  private final Database target;

  /** The stored namespaces of the copies, by those of the originals. */
  private final Map<String, String> namespaces = new HashMap<>();

  TemplateCopy(Database template, Database target) {
    this.template = template;
    this.target = target;
  }

  void run(Editor editor) {
    Context context = editor.context();
    Edit edit =
        editor.run(each -> each.draft().copy(originals(each), this::nameOfCopy, context.random()));
    SqlTransaction transaction = context.transaction();
    // Read all tables of the template as of one moment.
    transaction.snapshot().pinAll(/* isLocal= */ false);
    for (TableSpec original : Lists.transform(originals(edit), SqlObject::spec)) {
      if (original.attributes().links().kind() != Links.Kind.NO_ROWS) {
        checkCopyable(original, context.store());
        authorize(edit, original);
        SqlObject target = context.schema().object(nameOfCopy(original.name())).orElseThrow();
        WriteBatcher copy = new WriteBatcher(transaction.table(target.spec()));
        transaction
            .table(original)
            .scan(RowScan.ALL.toEnd(), Guard.NONE)
            .forEachRemaining(copy::put);
        copy.flush();
      } else if (!context.authority().canSee(original)) {
        throw SqlState.INSUFFICIENT_PRIVILEGE.error(
            "permission denied to copy database \"%s\"", template.name());
      }
    }
  }

  /**
   * Checks the right to read a table of the template. The copy keeps owners and policies, so the
   * template's owner needs no privileges on its tables. Nor does a role with {@code CREATEDB}, if
   * the database is marked as a template.
   */
  private void authorize(Edit edit, TableSpec original) {
    Actor actor = edit.authority().current();
    if (actor.owns(Guarded.of(edit.schema(), template))
        || (template.state().isTemplate() && actor.is(RoleAttribute.CREATEDB))) {
      edit.store().access().vouchFor(original);
    } else {
      SqlObject object = edit.schema().object(original.visibleName()).orElseThrow();
      // A role that row security restricts is refused. In its copy, it could change the tables that
      // the policies read.
      edit.schema()
          .asTable(object)
          .ifPresentOrElse(
              table -> actor.requireAllRows(table, Privilege.SELECT),
              () -> actor.require(object, Privilege.SELECT));
    }
  }

  private List<SqlObject> originals(Edit edit) {
    return edit.draft().basis().in(template).objects().stream()
        .filter(each ->
            !(each.definition().body() instanceof ObjectDefinition.DatabaseState)
                && !Temporary.has(each.spec()))
        .toList();
  }

  /**
   * Refuses a table that can't be copied. With subjects, an erasure would miss the copy of a row.
   * With residency by home, the copy of a row that was moved could leave its domain.
   */
  private static void checkCopyable(TableSpec table, Store store) {
    if (!(table.attributes().isTransactional() || table.isMultiMaster())
        || store.hasSubjects(table)
        || table.placement().isResidentByHome()) {
      throw SqlException.notSupported("a template with the table " + table.label())
          .withDetail(
              "Its tables must be transactional or multi-master, and have neither subjects nor residency by home.");
    }
  }

  private TableName nameOfCopy(TableName original) {
    return new TableName(
        namespaces.computeIfAbsent(
            original.namespace(),
            stored ->
                StoredNames.table(
                    stored.replaceFirst(template.prefix(), target.prefix()),
                    namespaces::containsValue)),
        original.table());
  }
}
