package dev.isochrone.zone.store.checkpoint;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * Replaces all files of a closed replica by new ones with the same content, so that no byte stays
 * of what the engine wrote before. It needs room for a second copy of the store.
 *
 * <p>The content is copied into a new checkpoint, from which the store is then restored. The
 * rewrite also deletes the files that an earlier recovery has <b>set aside</b>: an untrusted store,
 * and a damaged checkpoint. A crash at any point leaves a state from which {@link StoreRecovery}
 * recovers.
 */
public final class StoreRewrite {
  /** The size of one transaction. */
  private static final int CHUNK_BYTES = 4 << 20;

  private StoreRewrite() {}

  /** Rewrites the store and its checkpoint. Takes the replica's lock. */
  public static void run(ReplicaFiles replica, BootId boot) throws IOException {
    run(
        replica,
        boot,
        (from, to) -> copy(from, to, (all, family) -> all.from(family, Bytes.EMPTY)));
  }

  /** The same with a copier that fills the new engine from the old one. */
  static void run(ReplicaFiles replica, BootId boot, BiConsumer<KvEngine, KvEngine> copier)
      throws IOException {
    FileOperations disk = replica.disk();
    CheckpointFiles checkpoints = new CheckpointFiles(replica);
    ReplicaLock lock = ReplicaLock.acquire(replica.lock());
    try (lock) {
      // No other replica can give this one a state during the rewrite, so the recovery must not
      // give up files in the hope of a replacement.
      StoreRecovery.RecoveredStore store =
          StoreRecovery.open(replica, boot, /* isReplaceable= */ () -> false);
      LogPosition position = store.metadata().applied();
      try (FileEngine engine = store.engine()) {
        // The new checkpoint is verified and durable before the store is deleted, so that a start
        // after a crash can restore from it. A store that has applied nothing gets no checkpoint.
        if (position.isAfter(LogPosition.START)) {
          checkpoints.build(position, target -> copier.accept(engine, target));
          checkpoints.publish(checkpoints.verifyCopy(CheckpointFiles.Depth.EVERYTHING, () -> true));
          disk.sync(replica.checkpoints());
        } else if (Files.exists(replica.untrustedStore())
            || Files.exists(replica.damagedCheckpoint())) {
          throw new IOException(
              "what is set aside in "
                  + replica.root()
                  + " may be the only copy of its rows, because no checkpoint is left. Let the"
                  + " replica recover, and stop the node cleanly");
        }
      }
      // Delete the marker of a clean shutdown first: without it, a start after a crash does not
      // trust the store's files.
      disk.delete(replica.shutdownMarker());
      disk.sync(replica.root());
      disk.delete(replica.liveStore());
      disk.delete(replica.untrustedStore());
      disk.delete(replica.damagedCheckpoint());
      if (position.isAfter(LogPosition.START)) {
        checkpoints.restore(checkpoints.newestFirst().get(0), replica.liveStore());
        disk.replace(
            replica.shutdownMarker(),
            new ShutdownMarker(ShutdownMarker.State.CLOSED, boot.get()).encode());
      }
      disk.sync(replica.root());
    }
  }

  static void copy(
      KvEngine from, KvEngine to, BiFunction<KvSnapshot, ColumnFamily, Iterator<KvEntry>> reader) {
    try (KvSnapshot snapshot = from.snapshot()) {
      for (ColumnFamily family : ColumnFamily.values()) {
        Iterator<KvEntry> entries = reader.apply(snapshot, family);
        while (entries.hasNext()) {
          List<KvChange> chunk = new ArrayList<>();
          for (long bytes = 0; bytes < CHUNK_BYTES && entries.hasNext(); ) {
            KvEntry entry = entries.next();
            chunk.add(new KvChange.Put(family, entry.key(), entry.value()));
            bytes += entry.key().length() + entry.value().length();
          }
          to.write(KvBatch.of(chunk));
        }
      }
    }
  }
}
