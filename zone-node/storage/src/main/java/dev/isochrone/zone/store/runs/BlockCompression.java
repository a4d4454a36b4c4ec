package dev.isochrone.zone.store.runs;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;

/** Compresses blocks with Zstandard. Thread-safe. */
final class BlockCompression {
  /** Negative levels leave out the Huffman codes, whose tables would cost each get microseconds. */
  private static final int LEVEL = -1;

  private static final boolean IS_AVAILABLE = loadLibrary();

  // A context takes native memory, so there are only as many as were ever in use at once.
  private static final Queue<ZstdCompressCtx> COMPRESSORS = new ConcurrentLinkedQueue<>();
  private static final Queue<ZstdDecompressCtx> DECOMPRESSORS = new ConcurrentLinkedQueue<>();

  private static final int FRAME_BYTES = 16 << 10;
  private static final ThreadLocal<byte[]> FRAME =
      ThreadLocal.withInitial(() -> new byte[FRAME_BYTES]);

  private BlockCompression() {}

  private static boolean loadLibrary() {
    try {
      Native.load();
      return true;
    } catch (LinkageError e) {
      return false;
    }
  }

  /**
   * Returns the block's length (4 bytes), followed by its compressed bytes as one Zstandard frame.
   * Empty unless that saves a third, and if the library can't be loaded.
   */
  static Optional<Bytes> compress(byte[] block, int from, int blockBytes) {
    if (!IS_AVAILABLE) {
      return Optional.empty();
    }
    ZstdCompressCtx context =
        Objects.requireNonNullElseGet(
            COMPRESSORS.poll(), () -> new ZstdCompressCtx().setLevel(LEVEL));
    int bound = (int) Zstd.compressBound(blockBytes);
    byte[] frame = bound <= FRAME_BYTES ? FRAME.get() : new byte[bound];
    int length = context.compressByteArray(frame, 0, bound, block, from, blockBytes);
    COMPRESSORS.add(context);
    return length > blockBytes / 3 * 2
        ? Optional.empty()
        : Optional.of(
            new ByteWriter(Integer.BYTES + length).u32(blockBytes).raw(frame, 0, length).toBytes());
  }

  /**
   * Reverses {@code compress()}.
   *
   * @param room returns an array of at least the given length, which gets the block
   */
  static ByteBuffer decompress(ByteBuffer compressed, IntFunction<byte[]> room)
      throws FormatException {
    if (!IS_AVAILABLE) {
      throw new StoreException(
          Problem.SETTING,
          "the store is compressed, and Zstandard's library can't be loaded; set -DZstdTempFolder to a writable directory that allows execution");
    }
    int length = compressed.getInt();
    byte[] block = room.apply(length);
    ZstdDecompressCtx context =
        Objects.requireNonNullElseGet(DECOMPRESSORS.poll(), ZstdDecompressCtx::new);
    int from = compressed.arrayOffset() + compressed.position();
    try {
      context.decompressByteArray(
          block, 0, length, compressed.array(), from, compressed.remaining());
      return ByteBuffer.wrap(block, 0, length);
    } catch (ZstdException e) {
      throw FormatException.malformed("a compressed block: " + e.getMessage());
    } finally {
      DECOMPRESSORS.add(context);
    }
  }
}
