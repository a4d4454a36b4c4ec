package dev.isochrone.sql.ddl;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.bind.Residency;
import dev.isochrone.sql.dml.Commands;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.syntax.PartitionClause;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code CREATE TABLE} and {@code CREATE TABLE AS}.
 *
 * <p>DDL runs in steps. {@code editor.run} gives a step an {@link Edit}, which collects changes of
 * definitions in a <b>draft</b>, and then stores the draft. A step is repeated if the schema has
 * changed meanwhile. {@code editor.view} gives an edit that is only for looking objects up. A
 * {@code Table} is immutable, so {@code edit.current} returns its form after the changes so far.
 */
final class NewTables {

  private NewTables() {}

  static void create(Editor editor, Definition.CreateTable create) {
    Edit done = editor.run(edit -> create(edit, create));
    // The draft is empty if IF NOT EXISTS has skipped the statement.
    if (!done.draft().isEmpty()) {
      if (create.partitioning().orElse(null) instanceof PartitionClause.Of of) {
        PartitionedTables.checkOptions(create.options(), /* isParent= */ false);
        Attachments.attach(editor, of.parent(), created(editor.view(), create.name()), of.bound());
      }
      setLaterOptions(editor, create.name(), create.options());
    }
  }

  /**
   * Applies the options that need the finished table with its keys: the locality, {@code
   * past_readers} and {@code survive}. The new table gets them as {@code ALTER TABLE} would give
   * them.
   */
  private static void setLaterOptions(Editor editor, QualifiedName name, List<Option> written) {
    TableOptions options = TableOptions.ofTable(written, editor.context());
    // A locality or a multi-master policy decides where the table's sequences have their homes.
    if (options.hasLocality() || options.has("policy")) {
      Edit view = editor.view();
      Table table = created(view, name);
      if (options.hasLocality()) {
        new Localities(options).steps(view, table).forEach(editor::run);
      }
      SequenceHomes.follow(editor, table, view.schema(), /* isPlaced= */ true);
    }
    if (options.has("past_readers")) {
      editor.run(edit -> options.setPastReaders(edit, created(edit, name)));
    }
    if (options.has("survive")) {
      editor.run(edit -> SurviveOption.set(edit, created(edit, name), options));
    } else if (editor.view().schema().database().survivesRegion()) {
      editor.run(edit -> SurviveOption.inherit(edit, created(edit, name), /* survives= */ true));
    }
  }

  private static Table created(Edit edit, QualifiedName name) {
    return edit.table(
        new QualifiedName(name.at(), Optional.of(edit.namespaceFor(name).name()), name.name()));
  }

  /**
   * Builds the table in the draft. It begins with a hidden key, and then gets its defaults, checks,
   * keys and indexes. Foreign keys follow these, because one may refer to a key of the table
   * itself.
   */
  private static void create(Edit edit, Definition.CreateTable create) {
    String schema = edit.namespaceFor(create.name()).name();
    if (!edit.isFree(schema, create.name().name(), create.ifNotExists())) {
      return;
    }
    TableOptions options = TableOptions.ofTable(create.options(), edit.context());
    options.inheritResidency(edit, create.constraints());

    List<Type.Field> fields =
        create.columns().stream()
            .map(each -> new Type.Field(each.name(), edit.resolver().type(each.type())))
            .collect(Collectors.toCollection(ArrayList::new));
    List<Likeness> likes = create.likes().stream().map(like -> Likeness.of(edit, like)).toList();
    // Each LIKE inserts its columns at its position. The last goes first, so that the earlier
    // positions stay right.
    Lists.reverse(likes).forEach(like -> like.addFields(fields));
    List<Constraint.Key> keys = keys(create, likes);
    Optional<Constraint.Key> primary = keys.stream().filter(Constraint.Key::isPrimary).findFirst();
    Table table = begin(edit, schema, create.name().name(), fields, options);
    edit.context().workspace().temporary().setAction(table, create.onCommit());
    // The columns of the primary key, if the rows can be stored under it; otherwise empty.
    List<Integer> key =
        primary
            .map(each -> Indexes.columnsOf(table, each))
            .filter(each -> Layouts.canBeKey(table, each))
            .orElse(List.of());
    int partitionKeyColumns = options.partitionKeyColumns(table, key);
    create.columns().forEach(column -> Columns.describe(edit, table, column));
    likes.forEach(like -> like.describeColumns(table));
    for (Constraint constraint : create.constraints()) {
      if (constraint instanceof Constraint.Check check) {
        Constraints.addCheck(edit, edit.current(table), check, /* isValid= */ true);
      }
    }
    keys.forEach(each ->
        Indexes.addKey(
            edit, edit.current(table), each, partitionKeyColumns, options.allowsPlainKeys()));
    Iterables.filter(create.constraints(), Constraint.Exclusion.class)
        .forEach(each -> Indexes.addExclusion(edit, edit.current(table), each));
    likes.forEach(like -> like.addParts(table));
    MultiMasterTables.declare(edit, table, options);
    for (Constraint constraint : create.constraints()) {
      if (constraint instanceof Constraint.ForeignKey foreign) {
        Reference reference =
            Constraints.addForeignKey(edit, edit.current(table), foreign, /* isValid= */ true);
        // The table gets its locality later, so only the option `home_of` tells which foreign key
        // will give the rows their homes. That key's parents are in the child's home. Those of any
        // other key may be in other regions.
        if (!foreign.columns().equals(options.names("home_of"))) {
          Constraints.noteRemoteParents(edit, reference);
        }
      }
    }
    if (create.partitioning().orElse(null) instanceof PartitionClause.By by) {
      PartitionedTables.declare(edit, edit.current(table), by, create.options());
    }
  }

