package dev.isochrone.zone.store.checkpoint;

import com.google.common.base.Throwables;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.StoreLoader;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SessionCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a replica's store from its live files, or from the last checkpoint after an unclean
 * shutdown. A <b>checkpoint</b> is a verified copy of the store at one log position. The replica
 * replays the log after that position.
 *
 * <p>After a power loss the live files can't be trusted: without a sync per commit, the operating
 * system writes pages in any order, and the engine has no checksum per page, so its root may point
 * to missing pages. A file, the <b>marker</b>, tells whether they can be trusted: the store was
 * closed cleanly, or the boot id shows that only the process has ended, and not the kernel. Another
 * file, the <b>rebuild request</b>, forbids trusting them.
 *
 * <p>A recovery that is interrupted at any point can start again. The marker of untrusted files is
 * deleted first, durably. A new marker is written last, once the replacement is complete and
 * durable. Engine files without a marker are moved or deleted, never read.
 *
 * <p>An error of the disk ends the start, and the next one tries the same files again. Only files
 * whose content is wrong are given up, and they are set aside. A damaged run is a reason to give
 * files up only if another replica can replace them. Otherwise the store opens, and the reads of
 * that run fail, until a {@link StoreSalvage}.
 */
public final class StoreRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);

  private final ReplicaFiles replica;
  private final FileOperations disk;
  private final CheckpointFiles checkpointFiles;
  private final String bootId;
  private final BooleanSupplier isReplaceable;

  private StoreRecovery(ReplicaFiles replica, BootId boot, BooleanSupplier isReplaceable) {
    this.replica = replica;
    this.disk = replica.disk();
    this.checkpointFiles = new CheckpointFiles(replica);
    this.bootId = boot.get();
    this.isReplaceable = isReplaceable;
  }

  /** The opened engine and its metadata. */
  record RecoveredStore(FileEngine engine, PartitionMetadata metadata) {}

  /**
   * Opens the engine, checks it, and marks it as in use.
   *
   * @param isReplaceable whether the state of another replica can be fetched
   * @throws StoreException if a newer release wrote the files, or if the JVM lacks an option that
   *     the engine needs
   * @throws IOException if the disk refuses a read or a write
   */
  static RecoveredStore open(ReplicaFiles replica, BootId boot, BooleanSupplier isReplaceable)
      throws IOException {
    try {
      return new StoreRecovery(replica, boot, isReplaceable).open();
    } catch (StoreException e) {
      if (e.isDiskError()) {
        throw new IOException(
            "the disk of %s fails: %s. Its checkpoint is kept. Make room or repair the disk, and start again"
                .formatted(replica.root(), Throwables.getRootCause(e).getMessage()),
            e);
      }
      throw e;
    }
  }

  private RecoveredStore open() throws IOException {
    checkpointFiles.deleteIncomplete();
    if (!Files.exists(replica.rebuildRequest()) && canTrustLiveStore()) {
      // The marker now says that the store is open under this boot id. It must be written before
      // the engine changes any file, or a power loss would leave a marker of a clean shutdown.
      writeMarker();
      Optional<RecoveredStore> recovered = openLiveStore();
      if (recovered.isPresent()) {
        return recovered.get();
      }
    }
    return rebuild();
  }

  private boolean canTrustLiveStore() throws IOException {
    try {
      return ShutdownMarker.decode(Files.readAllBytes(replica.shutdownMarker()))
          .canTrustFiles(bootId);
    } catch (NoSuchFileException e) {
      return false;
    } catch (FormatException e) {
      if (e.problem() == FormatException.Problem.NEWER_FORMAT) {
        throw new StoreException(Problem.NEWER_FORMAT, replica.shutdownMarker().toString(), e);
      }
      return false;
    }
  }

  private void writeMarker() throws IOException {
    disk.replace(
        replica.shutdownMarker(), new ShutdownMarker(ShutdownMarker.State.OPEN, bootId).encode());
  }

  private Optional<RecoveredStore> openLiveStore() throws IOException {
    try {
      FileEngine engine = replica.engines().open(replica.liveStore());
      try {
        PartitionMetadata metadata = StoreLoader.loadMetadata(engine);
        requireNotBehindCheckpoint(metadata);
        verifySessions(engine, metadata);
        // This finds missing and truncated runs. They are a reason to give the files up only if
        // another replica can replace them.
        if (isReplaceable.getAsBoolean()) {
          engine.verifyRoots();
        }
        return Optional.of(new RecoveredStore(engine, metadata));
      } catch (IOException | RuntimeException e) {
        engine.close();
        throw e;
      }
    } catch (StoreException e) {
      e.throwUnlessDamage();
      LOG.warn("{}: store is damaged; rebuilding it from checkpoint and log", replica.root(), e);
      return Optional.empty();
    }
  }

  /**
   * Checks that no write session is missing or damaged. If one were, a write that its client
   * repeats would take effect twice.
   */
  private static void verifySessions(FileEngine engine, PartitionMetadata metadata) {
    try (KvSnapshot snapshot = engine.snapshot()) {
      SessionCodec.verify(snapshot, metadata.applied());
    }
  }

  /**
   * Checks that the engine is not older than its checkpoint. Otherwise it lost data, or an
   * interrupted install emptied it.
   */
  private void requireNotBehindCheckpoint(PartitionMetadata metadata) throws IOException {
    LogPosition checkpoint = checkpointFiles.newestPosition();
    if (checkpoint.isAfter(metadata.applied())) {
      throw new StoreException(
          Problem.DAMAGED,
          "the store is at " + metadata.applied() + ", but its checkpoint is at " + checkpoint);
    }
  }

  private RecoveredStore rebuild() throws IOException {
    disk.makeDirectory(replica.checkpoints());
    disk.delete(replica.shutdownMarker());
    disk.sync(replica.root());
    boolean hadStore = moveStoreAside();
    Optional<Path> checkpoint = findValidCheckpoint();
    // The request has to stay until here, because verify is stricter while it exists.
    disk.delete(replica.rebuildRequest());
    if (checkpoint.isPresent()) {
      checkpointFiles.restore(checkpoint.get(), replica.liveStore());
    }
    if (hadStore || checkpoint.isPresent()) {
      LOG.warn(
          "{}: unclean shutdown; recovering the store from {}",
          replica.root(),
          checkpoint.map(Path::toString).orElse("the complete log"));
    }
    writeMarker();
    FileEngine engine = replica.engines().open(replica.liveStore());
    try {
      return new RecoveredStore(engine, StoreLoader.loadMetadata(engine));
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  /**
   * Moves the engine's files aside; false if there were none. If an earlier recovery already moved
   * files aside, those stay, and its unfinished result is deleted.
   */
  private boolean moveStoreAside() throws IOException {
    if (Files.exists(replica.untrustedStore())) {
      disk.delete(replica.liveStore());
      disk.sync(replica.root());
      return true;
    }
    if (!Files.exists(replica.liveStore())) {
      return false;
    }
    disk.move(replica.liveStore(), replica.untrustedStore());
    disk.sync(replica.root());
    return true;
  }

  private Optional<Path> findValidCheckpoint() throws IOException {
    for (Path checkpoint : checkpointFiles.newestFirst()) {
      try {
        verify(checkpoint);
        return Optional.of(checkpoint);
      } catch (StoreException e) {
        e.throwUnlessDamage();
        LOG.warn("{} is damaged; moving it to {}", checkpoint, replica.damagedCheckpoint(), e);
        disk.delete(replica.damagedCheckpoint());
        disk.move(checkpoint, replica.damagedCheckpoint());
      }
    }
    return Optional.empty();
  }

  /**
   * Verifies a checkpoint, and throws if it must be given up. Its runs are checked only if another
   * replica can replace them.
   *
   * <p>The runs' blocks may be intact, but not match the <b>digest</b>, the sum of checksums that
   * the partition expects. A fault of the software would cause that in all replicas alike. If each
   * then gave up its checkpoint, no replica would have the rows. So such a mismatch is tolerated
   * unless a rebuild was requested, and only the records outside the runs must be intact.
   */
  private void verify(Path checkpoint) throws IOException {
    if (isReplaceable.getAsBoolean()) {
      try {
        checkpointFiles.verify(checkpoint, CheckpointFiles.Depth.EVERYTHING, () -> true);
        return;
      } catch (StoreException e) {
        if (e.problem() != Problem.MISMATCH || Files.exists(replica.rebuildRequest())) {
          throw e;
        }
        LOG.error("{} is kept, because all replicas may have its wrong digest", checkpoint, e);
      }
    }
    checkpointFiles.verify(checkpoint, CheckpointFiles.Depth.RECORDS, () -> true);
  }
}
