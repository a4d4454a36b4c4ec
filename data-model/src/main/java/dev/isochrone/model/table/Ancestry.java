package dev.isochrone.model.table;

import dev.isochrone.model.ClusterId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Where the rows of a table come from, so that an erasure finds their earlier forms in backups and
 * dropped tables. Names can't tell that because they are reused, nor ids, because a restore gives
 * new ones.
 *
 * <p>For example, {@code orders} is backed up, and restored as {@code orders_old}. Both tables then
 * have the same <i>root</i>, the original {@code orders}, and {@code orders_old} is a <i>copy</i>
 * with its own number. This has nothing to do with the copies of rows in other regions.
 *
 * @param root the table from which restores have derived this one, as {@link #nameOf} gives it;
 *     empty if the table was not restored
 * @param copy distinguishes the restored tables of one root; 0 for the root itself
 * @param computedFields the stored fields whose values a rewrite has replaced or removed, each with
 *     the id that the table had before the last such rewrite. A rewrite gives a table a new id
 * @param hasErasedRows whether this table is dropped but kept for an undrop, and may still have
 *     rows that were erased in a table that has replaced it. Its undrop is then refused
 * @param awaitsDefinition whether a restore has created this table of SQL without its definition,
 *     which the restore adds after the last row
 */
public record Ancestry(
    String root,
    long copy,
    SortedMap<String, Integer> computedFields,
    boolean hasErasedRows,
    boolean awaitsDefinition) {

  public static final Ancestry NONE = new Ancestry("", 0, new TreeMap<>(), false);

  public Ancestry {
    computedFields = Collections.unmodifiableSortedMap(new TreeMap<>(computedFields));
  }

  /** The ancestry of a table that awaits no definition. */
  public Ancestry(
      String root, long copy, SortedMap<String, Integer> computedFields, boolean hasErasedRows) {
    this(root, copy, computedFields, hasErasedRows, false);
  }

  /** Names a table in all clusters. Renames and loads don't change the result. */
  public static String nameOf(ClusterId cluster, TableSpec table) {
    return cluster.hex() + "/" + table.firstId();
  }

  /** The root of a table of this cluster, which may be the table itself. */
  public static String rootOf(ClusterId cluster, TableSpec table) {
    Ancestry ancestry = table.attributes().ancestry();
    return ancestry.isRestored() ? ancestry.root : nameOf(cluster, table);
  }

  /** The other tables of a cluster that have the same root. */
  public static List<TableSpec> relativesOf(
      ClusterId cluster, TableSpec table, Collection<TableSpec> all) {
    String root = rootOf(cluster, table);
    return all.stream()
        .filter(other -> other.id() != table.id() && rootOf(cluster, other).equals(root))
        .toList();
  }

  /**
   * The numbers of the other copies that are in use, which means neither dropped nor hidden. An
   * erasure in the table spares these copies and the tables that they have replaced.
   */
  public static List<Long> sparedBy(TableSpec table, List<TableSpec> relatives) {
    return new SqlTables(relatives)
        .inUse()
        .map(other -> other.attributes().ancestry().copy)
        .filter(copy -> copy != table.attributes().ancestry().copy)
        .toList();
  }

  /** The ancestry of a table that is restored from a table of this cluster. */
  public static Ancestry restoredFrom(ClusterId cluster, TableSpec saved, long copy) {
    return new Ancestry(
        rootOf(cluster, saved), copy, saved.attributes().ancestry().computedFields, false);
  }

  public boolean isRestored() {
    return !root.isEmpty();
  }

  /**
   * Identifies the last rewrite that has replaced the field's values; 0 if there was none. Two
   * tables of one root have comparable values in a field if this is the same for both.
   */
  public int versionOf(String field) {
    return computedFields.getOrDefault(field, 0);
  }

  /** The ancestry after a rewrite of the table with this id has replaced these fields. */
  public Ancestry withComputed(Collection<String> fields, int tableId) {
    SortedMap<String, Integer> all = new TreeMap<>(computedFields);
    fields.forEach(field -> all.put(field, tableId));
    return new Ancestry(root, copy, all, hasErasedRows);
  }

  public Ancestry withErasedRows(boolean other) {
    return new Ancestry(root, copy, computedFields, other, awaitsDefinition);
  }

  /** A copy for a table that does or doesn't await its definition. */
  public Ancestry awaitingDefinition(boolean other) {
    return new Ancestry(root, copy, computedFields, hasErasedRows, other);
  }
}
