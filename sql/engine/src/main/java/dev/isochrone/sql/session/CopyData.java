package dev.isochrone.sql.session;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Parser;
import java.util.Optional;
import java.util.function.Supplier;

/** The bytes of a {@code COPY FROM}, whatever the messages in which they arrive. */
final class CopyData {
  static final int END = -1;
  private static final int ROW_BYTES_MAX = Parser.CHARACTERS_MAX;

  private final Supplier<Optional<byte[]>> chunks;
  private byte[] chunk = new byte[0];
  private int position;
  private boolean hasEnded;
  private int rowBytes;

  CopyData(Supplier<Optional<byte[]>> chunks) {
    this.chunks = chunks;
  }

  /** The next byte, or {@link #END}. */
  int peek() {
    while (position == chunk.length && !hasEnded) {
      Optional<byte[]> next = chunks.get();
      hasEnded = next.isEmpty();
      chunk = next.orElse(new byte[0]);
      position = 0;
    }
    return hasEnded ? END : chunk[position] & 0xff;
  }

  @CanIgnoreReturnValue
  int read() {
    int next = peek();
    if (next != END) {
      position++;
      if (++rowBytes > ROW_BYTES_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "a row of COPY has more than %s bytes", ROW_BYTES_MAX);
      }
    }
    return next;
  }

  /** Reads a big-endian number with a sign. */
  int readInt(int bytes) {
    int value = (byte) readPresent();
    for (int i = 1; i < bytes; i++) {
      value = value << 8 | readPresent();
    }
    return value;
  }

  @CanIgnoreReturnValue
  Bytes readBytes(int length) {
    if (length < 0) {
      throw SqlState.BAD_COPY_FILE_FORMAT.error("invalid field size");
    }
    ByteWriter bytes = new ByteWriter();
    for (int i = 0; i < length; i++) {
      bytes.u8(readPresent());
    }
    return bytes.toBytes();
  }

  private int readPresent() {
    int next = read();
    if (next == END) {
      throw SqlState.BAD_COPY_FILE_FORMAT.error("unexpected EOF in COPY data");
    }
    return next;
  }

  /** Returns the size of the row that was just read. */
  int endRow() {
    int bytes = rowBytes;
    rowBytes = 0;
    return bytes;
  }

  void skipRest() {
    while (peek() != END) {
      position = chunk.length;
    }
  }
}
