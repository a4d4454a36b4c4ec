package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.PartitionHash;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.syntax.PartitionClause;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Wraps the DDL of tables with {@code PARTITION BY} and of their partitions, each of which is an
 * ordinary table. A statement first runs as for any table. Its changes of columns and of
 * <b>parts</b> (indexes, constraints and row triggers) are then repeated in the partitions, and
 * {@link PartitionRules} checks the result. All of that is one transaction.
 */
final class PartitionedTables {
  /**
   * The options that a partition may have. They keep all its rows in one home, and add no hidden
   * column.
   */
  private static final Set<String> OPTIONS_OF_PARTITIONS =
      Set.of(
          "home",
          "copies",
          "consistency",
          "max_staleness",
          "partition_key",
          "history",
          "ttl",
          "survive",
          "past_readers",
          "unlogged",
          "plain_keys");

  private PartitionedTables() {}

  /** Makes a new table partitioned. */
  static void declare(Edit edit, Table table, PartitionClause.By by, List<Option> options) {
    FormatChecks.require(edit.store(), FormatFeature.PARTITIONED_TABLES, "a partitioned table");
    checkOptions(options, /* isParent= */ true);
    SqlColumn key =
        table
            .column(by.column())
            .orElseThrow(() ->
                SqlState.UNDEFINED_COLUMN
                    .error("column \"%s\" named in partition key does not exist", by.column())
                    .at(by.at()));
    if (key.isGenerated()) {
      throw SqlState.INVALID_OBJECT_DEFINITION
          .error("cannot use generated column in partition key")
          .at(by.at());
    } else if (!key.type().isOrdered()) {
      throw SqlState.UNDEFINED_OBJECT.error(
          "data type %s has no default operator class for access method \"btree\"", key.type());
    } else if (!KeyValues.canIndex(key.type())
        || key.type().hasDomains()
        || (by.strategy() == PartitionClause.Strategy.HASH && !PartitionHash.canHash(key.type()))) {
      throw SqlException.notSupported(
              "PARTITION BY " + by.strategy() + " for the type " + key.type())
          .withHint("Use a column of a plain type. HASH takes integers, text and uuid.");
    }
    PartitionRules.checkParent(
        edit.schema(),
        edit.change(
            table,
            each ->
                each.with(
                    new Part.PartitionBy(
                        each.freePartNumber(), List.of(key.number()), by.strategy(), List.of()))));
  }

  /**
   * Refuses the options that a partitioned table or a partition can't have. Options that only tune
   * PostgreSQL's speed have no effect, and always pass. The partitioned table itself takes only
   * {@code plain_keys} besides.
   */
  static void checkOptions(List<Option> options, boolean isParent) {
    for (Option option : Iterables.filter(options, each -> !each.isForSpeed())) {
      if (!OPTIONS_OF_PARTITIONS.contains(option.name())) {
        throw PartitionRules.notInOneHome().at(option.at());
      } else if (isParent && !option.name().equals("plain_keys")) {
        throw SqlException.notSupported("the option " + option.name() + " for a partitioned table")
            .withHint("Set it on each partition.")
            .at(option.at());
      }
    }
  }

  /**
   * Runs any statement of DDL. If it concerns a partitioned table or a partition, this adds the
   * locks, checks and repetitions that these need.
   *
   * @param work runs the statement as for an ordinary table, and returns its command tag, such as
   *     {@code ALTER TABLE}
   */
  static String run(Editor editor, Definition statement, Supplier<String> work) {
    List<QualifiedName> names = subjectsOf(statement);
    if (names.isEmpty()) {
      return work.get();
    }
    tablesOf(editor.view(), names).forEach(table -> lockParent(editor, table, statement));
    Edit before = editor.view();
    List<Table> tables = tablesOf(before, names);
    tables.forEach(table -> checkAllowed(table, statement));
    String tag = work.get();
    for (Table old : tables) {
      // A statement with ONLY concerns the partitioned table alone.
      if (old.isPartitioned() && !names.get(0).isOnly()) {
        if (statement instanceof Definition.Alter alter) {
          repeatInPartitions(editor, old, alter);
        }
        PartitionParts.follow(editor, old);
      }
      Edit after = editor.view();
      // The statement took the locks and passed the checks for an ordinary table. If a concurrent
      // statement has attached the table since, those don't suffice.
      if (old.partitionParent().isEmpty() && after.current(old).partitionParent().isPresent()) {
        throw SqlState.SERIALIZATION_FAILURE.error(
            "\"%s\" has become a partition meanwhile", old.name());
      }
      PartitionRules.check(after.schema(), old, after.current(old));
    }
    return tag;
  }

