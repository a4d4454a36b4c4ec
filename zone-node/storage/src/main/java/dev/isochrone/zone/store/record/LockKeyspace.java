package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The records that a partition stores for transactions that commit in two phases:
 *
 * <ul>
 *   <li>a <b>prepare</b> has a transaction's writes to this partition, and locks their rows;
 *   <li>an <b>intent</b> has its writes to another region, in case this region becomes the heir;
 *   <li>a <b>promise</b> says that the partition leaves an outcome in doubt to the controllers;
 *   <li>a <b>verdict</b> says that the transaction has committed, and at which time.
 * </ul>
 *
 * <p>A partition gives no slots away while it has a prepare. The partition that takes slots copies
 * all intents and promises, and in a merge also the verdicts.
 *
 * <pre>
 * key   transaction, u16 part (plus 32768 for an intent; 65534 for the promise; 65535 for the verdict)
 * body  hlc of the PREPARE, INTENT, PROMISE or COMMIT, then that command
 * </pre>
 */
public final class LockKeyspace extends RecordKeyspace {
  /**
   * The number of a transaction's verdict, the highest of its records. Its prepares are numbered
   * from 0, and its intents from {@code FIRST_INTENT}; then comes {@link #PROMISE}.
   */
  public static final int VERDICT = 0xFFFF;

  public static final int PROMISE = 0xFFFE;
  public static final int FIRST_INTENT = 0x8000;

  LockKeyspace() {}

  /** The key of one of a transaction's records. */
  public Bytes key(TransactionId transaction, int number) {
    return transaction.write(new ByteWriter()).u16(number).toBytes();
  }

  public static int numberOf(Bytes key) {
    return key.at(key.length() - 2) << 8 | key.at(key.length() - 1);
  }

  @Override
  public boolean goesWith(KvEntry entry, Predicate<StoredKey> rows) {
    // A partition that takes slots needs all records except prepares.
    return numberOf(entry.key()) >= FIRST_INTENT;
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
    var _ = TransactionId.read(new ByteReader(record.key()));
  }
}
