package dev.isochrone.zone.transaction.coordinator;

import static dev.isochrone.model.request.TransactionLimits.REPLACED_WRITES_MAX;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one transaction until its commit. Not thread-safe.
 *
 * <p>Writes are numbered, and each points to the earlier write of its row that it has replaced. A
 * {@link WriteMark} is a number, which a savepoint, cursor or statement holds: a read as of the
 * mark skips the writes from that number on, and a rollback removes them. Whenever the buffer has
 * grown by a quarter, a <b>sweep</b> drops the replaced writes that no open mark sees. Keys stay on
 * the heap; payloads spill to a {@link PayloadFile}.
 *
 * <p>A large transaction seldom reads its index entries again, so these wait in a <b>block</b> of
 * {@link PackedWrites} for each index, which takes less memory. A read of that index, a rollback,
 * or a buffer near its limits unpacks the block into single writes.
 */
final class WriteBuffer {
  /** The number of a mark after all writes. */
  static final long NEWEST = Long.MAX_VALUE;

  static final int HEAP_PAYLOAD_BYTES_MAX = 1 << 20;
  private static final int SWEPT_WRITES_MIN = 64;

  /** The first writes of a transaction stay single. */
  private static final int WRITES_BEFORE_BLOCKS = 256;

  private static final int BLOCK_BYTES_MAX = 2 << 20;

  /**
   * A new write.
   *
   * @param payload the encoded and sealed document; empty deletes the row
   */
  record Write(StoredKey key, BufferedWrite.Target target, Optional<Bytes> payload) {
    long bytes() {
      return (long) key.bytes().length() + payload.map(Bytes::length).orElse(0);
    }

    Write withKey(StoredKey equal) {
      return new Write(equal, target, payload);
    }
  }

  private final PayloadFile payloads;

  /** The last write of each row, except for the writes in blocks. */
  private final NavigableMap<StoredKey, BufferedWrite> newest = new TreeMap<>();

  /** All writes outside blocks, also the replaced ones, in the order of their numbers. */
  private final List<BufferedWrite> inOrder = new ArrayList<>();

  /** The numbers of the open marks, ascending. */
  private final List<Long> marks = new ArrayList<>();

  /** One shared object for each distinct target, to save memory. */
  private final Map<BufferedWrite.Target, BufferedWrite.Target> targets = new HashMap<>();

  private final SchemaVersions schemas = new SchemaVersions();
  private final Set<StoredKey> formerKeys = new HashSet<>();

  /**
   * The written rows in the order of their primary keys (tuples), for the tables that were read in
   * this order. {@code newest} orders rows by slot first.
   */
  private final Map<Integer, NavigableSet<StoredKey>> byTuple = new HashMap<>();

  /** By the ids of their tables. A block is newer than its table's single writes. */
  private final Map<Integer, PackedWrites> blocks = new HashMap<>();

  /** The tables whose blocks were unpacked. They get no further ones. */
  private final Set<Integer> unpacked = new HashSet<>();

  private long nextNumber;
  private int nextSweepSize = SWEPT_WRITES_MIN;

  /** The size of the keys and payloads in {@code newest}. */
  private long bytes;

  private long keyBytes;
  private long blockWrites;
  private long blockBytes;
  private long heapPayloadBytes;

  /**
   * When {@code heapPayloadBytes} reaches this size, the next statement sweeps, and spills if need
   * be.
   */
  private long nextSpillBytes = HEAP_PAYLOAD_BYTES_MAX;

  /**
   * The directory by which the homes of all writes were found; null if there are no writes, or if
   * several directories were used.
   */
  private @Nullable Directory placedBy;

  WriteBuffer(PayloadFile payloads) {
    this.payloads = payloads;
  }

  PayloadFile payloads() {
    return payloads;
  }

  /** The payloads of the last writes that are not on the heap. It blocks if there are any. */
  Map<BufferedWrite, Bytes> readSpilled() throws RefusedException {
    return payloads.readAll(newest.values());
  }

  /**
   * The keys that rows had before an update changed their keys. The commit marks the writes to
   * these keys, so that the next holder of their locks learns that the row has moved.
   */
  Set<StoredKey> formerKeys() {
    return formerKeys;
  }

