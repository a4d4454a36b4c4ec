package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterators;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.DomainWork.Kind;
import dev.isochrone.sql.store.DomainWork.Task;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import dev.isochrone.sql.write.ReferenceReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Turns the work of DDL on rows into tasks, and runs such tasks in another residency domain.
 *
 * <p>With residency by home, no node may read the rows of all domains. So the gateway validates or
 * rewrites only the rows of its own domain, and records that work as {@link Task}s by the static
 * methods of this class. One node in each other domain, its <b>delegate</b>, repeats the tasks on
 * its rows by {@code run}.
 */
public final class DomainTasks {
  /** The settings on which the values of expressions depend. */
  private static final List<String> SETTINGS =
      List.of(
          "timezone",
          "search_path",
          "datestyle",
          "intervalstyle",
          "extra_float_digits",
          "bytea_output");

  private final Editor editor;
  private final Context context;
  private final SqlTransaction transaction;

  /**
   * Prepares to run tasks at a delegate. The context must have the delegate's workspace and
   * transaction.
   */
  public DomainTasks(Library library, Context context) {
    this.editor = new Editor(library, context, Editor.Mode.WITHOUT_WRITERS);
    this.context = context;
    this.transaction = editor.transaction().orElseThrow();
  }

  /** Returns the task that passes on the session's user, times and settings. */
  private static Task sessionOf(Context context, Table table) {
    List<List<String>> settings =
        SETTINGS.stream()
            .flatMap(name -> context.setting(name).map(value -> List.of(name, value)).stream())
            .toList();
    return new Task(
        Kind.SESSION,
        table.oid(),
        List.of(
            context.authority().user(),
            context.transactionStart(),
            context.statementStart(),
            settings));
  }

  /**
   * Returns the tasks that repeat a rewrite. Each conversion travels as the column's position, the
   * text of its expression, and whether it replaces only nulls.
   */
  static List<Task> of(Context context, Rewrite rewrite) {
    List<List<?>> values = new ArrayList<>();
    rewrite
        .values()
        .forEach((at, each) ->
            values.add(
                List.of((long) at, each.value().text(/* isPretty= */ false), each.isForNulls())));
    return List.of(
        sessionOf(context, rewrite.before()),
        new Task(Kind.REWRITE, rewrite.before().oid(), List.of(values)));
  }

  /**
   * Validates the rows of this domain, and arranges that for the other domains. If the transaction
   * has edited the table, they follow at its commit, by the tasks in its {@code domainLog}.
   * Otherwise the index or constraint is committed already, and they validate at once. A table is
   * <b>divided</b> if its rows lie in several domains.
   *
   * <p>The task's arguments are the number of the index or constraint (the {@code Part}), the
   * number of a column that must not be null or else 0, and the result of {@code
   * hasPrivateParents}.
   */
  static void validate(Editor editor, Validation work) {
    Context context = editor.context();
    Workspace workspace = context.workspace();
    Table table = work.table();
    boolean isDivided = Border.divides(table.spec()) && !Temporary.has(table.spec());
    List<?> arguments =
        List.of(
            (long) work.part().number(),
            (long) work.notNull().map(SqlColumn::number).orElse(0),
            hasPrivateParents(workspace, work.part()));
    List<Task> tasks =
        List.of(sessionOf(context, table), new Task(Kind.VALIDATE, table.oid(), arguments));
    boolean isEdited = workspace.definitions().isEdited(table.spec());
    // An index build is also recorded for a table in one domain, because a later statement may give
    // the table a residency.
    boolean isLogged = isEdited && (isDivided || work.part() instanceof Part.Indexed);
    workspace.domainLog().run(table, isLogged ? tasks : List.of(), () -> work.checkRows(editor));
    if (isDivided && !isEdited) {
      String database = context.schema().databaseOf(table.spec().name()).name();
      context
          .store()
          .stage(context::checkCancelled)
          .delegate(
              new DomainWork(table.spec().placement().domains(), database, List.copyOf(tasks)));
    }
  }

  /**
   * Whether a foreign key leads to a global table with uncommitted rows or entries, which only this
   * node has so far. That is so if the transaction's statements have written the parent, or if all
   * rows of the parent or of one of its indexes are private to the transaction ({@code
   * hasAllRows}).
   */
  private static boolean hasPrivateParents(Workspace workspace, Part part) {
    return part instanceof Part.ForeignKey key
        && workspace
            .schema()
            .table(key.parent())
            .filter(Table::isGlobal)
            .filter(parent ->
                workspace.domainLog().isWritten(parent)
                    || parent.specs().stream().anyMatch(workspace::hasAllRows))
            .isPresent();
  }

