package dev.isochrone.zone.store.runs;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Range;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.SortBuffer;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.RowUpdate;
import dev.isochrone.zone.store.kv.SlotSet;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Translates between two forms of a store's entries: that of the key-value interface {@code
 * KvEngine} (the engine's form), and that in the files of runs. Runs have three kinds of entries,
 * which the first byte of the key tells apart.
 *
 * <pre>
 *   kind       key                           value
 *   row        1 | stored key                version | record
 *   tuple      2 | stored key without slot   what the stored key has between table and tuple
 *   conflict   11 | id                       as in the engine
 * </pre>
 *
 * <p>A stored key consists of the table's id, the slot, and the <b>tuple</b>, which is the encoded
 * primary key. In the engine's form the version follows it. In runs the version is part of the
 * value, so an overwrite needs no deletion. An entry with an empty value removes its key.
 *
 * <p>Row entries are ordered by slot. So each row also has a small <b>tuple entry</b>, which orders
 * a table by its primary key across slots, and leads to the row entry. An overwrite does not change
 * the tuple entry. An index has its rows in a few slots, so it can do without tuple entries: a
 * reader merges these slots.
 */
final class RunKeys {
  /** The families that runs keep, in the order of their keys. */
  static final List<ColumnFamily> FAMILIES = ColumnFamily.BY_TABLE;

  /** Above every key. */
  static final Bytes END = Bytes.wrap(new byte[] {-1});

  private static final int TUPLE = 2;

  /** The length of a key's kind and table id. */
  static final int TABLE_END = 1 + Integer.BYTES;

  private RunKeys() {}

  static Bytes of(ColumnFamily family, Bytes key) {
    return prefixed(family.number(), key);
  }

  static Bytes ofTuple(Bytes keyWithoutSlot) {
    return prefixed(TUPLE, keyWithoutSlot);
  }

  /** Above every key of the family. */
  static Bytes endOf(ColumnFamily family) {
    return prefixed(family.number() + 1, Bytes.EMPTY);
  }

  /** The beginning that a key shares with the others of its kind and table. */
  static Bytes tableOf(Bytes key) {
    return key.slice(0, Math.min(key.length(), TABLE_END));
  }

  static int tableIdOf(Bytes key) {
    return ByteBuffer.wrap(key.shared()).getInt(1);
  }

  static boolean isTuple(Bytes key) {
    return key.at(0) == TUPLE;
  }

  /**
   * Whether an entry belongs to these slots. A row or conflict entry has its slot in its key, after
   * the table's id. A tuple entry has it in its value. So the deletion of a tuple entry names no
   * slot, and belongs to none.
   */
  static boolean isIn(SlotSet slots, Bytes key, Bytes value) {
    return isTuple(key)
        ? !value.isEmpty() && slots.contains(value, 0)
        : slots.contains(key, TABLE_END);
  }

  /** The keys of a table: a range for each kind. */
  static List<Range<Bytes>> rangesOf(int table) {
    Bytes from = new ByteWriter().u32(table).toBytes();
    Bytes to = new ByteWriter().u32(table + 1).toBytes();
    return IntStream.of(ColumnFamily.ROWS.number(), TUPLE, ColumnFamily.CONFLICTS.number())
        .mapToObj(kind -> Range.closedOpen(prefixed(kind, from), prefixed(kind, to)))
        .toList();
  }

  /**
   * The key of the row entry that a tuple entry names. It joins the table's id, the entry's value,
   * and the tuple. In the tuple entry's key, a marker byte lies between id and tuple, and is
   * skipped.
   */
  static Bytes rowOf(KvEntry tuple) {
    Bytes key = tuple.key();
    return new ByteWriter(key.length() + tuple.value().length())
        .u8(ColumnFamily.ROWS.number())
        .raw(key.shared(), 1, Integer.BYTES)
        .raw(tuple.value())
        .raw(key.shared(), TABLE_END + 1, key.length() - TABLE_END - 1)
        .toBytes();
  }

  /**
   * The engine's form of a row entry or a conflict entry. It drops the key's first byte, and for a
   * row moves the version from the start of the value to the end of the key.
   */
  static KvEntry toEngine(Bytes key, Bytes value) {
    int moved = key.at(0) == ColumnFamily.ROWS.number() ? RowKey.VERSION_BYTES : 0;
    byte[] engineKey = Arrays.copyOfRange(key.shared(), 1, key.length() + moved);
    System.arraycopy(value.shared(), 0, engineKey, key.length() - 1, moved);
    return new KvEntry(Bytes.wrap(engineKey), value.slice(moved, value.length()));
  }

  /**
   * Translates an engine's changes into the entries of a run, ascending. Lazy.
   *
   * @param changes of the {@link #FAMILIES}, ascending
   */
  static Iterator<KvEntry> entriesOf(List<KvChange> changes) {
    return entriesOf(List.of(), changes, table -> true);
  }

  /**
   * Translates rows and further changes into the entries of a run, ascending. Only one of the two
   * may have rows. It asks once whether a table needs tuple entries, before the table's first
   * entry.
   */
  static Iterator<KvEntry> entriesOf(
      Iterable<RowUpdate> rows, List<KvChange> changes, IntPredicate needsTuples) {
    Predicate<KvChange> isRow = change -> change.family() == ColumnFamily.ROWS;
    return new Entries(
        Iterators.concat(rows.iterator(), RowUpdate.of(changes.stream().filter(isRow).iterator())),
        changes.stream().filter(isRow.negate()).iterator(),
        needsTuples);
  }

  private static Bytes prefixed(int kind, Bytes key) {
    byte[] prefixed = new byte[1 + key.length()];
    prefixed[0] = (byte) kind;
    System.arraycopy(key.shared(), 0, prefixed, 1, key.length());
    return Bytes.wrap(prefixed);
  }

  /** Passes entries on at once, except those of tuples, which are sorted after the last row. */
  private static final class Entries extends AbstractIterator<KvEntry> {
    private final Iterator<RowUpdate> rows;
    private final Iterator<KvChange> conflicts;
    private final IntPredicate needsTuples;
    private final SortBuffer tuples = new SortBuffer();
    private @Nullable Iterator<KvEntry> sortedTuples;
    private int table = -1;
    private boolean hasTuples;

    Entries(Iterator<RowUpdate> rows, Iterator<KvChange> conflicts, IntPredicate needsTuples) {
      this.rows = rows;
      this.conflicts = conflicts;
      this.needsTuples = needsTuples;
    }

    @Override
    protected @Nullable KvEntry computeNext() {
      while (rows.hasNext()) {
        RowUpdate row = rows.next();
        // An empty `value` removes the row, and an empty `before` means that the engine lacks it.
        // With both, the row was added and removed in the same memtable, and needs no entry.
        if (!row.value().isEmpty() || !row.before().isEmpty()) {
          addTuple(row);
          return new KvEntry(of(ColumnFamily.ROWS, row.key().bytes()), row.value());
        }
      }
      if (sortedTuples == null) {
        sortedTuples = tuples.ascending((index, key, value) -> new KvEntry(key, value)).iterator();
      }
      if (sortedTuples.hasNext()) {
        return sortedTuples.next();
      } else if (!conflicts.hasNext()) {
        return endOfData();
      }
      KvChange change = conflicts.next();
      return new KvEntry(
          of(change.family(), change.key()),
          change instanceof KvChange.Put put ? put.value() : Bytes.EMPTY);
    }

    private void addTuple(RowUpdate row) {
      StoredKey key = row.key();
      if (key.tableId() != table) {
        table = key.tableId();
        hasTuples = needsTuples.test(table);
      }
      // Only an insertion or a removal changes the tuple entry.
      if (hasTuples && (row.value().isEmpty() || row.before().isEmpty())) {
        tuples.add(
            ofTuple(key.withoutSlot()),
            row.value().isEmpty()
                ? Bytes.EMPTY
                : key.bytes().slice(Integer.BYTES, key.tupleOffset()));
      }
    }
  }
}