  /** The table definitions on which the transaction depends. */
  SchemaVersions schemas() {
    return schemas;
  }

  /** The last write of each row, in the order of the keys. Lazy. */
  Iterator<BufferedWrite> lastWrites() {
    if (blocks.isEmpty()) {
      return newest.values().iterator();
    }
    List<Iterator<BufferedWrite>> all = new ArrayList<>();
    blocks.values().forEach(block -> all.add(block.ascending().iterator()));
    all.add(newest.values().iterator());
    // The writes of one row come from new to old, so the first write with each key is its last.
    Iterator<BufferedWrite> merged =
        Iterators.mergeSorted(
            all,
            Comparator.<BufferedWrite, StoredKey>comparing(write -> write.key)
                .thenComparingLong(write -> -write.number));
    return new AbstractIterator<>() {
      private @Nullable StoredKey last;

      @Override
      protected @Nullable BufferedWrite computeNext() {
        while (merged.hasNext()) {
          BufferedWrite write = merged.next();
          if (!write.key.equals(last)) {
            last = write.key;
            return write;
          }
        }
        return endOfData();
      }
    };
  }

  /**
   * The number of written rows. A block counts every write, also repeated ones of a row, so this
   * number can be too high. That can't make a transaction fail, because all blocks are unpacked
   * once the buffer has reached half of its limits.
   */
  long size() {
    return newest.size() + blockWrites;
  }

  /** The written rows of a range that is not empty, in its order. It unpacks the table's block. */
  NavigableSet<StoredKey> within(StoredKeyRange range) {
    unpack(range.tableId());
    NavigableSet<StoredKey> all =
        range.isByTuple()
            ? byTuple.computeIfAbsent(range.tableId(), this::sortByTuple)
            : newest.navigableKeySet();
    return all.subSet(
        new StoredKey(range.from()),
        /* fromInclusive= */ true,
        new StoredKey(range.to()),
        /* toInclusive= */ false);
  }

  private NavigableSet<StoredKey> sortByTuple(int tableId) {
    NavigableSet<StoredKey> sorted = new TreeSet<>(Comparator.comparing(StoredKey::tuple));
    sorted.addAll(ofTable(tableId));
    return sorted;
  }

  boolean isEmpty() {
    return newest.isEmpty() && blocks.isEmpty();
  }

  boolean contains(StoredKey key) {
    return find(key, NEWEST) != null;
  }

  boolean hasWrites(int tableId) {
    StoredKey first = newest.ceilingKey(new StoredKey(StoredKeyRange.ofTable(tableId).from()));
    return blocks.containsKey(tableId) || (first != null && first.tableId() == tableId);
  }

  NavigableSet<StoredKey> ofTable(int id) {
    return within(StoredKeyRange.ofTable(id));
  }

  /**
   * The tables that keep a commit waiting: closed tables that the transaction writes, and sealed
   * tables on which it depends at all. A table is <b>sealed</b> once its load or staged commit has
   * reached the last step, so that other nodes may already know its new state.
   */
  List<TableSpec> closedTables(Directory directory) {
    return schemas.tableIds().stream()
        .flatMap(id -> directory.table(id).stream())
        .filter(
            table -> table.isClosedToTransactions() && (table.isSealed() || hasWrites(table.id())))
        .toList();
  }

  /**
   * The last write of a row before the open mark with this number. It unpacks the table's block.
   */
  @Nullable BufferedWrite find(StoredKey key, long mark) {
    unpack(key.tableId());
    BufferedWrite write = newest.get(key);
    while (write != null && write.number >= mark) {
      write = write.replaced;
    }
    return write;
  }

  /** The size of the keys and payloads that a commit would write, counted like {@link #size}. */
  long bytes() {
    return bytes + blockBytes;
  }

  long heapBytes() {
    return newest.size() * HeapSizes.WRITTEN_ROW
        + keyBytes
        + blockWrites * HeapSizes.PACKED_WRITE
        + 2 * blockBytes
        + (byTuple.isEmpty() ? 0 : newest.size() * HeapSizes.ORDERED_ROW)
        + inOrder.size() * HeapSizes.WRITE
        + heapPayloadBytes
        + formerKeys.size() * HeapSizes.WRITTEN_ROW
        + marks.size() * HeapSizes.MARK;
  }

