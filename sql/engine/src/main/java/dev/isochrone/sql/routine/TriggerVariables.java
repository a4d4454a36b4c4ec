package dev.isochrone.sql.routine;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.plan.TriggerCall;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Translates between a trigger's call and the variables of its function, such as {@code NEW},
 * {@code OLD} and {@code TG_OP}. The rows in these variables lack the hidden column in which a
 * table with a locality can keep a row's home.
 */
final class TriggerVariables {
  private static final Type TEXTS = Types.TEXT.array();

  private final TriggerCall call;
  private final Type rowType;

  /** For each field of {@code NEW} and {@code OLD}, its position in the table's row. */
  private final List<Integer> positions;

  TriggerVariables(TriggerCall call, Schema schema) {
    Table table = call.table();
    this.call = call;
    this.positions =
        IntStream.range(0, table.columns().size())
            .filter(i -> !table.isHidden(table.columns().get(i)))
            .boxed()
            .toList();
    this.rowType = schema.rowType(table);
  }

  boolean returnsRow() {
    return call.when().equals("BEFORE") && call.level().equals("ROW");
  }

  Type result() {
    return returnsRow() ? rowType : Types.TRIGGER;
  }

  void declareIn(Frame frame, String label) {
    Table table = call.table();
    frame.declare(label, "new", new Datum(rowType, fieldsOf(call.newRow())));
    frame.declare(label, "old", new Datum(rowType, fieldsOf(call.oldRow())));
    frame.declare(label, "tg_name", new Datum(Types.NAME, call.name()));
    frame.declare(label, "tg_when", Datum.text(call.when()));
    frame.declare(label, "tg_level", Datum.text(call.level()));
    frame.declare(label, "tg_op", Datum.text(call.operation()));
    frame.declare(label, "tg_relid", new Datum(Types.OID, (long) table.oid()));
    frame.alias(
        label,
        "tg_relname",
        frame.declare(label, "tg_table_name", new Datum(Types.NAME, table.name())));
    frame.declare(label, "tg_table_schema", new Datum(Types.NAME, table.schema()));
    frame.declare(label, "tg_nargs", new Datum(Types.INT4, (long) call.arguments().size()));
    frame.declare(
        label,
        "tg_argv",
        new Datum(
            TEXTS,
            call.arguments().isEmpty()
                ? null
                : new SqlArray(new ArrayList<>(call.arguments()), 0)));
    call.transitionTables()
        .forEach((name, rows) ->
            frame.declareTable(
                name,
                rowType,
                Iterables.<@Nullable Object[], @Nullable Object>transform(
                    rows, row -> RowCodec.values(Objects.requireNonNull(row), positions))));
  }

  private @Nullable Object fieldsOf(@Nullable Object @Nullable [] row) {
    return row == null ? null : RowCodec.values(row, positions);
  }

  /**
   * The table's row for the fields that the function has returned. Hidden values come from the
   * trigger's new row, or else from its old one.
   */
  @Nullable Object[] toRow(List<?> fields) {
    @Nullable Object[] row =
        Objects.requireNonNull(call.newRow() != null ? call.newRow() : call.oldRow()).clone();
    for (int i = 0; i < positions.size(); i++) {
      row[positions.get(i)] = fields.get(i);
    }
    return row;
  }
}
