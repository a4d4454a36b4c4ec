package dev.isochrone.zone.sql;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.Traffic;
import dev.isochrone.zone.transaction.Transaction;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of SQL. It checks grants, and chooses how to reach the rows. Not thread-safe.
 *
 * <pre>
 *   read                                      by
 *   below strong                              plain requests, at that level
 *   of a table that is not transactional      plain requests, at the table's level
 *   the only row that the transaction reads   a plain strong get
 *   any other, and writes                     a transaction of the node, begun on first use
 * </pre>
 */
final class NodeTransaction implements StoreTransaction {
  private final StoreContext context;
  private final TableGrants grants;
  private final Options options;
  private final Waiter waiter;
  private final AtomicReference<SessionToken> seen;
  private final PlainRows plain;
  private @Nullable TransactionRows begun;
  private Optional<Traffic> traffic = Optional.empty();

  /**
   * Whether {@link #begun} has more than reads of READ COMMITTED. Until then, it may end by its age
   * unnoticed.
   */
  private boolean isHeld;

  NodeTransaction(
      TableGrants grants, Options options, Waiter waiter, AtomicReference<SessionToken> seen) {
    this.context = grants.context();
    this.grants = grants;
    this.options = options;
    this.waiter = waiter;
    this.seen = seen;
    this.plain = new PlainRows(context, waiter, seen);
  }

  /** Continues a transaction that a caller of gRPC has begun. Returns the view of its reads. */
  @CanIgnoreReturnValue
  Transaction.View join(Transaction transaction) {
    begun = new TransactionRows(context, waiter, transaction, options.isReadCommitted());
    return begun.view();
  }

  private TransactionRows held() {
    TransactionRows rows = rows();
    isHeld = true;
    return rows;
  }

  private TransactionRows rows() {
    if (begun == null) {
      var wanted =
          new Transaction.Options(
              Optional.empty(),
              /* locksAll= */ false,
              /* waivesStandbys= */ false,
              options.isReadCommitted());
      join(
          SqlErrors.valueOf(
              waiter.repeat(
                  waiter.deadline(),
                  refusal -> refusal.code() == RefusalCode.CLOCK_STALLED,
                  deadline ->
                      CompletableFuture.completedFuture(context.transactions().begin(wanted)))));
      isHeld = !options.isReadCommitted();
      Objects.requireNonNull(begun).transaction().measure(traffic);
    }
    return Objects.requireNonNull(begun);
  }

  @Override
  public boolean isStrong() {
    return options.level().consistency() == Consistency.STRONG;
  }

  @Override
  public void nextStatement() {
    if (begun != null && !isHeld && !begun.transaction().isOpen()) {
      begun = null;
    } else if (begun != null) {
      begun.nextStatement();
    }
  }

