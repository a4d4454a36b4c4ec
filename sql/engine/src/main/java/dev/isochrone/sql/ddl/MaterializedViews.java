package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.view.Incremental;
import dev.isochrone.sql.view.Refresh;
import dev.isochrone.sql.view.StateRows;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Creates and refreshes materialized views. Their rows belong to the session's transaction.
 *
 * <p>A materialized view is two stored tables: an ordinary one with its rows, and a <b>state</b>
 * table that users don't see, whose definition has the query. A <b>continuous</b> view needs no
 * refresh: the nodes apply the changes of its one source table to it.
 *
 * <p>{@code editor.run} makes one change of the schema, whereas {@code editor.view()} only serves
 * to look objects up. The callback {@code onFilled} runs once the view's rows are written.
 */
public final class MaterializedViews {
  private static final String TAG = "CREATE MATERIALIZED VIEW";

  private MaterializedViews() {}

  static String create(
      Editor editor, Definition.CreateMaterializedView statement, Runnable onFilled) {
    Definition.CreateTableAs create = statement.table();

    Edit before = editor.view();
    String schema = before.namespaceFor(create.name()).name();
    if (schema.equals(QualifiedName.TEMPORARY)) {
      throw SqlException.notSupported("a temporary materialized view");
    } else if (!before.isFree(schema, create.name().name(), create.ifNotExists())) {
      before.notices().forEach(editor.context()::notice);
      return TAG;
    }
    editor.run(edit -> define(edit, schema, statement));
    QualifiedName name =
        new QualifiedName(create.name().at(), Optional.of(schema), create.name().name());
    try {
      return create.hasData() ? "SELECT " + fill(editor, name, onFilled) : TAG;
    } catch (RuntimeException e) {
      // Outside a transaction block the definition may already be stored, so drop its tables again.
      editor.undoFilled(e, edit -> find(edit, name).specs().forEach(edit.draft()::drop));
      throw e;
    }
  }

  /**
   * Creates the view's two tables: {@code rows}, and the state table, whose definition has the
   * query and the id of {@code rows}. Refuses a view whose rows would lie in several residency
   * domains.
   */
  private static void define(
      Edit edit, String schema, Definition.CreateMaterializedView statement) {
    Definition.CreateTableAs create = statement.table();
    Context context = edit.context();
    edit.checkFree(schema, create.name().name());
    TableOptions options = TableOptions.ofView(create.options(), context);
    PlannedQuery query =
        edit.authority()
            .unchecked(() -> Queries.planNewView(edit.library(), context, create.query()));
    if (query.isWrite()) {
      throw SqlException.notSupported("FOR UPDATE in a materialized view");
    }
    List<Type.Field> fields =
        Views.fields(query, create.columns(), "too many column names were specified");
    Table rows = NewTables.begin(edit, schema, create.name().name(), fields, options);
    if (Border.divides(rows.spec())) {
      throw SqlException.notSupported("a materialized view in several residency domains")
          .withHint(
              "A view has one home. Create a view in each domain, with that domain as its residency.");
    }
    TableName stored =
        edit.storedName(
            schema,
            Names.truncate(StoredNames.VIEW_PREFIX + rows.spec().name().table(), Names.BYTES_MAX));
    edit.create(
        StateRows.newSpec(
            edit.draft().newTableId(stored),
            stored,
            rows.spec().placement(),
            TableAttributes.DEFAULT
                .transactional()
                .withHistory(rows.spec().attributes().history())),
        stored.table(),
        new ObjectDefinition.Materialized(
            rows.id(),
            new ObjectDefinition.Query(
                statement.text(),
                Views.searchPath(edit, schema),
                List.of(),
                Views.uses(edit.schema(), query)),
            options.isContinuous() ? Optional.of(context.timeZone()) : Optional.empty(),
            create.hasData()));
    Table table = edit.current(rows);
    Refresh.checkSources(edit.context(), table);
    if (options.isContinuous()) {
      checkContinuous(edit, table, options);
    }
  }