  /** Locates a write. Its key is placed again only if the directory has changed. */
  LocatedRow locate(BufferedWrite write, Routes routes) throws RefusedException {
    return isPlacedBy(routes)
        ? routes.locate(
            new RowPlace(write.target.home(), write.key.slot().orElseThrow(), write.key))
        : routes.locate(write.key);
  }

  private boolean isPlacedBy(Routes routes) {
    return placedBy != null && routes.isOf(placedBy);
  }

  /** Adds a write whose home is from this directory. */
  void put(Write write, Directory directory) {
    notePlacement(directory);
    StoredKey key = write.key();
    BufferedWrite replaced = find(key, NEWEST);
    add(
        new BufferedWrite(
            replaced == null ? key : replaced.key,
            share(write.target()),
            nextNumber++,
            write.payload()));
    if (inOrder.size() >= nextSweepSize) {
      sweep();
    }
  }

  /** Whether the next entries of an index should go to {@link #putInBlock}. */
  boolean takesBlock(int tableId) {
    return nextNumber >= WRITES_BEFORE_BLOCKS && !unpacked.contains(tableId) && !isHalfFull();
  }

  /** Like {@link #put}. The table must {@linkplain #takesBlock take a block}. */
  void putInBlock(Write write, Directory directory) {
    notePlacement(directory);
    blocks
        .computeIfAbsent(write.key().tableId(), any -> new PackedWrites())
        .add(write, targets.computeIfAbsent(write.target(), first -> first), nextNumber++);
    blockWrites++;
    blockBytes += write.bytes();
  }

  /**
   * Keeps {@code placedBy} only if this is the first write, or all earlier ones used the same
   * directory.
   */
  private void notePlacement(Directory directory) {
    placedBy = isEmpty() || isPlacedBy(new Routes(directory)) ? directory : null;
  }

  private boolean isHalfFull() {
    return size() >= TransactionLimits.ROWS_MAX / 2 || bytes() >= TransactionLimits.BYTES_MAX / 2;
  }

  private void unpackIf(Predicate<PackedWrites> isDue) {
    if (!blocks.isEmpty()) {
      List.copyOf(Maps.filterValues(blocks, isDue::test).keySet()).forEach(this::unpack);
    }
  }

  /**
   * Turns a table's block into single writes. A block lists the writes of one row from new to old,
   * so they are added in reverse, and each replaces the one before it. They keep their numbers, so
   * {@code inOrder} must be sorted again.
   */
  private void unpack(int tableId) {
    PackedWrites block = blocks.isEmpty() ? null : blocks.remove(tableId);
    if (block != null) {
      unpacked.add(tableId);
      blockWrites -= block.size();
      blockBytes -= block.bytes();
      Lists.reverse(block.ascending()).forEach(this::add);
      inOrder.sort(Comparator.comparingLong(write -> write.number));
    }
  }

  private void add(BufferedWrite write) {
    write.replaced = newest.put(write.key, write);
    inOrder.add(write);
    count(write, 1);
  }

  /** An equal target. Sharing one pays only in a large buffer. */
  private BufferedWrite.Target share(BufferedWrite.Target target) {
    return inOrder.size() < SWEPT_WRITES_MIN
        ? target
        : targets.computeIfAbsent(target, first -> first);
  }

  WriteMark mark() {
    return new WriteMark(marks, nextNumber);
  }

  /** Removes the writes after an open mark. */
  void rollBackTo(WriteMark mark) {
    unpackIf(block -> block.reaches(mark.number()));
    for (int i = inOrder.size() - 1; i >= 0 && inOrder.get(i).number >= mark.number(); i--) {
      BufferedWrite undone = inOrder.remove(i);
      newest.compute(undone.key, (key, same) -> undone.replaced);
      count(undone, -1);
    }
  }

