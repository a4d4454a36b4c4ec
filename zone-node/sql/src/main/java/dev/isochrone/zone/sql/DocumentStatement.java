package dev.isochrone.zone.sql;

import com.google.common.collect.Streams;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Compatibility;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.Deletable;
import dev.isochrone.sql.write.DocumentWriter;
import dev.isochrone.zone.data.grpc.DefinedWrites;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs one request of gRPC through the SQL engine, in a given transaction of the node. The request
 * has keys and documents instead of SQL text, and the engine keeps the table's constraints and
 * indexes. Its calls block, and throw {@code SqlException}.
 */
final class DocumentStatement {
  private static final String SAVEPOINT = "write with constraints";

  /**
   * Short, because expiry has locked a batch of parents. While it waits for the lock of one child,
   * the writers of all these parents wait, too.
   */
  private static final Duration EXPIRY_LOCK_WAIT_MAX = Duration.ofSeconds(2);

  private final StoreContext context;
  private final TableGrants grants;
  private final Transaction transaction;
  private final Waiter waiter;
  private final TimeLimit deadline;
  private final Transaction.View view;
  private final DocumentWriter writer;
  private final SessionLocks locks;
  private final Context session;

  /**
   * Prepares a request for a table, whose database the request runs in. The engine needs a
   * transaction of its own kind, so this begins one, and lets it join the given transaction. All
   * reads, writes and locks then belong to the given one.
   */
  DocumentStatement(
      Engine engine,
      NodeStore store,
      TableName table,
      Transaction transaction,
      TimeLimit deadline) {
    Runnable checkDeadline =
        () -> {
          if (deadline.isExpired()) {
            throw SqlState.QUERY_CANCELED.error(
                "the request has waited too long for locks or servers");
          }
        };
    var options =
        new StoreTransaction.Options(
            transaction.isReadCommitted(),
            ReadLevel.of(Consistency.STRONG),
            WriteConcern.HOME,
            /* isSingleStatement= */ false,
            /* isOneRead= */ false,
            /* isDump= */ false);
    NodeTransaction joined = store.begin(options, checkDeadline);
    this.context = joined.context;
    this.grants = joined.grants;
    this.transaction = transaction;
    this.waiter = new Waiter(deadline.ticker(), () -> {});
    this.deadline = deadline;
    this.view = joined.join(transaction);
    this.session =
        engine.context(
            store,
            SqlTransaction.bounded(store, joined),
            OwnerLocks.ofTransaction(
                context, transaction, new Waiter(deadline.ticker(), checkDeadline)),
            table,
            deadline);
    this.locks = session.locks();
    this.writer = new DocumentWriter(engine.library(), session);
  }

  /** Begins a transaction for a single statement. */
  static Outcome<Transaction> begin(StoreContext context, Optional<Region> callerRegion) {
    return context
        .coordinator()
        .begin(
            new Transaction.Options(
                callerRegion,
                /* locksAll= */ false,
                /* waivesStandbys= */ false,
                /* isReadCommitted= */ true));
  }

  /** The document that a put of this row would store. */
  Document complete(TableSpec table, Key key, Document row) {
    return writer.complete(table, key, row);
  }

  Context session() {
    return session;
  }

  ColumnView columns(TableSpec table) {
    return writer.view(table);
  }

  /** Puts rows, and deletes those without a document. If that fails, it has no effect. */
  void write(TableSpec table, Map<Key, Optional<Document>> rows) {
    if (transaction.waivesStandbys() && writer.hasTriggers(table)) {
      throw SqlException.notSupported(
          "waiving the standbys for a table with triggers, whose writes a failover could tear");
    }
    atomically(table, () -> rows.forEach((key, document) -> writeRow(table, key, document)));
  }

  /**
   * Puts many rows together. It fails at once if one of them is locked, because while it waited, it
   * would keep other transactions from all the other rows.
   */
  void putBlock(TableSpec table, Map<Key, Document> rows) {
    rows.keySet().forEach(key -> admitReplicas(table, key, Action.WRITE));
    atomically(
        table,
        () -> {
          if (!writer.tryLock(table, List.copyOf(rows.keySet()))) {
            throw SqlState.LOCK_NOT_AVAILABLE.error(
                "a row of the block is locked; write its rows one by one");
          }
          writer.putAll(table, rows);
        });
  }

