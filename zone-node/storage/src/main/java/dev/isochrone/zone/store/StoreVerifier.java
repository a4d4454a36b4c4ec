package dev.isochrone.zone.store;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.RecordsDigest;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.SessionCodec;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a store's complete content against its metadata: every checksum, one version per row,
 * the digests over rows, records and sessions, the number of live rows by table and origin, and an
 * outbox without gaps. It therefore detects missing data as well as changed data.
 */
public final class StoreVerifier {
  private final BooleanSupplier shouldContinue;
  private final SortedMap<RowCountKey, Long> rowCounts = new TreeMap<>();
  private Digest digest = Digest.ZERO;
  private @Nullable StoredKey lastRow;

  /** The sequence of the last change that was read from the outbox. */
  private long lastChange;

  private StoreVerifier(BooleanSupplier shouldContinue, long outboxTrimmed) {
    this.lastChange = outboxTrimmed;
    this.shouldContinue = shouldContinue;
  }

  /**
   * Verifies the content and returns its metadata.
   *
   * @param shouldContinue called regularly; false cancels the verification, which takes about a
   *     second per million rows
   * @throws StoreException if anything is damaged, missing or newer than this release
   * @throws CancellationException if it was cancelled
   */
  public static PartitionMetadata verify(KvSnapshot snapshot, BooleanSupplier shouldContinue) {
    return check(snapshot, Keyspaces.ALL, shouldContinue);
  }

  /**
   * Like {@link #verify}, but skips the content of runs. The daily scrub, a background pass over
   * all runs, checks that.
   */
  public static PartitionMetadata verifyOutsideRuns(
      KvSnapshot snapshot, BooleanSupplier shouldContinue) {
    return check(
        snapshot,
        Keyspaces.ALL.stream().filter(keyspace -> !snapshot.isInRuns(keyspace.family())).toList(),
        shouldContinue);
  }

  /**
   * For the salvage of a damaged store: returns its metadata, with the digest and the row counts of
   * only those entries that {@link KvSnapshot#salvage} still finds.
   */
  public static PartitionMetadata recount(KvSnapshot snapshot) {
    PartitionMetadata metadata = verifyOutsideRuns(snapshot, () -> true);
    StoreVerifier verifier = new StoreVerifier(() -> true, metadata.outbox().trimmed());
    Keyspaces.ALL.forEach(each -> verifier.verifyEntries(each, snapshot.salvage(each.family())));
    return metadata.withContent(verifier.digest, verifier.rowCounts);
  }

  private static PartitionMetadata check(
      KvSnapshot snapshot, List<Keyspace> keyspaces, BooleanSupplier shouldContinue) {
    if (PartitionMetadataCodec.isInstalling(snapshot)) {
      throw StoreException.damaged(ColumnFamily.META, "an install was interrupted");
    }
    PartitionMetadata metadata = PartitionMetadataCodec.read(snapshot);
    StoreVerifier verifier = new StoreVerifier(shouldContinue, metadata.outbox().trimmed());
    keyspaces.forEach(
        each -> verifier.verifyEntries(each, snapshot.from(each.family(), Bytes.EMPTY)));
    if (verifier.lastChange != metadata.outbox().last()) {
      throw StoreException.damaged(ColumnFamily.OUTBOX, "it does not end where the metadata says");
    }
    SessionCodec.verify(snapshot, metadata.applied());
    // The metadata's digest covers rows and records together, so it can't be compared if the rows
    // were skipped. The records outside the runs, those of open transactions, have a separate
    // digest for this case. A store has that digest only from its first flush into runs on, and
    // passes without it.
    if (!keyspaces.contains(Keyspaces.ROWS)) {
      if (!RecordsDigest.read(snapshot).orElse(verifier.digest).equals(verifier.digest)) {
        throw StoreException.damaged(ColumnFamily.LOCKS, "the records do not match their digest");
      }
    } else if (!verifier.digest.equals(metadata.digest())
        || !verifier.rowCounts.equals(metadata.parts().rowCounts())) {
      throw StoreException.damaged(
          ColumnFamily.ROWS,
          "rows and conflict records do not match the digest and counts in the metadata");
    }
    return metadata;
  }

  private void verifyEntries(Keyspace keyspace, Iterator<KvEntry> entries) {
    try {
      while (entries.hasNext()) {
        checkCancelled();
        KvEntry entry = entries.next();
        keyspace.verify(entry);
        digest = digest.plus(keyspace.digest(entry));
        if (keyspace.family() == ColumnFamily.ROWS) {
          countRow(RowKey.decode(entry.key()), entry.value());
        } else if (keyspace.family() == ColumnFamily.OUTBOX) {
          countChange(new ByteReader(entry.key()).u64());
        }
      }
    } catch (FormatException e) {
      throw StoreException.damaged(keyspace.family(), e);
    }
  }

  private void countRow(RowKey key, Bytes record) throws FormatException {
    if (key.key().equals(lastRow)) {
      throw FormatException.malformed("a row is stored twice");
    }
    lastRow = key.key();
    if (!RecordCodec.isTombstone(record)) {
      rowCounts.merge(
          new RowCountKey(key.key().tableId(), key.version().stamp().origin()), 1L, Long::sum);
    }
  }

  private void countChange(long sequence) throws FormatException {
    if (sequence != lastChange + 1) {
      throw FormatException.malformed("change " + sequence + " after " + lastChange);
    }
    lastChange = sequence;
  }

  private void checkCancelled() {
    if (!shouldContinue.getAsBoolean()) {
      throw new CancellationException("the verification was cancelled");
    }
  }
}
