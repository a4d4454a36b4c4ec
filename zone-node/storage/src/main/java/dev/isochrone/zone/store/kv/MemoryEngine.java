package dev.isochrone.zone.store.kv;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKeyRange;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An engine in memory, made of sorted maps: the reference model for the other engines and the disk
 * of simulations.
 *
 * <p>Its content is immutable, and each write copies the stores that it changes, so it suits small
 * amounts of data. Written data counts as durable: {@link #reopened} returns what a new process
 * would find.
 */
public final class MemoryEngine implements KvEngine {
  private volatile Map<ColumnFamily, NavigableMap<Bytes, Bytes>> content;
  private volatile boolean closed;

  @GuardedBy("this") private boolean replaced;

  /** Creates an empty engine. */
  public MemoryEngine() {
    this(new EnumMap<>(ColumnFamily.class));
  }

  private MemoryEngine(Map<ColumnFamily, NavigableMap<Bytes, Bytes>> content) {
    this.content = content;
  }

  /**
   * Returns an engine with the same content, as after a restart or crash. This engine accepts no
   * further writes, because a thread left over from the crashed process could not reach the new
   * process's disk either.
   */
  public synchronized MemoryEngine reopened() {
    replaced = true;
    closed = true;
    return new MemoryEngine(content);
  }

  @Override
  public KvSnapshot snapshot() {
    if (closed) {
      throw new StoreException(StoreException.Problem.CLOSED, "memory engine");
    }
    return new Snapshot(content);
  }

  @Override
  public synchronized void write(KvBatch batch) {
    if (closed || replaced) {
      throw new StoreException(StoreException.Problem.CLOSED, "memory engine");
    }
    Map<ColumnFamily, NavigableMap<Bytes, Bytes>> next = new EnumMap<>(ColumnFamily.class);
    next.putAll(content);
    batch.emptied().forEach(next::remove);
    Map<ColumnFamily, NavigableMap<Bytes, Bytes>> touched = new EnumMap<>(ColumnFamily.class);
    for (KvChange change : batch.changes()) {
      NavigableMap<Bytes, Bytes> store =
          touched.computeIfAbsent(
              change.family(), family -> new TreeMap<>(next.getOrDefault(family, new TreeMap<>())));
      if (change instanceof KvChange.Put put) {
        store.put(put.key(), put.value());
      } else if (change instanceof KvChange.Delete delete) {
        store.remove(delete.key());
      } else {
        throw new AssertionError(change);
      }
    }
    next.putAll(touched);
    content = next;
  }

  @Override
  public long storedBytes() {
    return 0;
  }

  @Override
  public void close() {
    closed = true;
  }

  private static final class Snapshot implements KvSnapshot {
    private final Map<ColumnFamily, NavigableMap<Bytes, Bytes>> content;

    Snapshot(Map<ColumnFamily, NavigableMap<Bytes, Bytes>> content) {
      this.content = content;
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
      return Optional.ofNullable(store(family).get(key));
    }

    @Override
    public Optional<KvEntry> firstAtOrAfter(ColumnFamily family, Bytes key) {
      return Optional.ofNullable(store(family).ceilingEntry(key)).map(Snapshot::entry);
    }

    @Override
    public Iterator<KvEntry> descendingBySlot(StoredKeyRange range) {
      return ImmutableList.copyOf(rowsBySlot(range)).reverse().iterator();
    }

    @Override
    public Iterator<KvEntry> from(ColumnFamily family, Bytes key) {
      // A stream would first count all entries after the key.
      return Iterators.transform(
          store(family).tailMap(key, true).entrySet().iterator(), Snapshot::entry);
    }

    @Override
    public void close() {
      // Nothing to release.
    }

    private NavigableMap<Bytes, Bytes> store(ColumnFamily family) {
      return content.getOrDefault(family, Collections.emptyNavigableMap());
    }

    private static KvEntry entry(Map.Entry<Bytes, Bytes> entry) {
      return new KvEntry(entry.getKey(), entry.getValue());
    }
  }
}