  /**
   * Deletes expired rows that still have these versions, and commits; see {@link
   * DefinedWrites#expire}. It skips locked rows, and rows whose deletion a foreign key forbids.
   */
  DefinedWrites.Expired expire(TableSpec table, Map<Key, Version> versions) {
    var tableLock = new NamedLock(LockName.ofTable(table.id()), LockMode.ROW_EXCLUSIVE);
    if (!locks.lockForTransaction(tableLock, /* waits= */ false)) {
      throw SqlErrors.of(Refusal.of(RefusalCode.LOCKED, "a session has locked the table"));
    }
    session.transaction().stored().setLockTimeout(EXPIRY_LOCK_WAIT_MAX);
    Deletable candidates = writer.lockDeletable(table, versions.keySet());
    if (candidates.locked().isEmpty()) {
      return new DefinedWrites.Expired(0, candidates.referenced());
    }
    Map<Key, Document> unchanged = new LinkedHashMap<>();
    for (Transaction.Row row : lock(table, candidates.locked())) {
      if (row.version().equals(Optional.ofNullable(versions.get(row.key())))) {
        row.document().ifPresent(document -> unchanged.put(row.key(), document));
      }
    }
    atomically(table, () -> writer.deleteAll(table, unchanged));
    var _ = commit(WriteConcern.HOME);
    return new DefinedWrites.Expired(unchanged.size(), candidates.referenced());
  }

  /** Checks the grants for the copies of a global table's row in the other homes. */
  private void admitReplicas(TableSpec table, Key key, Action action) {
    grants.writeReplicas(table, writer.otherReplicas(table, key), action);
  }

  /**
   * Runs writes within a savepoint, so that a failure leaves the transaction as it was. The commit
   * then fails if the table's definition has changed since, other than in its comments and
   * privileges.
   */
  private void atomically(TableSpec table, Runnable writes) {
    locks.lockTable(table, LockMode.ROW_EXCLUSIVE);
    SqlErrors.throwIfRefused(transaction.savepoint(SAVEPOINT));
    transaction.dependOnForWrites(table, Compatibility::keepsWrites);
    boolean isDone = false;
    try {
      writes.run();
      writer.finish();
      isDone = true;
    } finally {
      // These fail only if the transaction has ended.
      Optional<Refusal> unused = isDone ? Optional.empty() : transaction.rollBackTo(SAVEPOINT);
      unused = transaction.release(SAVEPOINT);
      session.memory().release();
    }
  }

  /**
   * Puts or deletes a row. A deletion gives even an absent row a new version, as in tables that SQL
   * does not define. So it is also written directly, unless {@code writer.delete} reports that a
   * trigger keeps the row.
   */
  private void writeRow(TableSpec table, Key key, Optional<Document> document) {
    admitReplicas(table, key, document.isPresent() ? Action.WRITE : Action.DELETE);
    if (document.isPresent()) {
      writer.put(table, key, document.get());
    } else if (writer.delete(table, key)) {
      var delete = new Transaction.Write(place(table, key), document);
      var _ = await(transaction.writeAll(List.of(delete), deadline));
    }
  }

  /** The newest versions of rows, once the transaction has their locks. */
  List<Transaction.Row> lock(TableSpec table, List<Key> keys) {
    locks.lockTable(table, LockMode.ROW_EXCLUSIVE);
    writer.lockReplicas(table, keys);
    return await(transaction.lock(place(table, keys), deadline));
  }

  Transaction.Committed commit(WriteConcern concern) {
    return await(transaction.commit(concern, deadline));
  }

  /**
   * The rows with these values in an index. A limit of 0 asks for all, and fails if there are more
   * than one get can read.
   */
  List<Transaction.Row> lookUp(TableSpec table, String index, Key values, int limit) {
    if (table.isMultiMaster()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "a lookup runs in a transaction, which can't read the multi-master table %s; query it with SQL",
          table.label());
    }
    // Without a usable limit, ask for one row more than allowed, to notice that there are too many.
    int rowsMax =
        limit < 1 || limit > TransactionLimits.ROWS_PER_STATEMENT_MAX
            ? TransactionLimits.ROWS_PER_STATEMENT_MAX + 1
            : limit;
    List<Key> keys =
        Streams.stream(writer.lookup(table, index, values.parts()))
            .limit(rowsMax)
            .map(StoreTransaction.Row::key)
            .toList();
    if (keys.size() > TransactionLimits.ROWS_PER_STATEMENT_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "more than 4,096 rows match; set a limit, or use SQL");
    }
    return await(transaction.get(view, place(table, keys), deadline));
  }

  private List<PlacedKey> place(TableSpec table, List<Key> keys) {
    return keys.stream().map(key -> place(table, key)).toList();
  }

  private PlacedKey place(TableSpec table, Key key) {
    return SqlErrors.valueOf(context.place(table, key));
  }

  private <T> T await(CompletableFuture<Outcome<T>> statement) {
    return SqlErrors.valueOf(waiter.await(statement));
  }
}
