package dev.isochrone.zone.store.runs;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of Xodus that hides the rows and conflict records of some tables. Earlier releases
 * stored rows in Xodus, an embedded database, and a <b>conversion</b> copies them into runs while
 * the store serves. If a table is cleared meanwhile, its rows stay in Xodus, because deleting them
 * would take a transaction of unbounded size.
 *
 * @param tables the ids of the cleared tables
 */
record WithoutTables(KvSnapshot all, Set<Integer> tables) implements KvSnapshot {
  static KvSnapshot of(KvSnapshot all, Set<Integer> tables) {
    return tables.isEmpty() ? all : new WithoutTables(all, tables);
  }

  @Override
  public Optional<Bytes> get(ColumnFamily family, Bytes key) {
    return all.get(family, key).filter(value -> !isSkipped(family, key));
  }

  @Override
  public Optional<KvEntry> row(StoredKey key) {
    return tables.contains(key.tableId()) ? Optional.empty() : all.row(key);
  }

  @Override
  public Optional<KvEntry> firstAtOrAfter(ColumnFamily family, Bytes key) {
    return Streams.stream(from(family, key)).findFirst();
  }

  @Override
  public Iterator<KvEntry> descendingBySlot(StoredKeyRange range) {
    return tables.contains(range.tableId())
        ? Collections.emptyIterator()
        : all.descendingBySlot(range);
  }

  @Override
  public Iterator<KvEntry> from(ColumnFamily family, Bytes key) {
    return new AbstractIterator<>() {
      private Iterator<KvEntry> entries = all.from(family, key);

      @Override
      protected @Nullable KvEntry computeNext() {
        while (entries.hasNext()) {
          KvEntry entry = entries.next();
          if (!isSkipped(family, entry.key())) {
            return entry;
          }
          // Keys begin with the id of their table, so this jumps to the next table.
          entries = all.from(family, new ByteWriter().u32(tableOf(entry.key()) + 1).toBytes());
        }
        return endOfData();
      }
    };
  }

  private boolean isSkipped(ColumnFamily family, Bytes key) {
    return ColumnFamily.BY_TABLE.contains(family) && tables.contains(tableOf(key));
  }

  private static int tableOf(Bytes key) {
    return Ints.fromByteArray(key.shared());
  }

  @Override
  public void close() {
    all.close();
  }
}
