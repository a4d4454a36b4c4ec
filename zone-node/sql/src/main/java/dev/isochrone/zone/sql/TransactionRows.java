package dev.isochrone.zone.sql;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.fragment.Fragment;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.sql.fragment.Gather;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.TransactionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What one transaction of SQL does with a {@link Transaction} of its node. Not thread-safe. */
final class TransactionRows {
  private final StoreContext context;
  private final Waiter waiter;
  private final Transaction transaction;
  private final boolean isReadCommitted;
  private final Directory atBegin;
  private Transaction.View ofStatement;

  TransactionRows(
      StoreContext context, Waiter waiter, Transaction transaction, boolean isReadCommitted) {
    this.context = context;
    this.waiter = waiter;
    this.transaction = transaction;
    this.isReadCommitted = isReadCommitted;
    this.atBegin = context.directory();
    this.ofStatement = transaction.newView();
  }

  Transaction.View view() {
    return ofStatement;
  }

  Transaction transaction() {
    return transaction;
  }

  void nextStatement() {
    ofStatement = transaction.newView();
  }

  List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard) {
    Transaction.View view = view(table, guard);
    List<Optional<Document>> rows = new ArrayList<>(keys.size());
    int count = TransactionLimits.ROWS_PER_STATEMENT_MAX;
    while (rows.size() < keys.size()) {
      List<Transaction.RowName> names =
          keys.stream().skip(rows.size()).limit(count).map(key -> name(table, key)).toList();
      Outcome<List<Transaction.Row>> read =
          guard == Guard.LOCK
              ? lock(names)
              : await(transaction.get(view, names, waiter.deadline()));
      if (isRefused(read, RefusalCode.TOO_LARGE) && names.size() > 1) {
        count = Math.max(1, names.size() / 8);
      } else {
        for (Transaction.Row row : SqlErrors.valueOf(read)) {
          rows.add(row.document());
          if (guard == Guard.PRESENCE && row.document().isPresent()) {
            SqlErrors.throwIfRefused(
                row.version()
                    .flatMap(version -> transaction.dependOn(name(table, row.key()), version)));
          }
        }
      }
    }
    return rows;
  }

  /** Waits until the statement is cancelled, or the transaction is too old. */
  private Outcome<List<Transaction.Row>> lock(List<Transaction.RowName> names) {
    Outcome<List<Transaction.Row>> read;
    do {
      read = await(transaction.get(names, /* lock= */ true, waiter.deadline()));
    } while (isRefused(read, RefusalCode.LOCKED));
    return read;
  }

  Iterator<Row> scan(TableSpec table, ScanRange range, Guard guard) {
    Transaction.View view = view(table, guard);
    return new PagedRows(
        (resume, rowsMax) -> {
          context.requireCurrent(table);
          Transaction.Page page =
              SqlErrors.valueOf(
                  await(
                      transaction.scan(
                          view, table.name(), range, resume, rowsMax, waiter.deadline())));
          return new PagedRows.Page(
              Lists.transform(page.rows(), row -> new Row(row.key(), row.document().orElseThrow())),
              page.resume());
        });
  }

  void announce(Map<TableSpec, List<ScanRange>> reads) {
    HlcTimestamp unused =
        SqlErrors.valueOf(await(transaction.prepare(ofStatement, reads, waiter.deadline())));
  }

  Computation.Pages compute(Computation computation) {
    return new Pages(view(computation.table(), Guard.NONE), computation);
  }

  private final class Pages extends AbstractIterator<Bytes> implements Computation.Pages {

    private final Gather gather;
    private final Deque<Bytes> ready = new ArrayDeque<>();

    Pages(Transaction.View view, Computation computation) {
      try {
        this.gather = new Gather(transaction.beginFragment(view), computation);
      } catch (RefusedException e) {
        throw SqlErrors.of(e.refusal());
      }
    }

    @Override
    protected @Nullable Bytes computeNext() {
      boolean hasNext = false;
      try {
        hasNext =
            !ready.isEmpty()
                || ready.addAll(SqlErrors.valueOf(await(gather.next(waiter.deadline()))));
        return hasNext ? ready.remove() : endOfData();
      } finally {
        if (!hasNext) {
          close();
        }
      }
    }

    @Override
    public void close() {
      gather.close();
    }
  }

  /** Reads many ranges at once. */
  Iterator<Row> scan(TableSpec table, List<ScanRange> ranges) {
    return Iterators.transform(
        Outputs.read(
            compute(new Computation(table, ranges, List.of(), Fragment.ALL_ROWS, Long.MAX_VALUE)),
            2),
        row -> decode((Bytes) requireNonNull(row[0]), (Bytes) requireNonNull(row[1])));
  }

  private static Row decode(Bytes key, Bytes document) {
    try {
      return new Row(KeyTuple.decode(key), DocumentCodec.fromVerifiedRecord(document));
    } catch (FormatException e) {
      throw SqlErrors.of(Scan.corrupt());
    }
  }

  private Transaction.View view(TableSpec table, Guard guard) {
    if (guard != Guard.NONE) {
      transaction.dependOn(table);
    }
    boolean needsPresent = isReadCommitted ? guard == Guard.VALIDATE : isNewIndex(table);
    if (needsPresent) {
      return transaction.renewedView();
    }
    return guard == Guard.PRESENCE ? transaction.newView() : ofStatement;
  }

  /** An index lacks entries at moments before it was built. */
  private boolean isNewIndex(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.INDEX
        && atBegin
            .table(table.name())
            .filter(old -> old.id() == table.id() && old.versions().equals(table.versions()))
            .isEmpty();
  }

  void write(TableSpec table, Key key, Optional<Document> document) {
    transaction.dependOn(table);
    Key unused =
        SqlErrors.valueOf(await(transaction.write(name(table, key), document, waiter.deadline())));
  }

  /** A statement that is given up still runs, so no other may follow it. */
  private <T> Outcome<T> await(CompletableFuture<Outcome<T>> statement) {
    try {
      return waiter.await(statement);
    } catch (SqlException e) {
      transaction.rollBack();
      throw e;
    }
  }

  private static boolean isRefused(Outcome<?> outcome, RefusalCode code) {
    return outcome instanceof Outcome.Refused<?> refused && refused.refusal().code() == code;
  }

  static Transaction.RowName name(TableSpec table, Key key) {
    return new Transaction.RowName(table.name(), new KeyForm.Typed(key));
  }
}
