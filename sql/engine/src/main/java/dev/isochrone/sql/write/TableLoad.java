package dev.isochrone.sql.write;

import com.google.common.base.Preconditions;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLoad;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.type.Environment;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces all rows of some tables, with their index entries. Closing it before the commit discards
 * the new rows.
 */
public final class TableLoad implements AutoCloseable {
  private static final int ATTEMPTS_MAX = 50;

  private final StoreLoad load;
  private final Set<Integer> ids;
  private final Runnable checkCancelled;
  private boolean isOpen = true;

  /**
   * Closes the tables to other writers.
   *
   * @param tables with their new definitions, but the ids that they have in the basis
   */
  public TableLoad(
      Store store, StoredTables basis, Collection<Table> tables, Runnable checkCancelled) {
    Map<Integer, TableSpec> successors = new TreeMap<>();
    tables.forEach(table -> table.specs().forEach(spec -> successors.put(spec.id(), spec)));
    this.checkCancelled = checkCancelled;
    this.ids = successors.keySet();
    this.load = begin(store, basis, successors, checkCancelled);
  }

  /** The store refuses a load after a change of any table, but only a change of these matters. */
  private static StoreLoad begin(
      Store store,
      StoredTables basis,
      Map<Integer, TableSpec> successors,
      Runnable checkCancelled) {
    List<TableSpec> replaced =
        basis.all().stream().filter(spec -> successors.containsKey(spec.id())).toList();
    for (int attempt = 1; ; attempt++) {
      StoredTables newest = store.tables();
      if (!newest.all().containsAll(replaced)) {
        throw SqlState.SERIALIZATION_FAILURE.error("the table has changed meanwhile");
      }
      try {
        return store.load(newest, successors, checkCancelled);
      } catch (SqlException e) {
        if (e.state() != SqlState.SERIALIZATION_FAILURE || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  boolean isOpen() {
    return isOpen;
  }

  boolean has(TableSpec table) {
    return ids.contains(table.id());
  }

  /** Adds rows that the table had in its former shape. */
  public void insertExisting(Table table, List<@Nullable Object[]> rows, Environment environment) {
    insert(table, rows, (index, row) -> Violations.existingDuplicate(index, row, environment));
  }

  void insert(
      Table table,
      List<@Nullable Object[]> rows,
      BiFunction<Index, @Nullable Object[], SqlException> onDuplicate) {
    insert(table.spec(), rows, row -> Optional.of(table.codec().encode(row)))
        .ifPresent(
            row -> {
              throw onDuplicate.apply(table.primary(), row);
            });
    for (Index index : table.allIndexes()) {
      if (!index.isKey()) {
        insert(
                index.entries().spec(),
                rows,
                row -> IndexWriter.newEntry(index, row, checkCancelled))
            .ifPresent(
                row -> {
                  throw onDuplicate.apply(index, row);
                });
      }
    }
  }

  /** Returns a row whose key the load has already. */
  private Optional<@Nullable Object[]> insert(
      TableSpec spec,
      List<@Nullable Object[]> rows,
      Function<@Nullable Object[], Optional<Row>> encode) {
    return load.insert(spec.id(), rows.stream().map(encode).flatMap(Optional::stream).toList())
        .map(
            key ->
                rows.stream()
                    .filter(row -> encode.apply(row).map(Row::key).equals(Optional.of(key)))
                    .findFirst()
                    .orElseThrow());
  }

  /** Adds stored rows that are known to be distinct. */
  void copy(int tableId, List<Row> rows) {
    Preconditions.checkState(load.insert(tableId, rows).isEmpty());
  }

  /** Refuses children whose parents the load lacks. */
  void checkParents(
      Reference reference, List<@Nullable Object[]> children, Environment environment) {
    ReferenceReader references = new ReferenceReader(reference);
    Map<Key, @Nullable Object[]> byParent = new LinkedHashMap<>();
    children.stream()
        .filter(references::needsParent)
        .forEach(child -> byParent.putIfAbsent(references.parentKey(child), child));
    if (byParent.isEmpty()) {
      return;
    } else if (!has(reference.parent().spec())) {
      throw SessionTransaction.refusal("referring to table \"" + reference.parent().name() + "\"");
    }
    Index index = reference.parentIndex();
    TableSpec parents = index.isKey() ? index.spec() : index.entries().spec();
    int missing = load.has(parents.id(), List.copyOf(byParent.keySet())).indexOf(false);
    if (missing >= 0) {
      throw Violations.noParent(
          reference, List.copyOf(byParent.values()).get(missing), environment);
    }
  }

  public void commit() {
    load.commit();
  }

  @Override
  public void close() {
    isOpen = false;
    load.close();
  }
}
