package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;

/**
 * Digests by which a leader confirms that a range still has the rows that a transaction read: the
 * transaction keeps the digest of what it has read, and the leader computes it again. A digest
 * covers the rows that the leader returns. From format level 4 on these include no tombstones, so a
 * row that was inserted and deleted again meanwhile is no conflict.
 */
public final class RowDigests {
  private RowDigests() {}

  /** A digest of the keys and versions of rows, in any order. */
  public static Digest of(List<KeyedRow> rows) {
    Digest digest = Digest.ZERO;
    for (KeyedRow row : rows) {
      digest = digest.plus(of(row.key(), row.row()));
    }
    return digest;
  }

  public static Digest of(StoredKey key, StoredRow row) {
    return row.versionDigest(key);
  }
}
