package dev.isochrone.zone.store.checkpoint;

import com.google.common.math.LongMath;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.Pace;
import dev.isochrone.zone.store.kv.RunStatus;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and verifies checkpoints of a replica as its log grows and as its engine replaces files,
 * and maintains its shutdown marker.
 *
 * <p>The <b>engine</b> is the part of the store that is on disk. It consists of runs, and of a
 * Xodus database for all that is not in runs. An older store has its rows in Xodus too, until its
 * <b>conversion</b> has moved them into runs. After a power loss the engine's files can't be
 * trusted, so the next start rebuilds them from the last <b>checkpoint</b>, a verified copy, and
 * from the log. The <b>shutdown marker</b> is the file that tells a start whether it may trust
 * them.
 *
 * <p>Between two flushes, the flusher copies the engine's files: hard links, and one file of at
 * most 8 MiB. A background thread then verifies all that is not in runs against the metadata. Only
 * then does the new checkpoint replace the previous one. If the copy is damaged, the engine is too:
 * the replica stops, and its next start rebuilds the engine. If a copy fails for any reason except
 * a failed sync, for instance because the disk is full, it is repeated after the log has grown by
 * an eighth of the usual amount.
 */
public final class CheckpointManager implements RecoveryPoints {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointManager.class);

  /**
   * The maximum number of log entries between checkpoints. The log is purged up to the last
   * checkpoint, and Ratis keeps a record of each remaining entry in memory, about 18 MB with this
   * value. An idle partition writes this many small entries in four hours.
   */
  static final long EVERY_ENTRIES = 65_536;

  /**
   * Between two checkpoints the log grows by {@code everyBytes} for each 2 GiB in Xodus, and by at
   * least {@code everyBytes}. Each checkpoint reads all of Xodus, which is large before a
   * conversion, or with a long outbox.
   */
  private static final long STORED_BYTES_PER_INTERVAL = 2L << 30;

  /**
   * If Xodus is no larger than this, the flusher itself verifies a checkpoint that is made to free
   * old files. Merges run on the flusher's thread too, so they can't replace files faster than
   * checkpoints free them.
   */
  private static final long INLINE_BYTES_MAX = 16L << 20;

  private static final int RETRIES_PER_INTERVAL = 8;

  /** A full disk gets checkpoints this much more often: by default, for each segment of the log. */
  private static final int FULL_DISK_FACTOR = 32;

  /** The longest total time for which a verification rests; see {@link Pace}. */
  private static final Duration DELAY_MAX = Duration.ofSeconds(5);

  private final ReplicaFiles replica;
  private final CheckpointFiles checkpointFiles;
  private final ReplicaLock lock;
  private final FileEngine engine;
  private final BootId boot;
  private final long everyBytes;
  private final BooleanSupplier hasOtherReplicas;
  private final Consumer<Throwable> onFailure;

  private volatile LogPosition lastCheckpoint;
  private volatile boolean closing;

  /**
   * Whether the engine's files must not be trusted any more. They then get no checkpoint, and no
   * marker of a clean shutdown.
   */
  private volatile boolean invalidated;

  private volatile long entriesMax = EVERY_ENTRIES;
  private volatile boolean isDiskFull;

  /** Whether the last attempt to make a checkpoint failed. */
  private volatile boolean failing;

  /**
   * How many bytes the log had grown since the opening of the store, at the last attempt to copy.
   * It starts negative, by an estimate of the growth between the last checkpoint and the restart,
   * so that this growth counts too. Only the flusher uses it.
   */
  private long lastCopyLogBytes;

  /**
   * Whether {@code lastCopyLogBytes} is still that estimate, which comes from the store's files.
   * Compression and overwrites can make it far too low, so a full disk does not rely on it. Only
   * the flusher uses it.
   */
  private boolean isGrowthEstimated;

  /** The index of the last applied entry at the last attempt to copy. Only the flusher uses it. */
  private long lastCopyIndex;

  /** The end of the last scrub before the last copy. Only the flusher uses it. */
  private OptionalLong lastCopyScrub = OptionalLong.empty();

  private final Object verifierLock = new Object();

  @GuardedBy("verifierLock") private @Nullable Thread verifier;

  /** Whether a thread waits for the running verification, which then should not rest any more. */
  @GuardedBy("verifierLock") private boolean isVerifierAwaited;

  private CheckpointManager(
      ReplicaFiles replica,
      ReplicaLock lock,
      StoreRecovery.RecoveredStore recovered,
      Config config,
      Consumer<Throwable> onFailure)
      throws IOException {
    this.replica = replica;
    this.checkpointFiles = new CheckpointFiles(replica);
    this.lock = lock;
    this.engine = recovered.engine();
    this.boot = config.boot();
    this.everyBytes = config.everyBytes();
    this.hasOtherReplicas = config.hasOtherReplicas();
    this.lastCheckpoint = checkpointFiles.newestPosition();
    this.lastCopyIndex = lastCheckpoint.index();
    boolean isNew = recovered.metadata().applied().equals(LogPosition.START);
    this.lastCopyLogBytes = isNew ? 0 : -checkpointFiles.bytesSinceNewest(replica.liveStore());
    this.isGrowthEstimated = !isNew;
    this.onFailure = onFailure;
  }

  /**
   * Settings of checkpoints.
   *
   * @param everyBytes growth of the log after which a checkpoint is made
   * @param hasOtherReplicas whether another node can replace a damaged checkpoint; thread-safe
   */
  public record Config(long everyBytes, BootId boot, BooleanSupplier hasOtherReplicas) {
    public Config(long everyBytes, BootId boot) {
      this(everyBytes, boot, () -> true);
    }

    public Config {
      if (everyBytes < 1) {
        throw new IllegalArgumentException("everyBytes must be positive, not " + everyBytes);
      }
    }
  }

  /**
   * Locks the replica's directory until the store is closed, and opens its engine. If the engine's
   * files can't be trusted, this first rebuilds them from the last checkpoint.
   *
   * @param onFailure called once, on any thread, if the engine's content turns out to be damaged:
   *     the replica must stop
   * @throws StoreException if another server uses the directory, or if a newer release wrote it
   */
  public static CheckpointManager open(
      ReplicaFiles replica, Config config, Consumer<Throwable> onFailure) throws IOException {
    replica.disk().makeDirectory(replica.root());
    replica.disk().sync(replica.root().resolveSibling("."));
    ReplicaLock lock = ReplicaLock.acquire(replica.lock());
    boolean opened = false;
    try {
      StoreRecovery.RecoveredStore recovered =
          StoreRecovery.open(replica, config.boot(), config.hasOtherReplicas());
      CheckpointManager manager =
          new CheckpointManager(replica, lock, recovered, config, onFailure);
      manager.engine.onDamage(manager::arrangeRepair);
      manager.completeFork(recovered.metadata());
      opened = true;
      return manager;
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }

  /**
   * Makes the first checkpoint of a split's child, if a crash came between the writing of its store
   * and {@link #onInherited}. The child got its rows from its parent's files, so no log could bring
   * them back after a power loss. Such a replica has no checkpoint and no identity yet, but its
   * metadata says that it is taking slots.
   */
  private void completeFork(PartitionMetadata metadata) throws IOException {
    if (lastCheckpoint.equals(LogPosition.START)
        && metadata.identity().isEmpty()
        && metadata.parts().split().isTaking()) {
      try {
        onInherited(metadata);
      } catch (IOException | RuntimeException e) {
        engine.close();
        throw e;
      }
    }
  }

  /**
   * The position of the newest checkpoint of a replica that may be closed; START if there is none.
   *
   * @param replicaDirectory may be absent
   */
  public static LogPosition newestCheckpoint(Path replicaDirectory) throws IOException {
    return CheckpointFiles.newestPosition(replicaDirectory.resolve("checkpoints"));
  }

  /**
   * Lets the next start replace a replica's store by its checkpoint, which that start verifies. The
   * replica may be open.
   */
  public static void requestRebuild(Path replicaDirectory) throws IOException {
    FileOperations.ofThisMachine()
        .replace(replicaDirectory.resolve(ReplicaFiles.REBUILD_REQUEST), new byte[0]);
  }

  /** The growth of the log after which a store with this much in Xodus gets its next checkpoint. */
  public static long intervalBytes(long everyBytes, long storedBytes) {
    return LongMath.saturatedMultiply(
        everyBytes, Math.max(1, storedBytes / STORED_BYTES_PER_INTERVAL));
  }

  /** The opened engine. The store that uses it closes it. */
  public FileEngine engine() {
    return engine;
  }

  @Override
  public LogPosition checkpointed() {
    return lastCheckpoint;
  }

  @Override
  public void onFlushed(PartitionMetadata metadata, long logBytes) {
    if (canCopy()
        && metadata.applied().isAfter(lastCheckpoint)
        && hasLogGrown(metadata, logBytes)) {
      lastCopyLogBytes = logBytes;
      isGrowthEstimated = false;
      lastCopyIndex = metadata.applied().index();
      copy(metadata.applied(), this::verifyInBackground);
      // After a failed copy, only the growth of the log leads to the next attempt.
    } else if (!failing) {
      onMaintained(metadata);
    }
  }

  @Override
  public void onMaintained(PartitionMetadata metadata) {
    RunStatus runs = engine.runStatus();
    // The position may equal that of the last checkpoint: a merge replaces files, but applies no
    // entry.
    if (canCopy()
        && !lastCheckpoint.isAfter(metadata.applied())
        && keepsTooManyDeletedFiles(runs)) {
      boolean isQuick = runs.isConverted() && runs.recordBytes() <= INLINE_BYTES_MAX;
      copy(
          metadata.applied(),
          isQuick ? position -> verify(position, () -> {}) : this::verifyInBackground);
    }
  }

  private boolean canCopy() {
    return !invalidated && !isVerifying();
  }

  private void copy(LogPosition position, Consumer<LogPosition> verification) {
    try {
      checkpointFiles.copy(engine, position);
      lastCopyScrub = engine.runStatus().scrubbedMillis();
      verification.accept(position);
    } catch (SyncFailedException e) {
      throw new UncheckedIOException(e);
    } catch (IOException e) {
      onFailed(position, e);
    }
  }

  @Override
  public void limitLog(long entriesMax, boolean isDiskFull) {
    this.entriesMax = Math.min(EVERY_ENTRIES, entriesMax);
    this.isDiskFull = isDiskFull;
  }

  /**
   * Whether the log has grown enough since the last copy, in bytes or in entries. A full disk or a
   * failed attempt divides the usual interval. With a full disk, the first flush after a start
   * always counts, because the growth before the start is only an estimate.
   */
  private boolean hasLogGrown(PartitionMetadata metadata, long logBytes) {
    int parts = isDiskFull ? FULL_DISK_FACTOR : failing ? RETRIES_PER_INTERVAL : 1;
    return logBytes - lastCopyLogBytes
            >= intervalBytes(everyBytes, engine.runStatus().recordBytes()) / parts
        || metadata.applied().index() - lastCopyIndex >= entriesMax / parts
        || (isDiskFull && isGrowthEstimated);
  }

  /**
   * Whether to make a checkpoint early, to free files that the engine has deleted but the newest
   * checkpoint still links to.
   *
   * <p>These files must exceed a third of Xodus. A checkpoint reads all of Xodus, but Xodus'
   * cleaner has then already read a third of that, so the cost per write does not grow with the
   * store. They must also exceed a minimum, which is at least a sixth of a store that has all rows
   * in runs. A full disk divides both limits.
   *
   * <p>After a <b>scrub</b>, the periodic pass over all runs, or after a start, one such file is
   * enough, because it may contain rows that were erased. Both show in a time of the last scrub
   * that differs from {@code lastCopyScrub}.
   */
  private boolean keepsTooManyDeletedFiles(RunStatus runs) {
    long floor =
        runs.isConverted() ? Math.max(engine.storedBytes() / 6, everyBytes / 16) : everyBytes / 4;
    long bytesMax = Math.max(runs.recordBytes() / 3, floor) / (isDiskFull ? FULL_DISK_FACTOR : 1);
    try {
      return checkpointFiles.bytesOnlyInNewest(replica.liveStore())
          > (runs.scrubbedMillis().equals(lastCopyScrub) ? bytesMax : 0);
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("{}: the checkpoint's files were not counted", replica.root(), e);
      return false;
    }
  }

  private void onFailed(LogPosition position, Exception cause) {
    failing = true;
    try {
      checkpointFiles.deleteIncomplete(); // Its links would keep merged files.
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
    LOG.warn(
        "{}: could not create a checkpoint at {}; trying again when the log has grown",
        replica.root(),
        position,
        cause);
  }

  @Override
  public boolean isFailing() {
    return failing;
  }

  @Override
  public long idleEntriesMax() {
    return isDiskFull || failing ? 0 : entriesMax / 2;
  }

  private boolean isVerifying() {
    synchronized (verifierLock) {
      return verifier != null;
    }
  }

  private boolean isVerifierAwaited() {
    synchronized (verifierLock) {
      return isVerifierAwaited;
    }
  }

  private void verifyInBackground(LogPosition position) {
    synchronized (verifierLock) {
      Thread thread =
          Threads.daemon(
              "checkpoint-" + replica.root().getFileName(),
              () -> verify(position, new Pace(DELAY_MAX, this::isVerifierAwaited)::step));
      verifier = thread;
      isVerifierAwaited = false;
      thread.start();
    }
  }

  /**
   * Verifies the copy, and makes it the newest checkpoint. A call that the operating system
   * refuses, as on a full disk, says nothing about the content, so the checkpoint is only tried
   * again later. Damaged content or a failed sync means that the engine's files can't be trusted,
   * and stops the replica.
   */
  private void verify(LogPosition position, Runnable step) {
    try {
      verifyAndPublish(CheckpointFiles.Depth.RECORDS, step);
    } catch (CancellationException e) {
      LOG.debug("{}: checkpoint at {} cancelled", replica.root(), position);
    } catch (StoreException | SyncFailedException e) {
      if (e instanceof StoreException store && store.isDiskError()) {
        onFailed(position, e);
      } else {
        invalidate();
        onFailure.accept(e);
      }
    } catch (IOException e) {
      onFailed(position, e);
    } catch (Throwable failure) { // Any failure must reach the replica.
      onFailure.accept(failure);
    } finally {
      synchronized (verifierLock) {
        verifier = null;
        verifierLock.notifyAll();
      }
    }
  }

  private void verifyAndPublish(CheckpointFiles.Depth depth, Runnable step) throws IOException {
    CheckpointManifest verified =
        checkpointFiles.verifyCopy(
            depth,
            () -> {
              step.run();
              return !closing;
            });
    checkpointFiles.publish(verified);
    lastCheckpoint = verified.position();
    failing = false;
    LOG.info("{}: checkpoint at {}", replica.root(), lastCheckpoint);
    replica.disk().delete(replica.untrustedStore());
    replica.disk().delete(replica.damagedCheckpoint());
  }

  @Override
  public void onInstalled(PartitionMetadata metadata) throws IOException {
    replaceNow(metadata, CheckpointFiles.Depth.EVERYTHING);
  }

  @Override
  public void onInherited(PartitionMetadata metadata) throws IOException {
    replaceNow(metadata, CheckpointFiles.Depth.RECORDS);
  }

  private void replaceNow(PartitionMetadata metadata, CheckpointFiles.Depth depth)
      throws IOException {
    awaitVerifier(); // The verifier reads a copy of the old content.
    checkpointFiles.copy(engine, metadata.applied());
    verifyAndPublish(depth, () -> {});
  }

  /**
   * Lets the next start rebuild the store because a run is damaged, and returns whether it will.
   * This runs on the thread that met the damage, because that thread's failure may end the process.
   * A partition's only replica is not rebuilt if its checkpoint shares the damaged file: the
   * rebuild would lose the intact rows too.
   */
  private boolean arrangeRepair(Path damaged) {
    try {
      if (!hasOtherReplicas.getAsBoolean() && checkpointFiles.links(damaged)) {
        return false;
      }
    } catch (IOException e) {
      LOG.warn("{}: the checkpoints were not listed", replica.root(), e);
      return false;
    }
    invalidate();
    return true;
  }

  @Override
  public void invalidate() {
    invalidated = true;
    try {
      replica.disk().delete(replica.shutdownMarker());
      replica.disk().sync(replica.root());
    } catch (IOException e) {
      LOG.error(
          "{}: could not delete the shutdown marker; the next start may use damaged files",
          replica.root(),
          e);
    }
  }

  @Override
  public void onClosed(boolean cleanly) {
    closing = true;
    awaitVerifier();
    try (lock) {
      if (cleanly && !invalidated) {
        markClosed();
      }
    } catch (SyncFailedException e) {
      LOG.error(
          "{}: could not sync the store's files while closing; the next start recovers from the"
              + " last checkpoint",
          replica.root(),
          e);
      invalidate(); // Otherwise the next start would trust the files, because of the marker written
      // at this start.
    } catch (IOException e) {
      LOG.warn("{}: closed, but could not write the shutdown marker", replica.root(), e);
    }
  }

  /**
   * Syncs all files and writes the marker of a clean shutdown. The engine syncs batches, but not
   * what it writes when it closes.
   */
  private void markClosed() throws IOException {
    FileOperations disk = replica.disk();
    for (String name : CheckpointFiles.fileLengths(replica.liveStore()).keySet()) {
      disk.sync(replica.liveStore().resolve(name));
    }
    disk.sync(replica.liveStore());
    disk.replace(
        replica.shutdownMarker(),
        new ShutdownMarker(ShutdownMarker.State.CLOSED, boot.get()).encode());
  }

  private void awaitVerifier() {
    boolean interrupted = false;
    synchronized (verifierLock) {
      isVerifierAwaited = true;
      while (verifier != null && verifier != Thread.currentThread()) {
        try {
          verifierLock.wait();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
