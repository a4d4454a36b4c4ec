package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.CatalogScan;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.SystemTable;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Binds {@code FROM} clauses: it resolves their names, and builds their plan. Each item becomes a
 * plan node, and a {@code Range} that has the item's name and columns. The plan holds each value of
 * a row in a <b>slot</b>.
 *
 * @param outer the names that are visible from outside the clause, such as {@code WITH} queries and
 *     the columns of enclosing queries
 * @param locked applies the query's {@code FOR UPDATE} to views and subqueries
 */
public record FromBinder(Binding binding, Scope outer, LockedItems locked) {
  /** The planner's work grows with the cube of this. */
  private static final int RANGES_MAX = 200;

  /** Items of {@code FROM}, joined, with their names. */
  public record Source(Node node, List<Range> ranges) {
    /** Gives the only range a row type. */
    Source withRowType(Optional<Type> type) {
      Range only = ranges.get(0);
      return new Source(node, List.of(only.withRow(type, NamedValue.values(only.columns()))));
    }
  }

  public FromBinder(Binding binding, Scope outer) {
    this(binding, outer, LockedItems.NONE);
  }

  /** Joins items to a first source. */
  public Source bind(Source first, List<From> items) {
    Source all = first;
    for (From item : items) {
      Source next = bind(item, all.ranges());
      all =
          new Source(
              new Join(all.node(), next.node(), /* isOuter= */ false),
              combine(all.ranges(), next.ranges()));
    }
    return all;
  }

  Source bind(List<From> items) {
    return items.isEmpty()
        ? new Source(Values.oneRow(), List.of())
        : bind(bind(items.get(0), List.of()), items.subList(1, items.size()));
  }

  /** Binds an item, whose functions and lateral queries see the ranges before it. */
  Source bind(From item, List<Range> before) {
    return locked.bind(item, outer, each -> bindItem(each, before));
  }

  private Source bindItem(From item, List<Range> before) {
    return switch (item) {
      case From.Named named -> named(named);
      case From.Derived derived ->
          derived(
              new QueryBinder(binding, derived.isLateral() ? outer.with(before) : outer)
                  .bind(derived.query()),
              derived.alias());
      case From.Function function ->
          new FunctionRanges(this, new ExprBinder(binding, outer.with(before), "functions in FROM"))
              .bind(function);
      default -> new JoinBinder(this).bind((From.Join) item, before);
    };
  }

  static List<Range> combine(List<Range> left, List<Range> right) {
    List<Range> all = new ArrayList<>(left);
    for (Range range : right) {
      if (!range.name().isEmpty()
          && left.stream().anyMatch(other -> other.name().equals(range.name()))) {
        throw SqlState.DUPLICATE_ALIAS.error(
            "table name \"%s\" specified more than once", range.name());
      }
      all.add(range);
    }
    if (all.size() > RANGES_MAX) {
      throw SqlState.STATEMENT_TOO_COMPLEX.error(
          "a FROM clause can have at most %s tables and joins", RANGES_MAX);
    }
    return all;
  }