  /**
   * Adds a row's newest write to the sizes and to {@code byTuple} (sign 1), or takes it out (-1).
   */
  private void count(BufferedWrite write, long sign) {
    BufferedWrite replaced = write.replaced;
    bytes += sign * (write.bytes() - (replaced == null ? 0 : replaced.bytes()));
    keyBytes += replaced == null ? sign * write.key.bytes().length() : 0;
    heapPayloadBytes += sign * heapPayloadBytesOf(write);
    Set<StoredKey> sorted = replaced == null ? byTuple.get(write.key.tableId()) : null;
    if (sorted != null && sign > 0) {
      sorted.add(write.key);
    } else if (sorted != null) {
      sorted.remove(write.key);
    }
  }

  private static long heapPayloadBytesOf(BufferedWrite write) {
    return write.payload == null ? 0 : HeapSizes.PAYLOAD + write.payloadBytes();
  }

  /**
   * Frees memory before a statement writes. It unpacks the blocks that are too large, or all if the
   * buffer is half full. It sweeps if the payloads on the heap, or the replaced writes, have
   * reached their limit. Replaced writes that survive the sweep are seen by open marks, so it
   * refuses if they are still too many. It spills the payloads if they still take half of their
   * limit. After a refusal, all writes are as they were.
   */
  Step<Step.Ok> makeRoom() {
    unpackIf(block -> block.bytes() > BLOCK_BYTES_MAX || isHalfFull());
    if (heapPayloadBytes < nextSpillBytes && replacedCount() <= REPLACED_WRITES_MAX) {
      return Step.OK;
    }
    sweep();
    if (replacedCount() > REPLACED_WRITES_MAX) {
      return Step.refused(
          Refusals.tooLarge(REPLACED_WRITES_MAX + " replaced rows for its savepoints and cursors"));
    } else if (heapPayloadBytes < nextSpillBytes / 2) {
      return Step.OK;
    }
    return payloads
        .spill(inOrder)
        .map(done -> {
          heapPayloadBytes = 0;
          nextSpillBytes = HEAP_PAYLOAD_BYTES_MAX;
          return done;
        })
        .orElse(this::keepOnHeap);
  }

  /**
   * Handles a failed spill. If the disk is full, the payloads stay on the heap, up to the size that
   * a commit can have, and the next spill comes when they have doubled.
   */
  private Step<Step.Ok> keepOnHeap(Refusal refusal) {
    long bytesMax = TransactionLimits.BYTES_MAX + inOrder.size() * HeapSizes.PAYLOAD;
    if (refusal.code() != RefusalCode.DISK_FULL || heapPayloadBytes > bytesMax) {
      return Step.refused(refusal);
    }
    nextSpillBytes = Math.min(2 * heapPayloadBytes, bytesMax + HEAP_PAYLOAD_BYTES_MAX);
    return Step.OK;
  }

  private int replacedCount() {
    return inOrder.size() - newest.size();
  }

  /**
   * Drops each replaced write that no open mark sees, and links its successor to its predecessor.
   * The loop goes from old to new, so that predecessor is never a dropped write.
   */
  private void sweep() {
    Set<BufferedWrite> dropped = Sets.newIdentityHashSet();
    for (BufferedWrite write : inOrder) {
      BufferedWrite replaced = write.replaced;
      if (replaced != null && !hasMarkBetween(replaced, write)) {
        write.replaced = replaced.replaced;
        heapPayloadBytes -= heapPayloadBytesOf(replaced);
        dropped.add(replaced);
      }
    }
    if (!dropped.isEmpty()) {
      inOrder.removeIf(dropped::contains);
    }
    nextSweepSize = inOrder.size() + Math.max(SWEPT_WRITES_MIN, inOrder.size() / 4);
  }

  /**
   * Whether an open mark sees the earlier write and not the later one. A mark sees the writes with
   * lower numbers, so this looks for a mark in {@code (earlier.number, later.number]}.
   */
  private boolean hasMarkBetween(BufferedWrite earlier, BufferedWrite later) {
    int found = Collections.binarySearch(marks, earlier.number + 1);
    int next = found < 0 ? -found - 1 : found;
    return next < marks.size() && marks.get(next) <= later.number;
  }
}
