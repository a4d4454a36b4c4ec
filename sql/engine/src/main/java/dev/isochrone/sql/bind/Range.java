package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The names that an item of {@code FROM} provides.
 *
 * @param name empty for a join without an alias
 * @param presence is null if an outer join has found no row of the item
 * @param isOpen whether its columns can be named without it. The parts of a join are not open,
 *     because the join has their columns
 */
public record Range(
    String name,
    List<NamedValue> columns,
    Scalar presence,
    Optional<TableScan> scan,
    boolean isOpen) {
  /** The name of a catalog table's presence, which has the table's OID. */
  static final String TABLE_OID = "tableoid";

  Range closed() {
    return new Range(name, columns, presence, scan, /* isOpen= */ false);
  }

  Optional<NamedValue> column(String wanted) {
    return only(wanted, columns.stream().filter(column -> column.name().equals(wanted)).toList())
        .or(() -> hidden().filter(column -> column.name().equals(wanted)).findAny());
  }

  /** The columns that only their names reach. */
  Stream<NamedValue> hidden() {
    return (presence instanceof ValueSlot slot && slot.name().equals(TABLE_OID))
        ? Stream.of(new NamedValue(TABLE_OID, slot))
        : scan.stream().flatMap(Range::hiddenOf);
  }

  private static Stream<NamedValue> hiddenOf(TableScan scan) {
    Table table = scan.table();
    return table.columns().stream()
        .filter(table::isHidden)
        .map(
            column ->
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

  /** The same column as the result of a function, whose whole row is that value and no record. */
  Range asScalar() {
    return new Range(name, columns, columns.get(0).value(), scan, isOpen);
  }

  /** All its columns as one value. */
  Scalar wholeRow() {
    if (NamedValue.values(columns).equals(List.of(presence))) {
      return presence;
    }
    Type type =
        Types.record(
            columns.stream()
                .map(column -> new Type.Field(column.name(), column.value().type()))
                .toList());
    return Form.CASE.of(
        type,
        List.of(
            Form.IS_NULL.test(presence),
            new Scalar.Constant(type, null),
            Form.ROW.of(type, NamedValue.values(columns))));
  }
}
