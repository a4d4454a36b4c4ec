package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;

/**
 * The key of a row version in the row store: the stored key, followed by the inverted version, so
 * that the newest version comes first.
 *
 * <p>A version is a home epoch and a stamp. The epoch precedes the stamp, because a new home's
 * first write must win over a later stamp of the old home.
 */
public record RowKey(StoredKey key, Version version) {
  public static final int VERSION_BYTES = 16;

  /** Encodes the key. The byte order is ascending by stored key and descending by version. */
  public Bytes encode() {
    Stamp stamp = version.stamp();
    return new ByteWriter(length())
        .raw(key.bytes())
        .u32(~version.homeEpoch())
        .u64(~stamp.at().packed())
        .u32(~stamp.origin().number())
        .toBytes();
  }

  /** The size of the encoded key in bytes. */
  public int length() {
    return key.bytes().length() + VERSION_BYTES;
  }

  /** The row of an encoded key, which is not validated. */
  public static StoredKey rowOf(Bytes encoded) {
    return new StoredKey(encoded.slice(0, encoded.length() - VERSION_BYTES));
  }

  /** Decodes a row store key. */
  public static RowKey decode(Bytes bytes) throws FormatException {
    int split = bytes.length() - VERSION_BYTES;
    if (split < 1) {
      throw new FormatException(FormatException.Problem.TRUNCATED, "row key");
    }
    ByteReader in = new ByteReader(bytes.shared(), split, VERSION_BYTES);
    int epoch = ~in.u32();
    long at = ~in.u64();
    int origin = ~in.u32();
    if (epoch < 0 || at < 0 || origin < 1) {
      throw FormatException.malformed("the version of a row key is invalid");
    }
    Stamp stamp = new Stamp(new HlcTimestamp(at), new Origin(origin));
    return new RowKey(StoredKey.decode(bytes.slice(0, split)), new Version(epoch, stamp));
  }

  /**
   * Whether a row store key belongs to a version of this row. No stored key is a prefix of another,
   * so comparing the length and the prefix is sufficient, and the versions of a row are contiguous.
   */
  public static boolean belongsTo(StoredKey key, Bytes rowKey) {
    return rowKey.length() == key.bytes().length() + VERSION_BYTES
        && rowKey.startsWith(key.bytes());
  }
}