  /**
   * Returns the primary key and then the unique constraints. Of equal constraints only the first is
   * kept, as in PostgreSQL.
   */
  private static List<Constraint.Key> keys(Definition.CreateTable create, List<Likeness> likes) {
    List<Constraint.Key> all =
        Stream.concat(create.constraints().stream(), likes.stream().flatMap(Likeness::keys))
            .filter(Constraint.Key.class::isInstance)
            .map(Constraint.Key.class::cast)
            .sorted(Comparator.comparing(key -> !key.isPrimary()))
            .toList();
    if (all.size() > 1 && all.get(1).isPrimary()) {
      throw Indexes.secondPrimaryKey(create.name().name()).at(all.get(1).at());
    }
    Map<List<Object>, Constraint.Key> distinct = new LinkedHashMap<>();
    for (Constraint.Key key : all) {
      distinct.merge(
          List.of(key.columns(), key.deferral(), key.areNullsEqual()),
          key,
          (first, next) ->
              new Constraint.Key(
                  first.at(),
                  first.name().or(next::name),
                  first.isPrimary(),
                  first.columns(),
                  first.deferral(),
                  first.areNullsEqual()));
    }
    return List.copyOf(distinct.values());
  }

  /**
   * Creates a table with plain columns, whose rows are stored under a hidden key, a random UUID.
   * The caller adds defaults, keys and constraints.
   */
  static Table begin(
      Edit edit, String schema, String name, List<Type.Field> fields, TableOptions options) {
    if (options.hasLocality()) {
      Localities.checkIsOn(edit);
    }
    TableDefinition definition = TableDefinition.EMPTY;
    Set<String> used = new HashSet<>(Set.of(Layouts.HIDDEN_KEY));
    for (Type.Field field : fields) {
      if (definition.columns().stream().anyMatch(each -> each.name().equals(field.name()))) {
        throw Columns.repeated(field.name());
      }
      SqlColumn column = Columns.next(definition, field.name(), field.type(), used::contains);
      used.add(column.field());
      definition = definition.with(column);
    }
    TableAttributes attributes = options.applyTo(TableAttributes.DEFAULT.transactional());
    TableName stored = edit.storedName(schema, name);
    TableSpec empty =
        Layouts.ofSingleRow(
            edit.draft().newTableId(stored),
            stored,
            Layouts.pinned(edit.store().region()),
            attributes);
    edit.create(empty, name, definition);
    Table table = edit.schema().table(empty.name()).orElseThrow();
    Optional<SqlColumn> home = options.homeColumn(table);
    Layouts.apply(
        edit,
        table,
        home.isPresent() ? definition.with(home.get().withNotNull(true)) : definition,
        options.placementOf(table),
        0);
    options.noteRemarks(edit, table);
    options.ttl(table).ifPresent(ttl -> TtlOption.set(edit, edit.current(table), ttl));
    return edit.current(table);
  }

  /**
   * Runs {@code CREATE TABLE AS}, and returns its command tag.
   *
   * @param onFilled runs after the query's rows are inserted
   */
  static String createAs(Editor editor, Definition.CreateTableAs create, Runnable onFilled) {
    Context session = editor.context();
    Command command =
        create.query().with().hasWrites()
            ? Commands.plan(editor.library(), session, create.query(), List.of())
            : Queries.plan(editor.library(), session, create.query(), List.of());
    PlannedQuery query = Commands.queryOf(command);
    List<Type.Field> fields =
        Views.fields(query, create.columns(), "too many column names were specified");
    // This may create the temporary schema.
    Edit before = editor.run(edit -> edit.namespaceFor(create.name()));
    String schema = before.namespaceFor(create.name()).name();
    if (!before.isFree(schema, create.name().name(), create.ifNotExists())) {
      before.notices().forEach(session::notice);
      return "CREATE TABLE AS";
    }
    editor.run(edit -> {
      edit.checkFree(schema, create.name().name());
      TableOptions options = TableOptions.ofTable(create.options(), session);
      Table empty = begin(edit, schema, create.name().name(), fields, options);
      MultiMasterTables.declare(edit, empty, options);
      // The new table will hold values of the query's tables, and so must keep their residency.
      Residency.requireKept(ImmutableList.copyOf(query.site().tables()), empty);
      session.functions().checkTarget(empty);
      query.site().targets().add(empty);
      session.workspace().temporary().setAction(empty, create.onCommit());
    });
    setLaterOptions(editor, create.name(), create.options());
    if (!create.hasData()) {
      return "CREATE TABLE AS";
    }
    Edit after = editor.view();
    Table table =
        after.table(
            new QualifiedName(create.name().at(), Optional.of(schema), create.name().name()));
    try {
      long count =
          fill(
              new RowWriter(editor.library(), after.context()),
              table,
              command.run(session, new Object[0]));
      onFilled.run();
      return "SELECT " + count;
    } catch (RuntimeException e) {
      editor.undoFilled(e, edit -> edit.draft().drop(edit.current(table).spec()));
      throw e;
    }
  }

  private static long fill(RowWriter writer, Table table, Result result) {
    // The table may have a hidden column after those of the query, so the rows are padded with
    // nulls.
    Iterator<@Nullable Object[]> rows =
        Iterators.transform(result.rows(), row -> Arrays.copyOf(row, table.columns().size()));
    long count = 0;
    while (rows.hasNext()) {
      count += writer.insert(table, Batches.take(rows)).size();
    }
    writer.finish();
    return count;
  }
}