  /**
   * Runs a task, given the schema before the last edit. A {@code SESSION} task precedes another
   * one, and passes on the gateway's settings. {@code REQUIRE_EMPTY} fails if this domain has rows
   * of a table that the transaction has scanned, because the gateway has not seen them. {@code
   * REQUIRE_UNREFERENCED} fails if a row here refers to one of the keys that the gateway removes
   * from a parent table.
   */
  public void run(Task task, Schema former) {
    Table table = (Table) context.schema().relation(task.tableOid()).orElseThrow();
    transaction.statement().renew();
    TableReader reader = new TableReader(transaction, context);
    switch (task.kind()) {
      case SESSION ->
          task.<List<List<String>>>argument(3)
              .forEach(pair -> context.set(pair.get(0), pair.get(1), /* isLocal= */ false));
      case TRUNCATE -> context.workspace().clear(table);
      case REWRITE -> rewrite((Table) former.relation(table.oid()).orElseThrow(), table, task);
      case VALIDATE -> {
        if (mayHaveRows(table)) {
          checkRows(table, task, reader);
        }
      }
      case REQUIRE_EMPTY -> {
        if (mayHaveRows(table) && reader.scan(table, Guard.NONE).hasNext()) {
          throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
              "the session can't see all rows of \"%s\"; run a migration's queries and writes in each domain, and its DDL apart from them, without isochrone.domain",
              table.name());
        }
      }
      case REQUIRE_UNREFERENCED -> {
        if (mayHaveRows(table)) {
          references(table, task).checkUnreferenced(task.argument(1), reader, context);
        }
      }
    }
  }

  /**
   * Whether this domain can have rows of a table. False until the step that adds this domain to the
   * table's residency.
   */
  private static boolean mayHaveRows(Table table) {
    return table.spec().placement().domains().isEmpty()
        || table.border().domainOf(table.spec()).isPresent();
  }

  /**
   * Repeats the gateway's rewrite for the rows of this domain. If the domain could have no rows of
   * the table before, the new table is just empty. A conversion that replaces only nulls is a
   * column's default, and is bound like one, with the search path {@code public} instead of the
   * session's.
   */
  private void rewrite(Table before, Table after, Task task) {
    if (!mayHaveRows(before)) {
      context.workspace().clear(after);
      return;
    }
    Edit view = editor.view();
    Map<Integer, Rewrite.Conversion> values = new TreeMap<>();
    for (List<?> each : task.<List<List<?>>>argument(0)) {
      int at = ((Long) each.get(0)).intValue();
      boolean isDefault = (Boolean) each.get(2);
      RowExpression value =
          Expressions.over(
              view.library(),
              isDefault ? StoredContext.of(context) : view.context(),
              before.name(),
              before.fields(),
              Parser.expression((String) each.get(1)),
              after.columns().get(at).type(),
              "transform expressions");
      values.put(at, new Rewrite.Conversion(value, isDefault));
    }
    new Rewrite(before, values).copyRows(view, transaction, context.workspace());
  }

  /**
   * Validates this domain's rows. The task's arguments are the number of the part, the number of a
   * column that must not be null or else 0, and {@code hasPrivateParents}. A delegate can't see
   * parents that the gateway has not committed, so it then refuses any row that needs a parent.
   */
  private void checkRows(Table table, Task task, TableReader reader) {
    Part part =
        table.definition().parts().stream()
            .filter(each -> each.number() == task.number(0))
            .findAny()
            .orElseThrow();
    boolean hasPrivateParents = task.argument(2);
    if (!hasPrivateParents) {
      boolean isEdited = context.workspace().definitions().isEdited(table.spec());
      new Validation(table, part, table.definition().column(task.number(1)))
          .checkRows(isEdited ? editor : new Editor(editor.library(), context));
    } else if (Iterators.any(
        reader.scan(table, Guard.NONE), references(table, task)::needsParent)) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "foreign key \"%s\" needs uncommitted rows of a global table; commit those first",
          part.name());
    }
  }

  private ReferenceReader references(Table child, Task task) {
    return new ReferenceReader(
        context.schema().referencesFrom(child).stream()
            .filter(each -> each.key().number() == task.number(0))
            .findAny()
            .orElseThrow());
  }
}
