package dev.isochrone.sql.ddl;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Creates views, and finds those that depend on a table or column.
 *
 * <p>A view stores its query as text, and a <b>use</b> for each object that it reads. A use has the
 * columns that the view needs, and the relation's <b>width</b>: its number of columns when the view
 * was created. So {@code *} never expands to a column that was added later.
 */
final class Views {
  private Views() {}

  static void create(Edit edit, Definition.CreateView create) {

    String name = create.name().name();
    PlannedQuery query =
        edit.authority()
            .unchecked(() -> Queries.planNewView(edit.library(), edit.context(), create.query()));
    String schema = schemaFor(edit, create.name(), query);
    List<SqlColumn> columns = new ArrayList<>();
    for (Type.Field field :
        fields(query, create.columns(), "CREATE VIEW specifies more column names than columns")) {
      if (columns.stream().anyMatch(column -> column.name().equals(field.name()))) {
        throw Columns.repeated(field.name());
      }
      Columns.checkConcrete(field.name(), field.type().element().orElse(field.type()));
      columns.add(SqlColumn.of(field.name(), field.type(), columns.size() + 1, ""));
    }

    ObjectDefinition.Query body =
        new ObjectDefinition.Query(
            create.text(), searchPath(edit, schema), columns, uses(edit.schema(), query));
    if (create.orReplace() && edit.schema().relation(schema, name).isPresent()) {
      View old =
          (View)
              edit.relation(
                  Definition.Kind.VIEW,
                  new QualifiedName(create.name().at(), Optional.of(schema), name));
      checkReplacement(old, columns);
      if (reaches(edit.schema(), query.widths().keySet(), old)) {
        throw SqlState.INVALID_OBJECT_DEFINITION.error("view \"%s\" would refer to itself", name);
      }
      edit.put(old.object(), body);
      MaterializedViews.relink(edit, old);
    } else {
      edit.checkFree(schema, name);
      edit.createWithoutRows(edit.storedName(schema, name), name, body);
    }
    setOptions(edit, edit.schema().relation(schema, name).orElseThrow(), create.options());
  }

  static void setOptions(Edit edit, Relation view, List<Option> options) {
    boolean isInvoker = false;
    for (Option option : options) {
      if (!option.name().equals("security_invoker")) {
        throw SqlException.notSupported("the option " + option.name() + " of a view")
            .at(option.at());
      }
      isInvoker = (Boolean) Types.BOOL.parse(option.value(), edit.context());
    }
    Guarded object = Guarded.of(edit.schema(), view);
    Owners.put(edit, object, object.protection().with(Flag.INVOKER, isInvoker));
  }

