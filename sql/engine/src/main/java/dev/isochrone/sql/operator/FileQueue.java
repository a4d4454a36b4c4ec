package dev.isochrone.sql.operator;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.SpillFile;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue of records in the statement's spill file. All records are added before the first one is
 * read, and they are read in the same order.
 *
 * <p>The queue buffers its records, and appends them to the file in small <b>pieces</b>, whose
 * places it remembers. So many queues can grow in one file at once.
 */
final class FileQueue {
  static final int PIECE_BYTES = 4 << 10;

  private final Memory.Account memory;

  /** Where each piece begins and ends. */
  private long[] bounds = new long[2];

  private int boundCount;
  private long bytes;
  private ByteWriter tail = new ByteWriter();

  /** Creates a queue in the file of this account. It counts no memory there. */
  FileQueue(Memory.Account memory) {
    this.memory = memory;
  }

  /** Adds the record that a function writes, which must not be empty. */
  void add(Consumer<ByteWriter> record) {
    record.accept(tail);
    // A large record has made the buffer large, so the buffer is replaced instead of reused.
    if (tail.size() >= 2 * PIECE_BYTES) {
      flush();
    } else if (tail.size() >= PIECE_BYTES) {
      writeTail();
    }
  }

  /** Moves the last records to the file, and frees the buffer. */
  void flush() {
    writeTail();
    tail = new ByteWriter();
  }

  private void writeTail() {
    if (tail.size() > 0) {
      SpillFile file = memory.file();
      bounds = boundCount < bounds.length ? bounds : Arrays.copyOf(bounds, 2 * boundCount);
      bounds[boundCount++] = file.size();
      bytes += tail.size();
      file.append(
          tail.withBytes(
              (array, from, length) -> Bytes.wrap(Arrays.copyOfRange(array, from, from + length))));
      bounds[boundCount++] = file.size();
      tail.clear();
    }
  }

  boolean isEmpty() {
    return boundCount == 0 && tail.size() == 0;
  }

  /** The size of its pieces in the file. */
  long bytes() {
    return bytes;
  }

  /** The memory that it needs to remember the places of its pieces. */
  long directoryBytes() {
    return (long) Long.BYTES * bounds.length;
  }

  Reader read() {
    flush();
    return new Reader();
  }

  /** One pass over the records. */
  final class Reader {
    private int bound;
    private ByteReader piece = new ByteReader(Bytes.EMPTY);

    /** A reader at the next record, which the caller must read whole; null at the end. */
    @Nullable ByteReader next() {
      if (piece.remaining() == 0 && bound < boundCount) {
        piece = memory.file().read(bounds[bound], bounds[bound + 1]);
        bound += 2;
      }
      return piece.remaining() == 0 ? null : piece;
    }
  }
}
