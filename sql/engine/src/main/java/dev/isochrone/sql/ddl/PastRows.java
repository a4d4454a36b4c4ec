package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.KeptSchema;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.ChunkReader;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The stored rows of a table at a moment, without the erased ones. It holds nothing at any server,
 * so reading may take long.
 *
 * <p>A load or rewrite replaces a stored table by a new one, and keeps the old one for a while.
 * These stored tables are the <b>forms</b> of one table.
 *
 * @param source the form that had the rows at that moment: the present one, or a kept predecessor
 */
record PastRows(Store store, TableSpec source, HlcTimestamp moment) {

  private static final int BATCH_ROWS_MAX = 1_000;

  /**
   * Finds the form that had the table's rows at the moment. Throws unless the caller can read these
   * rows, and their keys are still those of the table.
   *
   * <p>The keys differ if the form has other key columns, or if a rewrite has since replaced the
   * values of a key column. A past row could then not be matched with its present one.
   */
  static PastRows of(Store store, Table table, HlcTimestamp moment) {
    TableSpec live = table.spec();
    // The kept form that was in use at the moment: loaded by then, and dropped later.
    TableSpec source =
        store.keptTables().stream()
            .filter(kept -> areFormsOfOneTable(kept, live))
            .filter(kept -> !kept.load().loadedAt().isAfter(moment))
            .filter(kept -> KeptSchema.timeOf(kept).isAfter(moment))
            .min(Comparator.comparing(KeptSchema::timeOf))
            .orElse(live);
    PastRows past = new PastRows(store, source, moment);
    if (!source.key().equals(live.key())
        || live.key().stream().anyMatch(key -> past.isRewritten(table, key.name()))) {
      throw past.rewritten(table, "the key");
    }
    // This read fails now if the rows can't be read.
    var _ = past.begin().table(source).scan(RowScan.ALL, Guard.NONE).hasNext();
    return past;
  }

  /** When the table got its first new form after a moment. */
  static Optional<HlcTimestamp> nextLoad(Store store, Table table, HlcTimestamp moment) {
    return Stream.concat(store.keptTables().stream(), Stream.of(table.spec()))
        .filter(form -> areFormsOfOneTable(form, table.spec()))
        .map(form -> form.load().loadedAt())
        .filter(at -> at.isAfter(moment))
        .min(Comparator.naturalOrder());
  }

  /** The definition of a table's present or kept form. */
  static Table formOf(Table live, TableSpec stored, Store store, Schema schema) {
    return stored.dropped().isEmpty()
        ? live
        : KeptSchema.around(stored, store.keptTables(), schema).tables().stream()
            .filter(each -> each.spec().id() == stored.id())
            .findAny()
            .orElseThrow();
  }

  /** Whether the source stores a field. The empty name stands for the whole document. */
  boolean hasField(String field) {
    return field.isEmpty()
        || source.columns().stream().anyMatch(column -> column.name().equals(field));
  }

  /**
   * Whether two stored tables are forms of one table. Each form has its own id, and all keep the
   * <b>first id</b>, which the table had at its creation.
   *
   * <p>The same first id is not enough, because a table that was restored from a backup may share
   * the first id of its original. So both must also have the same {@code copy} number, which tells
   * the restored tables of one original apart. And a load or rewrite must have made the newer one,
   * which then has a {@code loadedAt}.
   */
  static boolean areFormsOfOneTable(TableSpec first, TableSpec second) {
    TableSpec newer = first.id() > second.id() ? first : second;
    return first.firstId() == second.firstId()
        && first.attributes().ancestry().copy() == second.attributes().ancestry().copy()
        && newer.load().loadedAt().isAfter(HlcTimestamp.MIN);
  }

  /** Whether a rewrite has replaced or removed the values of a field since the moment. */
  boolean isRewritten(Table table, String field) {
    return source.attributes().ancestry().versionOf(field)
        != table.spec().attributes().ancestry().versionOf(field);
  }

  SqlException rewritten(Table table, String what) {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "%s of %s was rewritten since then; drop the table, undrop its predecessor with --id %s, and try again",
        what, table.name(), source.id());
  }

  /** A row with large values is a batch of its own. */
  void forEachBatch(Consumer<List<Row>> action) {
    SqlTransaction transaction = begin();
    ChunkReader chunks = new ChunkReader(transaction, source, Guard.NONE);
    var batches =
        Iterators.partition(
            transaction.table(source).scan(RowScan.ALL, Guard.NONE), BATCH_ROWS_MAX);
    while (batches.hasNext()) {
      List<Row> rows = batches.next();
      action.accept(rows.stream().filter(row -> !isLarge(row.document())).toList());
      chunks
          .read(Iterators.filter(rows.iterator(), row -> isLarge(row.document())))
          .forEachRemaining(row -> action.accept(List.of(row)));
    }
  }

  private static boolean isLarge(Document row) {
    return !Chunks.references(row).isEmpty();
  }

  /**
   * Reads rows by their keys. The caller must already hold the locks of these keys in the present
   * table, so that the read sees every erasure that has ended. Otherwise the caller could bring
   * back an erased row.
   *
   * <p>It refuses a batch with several large rows, which makes {@link Backfill} divide the keys.
   */
  List<Optional<Document>> get(List<Key> keys) {
    if (keys.isEmpty()) {
      return List.of();
    }
    SqlTransaction transaction = begin();
    List<Optional<Document>> rows = transaction.table(source).get(keys, Guard.NONE);
    if (rows.stream().flatMap(Optional::stream).filter(PastRows::isLarge).count() > 1) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a batch has too many large values");
    }
    ChunkReader chunks = new ChunkReader(transaction, source, Guard.NONE);
    return Streams.zip(
            keys.stream(), rows.stream(), (key, row) -> row.map(stored -> chunks.read(key, stored)))
        .toList();
  }

  /**
   * Throws if the source is a predecessor with erased rows. An erasure hides the history of the
   * present table, but only marks its predecessors, whose reads would still return the rows.
   */
  void checkNotErased() {
    if (store.keptTables().stream()
        .anyMatch(
            kept -> kept.id() == source.id() && kept.attributes().ancestry().hasErasedRows())) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "%s was replaced since then, and its predecessor %s has rows that were erased; restore a copy from a backup, which leaves them out. If an undrop ran during the erasure, erase again",
          source.undropped().name(), source.id());
    }
  }

  private SqlTransaction begin() {
    checkNotErased();
    var options = StoreTransaction.Options.ofOwn(ReadLevel.asOf(moment), WriteConcern.HOME);
    return SqlTransaction.bounded(store, store.begin(options, () -> {}));
  }
}
