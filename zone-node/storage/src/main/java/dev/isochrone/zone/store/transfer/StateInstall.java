package dev.isochrone.zone.store.transfer;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/**
 * Replaces the content of an engine by a state stream, which has all entries of another replica's
 * store. That takes several transactions. The first one writes a marker and the last one deletes
 * it. Content with the marker is invalid, and {@code StoreLoader} deletes it.
 */
public final class StateInstall {
  /** Size of one transaction: large enough to write fast, small compared to the heap. */
  private static final int CHUNK_BYTES = 4 << 20;

  private final KvEngine engine;
  private final List<KvChange> chunk = new ArrayList<>();

  /** The stream's entries of metadata, which only the last transaction writes. */
  private final List<KvChange> metadataChanges = new ArrayList<>();

  private long chunkBytes;
  private boolean hasEntries;

  /**
   * How many changes of the outbox the stream has had. With their first and last sequence, it shows
   * whether the outbox is complete.
   */
  private long changes;

  private long firstChange;
  private long lastChange;

  private StateInstall(KvEngine engine) {
    this.engine = engine;
  }

  /**
   * Reads the stream to its end; the caller closes it. On return the engine durably contains the
   * stream's content and nothing else.
   *
   * @throws IOException if the stream is incomplete or damaged; the engine's content is then
   *     invalid
   */
  public static PartitionMetadata install(KvEngine engine, InputStream stream) throws IOException {
    engine.write(
        new KvBatch(
            EnumSet.allOf(ColumnFamily.class), List.of(PartitionMetadataCodec.beginOfInstall())));
    StateInstall install = new StateInstall(engine);
    StateReader reader = new StateReader(stream);
    for (Optional<KvChange.Put> put = reader.next(); put.isPresent(); put = reader.next()) {
      install.add(put.get());
    }
    return install.finish();
  }

  private void add(KvChange.Put put) throws IOException {
    // A column family without a keyspace holds metadata.
    if (Keyspaces.of(put.family()).isEmpty()) {
      metadataChanges.add(put);
      return;
    }
    if (put.family() == ColumnFamily.OUTBOX) {
      countChange(put);
    }
    hasEntries = true;
    chunk.add(put);
    chunkBytes += put.key().length() + put.value().length();
    if (chunkBytes >= CHUNK_BYTES) {
      writeChunk();
    }
  }

  private void countChange(KvChange.Put put) throws IOException {
    long sequence;
    try {
      sequence = new ByteReader(put.key()).u64();
    } catch (FormatException e) {
      throw new AssertionError("the key was verified by StateReader", e);
    }
    firstChange = changes == 0 ? sequence : firstChange;
    lastChange = sequence;
    changes++;
  }

  private void writeChunk() {
    engine.write(KvBatch.of(chunk));
    chunk.clear();
    chunkBytes = 0;
  }

  private PartitionMetadata finish() throws IOException {
    PartitionMetadata installed = readMetadata();
    requireComplete(installed);
    writeChunk();
    metadataChanges.add(PartitionMetadataCodec.endOfInstall());
    engine.write(KvBatch.of(metadataChanges));
    return installed;
  }

  /** Reads the metadata through an engine in memory, exactly as the next start will read it. */
  private PartitionMetadata readMetadata() throws IOException {
    MemoryEngine memoryEngine = new MemoryEngine();
    memoryEngine.write(KvBatch.of(metadataChanges));
    try (KvSnapshot snapshot = memoryEngine.snapshot()) {
      return PartitionMetadataCodec.read(snapshot);
    } catch (StoreException e) {
      throw new IOException("the state has damaged metadata", e);
    }
  }

  /**
   * Checks the stream's entries against its metadata. The outbox must have exactly the changes
   * after {@code trimmed} up to {@code last}, which their count and the first and last sequence
   * show. And the metadata of a store that has never applied anything, {@code EMPTY}, must come
   * without entries.
   */
  private void requireComplete(PartitionMetadata installed) throws IOException {
    PartitionMetadata.OutboxMarks marks = installed.outbox();
    boolean isOutboxComplete =
        changes == marks.last() - marks.trimmed()
            && (changes == 0 || (firstChange == marks.trimmed() + 1 && lastChange == marks.last()));
    boolean isEmpty = installed.equals(PartitionMetadata.EMPTY);
    if (!isOutboxComplete || (isEmpty && hasEntries)) {
      throw new IOException("the state's content does not match its metadata");
    }
  }
}
