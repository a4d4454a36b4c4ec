package dev.isochrone.zone.store.record;

import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The part of a partition's digest that is not in runs. The <b>digest</b> is a sum of hashes of the
 * partition's content. Rows and conflict records are in runs, but the records of open transactions
 * ({@link LockKeyspace}) are not.
 *
 * <p>This part is stored separately, so that the verification of a checkpoint notices a missing
 * record of a transaction without reading the rows. A store has it from its first flush into runs
 * on.
 */
public final class RecordsDigest {
  private static final List<RecordKeyspace> COVERED =
      Keyspaces.OF_RECORDS.stream()
          .filter(keyspace -> keyspace.family() != ColumnFamily.CONFLICTS)
          .toList();
  private static final Bytes KEY = Bytes.wrap(new byte[] {9});

  private RecordsDigest() {}

  /** The contribution of an entry of any keyspace. Throws if the entry is damaged. */
  public static Digest of(Keyspace keyspace, KvEntry entry) {
    try {
      return keyspace.digest(entry);
    } catch (FormatException e) {
      throw StoreException.damaged(keyspace.family(), e);
    }
  }

  /** Reads all covered records. */
  public static Digest compute(KvSnapshot store) {
    return COVERED.stream()
        .flatMap(keyspace ->
            Streams.stream(store.from(keyspace.family(), Bytes.EMPTY))
                .map(entry -> of(keyspace, entry)))
        .reduce(Digest.ZERO, Digest::plus);
  }

  /** The digest that the last flush has stored. */
  public static Optional<Digest> read(KvSnapshot store) {
    return store.get(ColumnFamily.DIGESTS, KEY).map(RecordsDigest::decode);
  }

  /** Returns the change that stores the digest which results from writing these records. */
  public static KvChange after(
      KvSnapshot store, Function<RecordKeyspace, Collection<StoredRecord>> written) {
    Digest sum = read(store).orElseGet(() -> compute(store));
    for (RecordKeyspace keyspace : COVERED) {
      for (StoredRecord record : written.apply(keyspace)) {
        Optional<Digest> replaced =
            store
                .get(keyspace.family(), record.key())
                .map(value -> of(keyspace, new KvEntry(record.key(), value)));
        sum = sum.plus(record.digest()).minus(replaced.orElse(Digest.ZERO));
      }
    }
    Bytes body = new ByteWriter().u64(sum.high()).u64(sum.low()).toBytes();
    return new KvChange.Put(
        ColumnFamily.DIGESTS, KEY, Envelope.seal(ColumnFamily.DIGESTS, KEY, body));
  }

  private static Digest decode(Bytes value) {
    try {
      ByteReader in = Envelope.open(ColumnFamily.DIGESTS, new KvEntry(KEY, value));
      return new Digest(in.u64(), in.u64());
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.DIGESTS, e);
    }
  }
}
