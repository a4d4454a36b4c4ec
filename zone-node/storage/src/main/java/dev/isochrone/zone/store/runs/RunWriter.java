package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.kv.KvEntry;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;

/**
 * Writes the file of a {@link Run}. Not thread-safe.
 *
 * <p>Entries go into data blocks. A <b>section</b> is some data blocks, followed by an <b>index</b>
 * of these blocks and a Bloom filter of their keys. The <b>root</b> at the file's end lists the
 * sections. An entry of an index or of the root has the last key of its block or section, and says
 * where to find it.
 */
final class RunWriter implements AutoCloseable {
  // A section ends at either limit, so its index and its filter are about as large as a block.
  private static final int SECTION_BLOCKS_MAX = 128;
  private static final int SECTION_KEYS_MAX = 4_096;

  /**
   * After a block that compression does not shrink, so many further blocks are stored without an
   * attempt to compress them.
   */
  private static final int BLOCKS_WITHOUT_ATTEMPT = 15;

  private static final int BUFFER_BYTES = 64 << 10;

  private final OutputStream out;
  private final BlockEnvelope envelope;
  private final Block.Builder data = new Block.Builder();
  private final Block.Builder index = new Block.Builder();
  private final Block.Builder root = new Block.Builder();

  /** The hashes of the present section's keys, for its Bloom filter. */
  private final long[] hashes = new long[SECTION_KEYS_MAX];

  private int sectionKeys;
  private Bytes lastKey = Bytes.EMPTY;
  private long entries;
  private long offset;
  private int blocksUntilAttempt;

  RunWriter(OutputStream file, BlockEnvelope envelope) {
    this.out = new BufferedOutputStream(file, BUFFER_BYTES);
    this.envelope = envelope;
  }

  /** Adds an entry whose key is above all earlier ones. */
  void add(KvEntry entry) throws IOException {
    if (entry.key().compareTo(lastKey) <= 0) {
      throw new IllegalArgumentException("the entries of a run must ascend");
    }
    lastKey = entry.key();
    entries++;
    hashes[sectionKeys++] = BloomFilter.hash(lastKey);
    data.add(entry);
    if (data.isFull()) {
      endBlock();
    }
    if (sectionKeys == SECTION_KEYS_MAX || index.size() == SECTION_BLOCKS_MAX) {
      endSection();
    }
  }

  /** The size of the blocks that have ended. */
  long bytes() {
    return offset;
  }

  /** Ends a run with at least one entry, and closes its file. */
  Run.Description finish() throws IOException {
    if (sectionKeys > 0) {
      endSection();
    }
    BlockHandle last = write(root.finish());
    close();
    return new Run.Description(
        envelope.run(), envelope.key().map(DataKey::id).orElse(Keyring.PLAIN), entries, last);
  }

  private void endBlock() throws IOException {
    ByteWriter block = data.finish();
    Optional<Bytes> compressed = Optional.empty();
    if (blocksUntilAttempt-- == 0) {
      compressed = block.withBytes(BlockCompression::compress);
      blocksUntilAttempt = compressed.isPresent() ? 0 : BLOCKS_WITHOUT_ATTEMPT;
    }
    BlockHandle handle =
        compressed.isPresent() ? write(compressed.get(), /* isCompressed= */ true) : write(block);
    index.add(new KvEntry(lastKey, BlockHandle.encode(handle)));
  }

  private void endSection() throws IOException {
    if (!data.isEmpty()) {
      endBlock();
    }
    Bytes filter = BloomFilter.encode(Arrays.copyOf(hashes, sectionKeys));
    root.add(
        new KvEntry(
            lastKey,
            BlockHandle.encode(write(index.finish()), write(filter, /* isCompressed= */ false))));
    sectionKeys = 0;
  }

  private BlockHandle write(ByteWriter block) throws IOException {
    return write(new ByteWriter(block.size()).raw(block).toBytes(), /* isCompressed= */ false);
  }

  private BlockHandle write(Bytes block, boolean isCompressed) throws IOException {
    Bytes stored = envelope.seal(offset, block, isCompressed);
    out.write(stored.shared());
    BlockHandle handle = new BlockHandle(offset, stored.length());
    offset = handle.end();
    return handle;
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
