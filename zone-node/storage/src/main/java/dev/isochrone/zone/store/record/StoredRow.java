package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.StoreException;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest version of a row, as stored. It keeps the version as plain numbers, because memory
 * holds hundreds of thousands of these and every extra object costs garbage collection time.
 */
public final class StoredRow {
  private static final VarHandle U32 = ByteReader.bigEndian(int[].class);
  private static final VarHandle U64 = ByteReader.bigEndian(long[].class);

  /** Copying a shorter record is cheaper than hashing it as a stream. */
  private static final int COPIED_BYTES_MAX = 256;

  private final long at;
  private final int origin;
  private final int homeEpoch;

  // The place of the record, which may be a block of a run.
  private final byte[] array;
  private final int from;
  private final int to;

  /** Null until it is copied from its block. Threads may each copy it. */
  private @Nullable Bytes record;

  /**
   * Creates a row.
   *
   * @param record the encoded row; its checksum is verified when {@code RecordCodec} decodes it
   */
  public StoredRow(Version version, Bytes record) {
    this.at = version.stamp().at().packed();
    this.origin = version.stamp().origin().number();
    this.homeEpoch = version.homeEpoch();
    this.array = record.shared();
    this.from = 0;
    this.to = record.length();
    this.record = record;
  }

  /**
   * Creates a row that points into a block of a run, and so keeps that block in memory.
   *
   * @param version the offset of the version, which is encoded as in a {@link RowKey}, with
   *     inverted bits. The record follows it
   * @param to the end of the record
   */
  public StoredRow(byte[] block, int version, int to) {
    this.array = block;
    this.homeEpoch = ~(int) U32.get(array, version);
    this.at = ~(long) U64.get(array, version + Integer.BYTES);
    this.origin = ~(int) U32.get(array, version + Integer.BYTES + Long.BYTES);
    this.from = version + RowKey.VERSION_BYTES;
    this.to = to;
    if (homeEpoch < 0 || at < 0 || origin < 1 || from > to) {
      throw StoreException.damaged(ColumnFamily.ROWS, "the version of a row is invalid");
    }
  }

  /**
   * The state of a row that was removed from the store. Unlike a tombstone, it has no record, and
   * is never stored: in a memtable it hides the version in the engine from readers, and the flush
   * deletes that version.
   */
  public static StoredRow removed(Version version) {
    return new StoredRow(version, Bytes.EMPTY);
  }

  /** Whether the row was removed, so that no reader may see it. */
  public boolean isRemoved() {
    return from == to;
  }

  public Version version() {
    return new Version(homeEpoch, new Stamp(new HlcTimestamp(at), new Origin(origin)));
  }

  public int homeEpoch() {
    return homeEpoch;
  }

  public Origin origin() {
    return new Origin(origin);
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
    return RecordCodec.time(array, from);
  }

  public Bytes record() {
    Bytes copy = record;
    if (copy == null) {
      copy = Bytes.wrap(Arrays.copyOfRange(array, from, to));
      record = copy;
    }
    return copy;
  }

  /** An equal row that keeps no block in memory. A block can be far larger than its row. */
  public StoredRow detached() {
    return from == 0 ? this : new StoredRow(version(), record());
  }

  /** Has the record between {@link #from} and {@link #to}. Callers must not change it. */
  public byte[] array() {
    return array;
  }

  public int from() {
    return from;
  }

  public int to() {
    return to;
  }

  /** The row's contribution to its partition's digest. */
  public Digest digest(StoredKey key) {
    int length = to - from;
    return Digest.of(
        length > COPIED_BYTES_MAX
            ? Murmur3.of(rowKey(key), array, from, length)
            : hashIn(new byte[rowKeyBytes(key) + length], key));
  }

  /** The sum of the rows' digests, with less garbage. */
  public static Digest digestOf(List<KeyedRow> rows) {
    byte[] buffer = new byte[COPIED_BYTES_MAX];
    long high = 0;
    long low = 0;
    for (KeyedRow each : rows) {
      StoredRow row = each.row();
      Digest one =
          rowKeyBytes(each.key()) + row.to - row.from > buffer.length
              ? row.digest(each.key())
              : Digest.of(row.hashIn(buffer, each.key()));
      Digest sum = new Digest(high, low).plus(one);
      high = sum.high();
      low = sum.low();
    }
    return new Digest(high, low);
  }

  /** The digest of its encoded {@link RowKey} alone. */
  public Digest versionDigest(StoredKey key) {
    return Digest.of(Murmur3.of(Bytes.wrap(rowKey(key))));
  }

  private Murmur3 hashIn(byte[] buffer, StoredKey key) {
    putRowKey(key, buffer);
    System.arraycopy(array, from, buffer, rowKeyBytes(key), to - from);
    return Murmur3.of(buffer, 0, rowKeyBytes(key) + to - from);
  }

  private static int rowKeyBytes(StoredKey key) {
    return key.bytes().length() + RowKey.VERSION_BYTES;
  }

  private byte[] rowKey(StoredKey key) {
    byte[] encoded = new byte[rowKeyBytes(key)];
    putRowKey(key, encoded);
    return encoded;
  }

  private void putRowKey(StoredKey key, byte[] buffer) {
    System.arraycopy(key.bytes().shared(), 0, buffer, 0, key.bytes().length());
    putVersion(buffer, key.bytes().length());
  }

  /** The size of its version and record in a block. */
  public int runBytes() {
    return RowKey.VERSION_BYTES + to - from;
  }

  /** Writes its version and record as a block has them. */
  public void copyTo(byte[] block, int offset) {
    putVersion(block, offset);
    System.arraycopy(array, from, block, offset + RowKey.VERSION_BYTES, to - from);
  }

  private void putVersion(byte[] buffer, int version) {
    U32.set(buffer, version, ~homeEpoch);
    U64.set(buffer, version + Integer.BYTES, ~at);
    U32.set(buffer, version + Integer.BYTES + Long.BYTES, ~origin);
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
        && record().equals(storedRow.record());
  }

  @Override
  public int hashCode() {
    return Long.hashCode(at) ^ record().hashCode();
  }

  @Override
  public String toString() {
    return version() + ", " + record();
  }
}
