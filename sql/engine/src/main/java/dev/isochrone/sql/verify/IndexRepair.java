package dev.isochrone.sql.verify;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.IndexWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the entries of an index that a verification has found wrong at its snapshot: adds
 * missing entries, and removes surplus ones. The rows may have changed since. So like a writer,
 * each of its small transactions locks rows and then entries, and acts on their newest versions.
 */
record IndexRepair(Context context, Index index) {
  private static final int ROWS_MAX = 256;
  private static final int ATTEMPTS_MAX = 10;

  /** Short, because other writers wait for the rows that a waiting repair has locked already. */
  private static final Duration LOCK_WAIT_MAX = Duration.ofSeconds(5);

  /**
   * Writes the missing entries of the rows with these keys. Returns the rows whose unique values
   * another row has.
   */
  List<Key> add(List<Key> rows) {
    return inBatches(
        rows,
        ROWS_MAX,
        1,
        (transaction, some) ->
            new IndexWriter(index, transaction, context)
                .restore(lock(transaction, some).stream().flatMap(Optional::stream).toList()));
  }

  /**
   * Removes those of these entries that are unchanged, and whose row is still absent or has other
   * values.
   *
   * <p>A removed entry stays in history. An erasure computes a row's entries from the row's
   * versions, and would miss this wrong one. So the repair also deletes a special key, the {@link
   * EntryCodec#repairMark}. An erasure that finds this deletion scans the index.
   */
  void remove(List<Row> entries) {
    List<Key> _ = inBatches(entries, ROWS_MAX, 1, this::remove);
  }

  private List<Key> remove(SqlTransaction transaction, List<Row> entries) {
    TableSpec spec = index.entries().spec();
    List<Key> keys = entries.stream().map(Row::key).toList();
    var rows = lock(transaction, entries.stream().map(EntryCodec::rowOf).toList());
    List<Optional<Document>> newest = transaction.table(spec).get(keys, Guard.LOCK);
    List<Row> surplus =
        IntStream.range(0, keys.size())
            .filter(i -> newest.get(i).equals(Optional.of(entries.get(i).document())))
            .filter(i ->
                rows.get(i).filter(row -> TableReader.hasEntry(index, row, keys.get(i))).isEmpty())
            .mapToObj(entries::get)
            .toList();
    Set<Key> deleted = new LinkedHashSet<>(Lists.transform(surplus, Row::key));
    if (context.store().isOn(FormatFeature.NARROW_ERASURES)) {
      surplus.forEach(
          entry -> deleted.add(index.entries().repairMark(index.spec(), EntryCodec.rowOf(entry))));
    }
    transaction.table(spec).write(deleted.stream().map(StoreTransaction.Write::delete).toList());
    return List.copyOf(deleted);
  }

  private List<Optional<@Nullable Object[]>> lock(SqlTransaction transaction, List<Key> rows) {
    return new TableReader(transaction, context).get(index.table(), rows, Guard.LOCK);
  }

  /**
   * Commits the work for each batch, and joins the results. A batch that meets a conflict or a
   * limit runs again in two halves.
   */
  private <T> List<Key> inBatches(
      List<T> all, int size, int attempt, BiFunction<SqlTransaction, List<T>, List<Key>> work) {
    List<Key> results = new ArrayList<>();
    for (List<T> batch : Lists.partition(all, size)) {
      try {
        results.addAll(commit(transaction -> work.apply(transaction, batch)));
      } catch (SqlException e) {
        if (!(e.state().code().startsWith("40") || e.state() == SqlState.PROGRAM_LIMIT_EXCEEDED)
            || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        results.addAll(inBatches(batch, (batch.size() + 1) / 2, attempt + 1, work));
      }
    }
    return results;
  }

  private List<Key> commit(Function<SqlTransaction, List<Key>> work) {
    try (var transaction =
        SqlTransaction.beginBounded(context.store(), WriteConcern.HOME, context::checkCancelled)) {
      transaction.stored().setLockTimeout(LOCK_WAIT_MAX);
      List<Key> result = work.apply(transaction);
      context.store().auditRepair(index.spec(), transaction::commit);
      return result;
    }
  }
}
