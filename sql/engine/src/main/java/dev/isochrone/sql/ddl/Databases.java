package dev.isochrone.sql.ddl;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.Signal;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.ObjectDefinition.DatabaseState;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.RoleSpec;
import dev.isochrone.sql.type.Collation;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Creates, alters and drops databases, in the session's transaction.
 *
 * <p>A database is an object without rows, and owns all stored namespaces that begin with its
 * prefix, such as {@code shop__}. A drop leaves a record of the name. Without it, a late connection
 * to that name would reach the default database.
 */
public final class Databases {
  /**
   * The most records of dropped databases. Test runners drop databases with random names, so the
   * oldest records are forgotten.
   */
  static final int DROPPED_MAX = 100;

  private static final DatabaseState DROPPED =
      new DatabaseState(
          /* isDropped= */ true, /* isTemplate= */ false, /* allowsConnections= */ false, Map.of());

  /**
   * How long to wait for the other sessions of a database to end. A session ends a moment after its
   * client has left. PostgreSQL waits as long.
   */
  private static final Duration SESSIONS_WAIT = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(20);

  private final Context context;
  private final Editor editor;
  private final String name;

  private Databases(Library library, Context context, String name) {
    this.context = context;
    this.editor = new Editor(library, context, Editor.Mode.WITHOUT_READERS);
    this.name = name;
  }

  /**
   * Returns the command tag.
   *
   * @param checkAlone refuses the statement with this tag in a transaction block
   * @param onSet applies a {@code SET} or {@code RESET} to stored settings
   */
  public static String run(
      Library library,
      Context context,
      Definition.OfDatabase statement,
      Consumer<String> checkAlone,
      BiFunction<Map<String, String>, Control, Map<String, String>> onSet) {
    Databases databases = new Databases(library, context, statement.name());
    if (!context.store().isOn(FormatFeature.DATABASES)) {
      throw FormatChecks.notSupported(context.store().hasControllers(), "a change of databases");
    } else if (statement instanceof Definition.CreateDatabase create) {
      checkAlone.accept("CREATE DATABASE");
      databases.create(DatabaseOptions.ofNew(create.options(), context));
      create.options().stream()
          .filter(option -> option.name().equals("owner"))
          .forEach(owner ->
              databases.editor.run(edit ->
                  Owners.set(
                      edit,
                      Guarded.ofDatabase(edit.schema(), create.name()),
                      new RoleSpec(owner.value(), /* isKeyword= */ false))));
      return "CREATE DATABASE";
    } else if (statement instanceof Definition.DropDatabase drop) {
      checkAlone.accept("DROP DATABASE");
      databases.editor.run(edit -> databases.drop(edit, drop));
      return "DROP DATABASE";

    } else if (statement instanceof Definition.AlterDatabase alter
        && alter.options().size() == 1
        && alter.options().get(0).name().equals("locale")) {
      Collation wanted = DatabaseOptions.ofNew(alter.options(), context).collation().orElseThrow();
      databases.editor.run(edit -> LocaleChange.run(edit, alter.name(), wanted.asDefault()));

    } else if (statement instanceof Definition.AlterDatabase alter
        && alter.options().size() == 1
        && alter.options().get(0).name().equals("connection_limit")) {
      String count = alter.options().get(0).value(); // The default database takes only this option.
      databases.editor.run(
          edit -> databases.configure(edit, old -> Limit.CONNECTIONS.set(old, count)));
    } else if (statement instanceof Definition.SetInDatabase set) {
      databases.editor.run(
          edit -> databases.configure(edit, old -> onSet.apply(old, set.change())));
      if (set.change() instanceof Control.Set one
          && one.name().equals(Database.SURVIVE)
          && !one.values().isEmpty()) {
        databases.editor.run(edit -> SurviveOption.setInDatabase(edit, set.name()));
      }
    } else {
      databases.editor.run(edit -> databases.alter(edit, (Definition.AlterDatabase) statement));
    }
    return "ALTER DATABASE";
  }

