package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.kv.ColumnFamily;
import java.util.Optional;

/**
 * The prepares and verdicts of transactions: docs/formats.md, section 11. They never move, because
 * a partition gives no slots away while it has any.
 */
public final class LockKeyspace extends RecordKeyspace {
  LockKeyspace() {}

  /** The key of one of a transaction's records. */
  public Bytes key(TransactionId transaction, int number) {
    return transaction.write(new ByteWriter()).u16(number).toBytes();
  }

  @Override
  public ColumnFamily family() {
    return ColumnFamily.LOCKS;
  }

  @Override
  public Optional<StoredKey> rowOf(Bytes key) {
    return Optional.empty();
  }

  /** The bodies are commands, which the partition decodes when it opens. */
  @Override
  protected void verifyContent(StoredRecord record) throws FormatException {
    TransactionId unused = TransactionId.read(new ByteReader(record.key()));
  }
}
