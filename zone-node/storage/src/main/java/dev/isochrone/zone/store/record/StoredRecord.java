package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;

/**
 * An entry of a replica's store that is not a row, such as a conflict record. Each kind of record
 * has its own {@link RecordKeyspace}, which says where its records are stored.
 *
 * @param body the encoded content; empty only if the record is removed
 */
public record StoredRecord(RecordKeyspace keyspace, Bytes key, Bytes body) {
  /**
   * The marker of a removed record. It is never stored: in a memtable it hides the record that is
   * on disk, until the flush deletes that record. Rows have the same in {@link StoredRow#removed}.
   */
  public static StoredRecord removed(RecordKeyspace keyspace, Bytes key) {
    return new StoredRecord(keyspace, key, Bytes.EMPTY);
  }

  /** Whether the record was removed, so that no reader may see it. */
  public boolean isRemoved() {
    return body.isEmpty();
  }

  /**
   * The record's contribution to its partition's digest, the sum of hashes that is equal on all
   * replicas at the same log position.
   */
  public Digest digest() {
    return !isRemoved() && keyspace.isInDigest(this) ? Digest.of(key, body) : Digest.ZERO;
  }

  /** The engine change that stores the record, or deletes a removed one. */
  public KvChange change() {
    ColumnFamily family = keyspace.family();
    return isRemoved()
        ? new KvChange.Delete(family, key)
        : new KvChange.Put(family, key, Envelope.seal(family, key, body));
  }
}
