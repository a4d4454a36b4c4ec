package dev.isochrone.sql.dml;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.Binding;
import dev.isochrone.sql.bind.ExprBinder;
import dev.isochrone.sql.bind.FromBinder;
import dev.isochrone.sql.bind.Locks;
import dev.isochrone.sql.bind.NamedValue;
import dev.isochrone.sql.bind.QueryBinder;
import dev.isochrone.sql.bind.Residency;
import dev.isochrone.sql.bind.Rows;
import dev.isochrone.sql.bind.Scope;
import dev.isochrone.sql.bind.SelectCalls;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Implication;
import dev.isochrone.sql.plan.IndexScalars;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Binds {@code INSERT}, {@code UPDATE} and {@code DELETE}. */
final class WriteBinder {
  /** The place of a write in its statement. */
  enum Role {
    ALONE,
    /**
     * The main part of a statement whose {@code WITH} clause has writes, with which it shares a
     * snapshot.
     */
    MAIN,
    /**
     * A write within {@code WITH}. It reports no types of parameters, because only the main part
     * knows them all.
     */
    IN_WITH
  }

  private final Binding binding;
  private final Scope outer;
  private final Write write;
  private final Target target;

  private final Role role;

  /**
   * Whether the statement uses values of its table, and so needs the privilege and the row security
   * policies of SELECT. {@code RETURNING} gives the first value, and binding the other clauses can
   * turn it on.
   */
  private boolean readsTarget;

  WriteBinder(Binding binding, Scope outer, Write write, Role role) {
    this.role = role;
    this.binding = binding;
    this.outer = outer;
    this.write = write;
    this.readsTarget =
        write.returning().stream().anyMatch(item -> !(item.expr() instanceof Expr.Literal));
    this.target = Target.bind(binding, write.table());
    for (Table table : target.table().withPartitions()) {
      binding.resolver().context().needLock(table, LockMode.ROW_EXCLUSIVE);
      binding.site().targets().add(table);
    }
  }

  PlannedWrite bind() {
    TableSpec spec = target.table().spec();
    // The writes to such tables wait in the transaction until it commits.
    boolean isBuffered =
        spec.attributes().isTransactional()
            || (spec.isMultiMaster()
                && binding.resolver().context().store().isOn(FormatFeature.MULTI_MASTER_SQL));
    if (role != Role.ALONE && !isBuffered) {
      throw SqlException.notSupported("writes in WITH with a table that is not transactional")
          .at(write.table().name().at());
    }
    List<From> others =
        write instanceof Write.Update update
            ? update.from()
            : write instanceof Write.Delete delete ? delete.using() : List.of();
    FromBinder.Source from = new FromBinder(binding, outer).bind(target.source(), others);
    Scope scope = outer.with(from.ranges());
    Modification change;
    if (write instanceof Write.Update update) {
      change = update(from, update.where(), update.assignments());
    } else if (write instanceof Write.Delete delete) {
      change = update(from, delete.where(), List.of());
    } else {
      change = insert((Write.Insert) write);
      if (((Write.Insert) write).onConflict().isPresent()) {
        // RETURNING of an upsert can name xmax, which tells an updated row from an inserted one.
        scope = outer.with(List.of(ChangedRows.xmax(target.scan().outputs()))).with(from.ranges());
      }
    }
    if (!(write instanceof Write.Delete)) {
      Residency.requireKept(binding.reads(), target.table());
    }
    List<NamedValue> returning =
        new ExprBinder(binding, scope, "RETURNING").typedItems(write.returning());
    PolicyChecks policies = PolicyChecks.of(target, write, readsTarget);
    // An insert that also reads its table must not see its own rows. Its target is added to the
    // binding's reads only afterwards, so that the target itself does not count as a read.
    if (change instanceof Insert insert
        && target.table().withPartitions().stream().anyMatch(binding.reads()::contains)) {
      change = insert.readingTarget(NamedValue.values(returning));
    }
    binding.reads().addAll(target.table().withPartitions());
    return new PlannedWrite(
        binding.resolver().library(),
        target.scan(),
        change,
        Scans.of(change.source()),
        returning,
        policies,
        role == Role.IN_WITH ? List.of() : binding.coercions().parameterTypes(),
        binding.slotCount());
  }

