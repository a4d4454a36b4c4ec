package dev.isochrone.zone.store.runs;

import com.google.common.collect.FluentIterable;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file of sorted entries. An empty value is a deletion. Thread-safe.
 *
 * <p>The file is a tree of three levels: the root, the index of each <b>section</b>, and the data
 * blocks. An entry of the root or of an index has the last key below it, and points to its child. A
 * get reads the section's Bloom filter first, and needs no data block if that rules the key out.
 * Only the root stays in memory: one entry for about half a megabyte.
 *
 * <pre>
 *   file      section ... | root
 *   section   data block ... | index of these blocks | filter of their keys
 * </pre>
 *
 * <p>After a split, two partitions share the file, and each <b>hides</b> the other's slots. Such a
 * run is called filtered, which is unrelated to the Bloom filter.
 */
final class Run {
  /**
   * A scan caches this many blocks. Beyond them it takes only spare room in the cache, so that it
   * does not evict what gets need.
   */
  private static final int CACHED_BLOCKS_PER_SCAN = 8;

  /** Gets count as ascending if each block begins at most so far after the previous one. */
  private static final int STRIDE_BYTES_MAX = 16 << 10;

  /**
   * Reused arrays for a block as stored, and after decompression. An overwrite reads a block for
   * one row, and new arrays for that would be most of its garbage.
   */
  private static final ThreadLocal<byte[]> STORED =
      ThreadLocal.withInitial(() -> new byte[8 << 10]);

  private static final ThreadLocal<byte[]> PLAIN = ThreadLocal.withInitial(() -> new byte[8 << 10]);

  /**
   * What the list of runs says about a run.
   *
   * @param keyId that of the key which encrypts it, or {@link Keyring#PLAIN}
   * @param hidden the slots whose entries the file may have for another partition
   */
  record Description(long number, int keyId, long entries, BlockHandle root, SlotSet hidden) {
    /** A flag in the stored number of entries: the hidden slots follow. */
    private static final long HIDES = 1L << 62;

    Description(long number, int keyId, long entries, BlockHandle root) {
      this(number, keyId, entries, root, SlotSet.EMPTY);
    }

    Description hiding(SlotSet slots) {
      return new Description(number, keyId, entries, root, slots);
    }

    void write(ByteWriter out) {
      out.u64(number).u32(keyId).u64(hidden.isEmpty() ? entries : entries | HIDES);
      out.u64(root.offset()).u32(root.length());
      if (!hidden.isEmpty()) {
        hidden.write(out);
      }
    }

    static Description read(ByteReader in) throws FormatException {
      long number = in.u64();
      int keyId = in.u32();
      long entries = in.u64();
      return new Description(
          number,
          keyId,
          entries & ~HIDES,
          new BlockHandle(in.u64(), in.u32()),
          (entries & HIDES) == 0 ? SlotSet.EMPTY : SlotSet.read(in));
    }
  }

  /**
   * A data block that {@code dataPastCache} keeps for the next get. It is outside the cache, and
   * only weakly referenced.
   */
  private record Kept(BlockHandle handle, Block block) {}

  private record Section(Block index, BloomFilter filter) {}

  /** Has null for the sections that the cache does not hold. */
  private record Root(Block index, AtomicReferenceArray<@Nullable Section> sections) {}

  private final RunFiles files;
  private final Description description;
  private final BlockEnvelope envelope;
  private final Path file;

  /** Null until its first use, so that a damaged root fails only the reads of this run. */
  private volatile @Nullable Root loadedRoot;

  // The offset of the last block that dataPastCache has read, and that block if the reads ascend.
  private volatile long lastOffset = -STRIDE_BYTES_MAX - 1;
  private volatile @Nullable WeakReference<Kept> kept;

  Run(RunFiles files, Description description, BlockEnvelope envelope) {
    this.files = files;
    this.description = description;
    this.envelope = envelope;
    this.file = files.path(description.number());
  }

  Description description() {
    return description;
  }

  /** The same file, of which readers see all but these slots. */
  Run hiding(SlotSet slots) {
    Run same = new Run(files, description.hiding(slots), envelope);
    same.loadedRoot = loadedRoot;
    return same;
  }

  /** Whether the file may have entries of another partition; see {@link SharedRuns}. */
  boolean isFiltered() {
    return !description.hidden().isEmpty();
  }

