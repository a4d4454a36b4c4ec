package dev.isochrone.sql.transaction;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@link WriteBatcher} for rows that may have large values. If a row is too large to store, each
 * of its large values is replaced by a <b>reference</b>, which has the value's length and digest.
 * The bytes go into <b>chunks</b>: further rows of the same table, whose keys continue the row's
 * key ({@link Chunks}).
 *
 * <p>This class writes the chunks of the values that change, and deletes those that a row no longer
 * needs.
 */
public final class ChunkWriter {
  private static final int VALUE_BYTES_MAX = 16 << 20;

  /**
   * The bytes of an encoded value's tag and length, which don't count towards {@code
   * VALUE_BYTES_MAX}.
   */
  private static final int HEADER_BYTES = 5;

  /**
   * Shorter values stay in their row. That includes every value that is short enough to be part of
   * a key.
   */
  private static final int VALUE_BYTES_MIN = 16 << 10;

  private final SqlTransaction transaction;
  private final TableSpec table;
  private final WriteBatcher batcher;

  public ChunkWriter(SqlTransaction transaction, TableSpec table) {
    this.transaction = transaction;
    this.table = table;
    this.batcher = new WriteBatcher(transaction.table(table));
  }

  /**
   * Writes a row under each of its keys. A row of a global table has one key in each home, its
   * replicas; any other row has one key.
   */
  public void put(List<Key> replicas, Document document) {
    Optional<Document> before = findLarge(replicas);
    replicas.forEach(key -> put(new Row(key, document), before));
  }

  private void put(Row row, Optional<Document> before) {
    try {
      Row stored =
          (DocumentCodec.encode(row.document()).length() > DocumentCodec.BYTES_MAX
                  && canHaveChunks())
              ? putChunks(row, Chunks.references(before.orElse(Document.EMPTY)))
              : row;
      batcher.put(stored);
      before.ifPresent(old -> deleteChunks(row.key(), old, stored.document()));
    } catch (FormatException e) {
      batcher.put(row); // The store refuses this write, and says why.
    }
  }

  public void delete(List<Key> replicas) {
    findLarge(replicas)
        .ifPresent(old -> replicas.forEach(key -> deleteChunks(key, old, Document.EMPTY)));
    replicas.forEach(batcher::delete);
  }

  public void flush() {
    batcher.flush();
  }

  /**
   * Whether the table can store chunks. It needs an SQL definition, or writes of gRPC would bypass
   * this class. It must not be multi-master, where a row and its chunks would conflict separately.
   * And its key needs room for a further column.
   */
  private boolean canHaveChunks() {
    return table.attributes().hasDefinition()
        && !table.isMultiMaster()
        && table.key().size() < TableSpec.KEY_COLUMNS_MAX
        && transaction.store().isOn(FormatFeature.LARGE_VALUES);
  }

  /**
   * Reads the present version of a row, if the transaction has seen it with large values. Only such
   * a row can have old chunks, because rows are read before they change. It flushes first, so that
   * the read sees this writer's own earlier writes.
   */
  private Optional<Document> findLarge(List<Key> replicas) {
    Set<Key> large = transaction.largeRows();
    if (large.isEmpty() || Collections.disjoint(large, replicas)) {
      return Optional.empty();
    }
    flush();
    return transaction.table(table).get(replicas.subList(0, 1), Guard.LOCK).get(0);
  }

  /**
   * Writes the chunks of a row's large values, except those that are {@code present} already.
   * Returns the row with references in place of the values.
   */
  private Row putChunks(Row row, List<Chunks.Reference> present) throws FormatException {
    SortedMap<String, Value> references = new TreeMap<>();
    for (var large : encodeLarge(row.document()).entrySet()) {
      Chunks.Reference reference = large.getKey();
      references.put(reference.field(), reference.toValue());
      List<Key> keys = present.contains(reference) ? List.of() : reference.keys(row.key());
      for (int i = 0; i < keys.size(); i++) {
        batcher.put(new Row(keys.get(i), reference.chunk(large.getValue(), i)));
      }
    }
    return new Row(row.key(), row.document().with(new Document(references)));
  }

  private Map<Chunks.Reference, Bytes> encodeLarge(Document row) throws FormatException {
    Map<Chunks.Reference, Bytes> large = new LinkedHashMap<>();
    for (var field : row.fields().entrySet()) {
      ByteWriter value = new ByteWriter();
      DocumentCodec.encode(value, field.getValue());
      checkSize("value", value.size() - HEADER_BYTES, VALUE_BYTES_MAX);
      if (value.size() >= VALUE_BYTES_MIN) {
        Bytes bytes = value.toBytes();
        large.put(Chunks.Reference.to(field.getKey(), bytes), bytes);
      }
    }
    checkSize("row", DocumentCodec.encode(row).length(), Chunks.ROW_BYTES_MAX);
    return large;
  }

  private void checkSize(String what, int bytes, int bytesMax) {
    if (bytes > bytesMax) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED
          .error(
              "a %s for %s has %s bytes; the maximum is %s MiB",
              what, table.visibleName(), bytes, bytesMax >> 20)
          .withHint("Divide it among several rows.");
    }
  }

  private void deleteChunks(Key key, Document before, Document after) {
    Set<Key> kept = Set.copyOf(Chunks.keys(key, after));
    Chunks.keys(key, before).stream()
        .filter(chunk -> !kept.contains(chunk))
        .forEach(batcher::delete);
  }
}