  /**
   * Binds a name. It looks in this order: {@code WITH} queries, and the transition tables of a
   * trigger, if the name has no schema; the system catalog; tables, views and sequences.
   */
  private Source named(From.Named named) {
    QualifiedName name = named.name();
    Resolver resolver = binding.resolver().within(outer);
    From.Alias alias = named.alias().orElse(new From.Alias(name.at(), name.name(), List.of()));
    Optional<Supplier<Rows>> common =
        name.schema().isPresent()
            ? Optional.empty()
            : outer
                .commonTable(name.name())
                .or(() ->
                    outer
                        .variables()
                        .table(name.name())
                        .<Supplier<Rows>>map(call -> () -> VariableBinder.rows(binding, call)));
    if (common.isPresent()) {
      return derived(common.get().get(), alias);
    }
    Optional<SystemTable> system = resolver.systemTable(name);
    if (system.isPresent()) {
      return catalog(system.get(), alias);
    }
    Relation relation =
        outer.view().map(view -> usedBy(view, name)).orElseGet(() -> resolver.relation(name));
    // While a view's text is being printed or amended, report what each of its names means.
    binding.textOf(outer).ifPresent(text -> text.onRelation(named, relation));
    binding.security().onName(name, relation, outer);
    if (relation instanceof Table table) {
      checkWhole(name, table);
      binding.reads().addAll(table.withPartitions());
      Source source = table(table, width(table, table.columns().size()), alias);
      binding.security().restrict((TableScan) source.node(), Privilege.SELECT);
      return table.materialization().filter(view -> !view.definition().isPopulated()).isPresent()
          ? unpopulated(table, source)
          : source;
    } else if (relation instanceof View view) {
      Rows rows = binding.security().inView(view, () -> Queries.rowsOf(binding, view));
      if (rows.values().size() < view.columns().size()) {
        // The view's query now gives fewer columns than the view has. That can happen to a
        // temporary view, because other sessions don't know it when they drop a column.
        throw SqlState.INVALID_OBJECT_DEFINITION.error(
            "the tables of the view %s have changed; create the view again", view.name());
      }
      List<NamedValue> columns = new ArrayList<>();
      for (SqlColumn column : view.columns().subList(0, width(view, view.columns().size()))) {
        columns.add(
            new NamedValue(
                column.name(), rows.values().get(columns.size()), view.oid(), column.number()));
      }
      return derived(new Rows(rows.node(), columns), alias)
          .withRowType(resolver.context().schema().type(view.oid()));
    }
    return sequence(relation, alias);
  }

  /**
   * Refuses the uses of a partitioned table that would not mean its present partitions: {@code
   * ONLY}, and a read of the past.
   */
  public void checkWhole(QualifiedName name, Table table) {
    Context context = binding.resolver().context();
    if (name.isOnly()) {
      table.checkNotPartitioned("ONLY");
    } else if (table.isPartitioned() && context.authority().state().readsPast()) {
      table.checkNotPartitioned("a read of the past");
    }
  }

  /**
   * Binds a relation that is neither a table nor a view. A sequence is read through a function that
   * returns its state, and an index is refused.
   */
  private Source sequence(Relation relation, From.Alias alias) {
    if (relation instanceof Index) {
      throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is an index", relation.name()).at(alias.at());
    }
    var _ = width(relation, 0); // A view depends on the sequence.
    var query =
        (Query)
            Parser.parse("SELECT * FROM pg_catalog.isochrone_sequence(" + relation.oid() + ")")
                .get(0);
    return derived(new QueryBinder(binding, Scope.EMPTY).bind(query), alias);
  }

  /**
   * Handles a materialized view that has never been filled. A query fails at once. A definition
   * binds, and fails only if it runs, because a restore defines views over materialized views
   * before it fills those.
   */
  private Source unpopulated(Table table, Source source) {
    SqlException error =
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
            .error("materialized view \"%s\" has not been populated", table.name())
            .withHint("Use the REFRESH MATERIALIZED VIEW command.");
    if (!binding.resolver().context().isForDefinitions()) {
      throw error;
    }
    var failing =
        new SystemTable(
            table.oid(),
            table.schema(),
            table.name(),
            table.fields(),
            Set.of(),
            (context, keys) -> {
              throw error;
            });
    return new Source(new CatalogScan(failing, source.node().outputs()), source.ranges());
  }

  /**
   * Resolves a name in a view's text among the relations that the view was made with, which are the
   * keys of {@code view.widths()}. So the name keeps its meaning if a schema earlier on the search
   * path gets that name, too.
   */
  private Relation usedBy(View view, QualifiedName name) {
    Schema schema = binding.resolver().context().schema();
    return name.schema().map(List::of).orElse(view.searchPath()).stream()
        .flatMap(candidate -> schema.relation(candidate, name.name()).stream())
        .filter(found -> view.widths().containsKey(found.oid()))
        .findFirst()
        .orElseThrow(() ->
            SqlState.UNDEFINED_TABLE.error(
                "relation \"%s\" of view \"%s\" does not exist", name, view.name()));
  }

