package dev.isochrone.model.key;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.util.Optional;

/**
 * A row's key in logs, stores and replication links. It is identical in every region. Its bytes are
 * the table id (4 bytes), the kind (1 byte), the slot (2 bytes, only in the kind {@code
 * ROW_WITH_SLOT}), and the <b>tuple</b>, which is the encoded primary key.
 *
 * <p>No stored key is a prefix of another, because all keys of a table have the same types. A
 * <b>chunk</b>, a row with a piece of a large value, continues the key of the value's row, but its
 * tuple begins with a mark byte. The kinds 2 and 4 are reserved for indexes.
 *
 * @param bytes the encoded key; use {@link #decode} for bytes that were not encoded here
 */
public record StoredKey(Bytes bytes) implements Comparable<StoredKey> {
  static final int ROW_WITH_SLOT = 1;
  static final int ROW = 3;

  /** Maximum size of a stored key: table id, kind, slot and the longest tuple. */
  public static final int BYTES_MAX = 4 + 1 + 2 + KeyTuple.BYTES_MAX;

  /** Encodes the stored key of a row in a hash-partitioned table. */
  public static StoredKey row(int tableId, Slot slot, Bytes tuple) {
    return new StoredKey(
        new ByteWriter(7 + tuple.length())
            .u32(tableId)
            .u8(ROW_WITH_SLOT)
            .u16(slot.number())
            .raw(tuple)
            .toBytes());
  }

  /** Validates bytes from a log, store or link as the stored key of a row. */
  public static StoredKey decode(Bytes bytes) throws FormatException {
    skip(new ByteReader(bytes), bytes.length());
    return new StoredKey(bytes);
  }

  /** Checks a key of this length like {@link #decode}, and moves the reader past it. */
  public static void skip(ByteReader in, int length) throws FormatException {
    int end = in.remaining() - length;
    if (in.nonNegativeInt("table id") == 0) {
      throw FormatException.malformed("the table id is 0");
    }
    int kind = in.u8();
    if (kind != ROW_WITH_SLOT && kind != ROW) {
      throw new FormatException(
          FormatException.Problem.NEWER_FORMAT, "a stored key has the unknown kind " + kind);
    }
    if (kind == ROW_WITH_SLOT && in.u16() >= Slot.COUNT) {
      throw FormatException.malformed("the slot is out of range");
    }
    if (in.remaining() <= end || length > BYTES_MAX) {
      throw FormatException.malformed("a stored key has " + length + " bytes");
    }
    in.skip(in.remaining() - end);
  }

  /** The table id, at least 1. */
  public int tableId() {
    return bytes.at(0) << 24 | bytes.at(1) << 16 | bytes.at(2) << 8 | bytes.at(3);
  }

  /** The slot; empty if the table is not hash-partitioned. */
  public Optional<Slot> slot() {
    return bytes.at(4) == ROW_WITH_SLOT
        ? Optional.of(new Slot(bytes.at(5) << 8 | bytes.at(6)))
        : Optional.empty();
  }

  /** The encoded key tuple. */
  public Bytes tuple() {
    return bytes.slice(tupleOffset(), bytes.length());
  }

  public int tupleOffset() {
    return bytes.at(4) == ROW_WITH_SLOT ? 7 : 5;
  }

  /** Whether its row is a part of a large value. */
  public boolean isChunk() {
    return KeyTuple.isMarked(bytes, tupleOffset());
  }

  /** The key that the row would have without slots. Such keys are ordered by table and tuple. */
  public Bytes withoutSlot() {
    return withoutSlot(tableId(), tuple());
  }

  static Bytes withoutSlot(int tableId, Bytes tuple) {
    return new ByteWriter(5 + tuple.length()).u32(tableId).u8(ROW).raw(tuple).toBytes();
  }

  @Override
  public int compareTo(StoredKey storedKey) {
    return bytes.compareTo(storedKey.bytes);
  }
}
