package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.KvEntry;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A keyspace of {@link StoredRecord}s. A record can belong to a row, which need not exist, and then
 * moves with that row's slot. Memtables, flushes, checksums and reads are the same for all such
 * keyspaces.
 *
 * <p>A state stream limits sizes: a key to a stored key and 16 bytes, a body to about a row with
 * its key.
 */
public abstract class RecordKeyspace implements Keyspace {
  /** The row to which the record with this key belongs; empty if it stays with its partition. */
  public abstract Optional<StoredKey> rowOf(Bytes key) throws FormatException;

  /** Verifies the content of a record whose checksum is right. */
  protected abstract void verifyContent(StoredRecord record) throws FormatException;

  /** Whether the partition's digest covers this record. */
  protected boolean isInDigest(StoredRecord record) {
    return true;
  }

  /** Reads a record and verifies its checksum, but does not decode its content. */
  public final StoredRecord read(KvEntry entry) throws FormatException {
    return new StoredRecord(this, entry.key(), Envelope.open(family(), entry).rest());
  }

  @Override
  public final void verify(KvEntry entry) throws FormatException {
    verifyContent(read(entry));
  }

  @Override
  public final Digest digest(KvEntry entry) throws FormatException {
    return read(entry).digest();
  }

  @Override
  public boolean goesWith(KvEntry entry, Predicate<StoredKey> rows) throws FormatException {
    return rowOf(entry.key()).filter(rows).isPresent();
  }
}