  /** The tables or indexes whose columns or parts a statement may change. */
  private static List<QualifiedName> subjectsOf(Definition statement) {
    return switch (statement) {
      case Definition.Alter alter -> alter.kind() == Kind.TABLE ? List.of(alter.name()) : List.of();
      case Definition.CreateIndex create -> List.of(create.table());
      case Definition.OfTrigger trigger -> List.of(trigger.table());
      default ->
          statement instanceof Definition.Drop drop && drop.kind() == Kind.INDEX
              ? drop.names()
              : List.of();
    };
  }

  private static List<Table> tablesOf(Edit view, List<QualifiedName> names) {
    return names.stream()
        .flatMap(name -> view.resolver().find(name).stream())
        .flatMap(found ->
            view.schema().object(found.spec().name()).flatMap(view.schema()::asTable).stream())
        .distinct()
        .toList();
  }

  /**
   * Locks the partitioned table, so that DDL on it and on its partitions runs one statement at a
   * time. The lock stops no reader or writer. {@code CREATE INDEX} on a partition needs no such
   * lock, because a further index breaks no rule. The lock is also left out if the editor has no
   * transaction, or if other transactions can hold no locks on the table that are worth a wait.
   */
  private static void lockParent(Editor editor, Table table, Definition statement) {
    Optional<Table> parent =
        table.isPartitioned()
            ? Optional.of(table)
            : table.partitionParent().filter(any -> !(statement instanceof Definition.CreateIndex));
    parent
        .filter(found ->
            editor.transaction().isPresent()
                && editor.context().workspace().isLockable(found.spec()))
        .ifPresent(found ->
            editor.context().locks().lockTable(found.spec(), LockMode.SHARE_UPDATE_EXCLUSIVE));
  }

  private static void checkAllowed(Table table, Definition statement) {
    if (statement instanceof Definition.CreateIndex create && create.isConcurrent()) {
      table.checkNotPartitioned("CREATE INDEX CONCURRENTLY");
    } else if (statement instanceof Definition.Alter alter
        && (table.isPartitioned() || table.partitionParent().isPresent())) {
      alter.actions().forEach(action -> checkAllowed(table, action));
    }
  }

  /**
   * Refuses an action of {@code ALTER TABLE} on a partitioned table or a partition. A partition's
   * columns change only through its parent. A partitioned table can't change the type of its
   * partitioning column, and can't get a serial or identity column while it has partitions.
   */
  private static void checkAllowed(Table table, Alteration action) {
    if (action instanceof Alteration.SetOptions set) {
      checkOptions(set.options(), table.isPartitioned());
    } else if (!table.isPartitioned()) {
      if (changesColumns(action)) {
        throw (action instanceof Alteration.AddColumn
                ? SqlState.WRONG_OBJECT_TYPE
                : SqlState.INVALID_TABLE_DEFINITION)
            .error("cannot change the columns of partition \"%s\"", table.name())
            .withHint("Change those of its parent.");
      }
    } else if (action instanceof Alteration.SetType set) {
      PartitionRules.checkNoKey(table, set.column(), "alter");
    } else if (action instanceof Alteration.AddColumn add
        && !table.partitions().isEmpty()
        && add.column().generation() != Definition.Generation.NONE
        && add.column().generation() != Definition.Generation.STORED) {
      throw SqlException.notSupported(
              "adding a serial or identity column to a table with partitions")
          .withHint("Create a sequence, and add the column with DEFAULT nextval(...).");
    }
  }

  private static boolean changesColumns(Alteration action) {
    return action instanceof Alteration.AddColumn
        || action instanceof Alteration.DropColumn
        || action instanceof Alteration.SetType
        || action instanceof Alteration.RenameColumn;
  }

  /**
   * Repeats the actions on columns in each partition. The constraints of a new column are left out
   * here, because {@code PartitionParts} adds them afterwards.
   */
  private static void repeatInPartitions(Editor editor, Table parent, Definition.Alter alter) {
    List<Alteration> actions =
        alter.actions().stream()
            .filter(action ->
                changesColumns(action)
                    || action instanceof Alteration.SetDefault
                    || action instanceof Alteration.SetNotNull
                    || action instanceof Alteration.DropExpression)
            .map(action ->
                action instanceof Alteration.AddColumn add
                    ? new Alteration.AddColumn(add.column(), List.of(), add.ifNotExists())
                    : action)
            .toList();
    for (Table partition :
        actions.isEmpty() ? List.<Table>of() : editor.view().current(parent).partitions()) {
      alter(editor, partition, actions);
    }
  }

  static void alter(Editor editor, Table table, List<Alteration> actions) {
    Alterations.run(
        editor, new Definition.Alter(Kind.TABLE, nameOf(table), /* ifExists= */ false, actions));
  }

  static QualifiedName nameOf(Table table) {
    return new QualifiedName(0, Optional.of(table.schema()), table.name());
  }
}
