package dev.isochrone.sql.catalog;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects the rows of a system table, whose values are given by the names of their columns. */
final class Rows {
  /** A row that is being filled. */
  final class Row {
    private final @Nullable Object[] values;

    private Row(@Nullable Object[] values) {
      this.values = values;
    }

    Object get(String column) {
      return Objects.requireNonNull(values[table.position(column)]);
    }

    /**
     * Sets a column. The value has the Java class of the column's type, or is converted to it: an
     * {@code Integer}, a {@code Character}, a list for an array, or an optional, where empty means
     * null.
     */
    @CanIgnoreReturnValue
    Row set(String column, Object value) {
      int position = table.position(column);
      values[position] = convert(value, table.columns().get(position).type());
      return this;
    }
  }

  private final Declaration table;
  private final @Nullable Object[] defaults;
  private final List<@Nullable Object[]> all = new ArrayList<>();

  Rows(Declaration table, String database) {
    this.table = table;
    this.defaults = table.defaults().toArray();
    // The declaration can give "$database" as a default, which stands for the session's database.
    // It can also list constant rows.
    Collections.replaceAll(Arrays.asList(defaults), "$database", database);
    table.constants().forEach(constant -> constant.forEach(add()::set));
  }

  void forEach(Consumer<Row> action) {
    all.forEach(values -> action.accept(new Row(values)));
  }

  Row add() {
    Row row = new Row(defaults.clone());
    all.add(row.values);
    return row;
  }

  List<@Nullable Object[]> all() {
    return all;
  }

  private static @Nullable Object convert(Object value, Type type) {
    if (value instanceof Optional<?> optional) {
      return optional.isEmpty() ? null : convert(optional.get(), type);
    } else if (value instanceof List<?> list) {
      List<@Nullable Object> elements = new ArrayList<>();
      list.forEach(element -> elements.add(convert(element, type.element().orElseThrow())));
      return new SqlArray(elements, type.is(Types.INT2VECTOR) || type.is(Types.OIDVECTOR) ? 0 : 1);
    } else if (type.category() == 'S' || value instanceof Character) {
      // The views of information_schema show booleans as YES and NO, and numbers that may be large
      // as text.
      return value instanceof Boolean isTrue ? (isTrue ? "YES" : "NO") : value.toString();
    }
    return value instanceof Integer number ? Long.valueOf(number) : value;
  }
}
