package dev.isochrone.zone.partition.split;

import com.google.common.collect.Comparators;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.FlushedKeys;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the changes that make a taker's rows and conflict records of some slots equal to a giver's.
 * In a split or merge, the <b>giver</b> is the partition that still serves the slots, and the
 * <b>taker</b> will serve them next. The taker copies the rows in <b>steps</b>, each a command of
 * its log. {@code compare} finds the steps of a pass over both stores, and {@code read} those for
 * the keys that the giver has flushed meanwhile.
 *
 * <p>A <b>position</b> says where a pass continues: one byte for the keyspace, and then the least
 * key that is not compared yet. Blocks on the disk, and throws {@link StoreException} if a store is
 * damaged.
 */
record StoreDifference(KvSnapshot giver, List<SlotRange> slots) {
  /** Writes of the taker wait while it applies a step. */
  private static final int CHANGES_MAX = 2_000;

  /** The position after the last entry. */
  static final Bytes END = SlotEntries.position(SlotEntries.SYNCED.size(), Bytes.EMPTY);

  /** Changes, and the position up to which they make the stores equal. */
  record Part(List<KvChange> changes, Bytes upTo) {}

  /** Whether the key is that of a row or conflict record in these slots. */
  static boolean covers(List<SlotRange> slots, FlushedKeys.Key key) {
    Optional<Keyspace> keyspace = Keyspaces.of(key.family()).filter(SlotEntries.SYNCED::contains);
    try {
      return keyspace.isPresent()
          && SlotEntries.isIn(slots, keyspace.get().leadingRow(key.key()).orElseThrow());
    } catch (FormatException e) {
      return true; // Reading the entry reports the damage.
    }
  }

  static Bytes position(ColumnFamily family, Bytes key) {
    return SlotEntries.position(
        SlotEntries.SYNCED.indexOf(Keyspaces.of(family).orElseThrow()), key);
  }

  /**
   * Compares the next entries of both stores after a position. An entry that only the taker has, or
   * that differs, is deleted; one that only the giver has, or that differs, is put. The deletions
   * come first, so a key with both ends up with the giver's value.
   *
   * <p>The two reads can end at different keys. Beyond the earlier end, an entry would seem to be
   * missing in one store only because it was not read. So only the changes before that end count.
   */
  Part compare(KvSnapshot taker, Bytes after) {
    SlotEntries.Part wanted =
        new SlotEntries(giver, slots).read(after, SlotEntries.SYNCED, CHANGES_MAX);
    SlotEntries.Part present =
        new SlotEntries(taker, slots).read(after, SlotEntries.SYNCED, CHANGES_MAX);
    Bytes upTo = Comparators.min(wanted.upTo(), present.upTo());
    Set<KvChange.Put> equal = new HashSet<>(present.entries());
    equal.retainAll(new HashSet<>(wanted.entries()));
    Stream<KvChange> deletions =
        present.entries().stream()
            .filter(entry -> !equal.contains(entry))
            .map(entry -> new KvChange.Delete(entry.family(), entry.key()));
    Stream<KvChange.Put> puts = wanted.entries().stream().filter(entry -> !equal.contains(entry));
    return new Part(
        Stream.concat(deletions, puts)
            .filter(change -> position(change.family(), change.key()).compareTo(upTo) < 0)
            .toList(),
        upTo);
  }

  /**
   * Removes as many keys from the queue as fit a step. Returns a put for each key that the giver
   * has, and a deletion for each other one.
   */
  List<KvChange> read(Queue<FlushedKeys.Key> keys) {
    List<KvChange> changes = new ArrayList<>();
    long bytes = 0;
    while (!keys.isEmpty() && changes.size() < CHANGES_MAX) {
      FlushedKeys.Key key = keys.element();
      Optional<Bytes> value = giver.get(key.family(), key.key());
      bytes += key.key().length() + value.map(Bytes::length).orElse(0);
      if (bytes > SlotEntries.STEP_BYTES_MAX && !changes.isEmpty()) {
        break;
      }
      changes.add(
          value.isPresent()
              ? verified(key, value.get())
              : new KvChange.Delete(key.family(), key.key()));
      keys.remove();
    }
    return changes;
  }

  private static KvChange verified(FlushedKeys.Key key, Bytes value) {
    try {
      Keyspaces.of(key.family()).orElseThrow().verify(new KvEntry(key.key(), value));
      return new KvChange.Put(key.family(), key.key(), value);
    } catch (FormatException e) {
      throw StoreException.damaged(key.family(), e);
    }
  }
}
