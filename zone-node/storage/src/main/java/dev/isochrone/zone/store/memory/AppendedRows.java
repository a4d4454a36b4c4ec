package dev.isochrone.zone.store.memory;

import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The addresses of the new rows that came to a memtable in sorted blocks. They keep that order, so
 * they need neither a hash index nor a sort. An address is the place of a row in the memtable's
 * {@code PackedRows}. Not thread-safe.
 */
final class AppendedRows implements SortedIndex.Keys {
  private final PackedRows rows;

  /** By their first keys. Their ranges don't overlap, and no array ever changes. */
  private final NavigableMap<Bytes, long[]> blocks = new TreeMap<>();

  AppendedRows(PackedRows rows) {
    this.rows = rows;
  }

  /** Adds at least one row. A block that overlaps earlier ones is merged with them. */
  void add(long[] ascending) {
    Bytes first = keyOf(ascending[0]);
    Map.Entry<Bytes, long[]> before = blocks.floorEntry(first);
    // The new block overlaps the last block that begins at or before its first key, if that block
    // reaches this key. It also overlaps each block that begins within its range. The map "met" is
    // a view of all these blocks, so clearing it removes them.
    boolean meetsBefore =
        before != null && firstAtOrAfter(before.getValue(), 0, first) < before.getValue().length;
    Map<Bytes, long[]> met =
        blocks.subMap(
            meetsBefore ? Objects.requireNonNull(before).getKey() : first,
            keyOf(ascending[ascending.length - 1]));
    long[] merged =
        met.isEmpty() ? ascending : SortedIndex.merge(concat(met), ascending, this, () -> {});
    met.clear();
    blocks.put(keyOf(merged[0]), merged);
  }

  /** The address of a row, or {@link PackedRows#NONE}. */
  long find(Bytes key) {
    Map.Entry<Bytes, long[]> block = blocks.floorEntry(key);
    if (block == null) {
      return PackedRows.NONE;
    }
    long[] addresses = block.getValue();
    int at = firstAtOrAfter(addresses, 0, key);
    return (at < addresses.length && rows.compareKey(addresses[at], key) == 0)
        ? addresses[at]
        : PackedRows.NONE;
  }

  /**
   * The rows of a range of stored keys, which are ordered by slot. Each list ascends, and follows
   * the one before it. Blocks that are added later don't change the lists.
   */
  List<List<Long>> in(StoredKeyRange range) {
    List<List<Long>> parts = new ArrayList<>();
    if (!blocks.isEmpty() && !range.isEmpty()) {
      Bytes first = Objects.requireNonNullElse(blocks.floorKey(range.from()), range.from());
      for (long[] block : blocks.subMap(first, range.to()).values()) {
        int from = parts.isEmpty() ? firstAtOrAfter(block, 0, range.from()) : 0;
        boolean isInside = rows.compareKey(block[block.length - 1], range.to()) < 0;
        parts.add(
            Longs.asList(block)
                .subList(from, isInside ? block.length : firstAtOrAfter(block, from, range.to())));
      }
    }
    return parts;
  }

  /** All rows, ascending. */
  long[] all() {
    return concat(blocks);
  }

  private static long[] concat(Map<Bytes, long[]> some) {
    return Longs.concat(some.values().toArray(long[][]::new));
  }

  @Override
  public Bytes keyOf(long row) {
    return rows.key(row);
  }

  @Override
  public int firstAtOrAfter(long[] ascending, int from, Bytes key) {
    return SortedIndex.search(ascending, from, row -> rows.compareKey(row, key) < 0);
  }
}
