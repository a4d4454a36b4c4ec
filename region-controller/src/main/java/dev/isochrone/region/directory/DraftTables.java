package dev.isochrone.region.directory;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a {@link GlobalDraft}, as a mutable map. Each change replaces an immutable {@code
 * SharedMap}, which copies only the changed part. So {@code values()} and {@code entrySet()} are
 * snapshots, and the map may be changed while they are iterated.
 */
public final class DraftTables extends AbstractMap<TableName, TableSpec> {
  private SharedMap<TableName, TableSpec> tables;

  DraftTables(SortedMap<TableName, TableSpec> tables) {
    this.tables = SharedMap.copyOf(tables);
  }

  void reset(SharedMap<TableName, TableSpec> others) {
    tables = others;
  }

  SharedMap<TableName, TableSpec> build() {
    return tables;
  }

  @Override
  public Set<Map.Entry<TableName, TableSpec>> entrySet() {
    return tables.entrySet();
  }

  @Override
  public Collection<TableSpec> values() {
    return tables.values();
  }

  @Override
  public boolean containsKey(Object name) {
    return tables.containsKey(name);
  }

  @Override
  public @Nullable TableSpec get(Object name) {
    return tables.get(name);
  }

  @Override
  @CanIgnoreReturnValue
  public @Nullable TableSpec put(TableName name, TableSpec table) {
    TableSpec old = tables.get(name);
    tables = table.equals(old) ? tables : tables.with(name, table);
    return old;
  }

  @Override
  @CanIgnoreReturnValue
  public @Nullable TableSpec remove(Object key) {
    TableName name = (TableName) key;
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