  /**
   * How many of a relation's columns are visible here. A view does not see the columns that were
   * added after it was made. Outside views, this records the number, for a view that is being
   * defined.
   */
  int width(Relation relation, int columnCount) {
    if (outer.view().isPresent()) {
      return Math.min(
          columnCount, outer.view().get().widths().getOrDefault(relation.oid(), columnCount));
    }
    binding.widths().put(relation.oid(), columnCount);
    return columnCount;
  }

  /**
   * Binds a scan of a table, of which only the first {@code width} columns can be named. The caller
   * checks the privileges.
   */
  public Source table(Table table, int width, From.Alias alias) {

    binding.security().requireVisible(table);
    table
        .withPartitions()
        .forEach(each -> binding.resolver().context().needLock(each, LockMode.ACCESS_SHARE));
    List<ValueSlot> slots = new ArrayList<>();
    List<Scalar> fields = new ArrayList<>();
    // Three lists: `slots` for all that the scan reads, `fields` for the whole row, which lacks a
    // hidden home column, and `columns` for the fields that can be named here.
    List<NamedValue> columns = new ArrayList<>();
    for (SqlColumn column : table.columns()) {
      ValueSlot slot = binding.slot(column.type(), alias.name(), column.name());
      slots.add(slot);
      if (!table.isHidden(column)) {
        fields.add(slot);
      }
      if (slots.size() <= width && !table.isHidden(column)) {
        columns.add(new NamedValue(column.name(), slot, table.oid(), column.number()));
      }
    }
    // The last slot has the row's key, despite its declared type. It also serves as the range's
    // presence, which is null if an outer join finds no row.
    ValueSlot key = binding.slot(Types.BOOL, alias.name(), "");
    slots.add(key);
    TableScan scan = new TableScan(table, slots);
    binding.security().onScan(scan);
    List<NamedValue> visible =
        new Rows(scan, columns).rename(alias.name(), alias.columns()).columns();
    return new Source(
        scan,
        List.of(
            new Range(alias.name(), visible, key, Optional.of(scan), /* isOpen= */ true)
                .withRow(binding.resolver().context().schema().type(table.oid()), fields)));
  }

  private Source catalog(SystemTable table, From.Alias alias) {
    List<ValueSlot> slots =
        table.columns().stream()
            .map(column -> binding.slot(column.type(), table.name(), column.name()))
            .toList();
    Rows rows =
        new Rows(
            new CatalogScan(table, slots),
            IntStream.range(0, slots.size())
                .mapToObj(
                    i -> new NamedValue(slots.get(i).name(), slots.get(i), table.oid(), i + 1))
                .toList());
    // The table's OID is never null, so it serves as the presence.
    Scalar oid = new Scalar.Constant(Types.OID, (long) table.oid());
    return derived(rows, alias, new NamedValue(Range.TABLE_OID, oid));
  }

  /**
   * Binds the rows of a subquery or view as an item. They get slots of their own, which an outer
   * join can set to null.
   */
  Source derived(Rows rows, From.Alias alias) {
    return derived(rows, alias, new NamedValue("", Scalar.Constant.TRUE));
  }

  /**
   * Binds rows as an item. {@code presence} is one more value for each row, which is never null
   * unless an outer join has found no row of the item.
   */
  private Source derived(Rows rows, From.Alias alias, NamedValue presence) {
    List<NamedValue> columns =
        new ArrayList<>(rows.rename(alias.name(), alias.columns()).columns());
    columns.add(presence);
    Rows own = new Rows(rows.node(), columns).project(binding, alias.name());
    int width = rows.columns().size();
    return new Source(
        own.node(),
        List.of(
            new Range(
                alias.name(),
                own.columns().subList(0, width),
                own.values().get(width),
                Optional.empty(),
                /* isOpen= */ true)));
  }
}
