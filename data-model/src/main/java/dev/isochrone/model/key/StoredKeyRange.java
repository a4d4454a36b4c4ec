package dev.isochrone.model.key;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;

/**
 * A contiguous range of stored keys. Most ranges are ordered by slot, as rows are stored. A range
 * {@linkplain #isByTuple by tuple} has rows of all slots, in the order of their primary keys.
 *
 * @param from the inclusive lower bound; not necessarily a complete key
 * @param to the exclusive upper bound; not necessarily a complete key
 */
public record StoredKeyRange(Bytes from, Bytes to) {
  /**
   * Greater than any byte that can follow a prefix: type codes of key components end at 0x40, and
   * the upper byte of a slot at 0x3F.
   */
  private static final int AFTER_ALL = 0xFF;

  /** All rows of a hash-partitioned table, in the order of their slots. */
  public static StoredKeyRange ofTable(int tableId) {
    return withPrefix(new ByteWriter(5).u32(tableId).u8(StoredKey.ROW_WITH_SLOT).toBytes());
  }

  /**
   * The rows in one slot of a hash-partitioned table whose key begins with these components.
   *
   * @param prefix encoded by {@link KeyTuple}; at least the whole partition key, because other
   *     partition keys can hash to the same slot
   */
  public static StoredKeyRange ofPrefix(int tableId, Slot slot, Bytes prefix) {
    return withPrefix(StoredKey.row(tableId, slot, prefix).bytes());
  }

  /** The rows in these slots of a hash-partitioned table, both inclusive. */
  public static StoredKeyRange ofSlots(int tableId, Slot first, Slot last) {
    return new StoredKeyRange(
        slotPrefix(tableId, first.number()).toBytes(),
        slotPrefix(tableId, last.number()).u8(AFTER_ALL).toBytes());
  }

  /**
   * The rows of all slots whose key begins with these components, ordered by tuple. The range
   * leaves out <b>chunks</b>, the further rows that hold the pieces of large values.
   *
   * @param prefix encoded by {@link KeyTuple}; empty for the whole table
   */
  public static StoredKeyRange ofTuples(int tableId, Bytes prefix) {
    Bytes chunks =
        StoredKey.withoutSlot(tableId, new ByteWriter(1).u8(KeyTuple.CHUNK_MARK).toBytes());
    return withPrefix(StoredKey.withoutSlot(tableId, prefix)).below(chunks);
  }

  /** The range of a single row. */
  public static StoredKeyRange ofKey(StoredKey key) {
    return new StoredKeyRange(key.bytes(), new ByteWriter().raw(key.bytes()).u8(0).toBytes());
  }

  private static ByteWriter slotPrefix(int tableId, int number) {
    return new ByteWriter(8).u32(tableId).u8(StoredKey.ROW_WITH_SLOT).u16(number);
  }

  private static StoredKeyRange withPrefix(Bytes prefix) {
    return new StoredKeyRange(
        prefix, new ByteWriter(prefix.length() + 1).raw(prefix).u8(AFTER_ALL).toBytes());
  }

  /** Whether both bounds begin with the id of the same table. */
  public boolean isInOneTable() {
    return from.length() >= 4 && to.startsWith(from.slice(0, 4));
  }

  /** The id of the table. */
  public int tableId() {
    return from.at(0) << 24 | from.at(1) << 16 | from.at(2) << 8 | from.at(3);
  }

  /** Whether the bounds are keys {@linkplain StoredKey#withoutSlot without a slot}. */
  public boolean isByTuple() {
    return from.length() > 4 && from.at(4) == StoredKey.ROW;
  }

  /** The bytes by which this range orders a key. */
  public Bytes positionOf(StoredKey key) {
    return isByTuple() ? key.withoutSlot() : key.bytes();
  }

  public boolean contains(StoredKey key) {
    Bytes position = positionOf(key);
    return position.compareTo(from) >= 0 && position.compareTo(to) < 0;
  }

  /** The part of this range at or above the bound. */
  public StoredKeyRange atOrAbove(Bytes bound) {
    return bound.compareTo(from) > 0 ? new StoredKeyRange(bound, to) : this;
  }

  /** The part of this range below the bound. */
  public StoredKeyRange below(Bytes bound) {
    return bound.compareTo(to) < 0 ? new StoredKeyRange(from, bound) : this;
  }

  /** The intersection with another range. */
  public StoredKeyRange intersect(StoredKeyRange other) {
    return atOrAbove(other.from).below(other.to);
  }

  /** The part of this range above the key. */
  public StoredKeyRange after(StoredKey key) {
    // No key is a prefix of another, so the next possible key is at least this one followed by a
    // zero.
    return atOrAbove(new ByteWriter(key.bytes().length() + 1).raw(positionOf(key)).u8(0).toBytes());
  }

  /** The part of this range that a scan has left after the key. */
  public StoredKeyRange after(StoredKey key, ScanDirection direction) {
    return direction == ScanDirection.ASCENDING ? after(key) : below(positionOf(key));
  }

  /** Whether the range can't contain any key. */
  public boolean isEmpty() {
    return from.compareTo(to) >= 0;
  }
}
