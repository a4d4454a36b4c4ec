package dev.isochrone.zone.encryption;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.server.Threads;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.server.encryption.RegionKeysFile;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the region's data keys into a node's {@link Keyring}: at the node's start, and whenever
 * they change. The keys are stored wrapped, that is, encrypted by the operator's wrapping key, and
 * a key service unwraps them. Data keys are numbered from 1, and {@code Keyring.PLAIN}, which is 0,
 * stands for no encryption. The <b>primary</b> key is the data key that encrypts new data.
 *
 * <p>The node also unwraps its loaded keys again regularly, to notice a lost wrapping key early.
 * Such a key can be replaced only while running nodes still have the data keys in memory.
 *
 * <p>After the start, calls of key services run on one thread of this class. Thread-safe.
 */
public final class NodeKeys implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeKeys.class);
  private static final Duration ROUND = Duration.ofSeconds(5);

  /** How long a failing start waits for a newer directory, which may name another wrapping key. */
  private static final Duration DIRECTORY_WAIT = Duration.ofSeconds(3);

  /**
   * The keys are unwrapped again in one of this many rounds, and in every round while that fails.
   */
  private static final int ROUNDS_PER_CHECK = 6;

  private final Region region;
  private final KeyServiceConfig services;
  private final Supplier<Optional<RegionKeys>> source;

  /** The node's record of which data keys the files on its disk may need. */
  private final DiskKeys disk;

  private final Keyring keyring;
  private final ScheduledThreadPoolExecutor thread;
  private volatile Optional<RegionKeys> loaded = Optional.empty();

  /** Why the newest keys are not loaded; empty if nothing failed. */
  private volatile String problem = "";

  /** Why the loaded keys can't be unwrapped any more; empty if nothing failed. */
  private volatile String checkFailure = "";

  /** Accessed by the thread only. */
  private long rounds;

  private NodeKeys(
      DataDirectory data, KeyServiceConfig services, Supplier<Optional<RegionKeys>> source)
      throws IOException {
    this.region = data.region();
    this.services = services;
    this.source = source;
    this.disk = DiskKeys.open(data.root(), data.hasLogs());
    this.keyring = new Keyring(disk::onUse, disk::onPlainRowKeys);
    this.thread = Threads.scheduler("keys-" + data.node());
  }

  /**
   * Unwraps the keys of a node with controllers, and follows their changes.
   *
   * @param source the keys in the node's saved directory
   * @param onChange takes a task to run after each newer directory
   * @throws IOException the keys can't be unwrapped, or are not those of the disk
   */
  public static NodeKeys follow(
      DataDirectory data,
      EncryptionConfig config,
      Supplier<Optional<RegionKeys>> source,
      Consumer<Runnable> onChange)
      throws IOException {
    if (config.keysFile().isPresent()) {
      throw new IOException(
          "'security.encryption.region-keys' is for clusters without controllers; remove it, and"
              + " run 'isochrone encryption enable'");
    }
    NodeKeys keys = new NodeKeys(data, config.services(), source);
    Optional<RegionKeys> saved = source.get();
    CountDownLatch changed = new CountDownLatch(1);
    onChange.accept(() -> {
      if (!source.get().equals(saved)) {
        changed.countDown();
      }
    });
    // The saved directory may be outdated, and name a wrapping key that was replaced meanwhile. So
    // after a failure, wait briefly for other keys, and try once more.
    try {
      keys.load();
    } catch (IOException e) {
      if (!Uninterruptibles.awaitUninterruptibly(changed, DIRECTORY_WAIT)) {
        throw refusedStart(e);
      }
      keys.loadAtStart();
    }
    onChange.accept(keys::refreshSoon);
    keys.refreshSoon();
    keys.startRounds();
    return keys;
  }

  /** Unwraps the keys of a node without controllers. They never change. */
  public static NodeKeys fixed(DataDirectory data, EncryptionConfig config) throws IOException {
    Optional<RegionKeys> stored = readFile(config);
    NodeKeys keys = new NodeKeys(data, config.services(), () -> stored);
    keys.loadAtStart();
    keys.keyring.markComplete();
    if (stored.isPresent()) { // The first release would take the stores for damaged ones.
      data.raiseFormatLevel(FormatFeature.ENCRYPTION.level());
      keys.startRounds();
    }
    return keys;
  }

  /** Unwraps the keys of a node that is not running. Changes no file. */
  public static Keyring readOffline(DataDirectory data, EncryptionConfig config)
      throws IOException {
    Optional<RegionKeys> stored =
        config.keysFile().isPresent()
            ? readFile(config)
            : DirectoryCache.readSaved(data.fetchedDirectoryFile()).flatMap(FetchedDirectory::keys);
    try (NodeKeys keys = new NodeKeys(data, config.services(), () -> stored)) {
      SortedMap<Integer, DataKey> unwrapped = keys.unwrap(stored);
      keys.disk.check(unwrapped);
      return Keyring.of(unwrapped.values().toArray(DataKey[]::new));
    } catch (IOException e) {
      throw new IOException("reading " + data.root() + " needs its keys: " + e.getMessage(), e);
    }
  }

  /**
   * The number of the oldest key that a disk may need; {@code Integer.MAX_VALUE} if it needs none.
   * Reads a file.
   */
  public static int oldestNeeded(DataDirectory data) {
    try {
      DiskKeys disk = DiskKeys.open(data.root(), data.hasLogs());
      return disk.isEmpty() ? Integer.MAX_VALUE : disk.oldest();
    } catch (IOException e) {
      return Keyring.PLAIN; // The next start reports it.
    }
  }

  /** Identifies the key of a node without controllers; empty if it has none. */
  public static String fingerprint(EncryptionConfig config) throws IOException {
    return fingerprint(readFile(config));
  }

  /** Identifies the newest key that this running node has received; empty if it has none. */
  public String fingerprint() {
    return fingerprint(newest());
  }

  private static String fingerprint(Optional<RegionKeys> stored) {
    return stored.map(keys -> keys.fingerprint(keys.last())).orElse("");
  }

  /** Whether a node without controllers has a key with which it has not started yet. */
  public static boolean hasNewKey(DataDirectory data, EncryptionConfig config) throws IOException {
    return config.keysFile().isPresent() && !DiskKeys.open(data.root(), data.hasLogs()).hasKey();
  }

  private static Optional<RegionKeys> readFile(EncryptionConfig config) throws IOException {
    return config.keysFile().isPresent()
        ? Optional.of(RegionKeysFile.read(config.keysFile().get()))
        : Optional.empty();
  }

  private void loadAtStart() throws IOException {
    try {
      load();
    } catch (IOException e) {
      throw refusedStart(e);
    }
  }

  private static IOException refusedStart(IOException cause) {
    return new IOException(
        "the node does not start without the keys of its disk, and has changed no data: "
            + cause.getMessage(),
        cause);
  }

  /**
   * Unwraps the newest keys, checks that the disk was encrypted with them, and adds them to the
   * keyring. The primary key only ever moves to a higher number. It is noted on the disk before
   * anything is encrypted with it.
   */
  private void load() throws IOException {
    Optional<RegionKeys> keys = source.get();
    SortedMap<Integer, DataKey> unwrapped = unwrap(keys);
    disk.check(unwrapped);
    unwrapped.values().forEach(keyring::add);
    DataKey primary = unwrapped.get(keys.map(RegionKeys::primary).orElse(Keyring.PLAIN));
    if (primary != null && primary.id() > keyring.primaryId()) {
      disk.onPrimary(primary);
      keyring.setPrimary(primary);
      LOG.info("this node encrypts with key {} of region {}", primary.id(), region);
    }
    loaded = keys;
    checkFailure = "";
  }

  /**
   * Unwraps all keys, also those that the node already has. This detects a wrapping key that was
   * replaced under the same name. The node would otherwise accept a new data key that the new
   * wrapping key has wrapped, while the older data keys still need the old wrapping key. At the
   * next start, neither of the two could unwrap the whole set.
   */
  private SortedMap<Integer, DataKey> unwrap(Optional<RegionKeys> keys) throws IOException {
    SortedMap<Integer, DataKey> unwrapped = new TreeMap<>();
    if (keys.isPresent()) {
      for (Map.Entry<Integer, Bytes> key : keys.get().wrapped().entrySet()) {
        unwrapped.put(key.getKey(), unwrap(keys.get().wrappingKey(), key.getKey(), key.getValue()));
      }
    }
    return unwrapped;
  }

  private DataKey unwrap(WrappingKeyUri uri, int id, Bytes wrapped) throws IOException {
    Optional<DataKey> known = keyring.find(id);
    try {
      DataKey key = DataKey.unwrap(id, wrapped, wrappingKey(uri), region);
      if (known.isPresent() && !known.get().isSameAs(key)) {
        throw new IOException("key " + id + " is not the one that this node has under that number");
      }
      return known.orElse(key);
    } catch (WrappingKeyException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private WrappingKey wrappingKey(WrappingKeyUri uri) {
    return WrappingKeys.open(uri, services);
  }

  private void startRounds() {
    Threads.every(thread, ROUND, this::round);
  }

  private void round() {
    refresh();
    if (++rounds % ROUNDS_PER_CHECK == 0 || !checkFailure.isEmpty()) {
      check();
    }
  }

  /** Runs rounds now, so that tests need not wait for them. */
  void runRounds(int count) {
    for (int i = 0; i < count; i++) {
      CompletableFuture.runAsync(this::round, thread).join();
    }
  }

  /**
   * Tests whether the loaded keys can still be unwrapped, as a restart would need. Logs when that
   * changes.
   */
  private void check() {
    String failure = failureToUnwrap(loaded);
    if (failure.isEmpty() != checkFailure.isEmpty()) {
      if (failure.isEmpty()) {
        LOG.info("this node can unwrap the keys of its region again");
      } else {
        LOG.error("this node could not start again; keep it running: {}", failure);
      }
    }
    checkFailure = failure;
  }

  /** Empty if the keys can be unwrapped. */
  private String failureToUnwrap(Optional<RegionKeys> keys) {
    try {
      var _ = unwrap(keys);
      return "";
    } catch (IOException | RuntimeException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private void refreshSoon() {
    try {
      // While loading fails, leave the attempts to the rounds.
      if (problem.isEmpty()) { // Otherwise calls of a slow service would queue up.
        thread.execute(this::refresh);
      }
    } catch (RejectedExecutionException e) {
      // Closed meanwhile.
    }
  }

  private void refresh() {
    try {
      if (!source.get().equals(loaded)) {
        load();
      }
      problem = "";
    } catch (IOException | RuntimeException e) {
      String message = String.valueOf(e.getMessage());
      if (!message.equals(problem)) {
        LOG.warn("this node lacks the newest keys of its region, and keeps trying: {}", message);
      }
      problem = message;
    }
  }

  public Keyring keyring() {
    return keyring;
  }

  /** The newest keys that this node has received, unwrapped or not. */
  public Optional<RegionKeys> newest() {
    return source.get();
  }

  /** Whether the node's last attempt to unwrap the keys failed, as its next start would. */
  public boolean isFailing() {
    return !state().problem().isEmpty();
  }

  public KeyState state() {
    return state(checkFailure);
  }

  private KeyState state(String failure) {
    // `load` sets `loaded` last, so the values below are at least as new as this version.
    long version = loaded.map(RegionKeys::version).orElse(0L);
    return new KeyState(
        version,
        keyring.primaryId(),
        disk.oldest(),
        disk.hasPlainRowKeys(),
        failure.isEmpty() ? problem : failure);
  }

  /**
   * Tries to unwrap these keys, keeps none of them, and returns the node's state with any failure
   * as its problem. The state leaves out {@code checkFailure}, a failure to unwrap the loaded keys.
   * That failure lasts as long as the old wrapping key is lost, and would keep the trial of its
   * replacement from ever succeeding.
   */
  public CompletableFuture<KeyState> tryOut(RegionKeys keys) {
    return CompletableFuture.supplyAsync(() -> state(failureToUnwrap(Optional.of(keys))), thread);
  }

  /** Wraps keys, by their numbers. */
  CompletableFuture<Outcome<SortedMap<Integer, Bytes>>> wrap(
      List<DataKey> keys, WrappingKeyUri uri) {
    return CompletableFuture.supplyAsync(
        () -> {
          SortedMap<Integer, Bytes> wrapped = new TreeMap<>();
          try {
            for (DataKey key : keys) {
              wrapped.put(key.id(), key.wrap(wrappingKey(uri), region));
            }
            return Outcome.done(wrapped);
          } catch (WrappingKeyException e) {
            return Outcome.refused(KeyChanges.notReady(String.valueOf(e.getMessage())));
          }
        },
        thread);
  }

  /** Encrypts a whole disk with the primary key. */
  public interface Rewrite {
    void run() throws IOException;
  }

  /**
   * Runs the rewrite if the disk may have plaintext or older data keys. No replica may be open. A
   * failure leaves the disk usable, like a crash, so it is only logged.
   *
   * @param makesRuns whether the rewritten stores have runs. Only runs also encrypt the <b>row
   *     keys</b>, the keys under which rows are stored; other stores encrypt only values
   */
  public void rewriteIfOld(boolean makesRuns, Rewrite rewrite) throws IOException {
    int primary = keyring.primaryId();
    boolean canHideRowKeys = makesRuns && primary != Keyring.PLAIN;
    if (disk.oldest() < primary || (canHideRowKeys && disk.hasPlainRowKeys())) {
      LOG.info("rewriting this node's stores and logs with key {}", primary);
      try {
        rewrite.run();
      } catch (IOException | StoreException e) {
        LOG.error(
            "the rewrite failed, so this disk keeps its old bytes; the next start tries again", e);
        return;
      }
      disk.note(primary, !makesRuns);
      LOG.info("this node's disk has nothing older than key {}", primary);
    }
  }

  /** Also releases replicas that wait for a key. */
  @Override
  public void close() {
    thread.shutdownNow();
    keyring.close();
  }
}
