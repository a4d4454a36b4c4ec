package dev.isochrone.sql.bind;

import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.plan.Scalar;
import java.util.List;

/**
 * A column of a query or of an item of {@code FROM}: its name, and the expression that gives its
 * value. For a plain column of a table, {@code tableOid} and {@code columnNumber} say which one it
 * is; otherwise both are 0.
 */
public record NamedValue(String name, Scalar value, int tableOid, int columnNumber) {
  NamedValue(String name, Scalar value) {
    this(name, value, 0, 0);
  }

  NamedValue with(Scalar other) {
    return new NamedValue(name, other, tableOid, columnNumber);
  }

  NamedValue named(String other) {
    return new NamedValue(other, value, tableOid, columnNumber);
  }

  public ResultColumn toResultColumn() {
    return new ResultColumn(name, value.type(), tableOid, columnNumber);
  }

  public static List<Scalar> values(List<NamedValue> columns) {
    return columns.stream().map(NamedValue::value).toList();
  }
}
