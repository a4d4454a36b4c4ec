package dev.isochrone.sql.bind;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The names that an item of {@code FROM} provides: its alias and its columns. A {@code ValueSlot}
 * is the place that holds one value of the current row while the plan runs.
 *
 * @param name empty for a join without an alias
 * @param presence a value that is null exactly if an outer join has found no row of the item
 * @param scan present if the item is a plain table
 * @param isOpen whether its columns can be named without its name. The parts of a join are not
 *     open, because the join has their columns
 * @param row its whole row, if that has a named composite type; otherwise the whole row is a record
 *     of the columns
 */
public record Range(
    String name,
    List<NamedValue> columns,
    Scalar presence,
    Optional<TableScan> scan,
    boolean isOpen,
    Optional<Scalar> row) {
  public Range(
      String name,
      List<NamedValue> columns,
      Scalar presence,
      Optional<TableScan> scan,
      boolean isOpen) {
    this(name, columns, presence, scan, isOpen, Optional.empty());
  }

  /**
   * Returns a copy whose whole row has a composite type, if these are all of that type's fields.
   */
  Range withRow(Optional<Type> type, List<Scalar> fields) {
    return new Range(
        name,
        columns,
        presence,
        scan,
        isOpen,
        type.filter(found -> found.isComposite() && found.fields().size() == fields.size())
            .map(found -> Form.ROW.of(found, fields)));
  }

  /**
   * The name of the column {@code tableoid}. In a catalog table, that column also serves as the
   * presence.
   */
  static final String TABLE_OID = "tableoid";

  Range closed() {
    return new Range(name, columns, presence, scan, /* isOpen= */ false, row);
  }

  Optional<NamedValue> column(String wanted) {
    return only(wanted, columns.stream().filter(column -> column.name().equals(wanted)).toList())
        .or(() -> hidden().filter(column -> column.name().equals(wanted)).findAny());
  }

  /**
   * The columns that can be named, but are not part of {@code *}: {@code tableoid} and a hidden
   * home column.
   */
  Stream<NamedValue> hidden() {
    return (presence instanceof ValueSlot slot && slot.name().equals(TABLE_OID))
        ? Stream.of(new NamedValue(TABLE_OID, slot))
        : scan.stream().flatMap(Range::hiddenOf);
  }

  private static Stream<NamedValue> hiddenOf(TableScan scan) {
    Table table = scan.table();
    if (table.isPartitioned()) {
      // In a table with PARTITION BY, tableoid is the OID of the row's partition, which follows
      // from the partitioning column. The second operand, the scan's last output, serves as the
      // presence: if an outer join has found no row, it is null, and so is tableoid.
      List<Scalar> operands =
          List.of(
              scan.outputs().get(PartitionMap.positionOf(table)),
              Iterables.getLast(scan.outputs()));
      return Stream.of(new NamedValue(TABLE_OID, new PartitionOid(table, operands)));
    }
    return table.columns().stream()
        .filter(table::isHidden)
        .map(column ->
            new NamedValue(
                column.name(),
                scan.outputs().get(table.homePosition()),
                table.oid(),
                column.number()));
  }

  static Optional<NamedValue> only(String name, List<NamedValue> found) {
    if (found.size() > 1) {
      throw SqlState.AMBIGUOUS_COLUMN.error("column reference \"%s\" is ambiguous", name);
    }
    return found.stream().findFirst();
  }

  /**
   * Returns a copy for a function with one scalar result. Its whole row is that value, and not a
   * record.
   */
  Range asScalar() {
    return new Range(name, columns, columns.get(0).value(), scan, isOpen);
  }

  /**
   * All its columns as one value, as in {@code SELECT t FROM t}. It is null if an outer join has
   * found no row.
   */
  Scalar wholeRow() {
    // For a scalar function, and for old and new in a trigger, the presence is the whole row
    // already.
    if (NamedValue.values(columns).equals(List.of(presence))
        || (presence instanceof ValueSlot slot && slot.name().equals(ValueSlot.WHOLE_ROW))) {
      return presence;
    }
    Scalar whole = row.orElseGet(this::record);
    return Form.CASE.of(
        whole.type(),
        List.of(Form.IS_NULL.test(presence), new Scalar.Constant(whole.type(), null), whole));
  }

  private Scalar record() {
    return Form.ROW.of(
        Types.record(
            Lists.transform(
                columns, column -> new Type.Field(column.name(), column.value().type()))),
        NamedValue.values(columns));
  }
}
