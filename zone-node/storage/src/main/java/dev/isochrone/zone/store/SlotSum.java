package dev.isochrone.zone.store;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.RecordsDigest;
import dev.isochrone.zone.store.record.RowCountKey;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Computes the part of a partition's digest and row counts that lies in some slots. The
 * <b>digest</b> is a sum of the hashes of all rows and conflict records, so parts of it can be
 * added and subtracted. A split needs that part when it gives the slots away, and without this
 * class would have to read their rows while its log waits.
 *
 * <p>The sum is prepared in the background, by a <b>walk</b> in steps over the engine, the store's
 * content on disk. The rows change meanwhile. So each flush corrects the sum for the changed keys
 * that the walk has passed already: it subtracts the old entry, and adds the new one. The walk
 * finds the other changes by itself. Nothing is stored, so a restart begins again. Thread-safe;
 * blocks on the disk.
 */
public final class SlotSum {
  /**
   * The bytes that one step reads. They are limited because a flush may have to wait for a step.
   */
  private static final long STEP_BYTES_MAX = 8L << 20;

  /**
   * The size of the steps while apply waits for the sum. They are small enough that the watchdog
   * sees progress on a slow disk.
   */
  private static final long AWAITED_STEP_BYTES_MAX = 256L << 10;

  /** The fixed cost of an entry, counted as bytes of a step. */
  private static final int ENTRY_BYTES = 100;

  /** The column families whose keys begin with a table id of four bytes, and then a slot. */
  private static final List<ColumnFamily> FAMILIES = ColumnFamily.BY_TABLE;

  /** A part of a partition's digest and row counts. */
  public record Total(Digest digest, SortedMap<RowCountKey, Long> counts) {}

  private final KvEngine engine;
  private final Map<Integer, Digest> digestsByTable = new HashMap<>();
  private final SortedMap<RowCountKey, Long> counts = new TreeMap<>();
  private SlotSet slots = SlotSet.EMPTY;

  // Where the walk continues: an index into FAMILIES, and a key in that family.
  private int family;
  private Bytes next = Bytes.EMPTY;

  /** Whether a flush is running: true from {@code onWriting} to {@code onWritten}. */
  private boolean isWriting;

  private final AtomicLong awaitedSteps = new AtomicLong();

  /** The content before the running flush; null if no sum had begun then. */
  private @Nullable KvSnapshot beforeFlush;

  SlotSum(KvEngine engine) {
    this.engine = engine;
  }

  /** Takes a step, and returns whether the sum of these slots is complete. */
  public boolean advance(SlotSet wanted) {
    return advance(wanted, STEP_BYTES_MAX);
  }

  /** The same with a step of this size. */
  public synchronized boolean advance(SlotSet wanted, long bytesMax) {
    if (!wanted.equals(slots)) {
      cancel();
      slots = wanted;
    }
    // During a flush, walk the content from before it, because onWritten will correct the sum
    // against that content. If there is no such snapshot, take no step until the flush ends.
    if (beforeFlush != null) {
      walk(beforeFlush, bytesMax);
    } else if (!isWriting) {
      try (KvSnapshot store = engine.snapshot()) {
        walk(store, bytesMax);
      }
    }
    return family == FAMILIES.size();
  }

  /**
   * Continues the walk for about so many bytes. At a key outside the slots, it does not read on,
   * but seeks to the next key at which a wanted slot may begin. {@code Integer.BYTES} is the length
   * of the table id that precedes the slot in a key.
   */
  private void walk(KvSnapshot store, long bytesMax) {
    for (long bytes = 0; family < FAMILIES.size(); family++, next = Bytes.EMPTY) {
      Iterator<KvEntry> entries = store.from(FAMILIES.get(family), next);
      while (entries.hasNext()) {
        KvEntry entry = entries.next();
        if (slots.contains(entry.key(), Integer.BYTES)) {
          add(FAMILIES.get(family), entry, 1);
          // Appending a zero byte gives the smallest key after this one.
          next = Bytes.wrap(Arrays.copyOf(entry.key().shared(), entry.key().length() + 1));
        } else {
          next = slots.nextEdge(entry.key(), Integer.BYTES);
          entries = store.from(FAMILIES.get(family), next);
        }
        bytes += ENTRY_BYTES + entry.value().length();
        if (bytes >= bytesMax) {
          return;
        }
      }
    }
  }