  @Override
  public List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard) {
    grants.get(table, keys, guard, options.level());
    context.requireCurrent(table);
    List<Key> possible =
        keys.stream().filter(key -> context.place(table, key) instanceof Outcome.Done).toList();
    List<Optional<Document>> found = possible.isEmpty() ? List.of() : read(table, possible, guard);
    if (possible.size() == keys.size()) {
      return found;
    }
    Map<Key, Optional<Document>> byKey = new HashMap<>();
    Streams.forEachPair(possible.stream(), found.stream(), byKey::put);
    return keys.stream().map(key -> byKey.getOrDefault(key, Optional.empty())).toList();
  }

  private List<Optional<Document>> read(TableSpec table, List<Key> keys, Guard guard) {
    if (guard != Guard.NONE) {
      return isPlainWrite(table) ? plain.getForWrite(table, keys) : held().get(table, keys, guard);
    } else if (isPlainRead(table)) {
      return plain.get(table, keys, chosenLevel());
    }
    return options.isOneRead() && keys.size() == 1 && begun == null
        ? plain.get(table, keys, Optional.of(options.level()))
        : rows().get(table, keys, guard);
  }

  @Override
  public Iterator<Row> scan(TableSpec table, ScanRange range, Guard guard) {
    grants.scan(table, List.of(range), guard, options.level());
    if (context.homes(table, range).isEmpty()) {
      return Collections.emptyIterator();
    }
    if (isPlainRead(table)) {
      return plain.scan(table, range, chosenLevel());
    }
    return (guard == Guard.NONE ? rows() : held()).scan(table, range, guard);
  }

  @Override
  public Iterator<Row> scan(TableSpec table, List<ScanRange> ranges, Guard guard) {
    return ranges.size() > 1 && guard == Guard.NONE && canCompute(table)
        ? rows().scan(table, admitted(table, ranges))
        : StoreTransaction.super.scan(table, ranges, guard);
  }

  /** Checks the grants for ranges, and returns those that can have rows. */
  private List<ScanRange> admitted(TableSpec table, List<ScanRange> ranges) {
    grants.scan(table, ranges, Guard.NONE, options.level());
    return possible(table, ranges);
  }

  private List<ScanRange> possible(TableSpec table, List<ScanRange> ranges) {
    context.requireCurrent(table);
    return ranges.stream().filter(range -> !context.homes(table, range).isEmpty()).toList();
  }

  @Override
  public boolean isValidated() {
    return isStrong() && !options.isReadCommitted();
  }

  @Override
  public void announce(Map<TableSpec, List<ScanRange>> reads) {
    if (!isStrong()) {
      plain.chooseMoment(reads.keySet(), options.level());
      return;
    }
    Set<TableSpec> transactional =
        Sets.filter(reads.keySet(), table -> table.attributes().isTransactional());
    if (!transactional.isEmpty()) {
      rows()
          .announce(
              Maps.toMap(
                  transactional,
                  table -> possible(table, Objects.requireNonNull(reads.get(table)))));
    }
  }

  @Override
  public boolean canCompute(TableSpec table) {
    return isStrong()
        && table.attributes().isTransactional()
        && (begun == null || !begun.transaction().hasWritten(table));
  }

  @Override
  public Computation.Pages compute(Computation wanted) {
    List<ScanRange> ranges = admitted(wanted.table(), wanted.ranges());
    wanted.colocated().forEach(table -> grants.scanBeside(table, wanted.table(), ranges));
    return rows()
        .compute(
            new Computation(
                wanted.table(), ranges, wanted.colocated(), wanted.fragment(), wanted.rowsMax()));
  }

  @Override
  public Optional<HlcTimestamp> moment() {
    return isStrong()
        ? Optional.ofNullable(begun).flatMap(rows -> rows.view().snapshot())
        : options.level().moment().or(plain::moment);
  }

  @Override
  public void measure(Optional<Traffic> figures) {
    traffic = figures;
    plain.measure(figures);
    if (begun != null) {
      begun.transaction().measure(figures);
    }
  }

  private boolean isPlainRead(TableSpec table) {
    boolean isTransactional = table.attributes().isTransactional();
    if (!isTransactional
        && isStrong()
        && !options.isReadCommitted()
        && !options.isSingleStatement()) {
      throw PlainRows.notTransactional(table, "a serializable read");
    }
    return !isTransactional || !isStrong();
  }

  private Optional<ReadLevel> chosenLevel() {
    return isStrong() ? Optional.empty() : Optional.of(options.level());
  }

  @Override
  public void put(TableSpec table, Row row) {
    grants.put(table, List.of(row.key()));
    RowPlace unused = SqlErrors.valueOf(context.place(table, row.key()));
    write(table, row.key(), Optional.of(row.document()));
  }

  @Override
  public void delete(TableSpec table, Key key) {
    grants.delete(table, key);
    if (context.place(table, key) instanceof Outcome.Done) {
      write(table, key, Optional.empty());
    }
  }

  private void write(TableSpec table, Key key, Optional<Document> document) {
    context.requireCurrent(table);
    if (isPlainWrite(table)) {
      plain.write(table, key, document);
    } else {
      held().write(table, key, document);
    }
  }

  private boolean isPlainWrite(TableSpec table) {
    boolean isTransactional = table.attributes().isTransactional();
    if (!isStrong()) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "a transaction that reads with consistency %s can't write or lock rows",
          options.level().label());
    } else if (!isTransactional && !options.isSingleStatement()) {
      throw PlainRows.notTransactional(table, "writing in a transaction of several statements");
    } else if (isTransactional
        ? plain.hasWrites()
        : begun != null && begun.transaction().rowCount() > 0) {
      throw SqlException.notSupported("writing transactional and other tables in one statement");
    }
    return !isTransactional;
  }

  @Override
  public void savepoint(String name) {
    SqlErrors.throwIfRefused(held().transaction().savepoint(name));
  }

  @Override
  public void rollBackTo(String savepoint) {
    SqlErrors.throwIfRefused(rows().transaction().rollBackTo(savepoint));
  }

  @Override
  public void release(String savepoint) {
    SqlErrors.throwIfRefused(rows().transaction().release(savepoint));
  }

  @Override
  public boolean isOpen() {
    return begun == null || !isHeld || begun.transaction().isOpen();
  }

  @Override
  public int roundTrips() {
    return plain.roundTrips() + (begun == null ? 0 : begun.transaction().roundTrips());
  }

  @Override
  public void commit() {
    try {
      plain.commit(options.concern());
      if (begun != null && isHeld && !plain.hasWrites()) {
        Waiter toEnd = waiter.uncancellable();
        Transaction.Committed committed =
            SqlErrors.valueOf(
                toEnd.await(
                    begun
                        .transaction()
                        .commit(
                            options.concern(), toEnd.deadline(begun.transaction().rowCount()))));
        committed.versions().forEach(version -> seen.updateAndGet(token -> token.with(version)));
      }
    } finally {
      rollBack();
    }
  }

  @Override
  public void rollBack() {
    if (begun != null) {
      begun.transaction().rollBack();
    }
  }
}
