package dev.isochrone.sql.transaction;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Puts large values back into the stored rows of one table. A row that is too large to store keeps
 * only references to its long values, and the values are split into <b>chunks</b>: further rows of
 * the same table. See {@link Chunks}.
 */
public final class ChunkReader {
  private static final int CHUNKS_PER_GET = TransactionLimits.ANSWER_BYTES_MAX / Chunks.BYTES;
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /**
   * Limits the bytes of large values that this process reads at once. The memory limit of a
   * statement can't do that, because it counts a row only once the row is whole.
   */
  private static final Semaphore UNDER_WAY =
      new Semaphore(
          Math.max(Chunks.ROW_BYTES_MAX, Ints.saturatedCast(Runtime.getRuntime().maxMemory() / 16)),
          /* fair= */ true);

  private final SqlTransaction transaction;
  private final TableSpec table;

  /**
   * How the rows were read: for example plainly, with a lock ({@code LOCK}), or only to check that
   * they exist ({@code PRESENCE}).
   */
  private final Guard guard;

  private final Function<List<Key>, List<Optional<Document>>> source;

  /**
   * Creates a reader for rows that were read with this guard. Chunks are never locked themselves,
   * because the lock of a row covers its chunks. So the chunks of locked rows are read with {@code
   * CLOSED}, which reads the present, and neither locks nor validates.
   */
  public ChunkReader(SqlTransaction transaction, TableSpec table, Guard guard) {
    this(
        transaction,
        table,
        guard,
        transaction.table(table).chunkSource(guard == Guard.LOCK ? Guard.CLOSED : guard));
  }

  /** Creates a reader that gets the chunks from this source. */
  public ChunkReader(
      SqlTransaction transaction,
      TableSpec table,
      Guard guard,
      Function<List<Key>, List<Optional<Document>>> source) {
    this.transaction = transaction;
    this.table = table;
    this.guard = guard;
    this.source = source;
  }

  /**
   * Turns a scan of stored rows into whole rows. It drops the chunks, which a scan returns like any
   * other row.
   */
  public Iterator<Row> read(Iterator<Row> stored) {
    return Iterators.transform(
        Iterators.filter(stored, row -> !Chunks.isChunk(table, row.key())),
        row -> new Row(row.key(), read(row.key(), row.document())));
  }

  /**
   * Returns a row with its large values. A read without a snapshot can meet chunks of another
   * version. It then fails with a conflict, so that its statement runs again.
   */
  public Document read(Key key, Document stored) {
    return find(key, stored).orElseThrow(this::missing);
  }

  /**
   * Returns a row with its large values, or empty if a chunk is missing. With {@code
   * Guard.PRESENCE} the large values are nulls, because a check that the row exists needs none.
   */
  public Optional<Document> find(Key key, Document stored) {
    List<Chunks.Reference> references = Chunks.references(stored);
    if (references.isEmpty()) {
      return Optional.of(stored);
    } else if (guard == Guard.PRESENCE) {
      return Optional.of(Chunks.withNulls(stored));
    }
    // A later write of this row must look for its old chunks. Writes of other rows need not.
    transaction.largeRows().add(key);
    SortedMap<String, Value> values = new TreeMap<>();
    references.forEach(
        each -> findValue(key, each).ifPresent(value -> values.put(each.field(), value)));
    return values.size() < references.size()
        ? Optional.empty()
        : Optional.of(stored.with(new Document(values)));
  }

  private Optional<Value> findValue(Key row, Chunks.Reference reference) {
    if (!Uninterruptibles.tryAcquireUninterruptibly(UNDER_WAY, reference.length(), WAIT_MAX)) {
      throw SqlState.OUT_OF_MEMORY
          .error("too many large values are being read at this node")
          .withHint("Try again, use another node, or give the node a larger heap.");
    }
    try {
      ByteBuffer value = ByteBuffer.allocate(reference.length());
      for (List<Key> keys : Lists.partition(reference.keys(row), CHUNKS_PER_GET)) {
        for (Optional<Document> chunk : source.apply(keys)) {
          // The chunk is unusable if it is missing, belongs to another version of the value, or has
          // the wrong length. Only the last chunk is shorter than Chunks.BYTES.
          Bytes part = chunk.flatMap(reference::bytesIn).orElse(null);
          if (part == null || part.length() != Math.min(Chunks.BYTES, value.remaining())) {
            return Optional.empty();
          }
          value.put(part.shared());
        }
      }
      return Optional.of(DocumentCodec.decodeValue(new ByteReader(Bytes.wrap(value.array()))));
    } catch (FormatException e) {
      return Optional.empty();
    } finally {
      UNDER_WAY.release(reference.length());
    }
  }

  private SqlException missing() {
    String message =
        "a large value of " + table.label() + " has changed during the read, or is incomplete";
    return SqlState.SERIALIZATION_FAILURE
        .error("%s", message)
        .withHint(
            "Try again. If strong reads keep failing, remove the row with 'isochrone delete'.")
        .causedBy(Refusal.of(RefusalCode.TRANSACTION_CONFLICT, message));
  }
}
