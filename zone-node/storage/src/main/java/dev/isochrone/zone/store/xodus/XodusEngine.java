package dev.isochrone.zone.store.xodus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.Connections;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.env.Environment;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.Environments;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.StoreConfig;
import jetbrains.exodus.env.Transaction;

/**
 * A {@link KvEngine} on one environment (a database in one directory) of Xodus, an embedded
 * key-value store. Xodus appends all changes to a log of files. Its <b>cleaner</b> is the garbage
 * collector of that log: it copies the live data out of old files, and deletes them.
 *
 * <p>Each batch is one exclusive transaction followed by one sync. Two write transactions in one
 * environment always conflict, whatever their keys. The only other one is that of the cleaner, and
 * they take turns. Snapshots are read-only transactions and take no lock that a writer holds.
 */
public final class XodusEngine implements FileEngine {
  /**
   * How long close() waits for open snapshots. Reads take milliseconds; an export may take longer
   * than this, and then fails.
   */
  private static final long CLOSE_WAIT_SECONDS = 10;

  static final int PAGE_BYTES = 4 << 10;

  private static final int CLOSING = Integer.MIN_VALUE;

  private final EnvironmentImpl environment;
  private final SpaceUsage usage;

  /** Slows the cleaner down. It is told when this engine waits for the cleaner's transaction. */
  private final CleanerPace cleanerPace;

  private volatile Map<ColumnFamily, Store> stores;

  /**
   * The number of open snapshots. The sign bit, {@code CLOSING}, means that the engine is closing
   * and opens no further ones. So a negative value means "closing", and exactly {@code CLOSING}
   * means that the last snapshot is closed too.
   */
  private final AtomicInteger gate = new AtomicInteger();

  private final CountDownLatch drained = new CountDownLatch(1);

  /** Whether the engine is read-only, or a write or sync is running or has failed. */
  @GuardedBy("this") private boolean refusesWrites;

  private XodusEngine(
      EnvironmentImpl environment, Map<ColumnFamily, Store> stores, boolean refusesWrites) {
    this.environment = environment;
    this.usage = new SpaceUsage(environment);
    this.cleanerPace = new CleanerPace(environment, usage);
    this.stores = stores;
    this.refusesWrites = refusesWrites;
  }

  /**
   * Opens the environment or creates it.
   *
   * @throws StoreException if the JVM lacks an option that Xodus needs, or if the environment
   *     cannot be opened, for instance because another process uses it
   */
  public static XodusEngine open(XodusConfig config) {
    return open(config, /* readOnly= */ false);
  }

  /**
   * Opens an environment read-only. Its files stay unchanged; Xodus only adds a lock file. Missing
   * stores are empty.
   *
   * @throws StoreException if it cannot be opened; writes fail too
   */
  public static XodusEngine openReadOnly(XodusConfig config) {
    return open(config, /* readOnly= */ true);
  }

  private static XodusEngine open(XodusConfig config, boolean readOnly) {
    requireOpenChannels();
    try {
      Files.createDirectories(config.directory());
      EnvironmentConfig settings = settings(config);
      if (readOnly) {
        settings.setEnvIsReadonly(true).setEnvReadonlyEmptyStores(true).setGcEnabled(false);
        // Never counts the space in use, for which Xodus would read everything.
        settings.setGcStartIn(Integer.MAX_VALUE);
      } else {
        SpaceUsage.configure(settings, config.directory());
      }
      Environment environment = Environments.newInstance(config.directory().toFile(), settings);
      if (!(environment instanceof EnvironmentImpl syncable)) {
        throw new AssertionError("Xodus returned an environment that cannot be synced");
      }
      CleanerJobs.install(syncable);
      return new XodusEngine(syncable, storesOf(environment, readOnly), readOnly);
    } catch (IOException | RuntimeException e) {
      throw new StoreException(Problem.IO, "cannot open " + config.directory(), e);
    }
  }

  private static Map<ColumnFamily, Store> storesOf(Environment environment, boolean readOnly) {
    try {
      return readOnly
          ? environment.computeInReadonlyTransaction(
              transaction -> openStores(environment, transaction))
          : environment.computeInExclusiveTransaction(
              transaction -> openStores(environment, transaction));
    } catch (RuntimeException e) {
      environment.close(); // Otherwise it keeps its lock, and the files can't be moved.
      throw e;
    }
  }

