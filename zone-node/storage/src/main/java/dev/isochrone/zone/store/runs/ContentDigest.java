package dev.isochrone.zone.store.runs;

import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.RecordsDigest;

/** Tells what the runs of a store must contain, so that a {@link Scrub} finds lost entries. */
interface ContentDigest {
  /** Uses the digest that applying the log has put into a partition's metadata. */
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
