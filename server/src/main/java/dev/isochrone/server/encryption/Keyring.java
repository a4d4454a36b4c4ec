package dev.isochrone.server.encryption;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys with which a node encrypts its disk, in their usable (unwrapped) form. They are numbered
 * from 1. The <b>primary</b> key encrypts new bytes, and the others still decrypt older ones. Keys
 * are only added, so that running reads can finish after a key was retired. Thread-safe.
 */
public final class Keyring {
  /** Stands for plaintext where the number of a key is expected. */
  public static final int PLAIN = 0;

  private static final Logger LOG = LoggerFactory.getLogger(Keyring.class);

  private final Map<Integer, DataKey> keys = new ConcurrentHashMap<>();
  private final IntConsumer onUse;
  private final Runnable onPlainRowKeys;
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile Optional<DataKey> primary = Optional.empty();

  @GuardedBy("this") private boolean isComplete;

  @GuardedBy("this") private boolean isClosed;

  /**
   * Creates a keyring without keys.
   *
   * @param onUse see {@link #noteUse}
   */
  public Keyring(IntConsumer onUse) {
    this(onUse, () -> {});
  }

  /** Creates a keyring without keys, and with a listener for {@link #notePlainRowKeys}. */
  public Keyring(IntConsumer onUse, Runnable onPlainRowKeys) {
    this.onUse = onUse;
    this.onPlainRowKeys = onPlainRowKeys;
  }

  /** Returns a keyring that has these keys and no others, ever. The last one is primary. */
  public static Keyring of(DataKey... keys) {
    Keyring keyring = new Keyring(key -> {});
    for (DataKey key : keys) {
      keyring.add(key);
      keyring.setPrimary(key);
    }
    keyring.markComplete();
    return keyring;
  }

  /** Returns the key for new bytes; empty if they are written in plaintext. */
  public Optional<DataKey> primary() {
    return primary;
  }

  /** Returns the number of {@link #primary}, or {@link #PLAIN}. */
  public int primaryId() {
    return primary.map(DataKey::id).orElse(PLAIN);
  }

  public Optional<DataKey> find(int id) {
    return Optional.ofNullable(keys.get(id));
  }

  /** Returns a key, after waiting for it if necessary. Empty if it will never come. */
  public Optional<DataKey> await(int id) {
    return find(id).or(() -> awaitMissing(id));
  }

  private synchronized Optional<DataKey> awaitMissing(int id) {
    waiting.incrementAndGet();
    try {
      if (mayGetKeys()) {
        LOG.warn("a replica waits for key {} of its region; see 'isochrone encryption status'", id);
      }
      while (mayGetKeys() && !keys.containsKey(id)) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      waiting.decrementAndGet();
    }
    return find(id);
  }

  /** Whether a thread waits for a key. */
  public boolean isAwaited() {
    return waiting.get() > 0;
  }

  /**
   * Reports that the disk is about to get bytes under this key, or rows in plaintext for {@link
   * #PLAIN}. The node notes the oldest key that its disk may have, so the call blocks on the disk
   * if this key is older than the noted one.
   */
  public void noteUse(int id) {
    onUse.accept(id);
  }

  /**
   * Reports that the disk gets the primary keys of rows in plaintext. Blocks on the disk if it had
   * none.
   */
  public void notePlainRowKeys() {
    onPlainRowKeys.run();
  }

  /** Adds a key, unless one has its number. */
  public synchronized void add(DataKey key) {
    keys.putIfAbsent(key.id(), key);
    notifyAll();
  }

  public void setPrimary(DataKey key) {
    primary = Optional.of(key);
  }

  /** Says that no more keys will come. */
  public synchronized void markComplete() {
    isComplete = true;
    notifyAll();
  }

  /** Releases the threads that wait for a key, because the node stops. The keys stay usable. */
  public synchronized void close() {
    isClosed = true;
    notifyAll();
  }

  public synchronized boolean isClosed() {
    return isClosed;
  }

  private synchronized boolean mayGetKeys() {
    return !isComplete && !isClosed;
  }
}