  /** Whether an entry of the file belongs to another partition. */
  boolean hides(Bytes key, Bytes value) {
    return isFiltered() && RunKeys.isIn(description.hidden(), key, value);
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
   * @param caches whether a block from the disk is kept
   */
  @Nullable Bytes get(Bytes key, long hash, boolean caches) {
    // `seek` finds the first entry at or above the key. An inner entry has the last key below it,
    // so that entry leads to the only block that can have the key.
    Block root = root().index();
    int number = root.seek(key);
    Section section = number == root.size() ? null : section(number);
    if (section == null || !section.filter().mayContain(hash)) {
      return null;
    }
    BlockHandle handle = childOf(section.index(), section.index().seek(key));
    Block data = caches ? data(handle) : dataPastCache(handle);
    int position = data.seek(key);
    Bytes value = data.key(position).equals(key) ? data.value(position) : null;
    return (value == null || hides(key, value)) ? null : value;
  }

  /** Where a get finds its answer. */
  enum Location {
    ABSENT,
    CACHE,
    /** Not known without a read of the file. */
    FILE
  }

  /** Follows the path of {@link #get} as far as it is cached. */
  Location locate(Bytes key, long hash) {
    Root root = loadedRoot;
    if (root == null) {
      return Location.FILE;
    }
    int number = root.index().seek(key);
    if (number == root.index().size()) {
      return Location.ABSENT;
    }
    Section section = root.sections().get(number);
    if (section == null) {
      return Location.FILE;
    } else if (!section.filter().mayContain(hash)) {
      return Location.ABSENT;
    }
    BlockHandle data = childOf(section.index(), section.index().seek(key));
    return files.cache().contains(number(), data) ? Location.CACHE : Location.FILE;
  }

  /** The entries at or above the bound if ascending, and those below it if descending. Lazy. */
  Iterator<KvEntry> scan(Bytes bound, ScanDirection direction) {
    return scan(
        direction == ScanDirection.ASCENDING
            ? Walk.ofEntries(bound, RunKeys.END, direction)
            : Walk.ofEntries(Bytes.EMPTY, bound, direction));
  }

  /** Lazy. */
  <T> Iterator<T> scan(Walk<T> walk) {
    return isFiltered() ? SharedRuns.scan(this, walk) : scanFile(walk);
  }

  /** Like {@code scan(Walk)}, but also returns the hidden entries. */
  <T> Iterator<T> scanFile(Walk<T> walk) {
    return new Scan<>(walk);
  }

  /**
   * How to read the entries at or above {@code from} and below {@code to}.
   *
   * @param fillsCache whether a long scan keeps its blocks while the cache has room
   */
  record Walk<T>(
      Bytes from, Bytes to, ScanDirection direction, boolean fillsCache, Block.Reader<T> reader) {
    static Walk<KvEntry> ofEntries(Bytes from, Bytes to, ScanDirection direction) {
      return new Walk<>(from, to, direction, /* fillsCache= */ false, Block::entry);
    }
  }

  /** The entries of all intact blocks, ascending. Lazy. */
  Iterator<KvEntry> intactEntries() {
    return FluentIterable.from(entriesIfIntact(description.root()))
        .transformAndConcat(section -> entriesIfIntact(BlockHandle.decode(section.value(), 0)))
        .transformAndConcat(data -> entriesIfIntact(BlockHandle.decode(data.value(), 0)))
        .filter(entry -> !hides(entry.key(), entry.value()))
        .iterator();
  }

  private List<KvEntry> entriesIfIntact(BlockHandle handle) {
    try {
      Block block = read(handle);
      return IntStream.range(0, block.size()).mapToObj(block::entry).toList();
    } catch (StoreException e) {
      e.throwUnlessDamage();
      return List.of();
    }
  }

  /** Whether it has an entry for a key, or a damaged block may have had one. */
  boolean mayHave(Bytes key) {
    try {
      return get(key, BloomFilter.hash(key), /* caches= */ true) != null;
    } catch (StoreException e) {
      e.throwUnlessDamage();
      return true;
    }
  }

  /** Its last key, or one above all keys if its root is damaged. */
  Bytes lastKey() {
    try {
      Block root = root().index();
      return root.key(root.size() - 1);
    } catch (StoreException e) {
      e.throwUnlessDamage();
      return RunKeys.END;
    }
  }

  void verifyRoot() {
    var _ = root();
  }

  /** Reads and checks all blocks. */
  void verify(Runnable step) {
    Block root = read(description.root());
    long found = 0;
    for (int section = 0; section < root.size(); section++) {
      Block index = readSection(section).index();
      for (int i = 0; i < index.size(); i++) {
        found += peek(childOf(index, i)).size();
        step.run();
      }
    }
    if (found != entries()) {
      throw files.damaged(
          file,
          new StoreException(
              Problem.DAMAGED, file + " has " + found + " of " + entries() + " entries"));
    }
  }

  private Root root() {
    Root root = loadedRoot;
    return root == null ? loadRoot() : root;
  }

  private synchronized Root loadRoot() {
    if (loadedRoot == null) {
      Block index = read(description.root());
      loadedRoot = new Root(index, new AtomicReferenceArray<>(index.size()));
    }
    return loadedRoot;
  }

  /**
   * A section's index and filter, read from the file if the root does not have them. The root keeps
   * them until the cache, which counts their memory, tells it to let go.
   */
  private Section section(int number) {
    AtomicReferenceArray<@Nullable Section> sections = root().sections();
    Section held = sections.get(number);
    if (held != null) {
      return held;
    }
    Section section = readSection(number);
    if (sections.compareAndSet(number, null, section)) {
      int bytes = section.index().memoryBytes() + section.filter().memoryBytes();
      BlockHandle place = childOf(root().index(), number);
      files.cache().hold(number(), place, bytes, () -> sections.set(number, null));
    }
    return section;
  }

  private Section readSection(int number) {
    Block root = root().index();
    BlockHandle filter = BlockHandle.decode(root.value(number), 1);
    return new Section(
        read(childOf(root, number)),
        files.read(
            file,
            filter,
            new byte[filter.length()],
            stored -> new BloomFilter(envelope.open(filter.offset(), stored))));
  }

  private Block data(BlockHandle handle) {
    Block block = files.cache().find(number(), handle);
    if (block == null) {
      block = read(handle);
      files.cache().add(number(), handle, block);
    }
    return block;
  }

  /**
   * Reads a data block without adding it to the cache. If the reads ascend, it keeps the last
   * block, so that overwrites in the order of their keys still read each block once. The result may
   * be valid only until the thread's next read.
   */
  private Block dataPastCache(BlockHandle handle) {
    WeakReference<Kept> reference = kept;
    Kept last = reference == null ? null : reference.get();
    Block block =
        (last != null && last.handle().equals(handle))
            ? last.block()
            : files.cache().find(number(), handle);
    if (block != null) {
      return block;
    }
    // A block shortly after the previous one suggests ascending gets, and is kept. Any other block
    // is read into the thread's reused arrays.
    long stride = handle.offset() - lastOffset;
    lastOffset = handle.offset();
    if (stride < 0 || stride > STRIDE_BYTES_MAX) {
      return peek(handle);
    }
    block = read(handle);
    kept = new WeakReference<>(new Kept(handle, block));
    return block;
  }

  private Block read(BlockHandle handle) {
    return read(handle, new byte[handle.length()], byte[]::new);
  }

  private Block read(BlockHandle handle, byte[] into, IntFunction<byte[]> room) {
    return files.read(
        file, handle, into, stored -> new Block(envelope.open(handle.offset(), stored, room)));
  }

  /** Reads a block that is valid only until the thread's next call. */
  private Block peek(BlockHandle handle) {
    return read(handle, reuse(STORED, handle.length()), length -> reuse(PLAIN, length));
  }

  private static byte[] reuse(ThreadLocal<byte[]> array, int length) {
    byte[] reused = array.get();
    return length <= reused.length ? reused : new byte[length];
  }

  private static BlockHandle childOf(Block parent, int position) {
    return BlockHandle.decode(parent.value(position), 0);
  }

  /** Walks the tree depth first. */
  private final class Scan<T> implements Iterator<T> {
    /** The level of the data blocks. The root has level 0, and the indexes of sections level 1. */
    private static final int DATA = 2;

    /** The most blocks that an ascending scan takes from the file at once. */
    private static final int BLOCKS_AHEAD_MAX = 16;

    private static final int BYTES_AHEAD_MAX = 64 << 10;

    private final Walk<T> walk;
    private final int stride;

    // For each level down to the current one: its block, the next position, and how many are left.
    private final Block[] blocks = new Block[DATA + 1];
    private final int[] positions = new int[DATA + 1];
    private final int[] left = new int[DATA + 1];

    /** The level that the walk is at; -1 before the root is entered, and at the end. */
    private int level = -1;

    /** The number of index and data blocks that it has entered, without the root. */
    private int blocksRead;

    // The part of the file that it has read ahead.
    private BlockHandle ahead = new BlockHandle(0, 0);
    private byte[] aheadBytes = {};

    private boolean hasRoomInCache;

    Scan(Walk<T> walk) {
      this.walk = walk;
      this.stride = walk.direction() == ScanDirection.ASCENDING ? 1 : -1;
      enter(root().index());
    }

    /** Descends into a block, and finds the positions of its entries that lie within the range. */
    private void enter(Block block) {
      // Only the first and the last block of a level can have keys outside the range. A block is
      // not the first once the first descent to the data is over, which enters two blocks. It is
      // not the last if its parent, still at `level`, has further children left.
      boolean isInside = blocksRead > DATA && left[level] > 0;
      blocks[++level] = block;
      int first = isInside ? 0 : block.seek(walk.from());
      // An inner entry has the last key of its child. So the first entry at or above the end can
      // still have lower keys beneath it, and is included.
      int end =
          isInside
              ? block.size()
              : Math.min(block.size(), block.seek(walk.to()) + (level == DATA ? 0 : 1));
      positions[level] = stride > 0 ? first : end - 1;
      left[level] = end - first;
    }

    private int advance() {
      left[level]--;
      positions[level] += stride;
      return positions[level] - stride;
    }

    @Override
    public boolean hasNext() {
      return left[DATA] > 0 || enterNextData();
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return walk.reader().read(blocks[DATA], advance());
    }

    /**
     * Goes up from exhausted blocks, and down into the next children, until it is in a data block
     * with entries left. False at the end of the scan.
     */
    private boolean enterNextData() {
      while (level >= 0 && left[DATA] <= 0) {
        if (left[level] <= 0) {
          level--;
        } else {
          Block child = child(blocks[level], positions[level]);
          var _ = advance();
          blocksRead++;
          enter(child);
        }
      }
      return level >= 0;
    }

    /**
     * Reads the block below an entry. The first few blocks of a scan go through the cache. After
     * them, an ascending scan reads several data blocks from the file at once. The index of a
     * section, a block of a descending scan, and a block too large for the buffer are read alone.
     */
    private Block child(Block parent, int position) {
      BlockHandle handle = childOf(parent, position);
      if (blocksRead < CACHED_BLOCKS_PER_SCAN) {
        return level == 0 ? section(position).index() : data(handle);
      } else if (level == 0 || stride < 0 || handle.length() > BYTES_AHEAD_MAX) {
        return read(handle);
      }
      Block block = walk.fillsCache() ? files.cache().findQuietly(number(), handle) : null;
      if (block == null) {
        block = dataAhead(parent, position);
        if (hasRoomInCache) {
          files.cache().add(number(), handle, block);
        }
      }
      return block;
    }

    /**
     * Takes a data block from the bytes that were read ahead. If these lack it, it first reads this
     * block and the next ones that the scan needs from the same section, which follow it in the
     * file.
     */
    private Block dataAhead(Block parent, int position) {
      BlockHandle handle = childOf(parent, position);
      if (handle.end() > ahead.end()) {
        long end = childOf(parent, position + Math.min(left[level], BLOCKS_AHEAD_MAX) - 1).end();
        readAhead(
            new BlockHandle(
                handle.offset(), (int) Math.min(end - handle.offset(), BYTES_AHEAD_MAX)));
      }
      int at = (int) (handle.offset() - ahead.offset());
      try {
        return new Block(
            envelope.open(
                handle.offset(),
                ByteBuffer.wrap(Arrays.copyOfRange(aheadBytes, at, at + handle.length()))));
      } catch (FormatException e) {
        return read(handle); // It reports the damage.
      }
    }

    private void readAhead(BlockHandle part) {
      aheadBytes = aheadBytes.length < part.length() ? new byte[part.length()] : aheadBytes;
      ahead = files.read(file, part, aheadBytes, any -> part);
      hasRoomInCache = walk.fillsCache() && files.cache().hasRoomForScans();
    }
  }
}
