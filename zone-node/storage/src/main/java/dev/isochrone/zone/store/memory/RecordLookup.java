package dev.isochrone.zone.store.memory;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.RecordKeyspace;
import dev.isochrone.zone.store.record.StoredRecord;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads a store's records other than rows, such as conflict records; a <b>keyspace</b> is one kind
 * of them. It looks first in the memtables, which have the changes that are not flushed yet, and
 * then in the engine on disk. So a record is readable as soon as it is put. Its checksum is
 * verified, its content is not. Thread-safe.
 *
 * <p>An <b>install</b> replaces the store's whole content with another replica's. A read starts
 * again if the count of installs has changed meanwhile.
 */
public record RecordLookup(ReadSource source, RecordKeyspace keyspace) {
  /**
   * Finds a record by its key.
   *
   * @throws StoreException {@code INSTALLING}, or if the engine's value is damaged
   */
  public Optional<StoredRecord> find(Bytes key) {
    while (true) {
      MemtableView view = source.readableView();
      Optional<StoredRecord> record = view.record(keyspace, key).or(() -> findInEngine(key));
      if (view.installCount() == source.view().installCount()) {
        return record.filter(found -> !found.isRemoved());
      }
    }
  }

  /**
   * Lists the records whose keys have a prefix, ascending. Each record is as it was at some moment
   * during the call.
   *
   * @param after the last key of the previous page; the prefix for the first page
   * @param max the page size; a shorter page is the last one
   */
  public List<StoredRecord> list(Bytes prefix, Bytes after, int max) {
    while (true) {
      MemtableView view = source.readableView();
      List<Memtable> memtables = view.oldestFirst();
      // It is enough to read the first records of each source. A removal in a memtable can hide one
      // record of an older source, so each source gives as many records as asked for, and one more
      // for each removal. Newer sources are merged later, so that they replace older states of a
      // record.
      // A flush can move a record from a memtable to the engine meanwhile. The memtables were
      // captured before the engine's snapshot is taken, so at least one of the two has that record.
      long enough =
          max
              + memtables.stream()
                  .flatMap(memtable -> listInMemtable(memtable, prefix, after))
                  .filter(StoredRecord::isRemoved)
                  .count();
      NavigableMap<Bytes, StoredRecord> merged = listInEngine(prefix, after, enough);
      for (Memtable memtable : memtables) {
        listInMemtable(memtable, prefix, after)
            .limit(enough)
            .forEach(record -> merged.put(record.key(), record));
      }
      if (view.installCount() == source.view().installCount()) {
        return merged.values().stream().filter(record -> !record.isRemoved()).limit(max).toList();
      }
    }
  }

  private Stream<StoredRecord> listInMemtable(Memtable memtable, Bytes prefix, Bytes after) {
    return memtable.records(keyspace).tailMap(after, false).values().stream()
        .takeWhile(record -> record.key().startsWith(prefix));
  }

  private NavigableMap<Bytes, StoredRecord> listInEngine(Bytes prefix, Bytes after, long max) {
    NavigableMap<Bytes, StoredRecord> found = new TreeMap<>();
    try (KvSnapshot snapshot = source.engine().snapshot()) {
      Iterator<KvEntry> entries = snapshot.from(keyspace.family(), after);
      while (entries.hasNext() && found.size() < max) {
        StoredRecord record = read(entries.next());
        if (!record.key().startsWith(prefix)) {
          break;
        } else if (!record.key().equals(after)) {
          found.put(record.key(), record);
        }
      }
    }
    return found;
  }

  private Optional<StoredRecord> findInEngine(Bytes key) {
    try (KvSnapshot snapshot = source.engine().snapshot()) {
      return snapshot.get(keyspace.family(), key).map(value -> read(new KvEntry(key, value)));
    }
  }

  private StoredRecord read(KvEntry entry) {
    try {
      return keyspace.read(entry);
    } catch (FormatException e) {
      throw StoreException.damaged(keyspace.family(), e);
    }
  }
}