  /**
   * Creates the database, in place of any record of a dropped one with this name, and then copies
   * its template. Its collation is the given one, or else the template's, or else {@code UNICODE}.
   * With a template, it must equal the template's.
   */
  private void create(DatabaseOptions options) {
    String prefix = StoredNames.prefixFor(name);
    Optional<Collation> inherited =
        options.template().map(template -> context.schema().in(get(template)).collation());
    Collation collation =
        options.collation().or(() -> inherited).orElse(Collation.UNICODE).asDefault();
    if (!inherited.stream().allMatch(collation::equals)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "the new collation is incompatible with that of the template database");
    }
    editor.run(edit -> {
      checkFree(edit.schema(), prefix);
      edit.schema()
          .database(name)
          .flatMap(Database::object)
          .ifPresent(dropped -> edit.draft().drop(dropped.spec()));
      SqlObject object = store(edit, prefix, options.state());
      edit.put(object.spec(), object.definition().withCollation(collation));
    });
    if (options.template().isPresent()) {
      Database template = get(options.template().get());
      awaitUnused(template, /* isForced= */ false);
      new TemplateCopy(template, get(name)).run(editor);
    }
  }

  /**
   * Refuses a name that is built in, or whose prefix an existing database has. It also refuses a
   * prefix with which a schema of the default database begins: a database owns all namespaces with
   * its prefix, so a new database {@code shop} would take over the schema {@code shop__old}.
   */
  private void checkFree(Schema schema, String prefix) {
    if (Database.BUILT_IN.contains(name)
        || schema.databases().stream()
            .anyMatch(other -> other.exists() && other.prefix().equals(prefix))) {
      throw SqlState.DUPLICATE_DATABASE.error("database \"%s\" already exists", name);
    }
    for (Schema.Namespace other : schema.in(Database.DEFAULT).namespaces()) {
      if (other.stored().startsWith(prefix)) {
        throw SqlState.DUPLICATE_SCHEMA
            .error(
                "database \"%s\" would take the schema \"%s\" from the default database",
                name, other.name())
            .withHint("Choose another name.");
      }
    }
  }

  /**
   * Stores the definition of a database, or the record of its drop. Like every object of SQL, it is
   * a table without rows. That table lies in the namespace of the database's schema {@code public}.
   */
  @CanIgnoreReturnValue
  private SqlObject store(Edit edit, String prefix, DatabaseState state) {
    String namespace = prefix + Schema.PUBLIC;
    String table =
        StoredNames.table(
            StoredNames.DATABASE_TABLE + (state.isDropped() ? "_dropped" : ""),
            each -> edit.draft().isUsed(new TableName(namespace, each)));
    return edit.createWithoutRows(new TableName(namespace, table), name, state);
  }

  /**
   * Changes the stored settings of a database. The {@code holder} is the object whose definition
   * stores them.
   */
  private void configure(Edit edit, UnaryOperator<Map<String, String>> change) {
    SqlObject holder = Owners.holderOf(edit, Guarded.ofDatabase(edit.schema(), name));
    DatabaseState state = (DatabaseState) holder.definition().body();
    Map<String, String> settings = change.apply(state.settings());
    DatabaseOptions.checkLimits(state.settings(), settings, context);
    edit.put(holder, state.withSettings(settings));
  }

  private void alter(Edit edit, Definition.AlterDatabase alter) {
    Database database = get(name);
    DatabaseState state = DatabaseOptions.alter(database.state(), alter.options(), context);
    if (!state.allowsConnections() && isCurrent(database)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "cannot disallow connections for current database");
    }
    edit.put(database.object().orElseThrow(), state);
  }

  private void drop(Edit edit, Definition.DropDatabase drop) {
    Database database = find(name).orElse(null);
    if (database == null) {
      edit.skipIf(drop.ifExists(), Database.undefined(name));
      return;
    } else if (database.state().isTemplate()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("cannot drop a template database");
    } else if (isCurrent(database)) {
      throw SqlState.OBJECT_IN_USE.error("cannot drop the currently open database");
    }
    forgetOldDrops(edit);
    edit.draft().basis().stored().all().stream()
        .filter(table -> table.name().namespace().startsWith(database.prefix()))
        .forEach(edit.draft()::drop);
    store(edit, database.prefix(), DROPPED);
    // The editor checks the rights only after this step. But a caller who may not drop the database
    // must not end its sessions, so check the rights of SQL and of the cluster first.
    EditRights.check(edit);
    context.store().checkChange(edit.draft().toChange(context.store()));
    awaitUnused(database, drop.isForced());
  }

  /**
   * Makes room for one more record of a dropped database. Of the records that the caller has the
   * right to drop, it keeps the {@code DROPPED_MAX - 1} newest, which have the greatest table ids.
   */
  private void forgetOldDrops(Edit edit) {
    edit.schema().databases().stream()
        .filter(each -> !each.exists())
        .map(each -> each.object().orElseThrow().spec())
        .filter(context.store()::canDrop)
        .sorted(Comparator.comparingInt(TableSpec::id).reversed())
        .skip(DROPPED_MAX - 1)
        .forEach(edit.draft()::drop);
  }

  /**
   * Waits until no other session uses a database, and with {@code isForced} terminates those that
   * do. A session that connects later, or whose node does not answer, ends when it learns of the
   * drop.
   *
   * <p>The caller may terminate the sessions of its own user. For those of other users, {@code
   * signal} requires the cluster's right {@code operate}.
   */
  private void awaitUnused(Database database, boolean isForced) {
    Backends backends =
        context.store().backends(context.activity().node(), context::checkCancelled);
    Instant deadline = context.now().plus(SESSIONS_WAIT);
    while (true) {
      List<Backend> others =
          backends.sessionsIn(database.oid()).stream()
              .filter(each ->
                  each.pid() != context.activity().pid() || !each.node().equals(backends.node()))
              .toList();
      if (others.isEmpty()) {
        return;
      } else if (context.now().isAfter(deadline)) {
        throw SqlState.OBJECT_IN_USE
            .error("database \"%s\" is being accessed by other users", database.name())
            .withDetail("Other sessions that use the database: " + others.size() + ".");
      } else if (isForced) {
        for (Backend other : others) {
          var _ = backends.signal(other, Signal.TERMINATE, other.user().equals(context.user()));
        }
      }
      LockSupport.parkNanos(POLL.toNanos());
      context.checkCancelled();
    }
  }

  private boolean isCurrent(Database database) {
    return database.oid() == context.schema().database().oid();
  }

  private Database get(String wanted) {
    return find(wanted).orElseThrow(() -> Database.undefined(wanted));
  }

  private Optional<Database> find(String wanted) {
    if (Database.BUILT_IN.contains(wanted)) {
      throw SqlException.notSupported("changing, dropping or copying the default database");
    }
    return context.schema().database(wanted).filter(Database::exists);
  }
}
