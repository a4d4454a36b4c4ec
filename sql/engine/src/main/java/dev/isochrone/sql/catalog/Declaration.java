package dev.isochrone.sql.catalog;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.io.Resources;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A system table as the resource {@code catalog.sql} declares it.
 *
 * @param keys the columns that have the OID or name of the object from which a row is computed. A
 *     lookup by such a column need not compute all rows
 * @param positions of the columns, by name
 * @param defaults the values of the columns that a row omits
 * @param constants the rows that the file inserts
 */
record Declaration(
    int oid,
    String schema,
    String name,
    boolean isView,
    Set<String> keys,
    List<SqlColumn> columns,
    Map<String, Integer> positions,
    List<@Nullable Object> defaults,
    List<Map<String, Object>> constants) {

  /** By name, which is unique across both schemas. */
  static final ImmutableMap<String, Declaration> ALL = read();

  static Declaration named(String name) {
    return requireNonNull(ALL.get(name), name);
  }

  private static ImmutableMap<String, Declaration> read() {
    Map<String, Declaration> all = new LinkedHashMap<>();
    for (Statement statement : Parser.parse(text())) {
      if (statement instanceof Write.Insert insert) {
        requireNonNull(all.get(insert.table().name().name())).add(insert);
      } else {
        Declaration table = of((Definition.CreateTable) statement);
        all.put(table.name(), table);
      }
    }
    return ImmutableMap.copyOf(all);
  }

  private static String text() {
    try {
      return Resources.toString(
          Resources.getResource(Declaration.class, "catalog.sql"), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a {@code CREATE TABLE}, whose first option must be the table's OID. */
  private static Declaration of(Definition.CreateTable table) {
    List<SqlColumn> columns = new ArrayList<>();
    Map<String, Integer> positions = new HashMap<>();
    List<@Nullable Object> defaults = new ArrayList<>();
    for (Definition.Column column : table.columns()) {
      Type element =
          Types.withModifiers(
              Types.named(column.type().name().name()).orElseThrow(), column.type().modifiers());
      Type type = column.type().isArray() ? element.array() : element;
      positions.put(column.name(), columns.size());
      columns.add(
          SqlColumn.of(column.name(), type, columns.size() + 1, "")
              .withNotNull(column.isNotNull()));
      defaults.add(
          column.defaultValue().isPresent()
              ? value(column.defaultValue().get().expr(), type)
              : column.isNotNull() ? zero(type) : null);
    }
    return new Declaration(
        Integer.parseInt(table.options().get(0).value()),
        table.name().schema().orElseThrow(),
        table.name().name(),
        table.options().stream().anyMatch(option -> option.name().equals("view")),
        table.options().stream()
            .filter(option -> option.name().equals("key"))
            .map(Option::value)
            .collect(Collectors.toSet()),
        columns,
        positions,
        defaults,
        new ArrayList<>());
  }

  private void add(Write.Insert insert) {
    for (List<Expr> values : ((Query.Values) insert.source().orElseThrow().body()).rows()) {
      Map<String, Object> row = new HashMap<>();
      for (int i = 0; i < values.size(); i++) {
        String column = insert.columns().get(i).name();
        Object value = value(values.get(i), columns.get(position(column)).type());
        if (value != null) {
          row.put(column, value);
        }
      }
      constants.add(row);
    }
  }

  int position(String column) {
    return requireNonNull(positions.get(column), column);
  }

  private static @Nullable Object value(Expr expr, Type type) {
    String text = ((Expr.Literal) expr).text();
    return switch (((Expr.Literal) expr).kind()) {
      case NULL -> null;
      case STRING -> text;
      case BOOLEAN -> Boolean.valueOf(text);
      case INTEGER, DECIMAL ->
          type.is(Types.FLOAT4) ? (Object) Float.valueOf(text) : (Object) Long.valueOf(text);
    };
  }

  private static Object zero(Type type) {
    return switch (type.category()) {
      case 'B' -> false;
      case 'N' -> type.is(Types.FLOAT4) ? (Object) 0f : (Object) 0L;
      case 'A' -> SqlArray.EMPTY;
      default -> "";
    };
  }
}