  /**
   * Adds an entry to the sum, or subtracts it if {@code sign} is -1. Every entry counts for its
   * table's digest. Only rows that are not deleted count for the row counts, which are by table and
   * by the origin that wrote the row.
   */
  private void add(ColumnFamily of, KvEntry entry, long sign) {
    int table = Ints.fromByteArray(entry.key().shared());
    Digest digest = RecordsDigest.of(Keyspaces.of(of).orElseThrow(), entry);
    if (of == ColumnFamily.ROWS && !RecordCodec.isTombstone(entry.value())) {
      counts.merge(
          new RowCountKey(table, KeyedRow.of(entry).row().version().stamp().origin()),
          sign,
          Long::sum);
    }
    digestsByTable.merge(table, sign > 0 ? digest : Digest.ZERO.minus(digest), Digest::plus);
  }

  /**
   * Completes the sum, returns it, and forgets it. No flush may be running. The result leaves out
   * the dropped tables that were cleared as a whole. The engine may still have their entries, but
   * these have left the partition's digest already, and must not be subtracted twice.
   */
  synchronized Total take(SlotSet wanted, PartitionMetadata flushed) {
    if (isWriting) {
      throw new IllegalStateException("the store is being written");
    }
    while (!advance(wanted, AWAITED_STEP_BYTES_MAX)) {
      awaitedSteps.incrementAndGet();
    }
    digestsByTable.keySet().removeIf(flushed::isCleared);
    counts
        .entrySet()
        .removeIf(each -> each.getValue() == 0 || flushed.isCleared(each.getKey().tableId()));
    Total total =
        new Total(
            digestsByTable.values().stream().reduce(Digest.ZERO, Digest::plus),
            new TreeMap<>(counts));
    cancel();
    return total;
  }

  /** Grows while apply completes a sum, which can take minutes in a replay. Never blocks. */
  public long awaitedSteps() {
    return awaitedSteps.get();
  }

  /** Forgets the sum, so that flushes have no work with it. */
  public synchronized void cancel() {
    closeSnapshot();
    slots = SlotSet.EMPTY;
    family = 0;
    next = Bytes.EMPTY;
    digestsByTable.clear();
    counts.clear();
  }

  /** The engine is about to change; {@link #onWritten} must follow. */
  synchronized void onWriting() {
    isWriting = true;
    beforeFlush = slots.isEmpty() ? null : engine.snapshot();
  }

  /**
   * Ends a flush, and corrects the sum for its changes at keys that the walk has passed. The walk
   * has seen these keys as they were before the flush, so the old entries come from {@code
   * beforeFlush}.
   */
  synchronized void onWritten(Iterable<KvChange> changes) {
    try {
      KvSnapshot before = beforeFlush;
      if (before != null) {
        Iterables.filter(changes, this::isSummed).forEach(change -> follow(change, before));
      }
    } catch (StoreException e) {
      cancel(); // The next walk reports it.
    }
    closeSnapshot();
    isWriting = false;
  }

  /** Whether the change is in the slots, at a key that the walk has passed. */
  private boolean isSummed(KvChange change) {
    int index = FAMILIES.indexOf(change.family());
    return index >= 0
        && slots.contains(change.key(), Integer.BYTES)
        && (index < family || (index == family && change.key().compareTo(next) < 0));
  }

  private void follow(KvChange change, KvSnapshot before) {
    before
        .get(change.family(), change.key())
        .ifPresent(value -> add(change.family(), new KvEntry(change.key(), value), -1));
    if (change instanceof KvChange.Put put) {
      add(put.family(), new KvEntry(put.key(), put.value()), 1);
    }
  }

  private void closeSnapshot() {
    if (beforeFlush != null) {
      beforeFlush.close();
      beforeFlush = null;
    }
  }
}
