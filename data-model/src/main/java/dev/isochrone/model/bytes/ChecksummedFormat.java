package dev.isochrone.model.bytes;

import dev.isochrone.model.bytes.FormatException.Problem;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The format of small files and checkpoints that are read as a whole: {@code u8 format | body | u32
 * crc32c over all of the above}.
 *
 * @param name what the bytes contain, for error messages
 * @param number the format number that this release reads and writes; 1 to 255
 */
public record ChecksummedFormat(String name, int number) {
  private static final int CHECKSUM_BYTES = 4;

  /** Encodes the body that the writer adds. */
  public Bytes encode(Consumer<ByteWriter> body) {
    return encode(64, body);
  }

  /** Encodes a body whose size is known, which saves copies of a large one. */
  public Bytes encode(int bodyBytes, Consumer<ByteWriter> body) {
    ByteWriter out = new ByteWriter(1 + bodyBytes + CHECKSUM_BYTES).u8(number);
    body.accept(out);
    return out.checksum().toBytes();
  }

  /**
   * Verifies checksum and format number, and returns a reader of the body.
   *
   * @throws FormatException if the bytes are truncated, damaged or have a newer format
   */
  public ByteReader decode(Bytes bytes) throws FormatException {
    if (bytes.length() < 1 + CHECKSUM_BYTES) {
      throw new FormatException(Problem.TRUNCATED, name);
    }
    if (!isIntact(bytes)) {
      throw new FormatException(Problem.CHECKSUM, name);
    }
    ByteReader content = new ByteReader(bytes.shared(), 0, bytes.length() - CHECKSUM_BYTES);
    content.checkFormat(number, name); // Last, because a damaged number looks like a newer one.
    return content;
  }

  /** Whether the bytes end with the CRC32C of those before it. */
  public static boolean isIntact(Bytes bytes) throws FormatException {
    int end = bytes.length() - CHECKSUM_BYTES;
    CRC32C crc = new CRC32C();
    crc.update(bytes.shared(), 0, Math.max(0, end));
    return end >= 0
        && new ByteReader(bytes.shared(), end, CHECKSUM_BYTES).u32() == (int) crc.getValue();
  }
}
