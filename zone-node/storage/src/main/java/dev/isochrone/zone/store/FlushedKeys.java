package dev.isochrone.zone.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Collects the keys that a store has flushed since they were last taken. A reader that copies the
 * engine's content reads these keys again to keep its copy up to date. The keys of a dropped table
 * that is cleared as a whole are not listed, so the copy keeps those rows. Thread-safe.
 */
public final class FlushedKeys {
  private static final long BYTES_MAX = 32L << 20;

  /** The estimated size of a key's objects, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 80;

  /** A key of an engine. */
  public record Key(ColumnFamily family, Bytes key) {}

  private final Predicate<Key> isWatched;

  @GuardedBy("this") private List<Key> keys = new ArrayList<>();

  @GuardedBy("this") private long bytes;

  @GuardedBy("this") private boolean isComplete = true;

  /** Creates an empty list. The predicate runs on the flusher's thread, and must not throw. */
  public FlushedKeys(Predicate<Key> isWatched) {
    this.isWatched = isWatched;
  }

  /**
   * Takes the keys that were flushed since the last call. The result is empty from the moment that
   * keys were missed, because they needed too much memory or the store has replaced its whole
   * content.
   */
  public synchronized Optional<List<Key>> take() {
    List<Key> taken = keys;
    keys = new ArrayList<>();
    bytes = 0;
    return isComplete ? Optional.of(taken) : Optional.empty();
  }

  synchronized void onWritten(Iterable<KvChange> changes) {
    for (KvChange change : changes) {
      Key key = new Key(change.family(), change.key());
      if (isComplete && isWatched.test(key)) {
        keys.add(key);
        bytes += change.key().length() + OVERHEAD_BYTES;
      }
    }
    if (bytes > BYTES_MAX) {
      onMissed();
    }
  }

  synchronized void onMissed() {
    isComplete = false;
    keys = new ArrayList<>();
  }
}
