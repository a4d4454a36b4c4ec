package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.KvEntry;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One kind of {@link StoredRecord}, the entries of a replica's store that are not rows, such as
 * conflict records. Each kind is a <b>keyspace</b>, with a column family of its own. A record can
 * belong to a row, which need not exist, and then moves with that row's slot. Memtables, flushes,
 * checksums and reads are the same for all such keyspaces.
 *
 * <p>The stream that copies a whole store to another replica limits the sizes. A record's key may
 * be as long as a row's stored key plus 16 bytes, and its body about as large as a row with its
 * key.
 */
public abstract class RecordKeyspace implements Keyspace {
  /** The row to which the record with this key belongs; empty if it stays with its partition. */
  public abstract Optional<StoredKey> rowOf(Bytes key) throws FormatException;

  /** Verifies the content of a record whose checksum is right. */
  protected abstract void verifyContent(StoredRecord record) throws FormatException;

  /** Whether the partition's digest, the checksum of its content, covers this record. */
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
