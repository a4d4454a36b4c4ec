package dev.isochrone.zone.store.runs;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.nio.file.Path;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file of sorted entries. An empty value is a deletion. Thread-safe.
 *
 * <p>The file is a tree of three levels, whose inner entries have the last key below them. Only the
 * root stays in memory: one entry for about half a megabyte.
 *
 * <pre>
 *   file      section ... | root
 *   section   data block ... | index of these blocks | filter of their keys
 * </pre>
 */
final class Run {
  /** A longer scan reads past the cache, so that it does not evict what gets need. */
  private static final int CACHED_BLOCKS_PER_SCAN = 8;

  /**
   * What the list of runs says about a run.
   *
   * @param keyId that of the key which encrypts it, or {@link Keyring#PLAIN}
   */
  record Description(long number, int keyId, long entries, BlockHandle root) {
    void write(ByteWriter out) {
      out.u64(number).u32(keyId).u64(entries).u64(root.offset()).u32(root.length());
    }

    static Description read(ByteReader in) throws FormatException {
      return new Description(in.u64(), in.u32(), in.u64(), new BlockHandle(in.u64(), in.u32()));
    }
  }

  private final RunFiles files;
  private final Description description;
  private final BlockEnvelope envelope;
  private final Path file;
  private final Block root;

  Run(RunFiles files, Description description, BlockEnvelope envelope) {
    this.files = files;
    this.description = description;
    this.envelope = envelope;
    this.file = files.path(description.number());
    BlockHandle last = description.root();
    this.root = files.read(file, last, stored -> new Block(envelope.open(last.offset(), stored)));
  }

  Description description() {
    return description;
  }

  long number() {
    return description.number();
  }

  long bytes() {
    return description.root().end();
  }

  long entries() {
    return description.entries();
  }

  /**
   * The value of a key; null if the run has no entry for it.
   *
   * @param hash the key's {@link BloomFilter#hash}
   */
  @Nullable Bytes get(Bytes key, long hash) {
    int section = root.seek(key);
    if (section == root.size()
        || !cached(filterOf(section), BloomFilter.class, BloomFilter::new).mayContain(hash)) {
      return null;
    }
    Block index = child(root, section, /* usesCache= */ true);
    Block data = child(index, index.seek(key), /* usesCache= */ true);
    int position = data.seek(key);
    return data.key(position).equals(key) ? data.value(position) : null;
  }

  /** The entries at or above the bound if ascending, and those below it if descending. Lazy. */
  Iterator<KvEntry> scan(Bytes bound, ScanDirection direction) {
    return new Scan(bound, direction);
  }

  /** Reads and checks all blocks. */
  void verify(Runnable step) {
    long found = 0;
    for (int section = 0; section < root.size(); section++) {
      BloomFilter unused = read(filterOf(section), BloomFilter::new);
      Block index = child(root, section, /* usesCache= */ false);
      for (int i = 0; i < index.size(); i++) {
        found += child(index, i, /* usesCache= */ false).size();
        step.run();
      }
    }
    if (found != entries()) {
      throw files.damaged(
          new StoreException(
              Problem.DAMAGED, file + " has " + found + " of " + entries() + " entries"));
    }
  }

  private BlockHandle filterOf(int section) {
    return BlockHandle.decode(root.value(section), 1);
  }

  private Block child(Block parent, int position, boolean usesCache) {
    BlockHandle handle = BlockHandle.decode(parent.value(position), 0);
    return usesCache ? cached(handle, Block.class, Block::new) : read(handle, Block::new);
  }

  private <T> T cached(BlockHandle handle, Class<T> type, RunFiles.Decoder<T> decoder) {
    return files.cache().get(number(), handle, type, () -> read(handle, decoder));
  }

  private <T> T read(BlockHandle handle, RunFiles.Decoder<T> decoder) {
    return files.read(
        file, handle, stored -> decoder.decode(envelope.open(handle.offset(), stored)));
  }

  /** Walks the tree depth first. */
  private final class Scan extends AbstractIterator<KvEntry> {
    private static final int DATA = 2;

    private final Bytes bound;
    private final int stride;

    // For each level down to the current one: its block, and the next position in it.
    private final Block[] blocks = new Block[DATA + 1];
    private final int[] positions = new int[DATA + 1];
    private int level = -1;
    private int blocksRead;

    Scan(Bytes bound, ScanDirection direction) {
      this.bound = bound;
      this.stride = direction == ScanDirection.ASCENDING ? 1 : -1;
      enter(root);
    }

    private void enter(Block block) {
      blocks[++level] = block;
      int position = block.seek(bound);
      // An inner entry at or above the bound can still have lower keys beneath it.
      boolean isPastStart = stride < 0 && (level == DATA || position == block.size());
      positions[level] = isPastStart ? position - 1 : position;
    }

    @Override
    protected @Nullable KvEntry computeNext() {
      while (level >= 0) {
        Block block = blocks[level];
        int position = positions[level];
        positions[level] += stride;
        if (position < 0 || position == block.size()) {
          level--;
        } else if (level == DATA) {
          return new KvEntry(block.key(position), block.value(position));
        } else {
          enter(child(block, position, blocksRead++ < CACHED_BLOCKS_PER_SCAN));
        }
      }
      return endOfData();
    }
  }
}
