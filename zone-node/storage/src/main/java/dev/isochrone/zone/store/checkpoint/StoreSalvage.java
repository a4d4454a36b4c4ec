package dev.isochrone.zone.store.checkpoint;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Repairs a closed replica whose runs are damaged, when no intact replica exists. It rewrites the
 * store without the rows that the damage has lost, and with the digest of the rest. No older
 * version takes the place of a lost row. {@code plan} finds the losses, and {@code run} rewrites
 * the store.
 */
public final class StoreSalvage {
  private static final long CACHE_BYTES = 16L << 20;

  private final ReplicaFiles replica;
  private final BootId boot;

  /** The store's metadata as it is stored, with the row counts from before the damage. */
  private final PartitionMetadata before;

  /**
   * The same metadata, with the digest and the counts of only those rows that are still readable.
   */
  private final PartitionMetadata after;

  private StoreSalvage(ReplicaFiles replica, BootId boot, KvSnapshot content) {
    this.replica = replica;
    this.boot = boot;
    this.before = PartitionMetadataCodec.read(content);
    this.after = StoreVerifier.recount(content);
  }

  /**
   * Recovers a store as a start does, and reads all of it.
   *
   * @return empty if it is intact, or if the next start repairs it without a loss
   */
  public static Optional<StoreSalvage> plan(
      ReplicaFiles replica, BootId boot, boolean hasOtherReplicas) throws IOException {
    var config = new CheckpointManager.Config(Long.MAX_VALUE, boot, () -> hasOtherReplicas);
    Optional<StoreSalvage> found = survey(replica, config);
    // If the survey has met damage that a rebuild from the checkpoint may repair, it has deleted
    // the shutdown marker. A second survey then rebuilds the store, and finds what damage remains.
    return Files.exists(replica.shutdownMarker()) ? found : survey(replica, config);
  }

  private static Optional<StoreSalvage> survey(
      ReplicaFiles replica, CheckpointManager.Config config) throws IOException {
    CheckpointManager files = CheckpointManager.open(replica, config, failure -> {});
    try (KvEngine engine = files.engine();
        KvSnapshot content = engine.snapshot()) {
      engine.limitCache(CACHE_BYTES);
      return isIntact(engine)
          ? Optional.empty()
          : Optional.of(new StoreSalvage(replica, config.boot(), content));
    } finally {
      files.onClosed(/* cleanly= */ true);
    }
  }

  private static boolean isIntact(KvEngine engine) {
    try {
      engine.verifyRuns(() -> {});
      return true;
    } catch (StoreException e) {
      e.throwUnlessDamage();
      return false;
    }
  }

  /** How many live rows each table loses, by its id. */
  public SortedMap<Integer, Long> lostRows() {
    SortedMap<Integer, Long> lost = new TreeMap<>();
    before.parts().rowCounts().forEach((key, rows) -> lost.merge(key.tableId(), rows, Long::sum));
    after.parts().rowCounts().forEach((key, rows) -> lost.merge(key.tableId(), -rows, Long::sum));
    lost.values().removeIf(rows -> rows == 0);
    return lost;
  }

  /**
   * The last time that the store has applied. The next start applies the later entries of the log
   * again, to a store that lacks the lost rows.
   */
  public HlcTimestamp replaysAfter() {
    return before.time().last();
  }

  /** Does the {@link StoreRewrite}. It fails if the store has changed since the plan. */
  public void run() throws IOException {
    StoreRewrite.run(
        replica,
        boot,
        (from, to) -> {
          from.limitCache(CACHE_BYTES);
          StoreRewrite.copy(from, to, KvSnapshot::salvage);
          to.write(KvBatch.of(PartitionMetadataCodec.changes(before, after)));
        });
  }
}
