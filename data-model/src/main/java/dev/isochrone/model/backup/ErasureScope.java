package dev.isochrone.model.backup;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Objects;

/**
 * The tables and key columns to which erasures apply. A restore uses it to leave erased rows out of
 * a backup that still contains them. The table may since have been renamed, rewritten or restored,
 * so the scope names it by its {@link Ancestry}. Its <i>root</i> is the original table, and each
 * table that is restored from it is a <i>copy</i>.
 *
 * <p>A row of {@link BackupTables#ERASURES} has these fields and {@value #TIME}. Its key is a
 * digest of the erased key prefix, because that table is stored in all regions and backups.
 *
 * @param erasedIn the table, as {@link Ancestry#nameOf} gives it
 * @param tableId the table's id at the time of the erasure
 * @param root the erasures also apply to the other tables with this {@link Ancestry#root}
 * @param spared the other {@linkplain Ancestry#copy copies} that were in use then, and keep their
 *     rows
 * @param key the columns of the erased prefixes
 */
public record ErasureScope(
    String erasedIn, int tableId, String root, List<Long> spared, List<Field> key) {

  /** Restores leave out the versions up to this packed timestamp. */
  public static final String TIME = "time";

  /**
   * Only erasures that follow foreign keys have this field. If their prefixes are unique only
   * within a residency domain, it has the homes of that domain, separated by commas; otherwise it
   * is empty.
   */
  public static final String HOMES = "homes";

  /**
   * A column of a key.
   *
   * @param version see {@link Ancestry#versionOf}
   */
  public record Field(String name, KeyType type, int version) {
    public Field {
      if (name == null || type == null) {
        throw new IllegalArgumentException("a column needs a name and a type");
      }
    }

    /** The first {@code count} columns of a table's key, or all if it has fewer. */
    public static List<Field> ofKey(TableSpec table, long count) {
      Ancestry ancestry = table.attributes().ancestry();
      return table.key().stream()
          .limit(count)
          .map(column -> new Field(column.name(), column.type(), ancestry.versionOf(column.name())))
          .toList();
    }
  }

  public ErasureScope {
    if (erasedIn == null || root == null || !isWhole(spared) || !isWhole(key) || key.isEmpty()) {
      throw new IllegalArgumentException("the scope of an erasure is incomplete");
    }
    spared = List.copyOf(spared);
    key = List.copyOf(key);
  }

  /**
   * Whether a list is present and has no nulls. A field that a stored row lacks is read as null.
   */
  private static boolean isWhole(List<?> list) {
    return list != null && list.stream().allMatch(Objects::nonNull);
  }

  /** Whether the rows were erased in this very table, and not in a successor. */
  public boolean isOf(ClusterId cluster, TableSpec table) {
    return table.id() == tableId && Ancestry.nameOf(cluster, table).equals(erasedIn);
  }

  /** Whether the erasures apply to a table of this cluster. */
  public boolean covers(ClusterId cluster, TableSpec table) {
    Ancestry ancestry = table.attributes().ancestry();
    // A table with the same root is covered unless it was spared. Any other table is compared by
    // its own name, because a backup process of 0.3.0 saves a restored table without its ancestry.
    return Ancestry.rootOf(cluster, table).equals(root)
        ? !spared.contains(ancestry.copy())
        : Ancestry.nameOf(cluster, table).equals(erasedIn);
  }

  /** The key of the row for the erasure of this prefix. */
  public Key keyOf(Key prefix) {
    return keyOf(prefix, "");
  }

  /** The same for a row with these {@link #HOMES}. */
  public Key keyOf(Key prefix, String homes) {
    ByteWriter out = new ByteWriter().string(erasedIn + homes).u32(tableId).varint(spared.size());
    spared.forEach(out::u64);
    return Key.of(Bytes.wrap(Sha256.of(out.raw(KeyTuple.encode(prefix)))));
  }
}