  /** Binds an update, or without assignments a delete. */
  private Modification update(
      FromBinder.Source from, Optional<Expr> where, List<Write.Assignment> assignments) {
    Scope scope = outer.with(from.ranges());
    Node found = Filter.of(from.node(), conditions(where, scope));
    Optional<List<Scalar>> values = values(assignments, scope);
    RowLockMode mode = values.isPresent() ? RowLockMode.WRITE : RowLockMode.KEY_WRITE;
    // If the statement reads further rows, it must keep its snapshot even after a wait for a lock.
    boolean readsMore =
        role != Role.ALONE || values.orElse(List.of()).stream().anyMatch(Scalars::hasSubquery);
    List<ValueSlot> slots = target.scan().outputs();
    // The statement reads the target if a condition or a new value uses one of its columns. The new
    // row has a value for every column, and a column that SET does not name has its own slot there.
    // Such a column only keeps its value, so it is replaced by a constant for this test.
    readsTarget |=
        Stream.<Scalar>concat(
                found.allNodes().flatMap(node -> node.scalars().stream()),
                Streams.mapWithIndex(
                    values.orElse(List.of()).stream(),
                    (value, at) ->
                        slots.get((int) at).equals(value) ? Scalar.Constant.TRUE : value))
            .anyMatch(scalar -> Scalars.readsAny(scalar, slots));
    binding
        .security()
        .restrict(target.scan(), values.isPresent() ? Privilege.UPDATE : Privilege.DELETE);
    if (readsTarget) {
      binding.security().restrict(target.scan(), Privilege.SELECT);
    }
    Node locked = new Locks(binding, found).ofTarget(found, target.scan(), mode, readsMore);
    // The last argument says whether other tables are joined, so that a row can be found twice.
    return new Update(
        binding.planner().plan(locked),
        target.scan(),
        values,
        target.positions(assignments),
        !(from.node() instanceof TableScan));
  }

  private List<Scalar> conditions(Optional<Expr> where, Scope scope) {
    return where.map(new ExprBinder(binding, scope, "WHERE")::conditions).orElse(List.of());
  }

  private Optional<List<Scalar>> values(List<Write.Assignment> assignments, Scope scope) {
    if (assignments.isEmpty()) {
      return Optional.empty();
    }
    List<Scalar> values =
        new SetClause(target, new ExprBinder(binding, scope, "UPDATE")).bind(assignments);
    binding.security().require(target.table(), Privilege.UPDATE, target.positions(assignments));
    return Optional.of(values);
  }

  private Modification insert(Write.Insert insert) {
    // A clause that names its keys or its constraint reads these columns.
    readsTarget |=
        insert
            .onConflict()
            .filter(clause -> !clause.keys().isEmpty() || clause.constraint().isPresent())
            .isPresent();
    binding.security().require(target.table(), Privilege.INSERT);
    if (readsTarget) {
      binding.security().require(target.table(), Privilege.SELECT);
    }
    if (PolicyChecks.updates(insert)) {
      binding.security().require(target.table(), Privilege.UPDATE);
    }
    Node source = binding.planner().planListing(source(insert));

    return new Insert(
        source,
        target.table(),
        /* isReadingTarget= */ false,
        insert.onConflict().map(this::onConflict));
  }

