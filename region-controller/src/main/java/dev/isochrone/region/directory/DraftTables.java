package dev.isochrone.region.directory;

import com.google.common.collect.ForwardingSortedMap;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The mutable tables of a draft, which copies only what it changes. Its views are immutable. */
public final class DraftTables extends ForwardingSortedMap<TableName, TableSpec> {
  private SharedMap<TableName, TableSpec> tables;

  DraftTables(SortedMap<TableName, TableSpec> tables) {
    this.tables = SharedMap.copyOf(tables);
  }

  void reset(SharedMap<TableName, TableSpec> others) {
    tables = others;
  }

  @Override
  protected SortedMap<TableName, TableSpec> delegate() {
    return tables;
  }

  @Override
  @CanIgnoreReturnValue
  public @Nullable TableSpec put(@Nullable TableName name, @Nullable TableSpec table) {
    Objects.requireNonNull(table);
    TableSpec old = tables.get(Objects.requireNonNull(name));
    tables = table.equals(old) ? tables : tables.with(name, table);
    return old;
  }

  @Override
  public void putAll(Map<? extends TableName, ? extends TableSpec> others) {
    standardPutAll(others);
  }

  @Override
  @CanIgnoreReturnValue
  public @Nullable TableSpec remove(@Nullable Object key) {
    TableName name = (TableName) Objects.requireNonNull(key);
    TableSpec old = tables.get(name);
    tables = tables.without(name);
    return old;
  }

  @Override
  public void replaceAll(
      BiFunction<? super TableName, ? super TableSpec, ? extends TableSpec> change) {
    tables.forEach((name, table) -> put(name, change.apply(name, table)));
  }

  /** Returns whether it has removed any table. */
  @CanIgnoreReturnValue
  public boolean removeIf(Predicate<TableSpec> isRemoved) {
    int before = size();
    values().stream().filter(isRemoved).forEach(table -> remove(table.name()));
    return size() < before;
  }
}
