package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;

/**
 * The newest version of a row, as stored. It keeps the version as plain numbers, because memory
 * holds hundreds of thousands of these and every extra object costs garbage collection time.
 */
public final class StoredRow {
  private final long at;
  private final int origin;
  private final int homeEpoch;
  private final Bytes record;

  /**
   * Creates a row.
   *
   * @param record the encoded row; its checksum is verified when {@code RecordCodec} decodes it
   */
  public StoredRow(Version version, Bytes record) {
    this.at = version.stamp().at().packed();
    this.origin = version.stamp().origin().number();
    this.homeEpoch = version.homeEpoch();
    this.record = record;
  }

  /**
   * The state of a row that was removed. Only memtables have it: it hides the version in the engine
   * from readers, and the flush deletes that version.
   */
  public static StoredRow removed(Version version) {
    return new StoredRow(version, Bytes.EMPTY);
  }

  /** Whether the row was removed, so that no reader may see it. */
  public boolean isRemoved() {
    return record.isEmpty();
  }

  public Version version() {
    return new Version(homeEpoch, new Stamp(new HlcTimestamp(at), new Origin(origin)));
  }

  public boolean isMultiMaster() {
    return homeEpoch == 0;
  }

  /** The time of the version's stamp. */
  public HlcTimestamp stampedAt() {
    return new HlcTimestamp(at);
  }

  /** The time from which reads of the past see the version: {@link RowVersion#time}. */
  public HlcTimestamp time() {
    return RecordCodec.time(record);
  }

  public Bytes record() {
    return record;
  }

  /** The row's contribution to its partition's digest. */
  public Digest digest(StoredKey key) {
    RowKey rowKey = new RowKey(key, version());
    return Digest.of(rowKey.encode(new ByteWriter(rowKey.length() + record.length())).raw(record));
  }

  /** Whether both versions were created in the same incarnation of the same region. */
  public boolean isOfSameOrigin(StoredRow other) {
    return origin == other.origin;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoredRow storedRow
        && at == storedRow.at
        && origin == storedRow.origin
        && homeEpoch == storedRow.homeEpoch
        && record.equals(storedRow.record);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(at) ^ record.hashCode();
  }

  @Override
  public String toString() {
    return version() + ", " + record;
  }
}
