package dev.isochrone.zone.partition.transaction;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.transaction.OpenTransactions.Prepared;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The exclusive locks that prepares have on the rows which they write. A prepare is the first phase
 * of a transaction's commit in this partition, and holds its locks until the decision. Only the
 * apply thread changes them; any thread may read.
 *
 * <p>Each lock is an entry in a sorted map. To save entries, the sorted writes of a large prepare
 * are a single one, a <b>block</b>, unless their range overlaps that of another block.
 */
final class WriteLocks {
  private static final int BLOCK_WRITES_MIN = 64;

  record Lock(Prepared prepared, Mutation write) {}

  /** Ascending writes. */
  private record Block(Prepared prepared, List<Mutation> writes) {
    StoredKey first() {
      return writes.get(0).key();
    }

    StoredKey last() {
      return writes.get(writes.size() - 1).key();
    }

    /** The first write at or above a key, if there is one. */
    @Nullable Mutation ceiling(Bytes key) {
      int found =
          Collections.binarySearch(Lists.transform(writes, write -> write.key().bytes()), key);
      int position = found < 0 ? -found - 1 : found;
      return position < writes.size() ? writes.get(position) : null;
    }
  }

  private final NavigableMap<Bytes, Lock> singles = new ConcurrentSkipListMap<>();

  /** By their last keys. Their ranges don't overlap. */
  private final NavigableMap<Bytes, Block> blocks = new ConcurrentSkipListMap<>();

  /**
   * The lock on a key; null if there is none. Only the first block that ends at or above the key
   * can have it. A key within that block's range can still be a single lock of another prepare.
   */
  @Nullable Lock find(StoredKey key) {
    Map.Entry<Bytes, Block> next = blocks.ceilingEntry(key.bytes());
    Mutation write = next == null ? null : next.getValue().ceiling(key.bytes());
    return (next != null && write != null && write.key().equals(key))
        ? new Lock(next.getValue().prepared(), write)
        : singles.get(key.bytes());
  }

  /**
   * The prepares that write any key from {@code from} to before {@code to}. A prepare can appear
   * repeatedly.
   */
  Stream<Prepared> holders(Bytes from, Bytes to) {
    // The blocks are those that end at or above `from` and begin before `to`. Such a block can
    // still skip the whole range, so its first write at or above `from` must be before `to`.
    return Stream.concat(
        singles.subMap(from, to).values().stream().map(Lock::prepared),
        blocks.tailMap(from).values().stream()
            .takeWhile(block -> block.first().bytes().compareTo(to) < 0)
            .filter(block ->
                Objects.requireNonNull(block.ceiling(from)).key().bytes().compareTo(to) < 0)
            .map(Block::prepared));
  }

  void add(Prepared prepared) {
    List<Mutation> writes = writesOf(prepared);
    Block block = new Block(prepared, writes);
    if (writes.size() >= BLOCK_WRITES_MIN
        && isApart(block)
        && Comparators.isInStrictOrder(writes, Comparator.comparing(Mutation::key))) {
      blocks.put(block.last().bytes(), block);
    } else {
      writes.forEach(write -> singles.put(write.key().bytes(), new Lock(prepared, write)));
    }
  }

  /**
   * Whether the block's range overlaps that of no other block. It suffices to look at the first
   * block that ends at or above this one's first key.
   */
  private boolean isApart(Block block) {
    Map.Entry<Bytes, Block> next = blocks.ceilingEntry(block.first().bytes());
    return next == null || block.last().compareTo(next.getValue().first()) < 0;
  }

  void remove(Prepared prepared) {
    List<Mutation> writes = writesOf(prepared);
    // A large prepare has single locks if `add` could not make a block of it, and then no block is
    // found here. No two prepares write the same key, so only this one's block can end with its
    // last key.
    if (writes.size() < BLOCK_WRITES_MIN
        || blocks.remove(new Block(prepared, writes).last().bytes()) == null) {
      writes.forEach(write -> singles.remove(write.key().bytes()));
    }
  }

  private static List<Mutation> writesOf(Prepared prepared) {
    return prepared.command().mutations().stream().filter(each -> !each.isCheck()).toList();
  }
}
