package dev.isochrone.sql.ddl;

import com.google.common.collect.ImmutableSet;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code TRUNCATE}. */
final class Truncation {
  private Truncation() {}

  static void run(Editor editor, Definition.Truncate truncate) {
    Context context = editor.context();
    List<Table> tables = lock(editor, truncate);
    long namedCount = named(editor.view(), truncate).size();
    tables.stream()
        .skip(namedCount)
        .forEach(child ->
            context.notice(
                SqlState.SUCCESSFUL_COMPLETION.error(
                    "truncate cascades to table \"%s\"", child.name())));
    if (truncate.restartsIdentity()) {
      editor.run(restart -> tables.forEach(table -> SequenceSettings.restartAll(restart, table)));
    }
    Edit after = editor.view();
    RowWriter writer = new RowWriter(editor.library(), context);
    tables.forEach(
        table -> writer.triggers().begin(after.current(table), Event.TRUNCATE, List.of()));
    context
        .transaction()
        .truncate(tables.stream().map(after::current).collect(ImmutableSet.toImmutableSet()));
    writer.finish();
  }

  /**
   * Finds and locks the tables. The schema may change during a wait, so it repeats until a pass
   * takes no new lock.
   */
  private static List<Table> lock(Editor editor, Definition.Truncate truncate) {
    Context context = editor.context();
    while (true) {
      // A savepoint of the locks is the number of those that the transaction has taken.
      int lockCount = context.locks().savepoint();
      List<Table> tables = find(editor.view(), truncate);
      for (Table table : tables) {
        // The right to truncate a table covers its partitions.
        authorize(
            context.authority().current(),
            table.partitionParent().filter(tables::contains).orElse(table));
        table.checkRestored();
        // No other session knows a temporary or uncommitted table, so it needs no lock.
        if (context.workspace().isPrivate(table.spec())) {
          continue;
        }
        context
            .store()
            .admit(new NamedLock(LockName.ofTable(table.spec().id()), LockMode.ACCESS_EXCLUSIVE));
        context.locks().lockTable(table.spec(), LockMode.ACCESS_EXCLUSIVE);
      }
      if (context.locks().savepoint() == lockCount) {
        return tables;
      }
    }
  }

  /**
   * Checks the right to truncate a table. Without the privilege, a grant of the cluster to delete
   * rows suffices, unless row security restricts the role: {@code TRUNCATE} applies no policies.
   */
  private static void authorize(Actor actor, Table table) {
    if (actor.holds(Guarded.of(table.object()), Privilege.TRUNCATE)) {
      actor.vouchFor(table.object(), /* isWritten= */ true);
    } else {
      actor.requireAllRows(table, Privilege.TRUNCATE);
    }
  }

  private static List<Table> named(Edit edit, Definition.Truncate truncate) {
    truncate.tables().stream()
        .filter(QualifiedName::isOnly)
        .forEach(name -> edit.table(name).checkNotPartitioned("TRUNCATE ONLY"));
    return truncate.tables().stream()
        .flatMap(name -> edit.table(name).withPartitions().stream())
        .distinct()
        .toList();
  }

  /** The named tables, and then those that refer to them. */
  private static List<Table> find(Edit edit, Definition.Truncate truncate) {
    List<Table> tables = new ArrayList<>(named(edit, truncate));
    for (int i = 0; i < tables.size(); i++) {
      for (Reference reference : edit.schema().referencesTo(tables.get(i))) {
        Table child = reference.child();
        if (tables.contains(child)) {
          continue;
        } else if (!truncate.isCascade()) {
          throw SqlState.FEATURE_NOT_SUPPORTED
              .error("cannot truncate a table referenced in a foreign key constraint")
              .withDetail(
                  "Table \"" + child.name() + "\" references \"" + tables.get(i).name() + "\".")
              .withHint(
                  "Truncate table \""
                      + child.name()
                      + "\" at the same time, or use TRUNCATE ... CASCADE.");
        }

        tables.add(child);
      }
    }
    return tables;
  }
}
