package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.zone.store.kv.ColumnFamily;
import java.util.Optional;

/**
 * The part of a partition's store that has its conflict records, keyed by their ids. An id includes
 * the stored key of its row.
 */
public final class ConflictKeyspace extends RecordKeyspace {
  ConflictKeyspace() {}

  public StoredRecord encode(ConflictRecord conflict) {
    return new StoredRecord(this, conflict.id().encode(), ConflictCodec.encode(conflict));
  }

  public ConflictRecord decode(StoredRecord record) throws FormatException {
    return ConflictCodec.decode(ConflictId.decode(record.key()).key(), record.body());
  }

  @Override
  public ColumnFamily family() {
    return ColumnFamily.CONFLICTS;
  }

  @Override
  public Optional<StoredKey> rowOf(Bytes key) throws FormatException {
    return Optional.of(ConflictId.decode(key).key());
  }

  @Override
  public Optional<StoredKey> leadingRow(Bytes key) throws FormatException {
    return rowOf(key);
  }

  @Override
  protected void verifyContent(StoredRecord record) throws FormatException {
    if (!decode(record).id().encode().equals(record.key())) {
      throw FormatException.malformed("a conflict record is stored under another id");
    }
  }

  /**
   * An undecided record is a hidden note that another region's version may turn out to be lost.
   * Other regions don't have it, so it is not part of the digest, the checksum over the partition's
   * rows and conflict records.
   */
  @Override
  protected boolean isInDigest(StoredRecord record) {
    return !ConflictCodec.isUndecided(record.body());
  }
}
