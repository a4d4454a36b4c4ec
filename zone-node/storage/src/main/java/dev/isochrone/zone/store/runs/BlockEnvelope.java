package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.encryption.DataKey;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/**
 * The stored form of a run's blocks: {@code u8 is compressed | content | u32 checksum}. Checksum
 * and encryption cover the block's <b>place</b>, which is the run's number and the block's offset
 * in the file. So an intact block in a wrong place is detected, too.
 *
 * @param key encrypts the content; empty for a run in plaintext
 */
record BlockEnvelope(long run, Optional<DataKey> key) {
  /**
   * Encrypts a block's content, and adds the flag and the checksum. The caller has already
   * compressed the content if {@code isCompressed}.
   */
  Bytes seal(long offset, Bytes content, boolean isCompressed) {
    int flag = isCompressed ? 1 : 0;
    byte[] place = place(offset, flag);
    Bytes stored =
        key.isEmpty() ? content : Bytes.wrap(key.get().encrypt(content.shared(), place, 0));
    return new ByteWriter(1 + stored.length() + Integer.BYTES)
        .u8(flag)
        .raw(stored)
        .u32(checksum(place, ByteBuffer.wrap(stored.shared())))
        .toBytes();
  }

  /** Verifies, decrypts and decompresses a block. The result may share its array. */
  ByteBuffer open(long offset, ByteBuffer block) throws FormatException {
    return open(offset, block, byte[]::new);
  }

  /**
   * Like {@code open(long, ByteBuffer)}, but a compressed block is expanded into an array from
   * {@code room}, which returns one of at least the requested size.
   */
  ByteBuffer open(long offset, ByteBuffer block, IntFunction<byte[]> room) throws FormatException {
    int flag = Byte.toUnsignedInt(block.get(0));
    int end = block.limit() - Integer.BYTES;
    byte[] place = place(offset, flag);
    ByteBuffer content = block.duplicate().position(1).limit(end);
    if (block.getInt(end) != checksum(place, content)) {
      throw new FormatException(FormatException.Problem.CHECKSUM, "block");
    }
    if (key.isPresent()) {
      byte[] encrypted = new byte[content.remaining()];
      content.get(encrypted);
      content = ByteBuffer.wrap(key.get().decrypt(encrypted, place, 0));
    }
    return flag == 0 ? content : BlockCompression.decompress(content, room);
  }

  private byte[] place(long offset, int flag) {
    return new ByteWriter(2 * Long.BYTES + 1).u64(run).u64(offset).u8(flag).toArray();
  }

  private static int checksum(byte[] place, ByteBuffer stored) {
    CRC32C crc = new CRC32C();
    crc.update(place);
    crc.update(stored.duplicate());
    return (int) crc.getValue();
  }
}