  /**
   * Requires the JVM option that lets Xodus keep its files open when a thread is interrupted.
   * Without it, the commit of an interrupted thread reports success without a sync, and every later
   * commit fails.
   */
  private static void requireOpenChannels() {
    if (!Object.class.getModule().isOpen("sun.nio.ch", Environment.class.getModule())) {
      throw new StoreException(
          Problem.SETTING,
          "start java with --add-opens=java.base/sun.nio.ch=ALL-UNNAMED; without it Xodus"
              + " acknowledges writes that it has not synced");
    }
  }

  static EnvironmentConfig settings(XodusConfig config) {
    return new EnvironmentConfig()
        .setMemoryUsage(config.cacheBytes())
        // A read of one row misses the cache several times in a large store. With pages of 64 KiB,
        // the default, it would copy a quarter of a megabyte. The files do not depend on this size.
        .setLogCachePageSize(PAGE_BYTES)
        // Xodus 2.0.1 hashes all pages within 64 KiB to the same set of its cache. With the default
        // of two pages for a set, neighbours would evict each other.
        .setLogCacheGenerationCount((64 << 10) / PAGE_BYTES)
        // All environments share these files. Xodus keeps up to 500 open by default.
        .setLogCacheOpenFilesCount(Math.min(500, Connections.cachedFilesMax()))
        // write() syncs each batch itself, outside of the commit's lock.
        .setLogDurableWrite(false)
        // "Clearing" an invalid log deletes the whole database.
        .setLogClearInvalid(false)
        .setLogAllowRamDisk(config.allowRamDisk())
        .setGcMinUtilization(CleaningThreshold.usedPercent(0)) // until the size is known
        // Exclusive transactions of the cleaner would block writers for up to a second.
        .setGcUseExclusiveTransaction(false)
        // A batch can span several files. For each one, the cleaner reads the whole batch again,
        // until one of them is deleted. So delete at once; open snapshots still keep their files.
        .setGcFilesDeletionDelay(0)
        // A snapshot that is still open after the wait in close() must not keep the lock file.
        .setEnvCloseForcedly(true)
        .setEnvGatherStatistics(false)
        .setManagementEnabled(false);
  }

  private static Map<ColumnFamily, Store> openStores(
      Environment environment, Transaction transaction) {
    Map<ColumnFamily, Store> stores = new EnumMap<>(ColumnFamily.class);
    for (ColumnFamily family : ColumnFamily.values()) {
      // Stores with prefixing are Patricia tries, several times faster than B-trees.
      stores.put(
          family,
          environment.openStore(
              family.storeName(), StoreConfig.WITHOUT_DUPLICATES_WITH_PREFIXING, transaction));
    }
    return stores;
  }

  /** For tests that drive the cleaner. */
  EnvironmentImpl environment() {
    return environment;
  }

  @Override
  public KvSnapshot snapshot() {
    if (gate.incrementAndGet() < 0) {
      releaseSnapshot();
      throw new StoreException(Problem.CLOSED, "engine");
    }
    try {
      return new XodusSnapshot(
          environment.beginReadonlyTransaction(), stores, this::releaseSnapshot);
    } catch (RuntimeException e) {
      releaseSnapshot();
      throw new StoreException(Problem.IO, "cannot begin a snapshot", e);
    }
  }

  private void releaseSnapshot() {
    if (gate.decrementAndGet() == CLOSING) {
      drained.countDown();
    }
  }

  @Override
  public void write(KvBatch batch) {
    write(batch, () -> {});
  }

