package dev.isochrone.sql.ddl;

import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import java.util.List;
import java.util.function.Predicate;

/**
 * The names that PostgreSQL gives to indexes, constraints and sequences: the table, the columns and
 * a <b>label</b>, such as {@code key} in {@code orders_code_key}. If that name is taken, the label
 * gets a number: {@code orders_code_key1}.
 */
final class DefaultNames {
  private DefaultNames() {}

  static String ofRelation(Schema schema, Table table, List<String> columns, String label) {
    return choose(
        table.name(), columns, label, name -> schema.relation(table.schema(), name).isPresent());
  }

  static String ofConstraint(Schema schema, Table table, List<String> columns, String label) {
    return choose(table.name(), columns, label, name -> schema.hasConstraint(table.schema(), name));
  }

  /** For a constraint that is also an index. */
  static String ofKey(Schema schema, Table table, List<String> columns, String label) {
    return choose(
        table.name(),
        columns,
        label,
        name ->
            schema.relation(table.schema(), name).isPresent()
                || schema.hasConstraint(table.schema(), name));
  }

  static String choose(String table, List<String> columns, String label, Predicate<String> isUsed) {
    String name = join(table, String.join("_", columns), label);
    for (int n = 1; isUsed.test(name); n++) {
      name = join(table, String.join("_", columns), label + n);
    }
    return name;
  }

  /** Shortens the longer of the first two parts until the name fits. */
  private static String join(String table, String columns, String label) {
    int room = Names.BYTES_MAX - label.length() - (columns.isEmpty() ? 1 : 2);
    int tableBytes = Utf8.encode(table).length;
    int columnBytes = Utf8.encode(columns).length;
    while (tableBytes + columnBytes > room) {
      if (tableBytes > columnBytes) {
        tableBytes--;
      } else {
        columnBytes--;
      }
    }
    String middle = columns.isEmpty() ? "" : "_" + Names.truncate(columns, columnBytes);
    return Names.truncate(table, tableBytes) + middle + "_" + label;
  }
}
