package dev.isochrone.sql.schema;

import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/** Describes tables and columns that were declared outside SQL. */
final class DeclaredTables {
  private static final String DOCUMENT_COLUMN = "doc";

  private DeclaredTables() {}

  /** A table without a definition shows its key, and its declared columns or its document. */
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
