package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a hash join's table ({@link RowIndex}) when they are too large for memory, and so lie
 * in the statement's temporary file. The hashes divide the rows into <b>parts</b>, each of which
 * has its rows in the order of their arrival. The builder calls {@code add} for each row and then
 * {@code finish}. After that, a search for a hash takes the first of these ways that applies:
 *
 * <ol>
 *   <li>A join has loaded the part of the hash into memory ({@code keep}).
 *   <li>A join has computed the answer ahead ({@link PartitionedSearches}).
 *   <li>The search scans its part, until such scans have read half of the table.
 *   <li>The search reads one block of a sorted copy of its part ({@link SortedPart}).
 * </ol>
 *
 * <p>The last two ways are slow. So a join that searches often collects many outer rows, a
 * <b>round</b>, and serves them by one pass over the parts, in one of the first two ways. {@link
 * OuterRows} does that.
 */
final class SpilledIndex extends RowIndex {
  private static final int PARTS_MAX = 256;

  /**
   * Mixes a hash to choose its part. It is odd, and differs from {@link HashTable#SPREAD}, by which
   * a loaded part places its rows.
   */
  private static final int SPREAD = 0x85EBCA6B;

  private final Memory.Account memory;
  private final List<FileQueue> parts;

  /** For each part, its copy sorted by hash; null until a search needs it. */
  private final @Nullable SortedPart[] sorted;

  private long rowCount;
  private long bytes;

  /** How many searches have read the file by themselves since the last round began. */
  private long searches;

  /** How much single searches have read by scanning whole parts. */
  private long scannedBytes;

  private boolean hasHadRound;

  /** The answers that a join has computed ahead; null if none has. */
  private @Nullable PartitionedSearches prepared;

  /** The part {@code keptPart} in memory; null if no part is loaded. */
  private @Nullable RowIndex kept;

  private int keptPart;

  /** Creates an empty index. Until {@code finish}, it takes about {@code bufferBytes} of memory. */
  SpilledIndex(Memory.Account memory, long bufferBytes) {
    int count = (int) Math.max(1, Math.min(PARTS_MAX, bufferBytes / FileQueue.PIECE_BYTES));
    this.memory = memory;
    this.parts = Stream.generate(() -> new FileQueue(memory)).limit(count).toList();
    this.sorted = new SortedPart[count];
    memory.add((long) count * FileQueue.PIECE_BYTES);
  }

  void add(int hash, Bytes row) {
    parts.get(partOf(hash)).add(out -> out.u32(hash).bytes(row));
    rowCount++;
  }

  /** Ends the rows. */
  void finish() {
    parts.forEach(FileQueue::flush);
    bytes = parts.stream().mapToLong(FileQueue::bytes).sum();
    memory.clear();
    parts.forEach(part -> memory.add(part.directoryBytes()));
  }

  long rowCount() {
    return rowCount;
  }

  int partCount() {
    return parts.size();
  }

  int partOf(int hash) {
    return (int) ((Integer.toUnsignedLong(hash * SPREAD) * parts.size()) >>> Integer.SIZE);
  }

  /**
   * Whether single searches have read so much that a round, with its pass over all rows, pays.
   * Before the first round, a search counts as the scan of a part, and the limit is a quarter of
   * all bytes. Later a search counts as one block, and the limit is half of the bytes.
   */
  boolean isWorthPartitioning() {
    return searches > (hasHadRound ? bytes / SortedPart.BLOCK_BYTES / 2 : parts.size() / 4);
  }

  /** The rows of a part; empty if they don't fit the memory. */
  Optional<RowIndex> load(int part, Memory.Account room) {
    Builder loaded = new Builder(room, Long.MAX_VALUE);
    for (Rows rows = new Rows(parts.get(part)); rows.hasNext(); ) {
      Bytes row = requireNonNull(rows.next());
      loaded.hold(rows.hash, row);
      if (room.isFull()) {
        room.clear();
        return Optional.empty();
      }
    }
    return Optional.of(loaded.build());
  }

  /**
   * Lets searches take their rows from answers that were computed ahead. That works as long as the
   * searches come in the order in which their hashes were given to {@code next}.
   */
  void use(PartitionedSearches next) {
    prepared = next;
    onRound();
  }

  /** Loads a part into this memory if it fits, and drops the part that was there. */
  void keep(int part, Memory.Account room) {
    onRound();
    room.clear();
    kept = load(part, room).orElse(null);
    keptPart = part;
  }

  private void onRound() {
    kept = null;
    hasHadRound = true;
    searches = 0;
  }

  @Override
  Iterator<Bytes> find(int hash) {
    int part = partOf(hash);
    if (kept != null && part == keptPart) {
      return kept.find(hash);
    }
    List<Bytes> known = prepared == null ? null : prepared.find(hash);
    if (known != null) {
      return known.iterator();
    }
    searches++;
    SortedPart copy = sorted[part];
    if (copy == null && scannedBytes + parts.get(part).bytes() < bytes / 2) {
      scannedBytes += parts.get(part).bytes();
      Rows rows = new Rows(parts.get(part));
      return Iterators.filter(rows, any -> rows.hash == hash);
    } else if (copy == null) {
      copy = sort(parts.get(part));
      sorted[part] = copy;
    }
    return copy.find(hash);
  }

  /**
   * Writes a copy of a part that is sorted by hash. The sort works in this index's memory account,
   * and clears that account at its end. So this method takes out what the account has counted so
   * far, and adds it again afterwards.
   */
  private SortedPart sort(FileQueue part) {
    long held = memory.bytes();
    memory.clear();
    Rows rows = new Rows(part);
    SortedPart copy =
        new SortedPart(
            Iterators.transform(rows, row -> new Object[] {(long) rows.hash, row}), memory);
    memory.add(held);
    return copy;
  }

  @Override
  public Iterator<Bytes> all() {
    return Iterators.concat(Iterators.transform(parts.iterator(), Rows::new));
  }

  @Override
  boolean isEmpty() {
    return false;
  }

  /** The rows of a part. */
  private static final class Rows extends AbstractIterator<Bytes> {
    private final FileQueue.Reader records;

    /** The hash of the last row that was read. */
    private int hash;

    Rows(FileQueue part) {
      this.records = part.read();
    }

    @Override
    protected @Nullable Bytes computeNext() {
      ByteReader in = records.next();
      if (in == null) {
        return endOfData();
      }
      try {
        hash = in.u32();
        return in.bytes();
      } catch (FormatException e) {
        throw ValueCodec.damaged();
      }
    }
  }
}
