package dev.isochrone.zone.gateway;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** An engine in memory whose rows seem to be on a disk, once a test says what reading them does. */
final class ColdEngine implements KvEngine {
  private final MemoryEngine engine = new MemoryEngine();

  /** Each read of a row takes one of these, and runs it. */
  final Queue<Runnable> diskReads = new ConcurrentLinkedQueue<>();

  @Override
  public boolean needsDisk(StoredKey key) {
    return !diskReads.isEmpty();
  }

  @Override
  public Optional<KvEntry> row(StoredKey key, boolean caches) {
    Optional.ofNullable(diskReads.poll()).ifPresent(Runnable::run);
    return engine.row(key, caches);
  }

  @Override
  public KvSnapshot snapshot() {
    return engine.snapshot();
  }

  @Override
  public void write(KvBatch batch) {
    engine.write(batch);
  }

  @Override
  public long storedBytes() {
    return engine.storedBytes();
  }

  @Override
  public void close() {
    engine.close();
  }
}
