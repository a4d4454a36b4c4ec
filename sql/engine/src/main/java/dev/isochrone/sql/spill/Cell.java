package dev.isochrone.sql.spill;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.Iterator;

/**
 * One write to {@link PrivateRows}, the sorted puts and deletions of a table that only their
 * session sees. A key has one cell for each write, so that a read can ignore the writes after a
 * given one. Cells are ordered by key, and then from new to old.
 *
 * @param sequence the number of the write in its session, from 1
 * @param document empty for a deletion
 */
record Cell(Bytes key, long sequence, Bytes document) implements Comparable<Cell> {
  private static final int OVERHEAD_BYTES = 160;

  static Cell of(Write write, long sequence) {
    EncodedWrite encoded = EncodedWrite.of(write);
    return new Cell(encoded.tuple(), sequence, encoded.document());
  }

  /**
   * A search position, at or before the newest cell of a key whose sequence is at most {@code
   * mark}, the number of the last write that the reader sees.
   */
  static Cell at(Bytes key, long mark) {
    return new Cell(key, mark, Bytes.EMPTY);
  }

  /** A search position before all cells of a key. */
  static Cell before(Bytes key) {
    return at(key, Scratch.NEWEST);
  }

  /** A search position after all cells of a key. */
  static Cell after(Bytes key) {
    return at(key, 0);
  }

  /** This cell without its document. */
  Cell position() {
    return at(key, sequence);
  }

  void writeTo(ByteWriter out) {
    out.bytes(key).varint(sequence).bytes(document);
  }

  /** Decodes cells as they are taken. */
  static Iterator<Cell> readAll(ByteReader in) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return in.remaining() > 0;
      }

      @Override
      public Cell next() {
        try {
          return new Cell(in.bytes(), in.varint(), in.bytes());
        } catch (FormatException e) {
          throw damaged(e);
        }
      }
    };
  }

  /**
   * A copy with another sequence, whose key begins with its slot, so that such cells sort by slot
   * first.
   */
  Cell withSlot(int partitionKeyColumns, long newSequence) {
    Slot slot = Slot.of(KeyTuple.prefix(key, partitionKeyColumns));
    return new Cell(
        new ByteWriter(Short.BYTES + key.length()).u16(slot.number()).raw(key).toBytes(),
        newSequence,
        document);
  }

  /** The write of a cell that {@code withSlot} has made, under its original key. */
  EncodedWrite withoutSlot() {
    return new EncodedWrite(key.slice(Short.BYTES, key.length()), document);
  }

  EncodedWrite encoded() {
    return new EncodedWrite(key, document);
  }

  Write toWrite() {
    return encoded().decode();
  }

  private static IllegalStateException damaged(FormatException cause) {
    return new IllegalStateException("a temporary file is damaged", cause);
  }

  int memoryBytes() {
    return OVERHEAD_BYTES + key.length() + document.length();
  }

  boolean isBefore(Cell other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Cell other) {
    int order = key.compareTo(other.key);
    return order != 0 ? order : Long.compare(other.sequence, sequence);
  }
}