  /**
   * Refuses a continuous view that the nodes could not or may not maintain. The creator must have
   * the grant to read the source. If the source has privileges on single columns, the creator must
   * also be allowed to select all its rows and columns. The source must be transactional, and have
   * history. This region must have a copy of the source, and be a home of the view.
   */
  private static void checkContinuous(Edit edit, Table table, TableOptions options) {
    Incremental query =
        Incremental.of(edit.library(), edit.context(), table.materialization().orElseThrow());
    TableSpec source = query.source().spec();
    Store store = edit.store();
    if (!store.canRead(source)
        || (!query.source().object().protection().columns().isEmpty()
            && !edit.authority().current().seesAllRows(query.source()))) {
      // The nodes maintain the view with their own rights, so its creator must be able to read all
      // that they read.
      store.recordDenial(source);
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "a continuous view needs the right to read all rows of \"%s\"", query.source().name());
    } else if (source.isMultiMaster()) {
      throw MultiMasterTables.continuousView();
    } else if (!source.attributes().isTransactional() || source.attributes().history().isZero()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "the source of a continuous view must be transactional, and have history");
    } else if (!store.hasCopy(source)
        || !table.spec().placement().rule().homes().contains(store.region())) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error("a continuous view must be at home in a region that has all rows of its source")
          .withHint("Create it there, and leave the option home out.");
    } else if (query.hasGroupKeys()) {
      Indexes.checkPlainKeys(
          edit,
          options.allowsPlainKeys(),
          "view \"" + table.name() + "\" would store hashes of its groups");
    }
  }

  /**
   * Updates the links in the directory from materialized views to their sources. It covers the
   * views that read this relation, also through other views. A view needs that if its stored links
   * lack a source that its query has now. Storing its definition unchanged computes its links anew.
   */
  static void relink(Edit edit, Relation relation) {
    Dependencies graph = edit.schema().dependencies();
    for (int oid :
        Traverser.<Integer>forGraph(each -> Lists.transform(graph.viewsOn(each), View::oid))
            .breadthFirst(relation.oid())) {
      if (edit.schema().relation(oid).orElseThrow() instanceof Table view
          && !view.spec()
              .attributes()
              .links()
              .parents()
              .containsAll(graph.linksOf(view.object()).parents())) {
        edit.change(view, same -> same);
      }
    }
  }

  static void refresh(Editor editor, QualifiedName name, Runnable onFilled) {
    Refresh.authorize(editor.context(), find(editor.view(), name));
    lock(editor, name);
    editor.run(edit -> relink(edit, find(edit, name))); // 0.3.0 may have missed a source.
    boolean wasPopulated = viewOf(editor.view(), name).definition().isPopulated();
    if (!wasPopulated) {
      editor.run(edit -> setPopulated(edit, name, /* isPopulated= */ true));
    }
    try {
      var _ = fill(editor, name, onFilled);
    } catch (RuntimeException e) {
      if (!wasPopulated) {
        editor.undoFilled(e, edit -> setPopulated(edit, name, /* isPopulated= */ false));
      }
      throw e;
    }
  }

  /**
   * Removes all rows of a view, and marks it as not populated until its next refresh. It runs
   * nothing of the view's query.
   */
  public static void empty(Library library, Context context, Table view) {
    context.transaction().closeTable(view);
    context.transaction().truncate(Set.of(view));
    Materialization own = view.materialization().orElseThrow();
    new Editor(library, context, Editor.Mode.WITHOUT_WRITERS)
        .run(edit -> edit.put(own.state(), own.definition().populated(false)));
  }

  /**
   * Locks a view and its sources. They may have been replaced during a wait, so it repeats until a
   * pass takes no new lock; {@code savepoint} counts the locks taken.
   *
   * <p>The view's lock excludes DDL and other refreshes. So no second refresh holds a lock on the
   * view when a large refresh later strengthens this one to {@code EXCLUSIVE}.
   */
  private static void lock(Editor editor, QualifiedName name) {
    SessionLocks locks = editor.context().locks();
    int lockCount;
    do {
      lockCount = locks.savepoint();
      Edit now = editor.view();
      TableSpec view = find(now, name).spec();
      if (editor.context().workspace().isLockable(view)) {
        locks.lockTable(view, LockMode.SHARE_UPDATE_EXCLUSIVE);
      }
      for (Table source : now.schema().dependencies().sourcesOf(viewOf(now, name).query())) {
        if (now.authority().canSee(source.spec())) {
          locks.lockTable(source.spec(), LockMode.ACCESS_SHARE);
        }
      }
    } while (locks.savepoint() != lockCount);
  }

  private static void setPopulated(Edit edit, QualifiedName name, boolean isPopulated) {
    Materialization view = viewOf(edit, name);
    edit.put(view.state(), view.definition().populated(isPopulated));
  }

  private static long fill(Editor editor, QualifiedName name, Runnable onFilled) {
    Edit now = editor.view();
    long count = Refresh.run(editor.library(), now.context(), find(now, name));
    onFilled.run();
    return count;
  }

  private static Materialization viewOf(Edit edit, QualifiedName name) {
    return find(edit, name).materialization().orElseThrow();
  }

  private static Table find(Edit edit, QualifiedName name) {
    return (Table) edit.relation(Definition.Kind.MATERIALIZED_VIEW, name);
  }
}