  /** A view that reads a temporary relation is temporary. */
  private static String schemaFor(Edit edit, QualifiedName name, PlannedQuery query) {
    if (name.isTemporary()
        || query.widths().keySet().stream()
            .flatMap(oid -> edit.schema().objectWithOid(oid).stream())
            .noneMatch(used -> Temporary.has(used.spec()))) {
      return edit.namespaceFor(name).name();
    } else if (name.schema().isPresent()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "cannot create temporary relation in non-temporary schema");
    }
    edit.notice("view \"%s\" will be a temporary view".formatted(name.name()));
    return QualifiedName.TEMPORARY;
  }

  /**
   * The path that a new view stores. A permanent view must not find the temporary objects of its
   * readers.
   */
  static List<String> searchPath(Edit edit, String schema) {
    return schema.equals(QualifiedName.TEMPORARY)
        ? edit.context().searchPath()
        : edit.editor().context().explicitSearchPath();
  }

  static SortedMap<TableName, ObjectDefinition.Use> uses(Schema schema, PlannedQuery query) {
    SortedMap<TableName, ObjectDefinition.Use> uses = new TreeMap<>();
    query
        .widths()
        .forEach((oid, width) -> {
          List<Integer> columns =
              query.usedColumns().getOrDefault(oid, Set.of()).stream().sorted().toList();
          schema
              .objectWithOid(oid)
              .ifPresent(
                  used -> uses.put(used.spec().name(), new ObjectDefinition.Use(width, columns)));
        });
    return uses;
  }

  /**
   * Returns the columns of a query. The first ones get the names in {@code names}.
   *
   * @param ifTooMany the message of the error if there are more names than columns
   */
  static List<Type.Field> fields(PlannedQuery query, List<String> names, String ifTooMany) {
    List<ResultColumn> columns = query.resultColumns();
    if (names.size() > columns.size()) {
      throw SqlState.SYNTAX_ERROR.error("%s", ifTooMany);
    } else if (!query.parameterTypes().isEmpty()) {
      throw SqlException.notSupported("parameters in a definition");
    }
    return IntStream.range(0, columns.size())
        .mapToObj(i ->
            new Type.Field(
                i < names.size() ? names.get(i) : columns.get(i).name(), columns.get(i).type()))
        .toList();
  }

  private static void checkReplacement(View view, List<SqlColumn> columns) {
    if (columns.size() < view.columns().size()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error("cannot drop columns from view");
    }
    for (SqlColumn old : view.columns()) {
      SqlColumn next = columns.get(old.number() - 1);
      if (!next.name().equals(old.name())) {
        throw SqlState.INVALID_TABLE_DEFINITION.error(
            "cannot change name of view column \"%s\" to \"%s\"", old.name(), next.name());
      } else if (!next.type().equals(old.type()) && !isOldC(old.type(), next.type())) {
        throw SqlState.INVALID_TABLE_DEFINITION.error(
            "cannot change data type of view column \"%s\" from %s to %s",
            old.name(), old.type().displayName(), next.type().displayName());
      }
    }
  }

  /**
   * Whether two types differ only in a {@code COLLATE "C"}, which release 0.3.0 did not store.
   * Without this exception, a view of that release could not be replaced by its own text.
   */
  private static boolean isOldC(Type stored, Type next) {
    return next.rules().isAscii() && next.withoutCollation().equals(stored);
  }

  /**
   * Whether one of these relations is the target, or is a view that reads the target, directly or
   * through other views. The keys of {@code widths} are the OIDs of all relations that a view
   * reads.
   */
  private static boolean reaches(Schema schema, Set<Integer> oids, View target) {
    return oids.contains(target.oid())
        || oids.stream()
            .anyMatch(oid ->
                schema.relation(oid).orElse(null) instanceof View view
                    && reaches(schema, view.widths().keySet(), target));
  }

  /** The views that read a relation. */
  private static List<View> using(Edit edit, Relation relation) {
    return edit.schema().dependencies().viewsOn(relation.oid()).stream()
        .filter(view -> view.widths().containsKey(relation.oid()))
        .toList();
  }

  /** The views that use a column, by its name or through a star. */
  static List<View> using(Edit edit, Relation relation, SqlColumn column) {
    return using(edit, relation).stream()
        .filter(view -> useOf(view, relation).columns().contains(column.number()))
        .toList();
  }

  /** The views whose {@code GROUP BY} relies on the primary key of a table. */
  static List<View> groupedByKey(Edit edit, Table table) {
    return using(edit, table).stream()
        .filter(view ->
            isIntact(edit, edit.schema(), view)
                && Queries.keysOfGroups(edit.library(), edit.context(), view).contains(table.oid()))
        .toList();
  }

  private static ObjectDefinition.Use useOf(View view, Relation relation) {
    return requireNonNull(view.definition().uses().get(relation.spec().name()));
  }

  /**
   * Whether the query of a view can still be bound in this schema, and has the same types. It is
   * bound as for a reader of the view, so each relation shows only the columns within its width.
   */
  static boolean isIntact(Edit edit, Schema schema, View view) {
    Context context = new StoredContext(edit.context(), schema, view.searchPath());

    List<SqlColumn> columns =
        schema.asTable(view.object()).map(Table::columns).orElse(view.columns());
    try {
      List<ResultColumn> result =
          edit.authority()
              .unchecked(() -> Queries.plan(edit.library(), context, view))
              .resultColumns();
      return Lists.transform(result, column -> column.type().oid())
          .equals(Lists.transform(columns, column -> column.type().oid()));
    } catch (SqlException e) {
      context.checkCancelled();
      return false;
    }
  }

  /**
   * Whether the names in a view's text still mean the columns that it used. This method plans the
   * text as a new query, which sees all present columns, and compares the column numbers. For
   * example, a column that was dropped and added again has its old name, but another number.
   *
   * <p>The new query also sees columns that were added after the view, and these can make a name
   * ambiguous. If it can't be planned, the result is true, and only {@link #isIntact} can judge the
   * view. So callers must check both.
   */
  static boolean hasSameColumns(Edit edit, Schema schema, View view) {
    Context context = new StoredContext(edit.context(), schema, view.searchPath());
    Map<TableName, ObjectDefinition.Use> now;
    try {
      now =
          uses(
              schema,
              edit.authority()
                  .unchecked(() ->
                      Queries.plan(
                          edit.library(),
                          context,
                          (Query) Parser.parse(view.text()).get(0),
                          List.of())));
    } catch (SqlException e) {
      return true;
    }
    return view.definition().uses().entrySet().stream()
        .allMatch(use ->
            now.getOrDefault(use.getKey(), use.getValue())
                .columns()
                .containsAll(use.getValue().columns()));
  }

  /**
   * Lowers the widths in a table's views before the table loses the column at this position, which
   * none of them uses.
   */
  static void narrow(Edit edit, Table table, int position) {
    for (View view : using(edit, table)) {
      ObjectDefinition.Query query = view.definition();
      ObjectDefinition.Use use = useOf(view, table);
      if (position < use.width()) {
        SortedMap<TableName, ObjectDefinition.Use> uses = new TreeMap<>(query.uses());
        uses.put(table.spec().name(), new ObjectDefinition.Use(use.width() - 1, use.columns()));
        var narrowed =
            new ObjectDefinition.Query(query.text(), query.searchPath(), query.columns(), uses);
        store(edit, view, narrowed);
      }
    }
  }

  /** Gives a view or materialized view another form of its query. */
  static void store(Edit edit, View view, ObjectDefinition.Query query) {
    SqlObject object = edit.schema().objectWithOid(view.oid()).orElseThrow();
    Optional<Materialization> stored =
        edit.schema().asTable(object).flatMap(Table::materialization);
    stored.ifPresent(found -> edit.put(found.state(), found.definition().with(query)));
    edit.put(object, stored.isPresent() ? object.definition().body() : query);
  }
}
