package dev.isochrone.zone.store.xodus;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.ByteIterable;
import jetbrains.exodus.FixedLengthByteIterable;
import jetbrains.exodus.env.Cursor;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.Transaction;
import jetbrains.exodus.log.BlockByteIterator;
import jetbrains.exodus.log.ByteIterableWithAddress;
import org.jspecify.annotations.Nullable;

/**
 * A read-only transaction of Xodus, the embedded key-value database. Exceptions that Xodus throws
 * on a damaged log become {@link StoreException}s.
 */
final class XodusSnapshot implements KvSnapshot {
  private final Transaction transaction;
  private final Map<ColumnFamily, Store> stores;
  private final Runnable onClose;
  private boolean closed;

  XodusSnapshot(Transaction transaction, Map<ColumnFamily, Store> stores, Runnable onClose) {
    this.transaction = transaction;
    this.stores = stores;
    this.onClose = onClose;
  }

  static Store store(Map<ColumnFamily, Store> stores, ColumnFamily family) {
    return Objects.requireNonNull(stores.get(family));
  }

  @Override
  public Optional<Bytes> get(ColumnFamily family, Bytes key) {
    return read(
        family,
        () ->
            Optional.ofNullable(store(stores, family).get(transaction, iterable(key)))
                .map(XodusSnapshot::bytes));
  }

  @Override
  public Optional<KvEntry> firstAtOrAfter(ColumnFamily family, Bytes key) {
    return read(
        family,
        () -> {
          try (Cursor cursor = store(stores, family).openCursor(transaction)) {
            return seek(cursor, key) ? Optional.of(currentEntry(cursor)) : Optional.empty();
          }
        });
  }

  @Override
  public Iterator<KvEntry> from(ColumnFamily family, Bytes key) {
    return walk(family, cursor -> seek(cursor, key), Cursor::getNext);
  }

  /** Xodus steps back correctly only because no key of a row is a prefix of another. */
  @Override
  public Iterator<KvEntry> descendingBySlot(StoredKeyRange range) {
    // A row's entry has the row's key followed by its version as its key. So the first entry at or
    // above the range's end can still belong to a row inside the range. The walk begins at that
    // entry, or at the very last one if there is none, and drops the entries whose rows are not
    // below the end.
    Predicate<Cursor> toEnd = cursor -> seek(cursor, range.to()) || cursor.getLast();
    return Streams.stream(walk(ColumnFamily.ROWS, toEnd, Cursor::getPrev))
        .dropWhile(entry -> RowKey.rowOf(entry.key()).bytes().compareTo(range.to()) >= 0)
        .takeWhile(entry -> range.contains(RowKey.rowOf(entry.key())))
        .iterator();
  }

  private Iterator<KvEntry> walk(
      ColumnFamily family, Predicate<Cursor> first, Predicate<Cursor> next) {
    // The cursor needs no close: the transaction owns its only resource.
    Cursor cursor = read(family, () -> store(stores, family).openCursor(transaction));
    return new AbstractIterator<>() {
      private boolean hasBegun;

      @Override
      protected @Nullable KvEntry computeNext() {
        boolean hasNext = read(family, () -> (hasBegun ? next : first).test(cursor));
        hasBegun = true;
        return hasNext ? read(family, () -> currentEntry(cursor)) : endOfData();
      }
    };
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      try {
        transaction.abort();
      } finally {
        onClose.run();
      }
    }
  }

  private static <T> T read(ColumnFamily family, Supplier<T> read) {
    try {
      return read.get();
    } catch (RuntimeException e) {
      throw new StoreException(Problem.IO, "cannot read store " + family.storeName(), e);
    }
  }

  private static boolean seek(Cursor cursor, Bytes key) {
    @Nullable ByteIterable value = cursor.getSearchKeyRange(iterable(key));
    return value != null;
  }

  private static KvEntry currentEntry(Cursor cursor) {
    return new KvEntry(bytes(cursor.getKey()), bytes(cursor.getValue()));
  }

  private static ByteIterable iterable(Bytes bytes) {
    return new ArrayByteIterable(bytes.shared());
  }

  /** Copies the bytes: Xodus's array may be longer than the value and may be part of a page. */
  private static Bytes bytes(ByteIterable iterable) {
    if (iterable instanceof FixedLengthByteIterable part
        && part.getSource() instanceof ByteIterableWithAddress stored
        && stored.iterator(part.getOffset()) instanceof BlockByteIterator pages) {
      return readPages(pages, stored.getDataAddress() + part.getOffset(), part.getLength());
    }
    return Bytes.wrap(Arrays.copyOf(iterable.getBytesUnsafe(), iterable.getLength()));
  }

  /**
   * Copies a value that spans several pages, one page at a time. Xodus 2.0.1 itself copies such a
   * value byte by byte.
   */
  private static Bytes readPages(BlockByteIterator pages, long address, int length) {
    byte[] value = new byte[length];
    int copied = 0;
    while (copied < length) {
      int restOfPage = XodusEngine.PAGE_BYTES - (int) ((address + copied) % XodusEngine.PAGE_BYTES);
      copied += pages.nextBytes(value, copied, Math.min(restOfPage, length - copied));
    }
    return Bytes.wrap(value);
  }
}
