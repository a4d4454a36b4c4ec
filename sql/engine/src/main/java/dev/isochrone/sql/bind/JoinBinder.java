package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import dev.isochrone.sql.bind.FromBinder.Source;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.FullJoin;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Binds an explicit {@code JOIN}: it resolves its names, and builds its plan.
 *
 * <p>A {@link Range} is the names that an item of {@code FROM} provides, its alias and its columns.
 * The columns of an <b>open</b> range can be named without the alias. Its <b>presence</b> is a
 * value that is null exactly if an outer join has found no row of the item.
 */
record JoinBinder(FromBinder from) {
  /**
   * Returns the plan and the ranges of the join.
   *
   * @param before the ranges of the earlier items of {@code FROM}, to which a {@code LATERAL} item
   *     may refer
   */
  Source bind(From.Join join, List<Range> before) {
    Source left = from.bind(join.left(), before);
    List<Range> visible = new ArrayList<>(before);
    visible.addAll(left.ranges());
    Source right = from.bind(join.right(), visible);
    List<Range> ranges = FromBinder.combine(left.ranges(), right.ranges());
    List<Scalar> conditions = new ArrayList<>();
    join.on()
        .ifPresent(on ->
            conditions.addAll(
                new ExprBinder(from.binding(), from.outer().with(ranges), "JOIN/ON")
                    .conditions(on)));
    List<NamedValue> columns =
        columns(
            join, from.outer().with(left.ranges()), from.outer().with(right.ranges()), conditions);
    Node node = node(join.kind(), left.node(), right.node(), conditions);
    // The join has a row if any of its parts has one.
    Scalar presence =
        Form.COALESCE.of(
            Types.BOOL, ranges.stream().filter(Range::isOpen).map(Range::presence).toList());
    if (join.alias().isPresent()) {
      From.Alias alias = join.alias().get();
      return new Source(
          node,
          List.of(
              new Range(
                  alias.name(),
                  new Rows(node, columns).rename(alias.name(), alias.columns()).columns(),
                  presence,
                  Optional.empty(),
                  /* isOpen= */ true)));
    }
    // The parts stay reachable by their names. Unqualified columns come from an unnamed range for
    // the join.
    List<Range> all = new ArrayList<>(Lists.transform(ranges, Range::closed));
    all.add(new Range("", columns, presence, Optional.empty(), /* isOpen= */ true));
    return new Source(node, all);
  }

  private Node node(From.Join.Kind kind, Node left, Node right, List<Scalar> conditions) {
    if ((kind == From.Join.Kind.RIGHT || kind == From.Join.Kind.FULL)
        && !Collections.disjoint(right.outerSlots(), left.outputs())) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "the join type must be INNER or LEFT for a LATERAL reference");
    }
    return switch (kind) {
      case INNER -> Filter.of(new Join(left, right, /* isOuter= */ false), conditions);
      case LEFT -> new Join(left, Filter.of(right, conditions), /* isOuter= */ true);
      case RIGHT -> new Join(right, Filter.of(left, conditions), /* isOuter= */ true);
      case FULL ->
          new FullJoin(
              left,
              new Probe(right, List.of(), List.of()),
              conditions,
              from.binding().slot(Types.INT8, "position"));
    };
  }

  /**
   * The columns of the join: those of {@code USING} come once, and first. Adds the conditions of
   * {@code USING}.
   */
  private List<NamedValue> columns(
      From.Join join, Scope left, Scope right, List<Scalar> conditions) {
    List<String> using =
        join.isNatural()
            ? left.ownColumns().stream()
                .map(NamedValue::name)
                .filter(name -> right.ownColumn(name).isPresent())
                .toList()
            : join.using();
    if (join.isNatural()) {
      from.binding().textOf(left).ifPresent(text -> text.onNaturalJoin(left, right, using));
    }

    if (Set.copyOf(using).size() < using.size()) {
      throw SqlState.DUPLICATE_COLUMN.error("a column name appears more than once in USING clause");
    }
    Coercions coercions = from.binding().coercions();
    List<NamedValue> columns = new ArrayList<>();
    for (String name : using) {
      List<Scalar> pair = List.of(column(left, name, "left"), column(right, name, "right"));
      Type type = Coercions.common("JOIN/USING", pair);
      conditions.add(coercions.operator("=", pair));
      List<Scalar> both = coercions.implicit(pair, type);
      columns.add(
          new NamedValue(
              name,
              join.kind() == From.Join.Kind.FULL
                  ? Form.COALESCE.of(type, both)
                  : both.get(join.kind() == From.Join.Kind.RIGHT ? 1 : 0)));
    }
    Stream.concat(left.ownColumns().stream(), right.ownColumns().stream())
        .filter(column -> !using.contains(column.name()))
        .forEach(columns::add);
    return columns;
  }

  private Scalar column(Scope side, String name, String sideName) {
    return side.ownColumn(name)
        .map(column -> from.binding().use(column, side))
        .orElseThrow(() ->
            SqlState.UNDEFINED_COLUMN.error(
                "column \"%s\" specified in USING clause does not exist in %s table",
                name, sideName))
        .value();
  }
}