  @Override
  public synchronized void write(KvBatch batch, Runnable step) {
    if (refusesWrites || gate.get() < 0) {
      throw new StoreException(Problem.CLOSED, "engine");
    }
    // Stays set if anything fails before the sync returns: a failed write must not be retried.
    refusesWrites = true;
    cleanerPace.setAwaited(true);
    try {
      // The step is the caller's way to slow the write down: it runs after each piece of work, and
      // may block. Skip it while the cleaner has work: all engines share one cleaner thread, which
      // would wait for this transaction.
      Runnable pace = usage.needsCleaning() ? () -> {} : step;
      Map<ColumnFamily, Store> now =
          environment.computeInExclusiveTransaction(transaction -> apply(batch, transaction, pace));
      environment.flushAndSync();
      stores = now;
    } catch (RuntimeException e) {
      throw new StoreException(Problem.IO, "could not write and sync a batch", e);
    } finally {
      cleanerPace.setAwaited(false);
    }
    if (!environment.isOpen()) {
      // Xodus silently skips the sync of a closed environment.
      throw new StoreException(Problem.IO, "Xodus closed the environment during a write");
    }
    refusesWrites = false;
    if (batch.emptied().isEmpty()) {
      usage.onWritten();
    } else {
      usage.onCountStarted(); // Xodus counts again after a store was emptied.
    }
  }

  private Map<ColumnFamily, Store> apply(KvBatch batch, Transaction transaction, Runnable step) {
    for (ColumnFamily family : batch.emptied()) {
      environment.truncateStore(family.storeName(), transaction);
    }
    // Truncating a store replaces it by a new one with the same name.
    Map<ColumnFamily, Store> target =
        batch.emptied().isEmpty() ? stores : openStores(environment, transaction);
    for (KvChange change : batch.changes()) {
      Store store = XodusSnapshot.store(target, change.family());
      ArrayByteIterable key = new ArrayByteIterable(change.key().shared());
      if (change instanceof KvChange.Put put) {
        store.put(transaction, key, new PacedValue(put.value(), step));
      } else if (change instanceof KvChange.Delete) {
        store.delete(transaction, key);
      } else {
        throw new AssertionError(change);
      }
      step.run();
    }
    return target;
  }

  /**
   * A value that runs the pacing step whenever Xodus asks for its length. Xodus does so during its
   * commit, which this trick therefore slows down too. The commit's lock blocks the cleaner, but
   * not readers.
   */
  private static final class PacedValue extends ArrayByteIterable {
    private final Runnable step;

    PacedValue(Bytes value, Runnable step) {
      super(value.shared());
      this.step = step;
    }

    @Override
    public int getLength() {
      step.run();
      return super.getLength();
    }
  }

  /**
   * Lets the caller copy the files while they don't change. It holds an exclusive transaction,
   * which keeps the cleaner from writing. Files that the cleaner deletes meanwhile contain no live
   * data. The copier gets the last file separately, because Xodus later appends to it; the other
   * files are never written again.
   */
  @Override
  public synchronized void withFrozenFiles(FilesCopy copier) throws IOException {
    if (refusesWrites || gate.get() < 0) {
      throw new StoreException(Problem.CLOSED, "engine");
    }
    cleanerPace.setAwaited(true);
    Transaction transaction = environment.beginExclusiveTransaction();
    cleanerPace.setAwaited(false);
    try {
      sync();
      List<Path> files = logFiles(Path.of(environment.getLocation()));
      int last = files.size() - 1;
      copier.copy(files.subList(0, last), files.get(last));
    } finally {
      transaction.abort();
    }
  }

  @Override
  public long storedBytes() {
    return usage.bytes();
  }

  private synchronized void sync() {
    refusesWrites = true; // Stays set if the sync fails.
    try {
      environment.flushAndSync();
    } catch (RuntimeException e) {
      throw new StoreException(Problem.IO, "could not sync the environment", e);
    }
    refusesWrites = false;
  }

  /** The files of an environment in log order: their names are log addresses. */
  private static List<Path> logFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().endsWith(".xd"))
          .sorted(Comparator.comparing(file -> file.getFileName().toString()))
          .toList();
    }
  }

  @Override
  public void close() {
    int before = gate.getAndUpdate(open -> open | CLOSING);
    if (before < 0) {
      return;
    }
    if (before == 0) {
      drained.countDown();
    }
    awaitReaders();
    closeEnvironment();
  }

  private synchronized void closeEnvironment() {
    cleanerPace.setAwaited(true);
    try {
      environment.close();
    } catch (RuntimeException e) {
      throw new StoreException(Problem.IO, "cannot close the environment", e);
    }
  }

  private void awaitReaders() {
    try {
      // Readers that are still open after this get exceptions, not old data.
      var _ = drained.await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
