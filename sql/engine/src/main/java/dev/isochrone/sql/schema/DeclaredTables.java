package dev.isochrone.sql.schema;

import com.google.common.collect.Lists;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Derives the SQL definition of tables and columns that were declared outside SQL, for example with
 * {@code isochrone table create}, so that SQL can use them.
 */
final class DeclaredTables {
  private static final String DOCUMENT_COLUMN = "doc";

  private DeclaredTables() {}

  /**
   * Describes a table that has no SQL definition. It gets the columns of its key as the primary
   * key, and its declared columns. If it declares none, one {@code jsonb} column without a field
   * name shows the whole document.
   */
  static ObjectDefinition describe(TableSpec spec) {
    TableDefinition table = TableDefinition.EMPTY;
    for (KeyColumn key : spec.key()) {
      Type type = sqlType(ValueType.valueOf(key.type().name()));
      table = table.with(next(table, key.name(), type, key.name()).withNotNull(true));
    }
    String name = spec.name().table();
    List<Integer> key = table.columns().stream().map(SqlColumn::number).toList();
    String keyName = Names.truncate(name, Names.BYTES_MAX - "_pkey".length()) + "_pkey";
    List<Integer> orders = Collections.nCopies(key.size(), 0);
    table = table.with(new Part.Indexed(1, keyName, key, true, Index.Kind.PRIMARY, orders, 0));
    if (spec.columns().isEmpty()) {
      table = table.with(next(table, DOCUMENT_COLUMN, Types.JSONB, ""));
    }
    return new ObjectDefinition(0, spec.name(), name, new TreeMap<>(), complete(table, spec));
  }

  /** Appends the declared columns that the definition does not know. */
  static TableDefinition complete(TableDefinition known, TableSpec spec) {
    TableDefinition table = known;
    for (int i = known.knownFields(); i < spec.columns().size(); i++) {
      String field = spec.columns().get(i).name();
      table = table.with(next(table, field, sqlType(spec.columns().get(i).type()), field));
    }
    return table.withKnownFields(spec.columns().size());
  }

  /**
   * Gives each text column the type of its stored field. A column whose user-defined type is gone
   * was decoded as text, and stays readable this way.
   */
  static ObjectDefinition withStoredTypes(ObjectDefinition definition, TableSpec spec) {
    Map<String, Type> stored = new HashMap<>();
    spec.key()
        .forEach(key -> stored.put(key.name(), sqlType(ValueType.valueOf(key.type().name()))));
    spec.columns().forEach(field -> stored.put(field.name(), sqlType(field.type())));
    UnaryOperator<SqlColumn> retype =
        column ->
            column.type().equals(Types.TEXT)
                ? column.withType(stored.getOrDefault(column.field(), Types.TEXT))
                : column;
    if (!(definition.body() instanceof TableDefinition table)) {
      return definition;
    }
    TableDefinition next = table;
    for (SqlColumn column : table.columns()) {
      next = next.with(retype.apply(column));
    }
    return definition
        .with(next)
        .withDroppedColumns(
            Lists.transform(
                definition.droppedColumns(),
                old ->
                    new DroppedColumn(
                        retype.apply(old.column()),
                        old.tableId(),
                        old.at(),
                        old.lostParts(),
                        old.successor())));
  }

  private static SqlColumn next(TableDefinition table, String wanted, Type type, String field) {
    String name =
        StoredNames.unused(
            wanted, each -> table.columns().stream().anyMatch(used -> used.name().equals(each)));
    return SqlColumn.of(name, type, table.lastNumber() + 1, field);
  }

  private static Type sqlType(ValueType type) {
    return switch (type) {
      case BOOL -> Types.BOOL;
      case INT64 -> Types.INT8;
      case DOUBLE -> Types.FLOAT8;
      case DECIMAL -> Types.NUMERIC;
      case STRING -> Types.TEXT;
      case BYTES -> Types.BYTEA;
      case UUID -> Types.UUID;
      case TIMESTAMP -> Types.TIMESTAMPTZ;
      case DATE -> Types.DATE;
      case NULL, LIST, MAP -> Types.JSONB;
    };
  }
}
