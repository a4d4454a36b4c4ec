package dev.isochrone.zone.store.runs;

import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.RecordsDigest;

/**
 * Tells what the runs of a store must contain. A <b>digest</b> is a checksum that is a sum of one
 * contribution for each entry. A {@link Scrub} reads all runs and adds up their entries'
 * contributions. If that differs from the expected sum, an entry was lost or changed.
 */
interface ContentDigest {
  /**
   * Uses the digest that applying the log has put into a partition's metadata. That digest also
   * covers records outside of runs, so their sum is subtracted.
   */
  ContentDigest OF_PARTITION =
      new ContentDigest() {
        @Override
        public Digest of(ColumnFamily family, KvEntry entry) {
          return RecordsDigest.of(Keyspaces.of(family).orElseThrow(), entry);
        }

        @Override
        public Digest expected(KvSnapshot store) {
          return PartitionMetadataCodec.read(store).digest().minus(RecordsDigest.compute(store));
        }
      };

  /** The contribution of a row or a conflict record. */
  Digest of(ColumnFamily family, KvEntry entry);

  /** The sum of all contributions, according to the records outside of runs. */
  Digest expected(KvSnapshot store);
}
