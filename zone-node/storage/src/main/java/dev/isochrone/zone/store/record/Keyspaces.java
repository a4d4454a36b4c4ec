package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The keyspaces of a store. A <b>keyspace</b> is one kind of stored record, such as rows or write
 * sessions, in a column family of its own. The store's other column families hold metadata.
 *
 * <p>Verification, state transfers, splits and merges treat all keyspaces alike. For example, a
 * split asks {@code goesWith} whether the partition that takes some rows also needs an entry.
 */
public final class Keyspaces {
  public static final Keyspace ROWS = new Rows();
  public static final ConflictKeyspace CONFLICTS = new ConflictKeyspace();
  public static final Keyspace OUTBOX = new Outbox();
  public static final Keyspace SESSIONS = new Sessions();
  public static final LockKeyspace LOCKS = new LockKeyspace();

  /** Splits and merges store positions in this list, so add a new keyspace at its end. */
  public static final List<Keyspace> ALL = List.of(ROWS, CONFLICTS, OUTBOX, SESSIONS, LOCKS);

  /**
   * The keyspaces of {@link StoredRecord}s, in the same order. The others have their own structures
   * in memory.
   */
  public static final List<RecordKeyspace> OF_RECORDS =
      ALL.stream()
          .filter(RecordKeyspace.class::isInstance)
          .map(RecordKeyspace.class::cast)
          .toList();

  private Keyspaces() {}

  /** The keyspace in a column family; empty for metadata. */
  public static Optional<Keyspace> of(ColumnFamily family) {
    for (Keyspace keyspace : ALL) {
      if (keyspace.family() == family) {
        return Optional.of(keyspace);
      }
    }
    return Optional.empty();
  }

  /** Reads an entry of one of the keyspaces of records; see {@link RecordKeyspace#read}. */
  public static StoredRecord readRecord(ColumnFamily family, KvEntry entry) throws FormatException {
    if (of(family).orElse(null) instanceof RecordKeyspace keyspace) {
      return keyspace.read(entry);
    }
    throw FormatException.malformed("an entry of " + family.storeName());
  }

  private static final class Rows implements Keyspace {
    @Override
    public ColumnFamily family() {
      return ColumnFamily.ROWS;
    }

    @Override
    public void verify(KvEntry entry) throws FormatException {
      RowKey key = RowKey.decode(entry.key());
      if (!SiblingCodec.verify(key.key(), entry.value()).version().equals(key.version())) {
        throw FormatException.malformed("a row is stored under another version's key");
      }
    }

    @Override
    public Digest digest(KvEntry entry) {
      return Digest.of(entry.key(), entry.value());
    }

    @Override
    public boolean goesWith(KvEntry entry, Predicate<StoredKey> rows) throws FormatException {
      return rows.test(RowKey.decode(entry.key()).key());
    }

    @Override
    public Optional<StoredKey> leadingRow(Bytes key) throws FormatException {
      return Optional.of(RowKey.decode(key).key());
    }
  }

  private static final class Outbox implements Keyspace {
    @Override
    public ColumnFamily family() {
      return ColumnFamily.OUTBOX;
    }

    @Override
    public void verify(KvEntry entry) throws FormatException {
      OutboxCodec.read(entry);
    }

    /**
     * Leaves out the rows that were added as a copy for a peer that lacks rows: the partition that
     * takes the slots makes its own copy.
     */
    @Override
    public boolean goesWith(KvEntry entry, Predicate<StoredKey> rows) throws FormatException {
      OutboxRecord record = OutboxCodec.read(entry);
      return !record.isCopy() && rows.test(record.change().key());
    }
  }

  /** Sessions have a digest of their own; see {@link SessionCodec#verify}. */
  private static final class Sessions implements Keyspace {
    @Override
    public ColumnFamily family() {
      return ColumnFamily.REQUESTS;
    }

    @Override
    public void verify(KvEntry entry) throws FormatException {
      SessionCodec.read(entry);
    }

    /** A session does not say which rows it wrote, so every session goes with any rows. */
    @Override
    public boolean goesWith(KvEntry entry, Predicate<StoredKey> rows) {
      return true;
    }
  }
}