  /** The whole rows to insert. */
  private Node source(Write.Insert insert) {
    List<ValueSlot> slots =
        newSlots(IntStream.range(0, target.scan().outputs().size()).boxed().toList());
    if (insert.source().isEmpty()) {
      return new Values(slots, List.of(row(List.of(), List.of())));
    }
    Query query = insert.source().get();
    // A plain VALUES list, without further clauses and without * in its first row, is bound value
    // by value, so that each value gets the type of its column. Anything else is a query.
    if (query.body() instanceof Query.Values values
        && query.isOnlyBody()
        && values.rows().get(0).stream()
            .noneMatch(each -> each instanceof Expr.Star || each instanceof Expr.AllFields)) {
      List<Integer> positions = positions(insert, values.rows().get(0).size());
      if (values.rows().size() == 1) {
        return onlyRow(insert, slots, positions, values.rows().get(0));
      }
      ExprBinder exprs = new ExprBinder(binding, outer, "VALUES");
      List<List<Scalar>> rows =
          values.rows().stream().map(row -> assigned(insert, positions, row, exprs)).toList();
      List<ValueSlot> given = newSlots(positions);
      return new Project(new Values(given, rows), slots, row(positions, given));
    }
    Rows rows = new QueryBinder(binding, outer).bind(query);
    List<Integer> positions = positions(insert, rows.columns().size());
    List<Scalar> given =
        Streams.zip(
                positions.stream(),
                rows.values().stream(),
                (position, value) -> target.assigned(position, value, insert.isOverriding()))
            .toList();
    return new Project(rows.node(), slots, row(positions, given));
  }

  /**
   * Binds {@code VALUES} with a single row. Unlike in a longer list, its values are computed in the
   * order of the columns, so they can use {@code currval} of the defaults before them. They can
   * also call functions that return rows.
   */
  private Node onlyRow(
      Write.Insert insert, List<ValueSlot> slots, List<Integer> positions, List<Expr> written) {
    Node once = new Values(List.of(), List.of(List.of()));
    SelectCalls calls = new SelectCalls(once, Map.of());
    ExprBinder exprs =
        new ExprBinder(binding, outer, "VALUES", calls, Set.of(SelectCalls.Kind.GENERATOR));
    List<Scalar> row = row(positions, assigned(insert, positions, written, exprs));
    return calls.generators().isEmpty()
        ? new Values(slots, List.of(row))
        : new Project(calls.expand(binding, once, row, scalar -> scalar), slots, row);
  }

  private List<ValueSlot> newSlots(List<Integer> positions) {
    return positions.stream()
        .map(target.scan().outputs()::get)
        .map(slot -> binding.slot(slot.type(), "", slot.name()))
        .toList();
  }

  /** In plain {@code VALUES}, each value gets the type of its column by itself. */
  private List<Scalar> assigned(
      Write.Insert insert, List<Integer> positions, List<Expr> row, ExprBinder exprs) {
    if (row.size() != positions.size()) {
      throw SqlState.SYNTAX_ERROR.error("VALUES lists must all be the same length");
    }
    return Streams.zip(
            positions.stream(),
            row.stream(),
            (position, expr) -> target.value(position, expr, exprs, insert.isOverriding()))
        .toList();
  }

  /** The columns that get values. */
  private List<Integer> positions(Write.Insert insert, int valueCount) {
    List<Integer> named = new ArrayList<>();
    for (Write.Target column : insert.columns()) {
      if (named.contains(target.position(column))) {
        throw SqlState.DUPLICATE_COLUMN
            .error("column \"%s\" specified more than once", column.name())
            .at(column.at());
      }
      named.add(target.position(column));
    }
    List<SqlColumn> visible = target.table().visibleColumns();
    if (valueCount > (named.isEmpty() ? visible.size() : named.size())) {
      throw SqlState.SYNTAX_ERROR.error("INSERT has more expressions than target columns");
    } else if (valueCount < named.size()) {
      throw SqlState.SYNTAX_ERROR
          .error("INSERT has more target columns than expressions")
          .at(insert.columns().get(valueCount).at());
    }
    List<Integer> positions =
        named.isEmpty()
            ? target
                .table()
                .positions(Lists.transform(visible.subList(0, valueCount), SqlColumn::number))
            : named;
    binding.security().require(target.table(), Privilege.INSERT, positions);
    return positions;
  }

  /**
   * Returns a whole row: these values at these positions, and defaults for the other columns. A
   * whole row has one further slot at its end, for the row's key, which is still null.
   */
  private List<Scalar> row(List<Integer> positions, List<? extends Scalar> values) {
    List<Scalar> row = new ArrayList<>();
    IntStream.range(0, target.table().columns().size())
        .forEach(position -> row.add(target.defaultValue(position)));
    row.add(new Scalar.Constant(Types.UNKNOWN, null));
    for (int i = 0; i < values.size(); i++) {
      row.set(positions.get(i), values.get(i));
    }
    return row;
  }

  private OnConflict onConflict(Write.OnConflict clause) {
    Target excluded =
        Target.of(binding, target.table(), new From.Alias(clause.at(), "excluded", List.of()));
    Scope scope =
        outer.with(List.of(target.source().ranges().get(0), excluded.source().ranges().get(0)));
    List<Index> arbiters = arbiters(clause);
    if (clause.constraint().isPresent()) {
      binding
          .security()
          .require(
              target.table(),
              Privilege.SELECT,
              target.table().positions(arbiters.get(0).definition().columns()));
    }
    OnConflict.checkImmediate(arbiters);
    return new OnConflict(
        arbiters,
        clause.keys().isEmpty() && clause.constraint().isEmpty(),
        target.scan(),
        excluded.scan().outputs(),
        values(clause.assignments(), scope),
        target.positions(clause.assignments()),
        conditions(clause.where(), scope));
  }

  /**
   * Returns the unique indexes whose violations the clause handles. PostgreSQL calls them arbiters;
   * they are unrelated to the region of that name.
   */
  private List<Index> arbiters(Write.OnConflict clause) {
    List<Index> unique = target.table().indexes().stream().filter(Index::isUnique).toList();
    if (clause.constraint().isPresent()) {
      String name = clause.constraint().get();
      return List.of(
          unique.stream()
              .filter(index -> index.isConstraint() && index.name().equals(name))
              .findAny()
              .orElseThrow(() ->
                  SqlState.UNDEFINED_OBJECT
                      .error(
                          "constraint \"%s\" for table \"%s\" does not exist",
                          name, target.table().name())
                      .at(clause.at())));
    } else if (clause.keys().isEmpty()) {
      if (!clause.assignments().isEmpty()) {
        throw SqlState.SYNTAX_ERROR
            .error("ON CONFLICT DO UPDATE requires inference specification or constraint name")
            .at(clause.at());
      }
      return unique;
    }
    List<Index> matching = unique.stream().filter(inference(clause)).toList();
    if (matching.isEmpty()) {
      throw SqlState.INVALID_COLUMN_REFERENCE
          .error(
              "there is no unique or exclusion constraint matching the ON CONFLICT specification")
          .at(clause.at());
    }
    return matching;
  }

  /**
   * Returns a test for the indexes that {@code ON CONFLICT (keys) WHERE ...} means: those with
   * exactly these keys, whose predicates follow from the clause's condition.
   */
  private Predicate<Index> inference(Write.OnConflict clause) {
    if (clause.keys().stream().anyMatch(key -> key.isDescending() || key.areNullsFirst())) {
      throw SqlState.INVALID_COLUMN_REFERENCE
          .error("an order is not allowed in ON CONFLICT clause")
          .at(clause.at());
    }
    Scope scope = outer.with(target.source().ranges());
    ExprBinder exprs = new ExprBinder(binding, scope, "index expressions");
    Set<Scalar> keys =
        clause.keys().stream()
            .map(key -> Scalars.withoutRelabels(exprs.bind(key.expr(), value -> value)))
            .collect(Collectors.toSet());
    List<Scalar> known = conditions(clause.predicate(), scope);
    List<ValueSlot> slots = target.scan().outputs();
    return index ->
        keys.equals(
                Set.copyOf(
                    Lists.transform(IndexScalars.keys(index, slots), Scalars::withoutRelabels)))
            && Implication.holds(known, IndexScalars.predicate(index, slots));
  }
}
