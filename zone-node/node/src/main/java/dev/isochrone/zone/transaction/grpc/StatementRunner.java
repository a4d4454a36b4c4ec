package dev.isochrone.zone.transaction.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.StatementResult;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.DocumentWire;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.ScanOrderWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.TransactionWire;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.routing.ShownRows;
import dev.isochrone.zone.routing.TableLookup;
import dev.isochrone.zone.transaction.coordinator.Coordinator;
import dev.isochrone.zone.transaction.coordinator.OrderedPage;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.coordinator.Transaction.RowName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes the statements that a client sends on a gRPC stream of transactions. They are not SQL,
 * but operations such as begin, get, put and commit. The stream has one transaction at a time. Each
 * statement needs the permission, and gets the audit record, of the same request outside a
 * transaction.
 *
 * <p>Runs one request at a time, and never blocks. Any thread may call {@link #rollBack}.
 */
final class StatementRunner {
  private static final int STATEMENTS_MAX = 4_096;
  private static final int GET_ROWS_MAX = 1_024;
  private static final int ANSWER_BYTES_MAX = 8 << 20;
  private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
  private static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);
  private static final FieldPath KEY = FieldPath.of("key");
  private static final FieldPath STATEMENT = FieldPath.of("statement");
  private static final Refusal NOT_BEGUN =
      Refusal.of(RefusalCode.TRANSACTION_ENDED, "the stream has no transaction; begin one");
  private static final Refusal ANSWER_TOO_LARGE =
      Refusal.of(RefusalCode.TOO_LARGE, "the rows exceed 8 MiB; read fewer in one request");

  private final NodeParts node;
  private final Gateway gateway;
  private final Coordinator coordinator;

  /**
   * Runs writes and lookups in the tables that SQL defines, so that their constraints and indexes
   * hold.
   */
  private final DefinedStatements defined;

  /** Decides whether a request sees the columns of SQL or the stored fields, and converts rows. */
  private final RowViews views;

  private final Caller caller;

  /** The stream's last transaction, which may have ended. */
  private volatile @Nullable Transaction transaction;

  private volatile String transactionId = "";

  StatementRunner(
      NodeParts node,
      Gateway gateway,
      Coordinator coordinator,
      DefinedStatements defined,
      RowViews views,
      Caller caller) {
    this.node = node;
    this.gateway = gateway;
    this.coordinator = coordinator;
    this.defined = defined;
    this.views = views;
    this.caller = caller;
  }

  /** Executes statements until one is refused. The future fails only after an internal error. */
  CompletableFuture<TransactionAnswer> run(TransactionRequest request) {
    if (request.hasToken()) {
      caller.replaceToken(request.getToken());
    }
    return completedFuture(new Execution(request)).thenCompose(Execution::runRest);
  }

  void rollBack() {
    Transaction last = transaction;
    if (last != null) {
      last.rollBack();
    }
  }

  String transactionId() {
    return transactionId;
  }

  private Transaction begun() throws RefusedException {
    Transaction last = transaction;
    if (last == null) {
      throw NOT_BEGUN.asException();
    }
    return last;
  }

  private static List<Transaction.Row> show(List<Transaction.Row> rows, ColumnView view) {
    return rows.stream()
        .map(row ->
            new Transaction.Row(
                row.key(), row.document().map(view::show), row.version(), row.isErased()))
        .toList();
  }

  /** One request, and its answer so far. */
  private final class Execution {
    private final TransactionRequest request;
    private final TimeLimit deadline;
    private final TransactionAnswer.Builder answer = TransactionAnswer.newBuilder();
    private long answerBytes;

    /** Whether the request has begun a transaction, and has named no row yet. */
    private boolean awaitsFirstRow;

    Execution(TransactionRequest request) {
      long millis = Integer.toUnsignedLong(request.getTimeoutMillis());
      Duration timeout = Duration.ofMillis(Math.min(millis, TIMEOUT_MAX.toMillis()));
      this.request = request;
      this.deadline = TimeLimit.in(timeout.isZero() ? TIMEOUT_DEFAULT : timeout, node.ticker());
    }

    /**
     * Runs the remaining statements, and builds the answer. The number of results so far is the
     * index of the next statement. It loops over statements that complete at once, because chaining
     * thousands of completed futures would nest as many calls.
     */
    CompletableFuture<TransactionAnswer> runRest() {
      while (!answer.hasRefused() && answer.getResultCount() < request.getStatementCount()) {
        CompletableFuture<Void> step = runNext().thenAccept(this::add);
        if (!step.isDone() || step.isCompletedExceptionally()) {
          return step.thenCompose(added -> runRest());
        }
      }
      Transaction last = transaction;
      if (last != null) {
        answer.setOpen(last.isOpen()).setRoundTrips(last.roundTrips());
      }
      answer
          .setTransactionId(transactionId)
          .getHeaderBuilder()
          .setHlc(node.clock().latest().packed())
          .setRegion(gateway.localRegion().name())
          .setNode(node.self().id().name());
      return completedFuture(answer.build());
    }

    private void add(Outcome<StatementResult> outcome) {
      try {
        StatementResult result = outcome.orThrow();
        answerBytes += result.getSerializedSize();
        // Only a result with rows is refused. Any other statement, such as a commit, has taken
        // effect, and its result is small.
        if (answerBytes > ANSWER_BYTES_MAX && result.getRowCount() > 0) {
          throw ANSWER_TOO_LARGE.asException();
        }
        answer.addResult(result);
      } catch (RefusedException e) {
        answer.setRefused(RefusalWire.toProto(e.refusal(), transactionId));
      }
    }

    private CompletableFuture<Outcome<StatementResult>> runNext() {
      Statement statement = request.getStatement(answer.getResultCount());
      try {
        STATEMENT.require(request.getStatementCount() <= STATEMENTS_MAX, "more than 4,096");
        Checks.require(admit(statement));
        return switch (statement.getStatementCase()) {
          case BEGIN -> begin(statement.getBegin());
          case GET -> get(statement.getGet());
          case SCAN -> scan(statement.getScan(), Optional.empty());
          case SCAN_IN_ORDER ->
              scan(
                  statement.getScanInOrder().getScan(),
                  Optional.of(ScanOrderWire.direction(statement.getScanInOrder().getDescending())));
          case LOOKUP -> lookUp(statement.getLookup());
          case PUT -> put(statement.getPut());
          case DELETE -> delete(statement.getDelete());
          case SAVEPOINT -> done(begun().savepoint(statement.getSavepoint()));
          case ROLLBACK_TO -> done(begun().rollBackTo(statement.getRollbackTo()));
          case RELEASE -> done(begun().release(statement.getRelease()));
          case COMMIT -> commit(statement.getCommit());
          case ROLLBACK -> {
            rollBack();
            yield done(Optional.empty());
          }
          case STATEMENT_NOT_SET ->
              throw STATEMENT.refused(
                  RefusalCode.NOT_SUPPORTED, "missing, or not supported by this release");
        };
      } catch (RefusedException e) {
        return completedFuture(Outcome.refused(e.refusal()));
      }
    }

    /** Checks the caller's token and grants as they are now. Only a rollback needs neither. */
    private Optional<Refusal> admit(Statement statement) {
      RowDemands rows = new RowDemands(gateway.directory(), caller.clock());
      return switch (statement.getStatementCase()) {
        case GET -> admit("Data/Get", rows.get(statement.getGet()));
        case SCAN ->
            admit("Data/Scan", rows.scan(TransactionWire.toPlainScan(statement.getScan())));
        case SCAN_IN_ORDER ->
            admit(
                "Data/ScanInOrder",
                rows.scan(TransactionWire.toPlainScan(statement.getScanInOrder().getScan())));
        case PUT -> admit("Data/Put", rows.put(statement.getPut()));
        case DELETE -> admit("Data/Delete", rows.delete(statement.getDelete()));
        case LOOKUP -> admit("Data/Scan", rows.toSee(statement.getLookup().getTable()));
        case ROLLBACK -> Optional.empty();
        case BEGIN, SAVEPOINT, ROLLBACK_TO, RELEASE, COMMIT, STATEMENT_NOT_SET ->
            caller.authenticate("Transactions/Run");
      };
    }

    private Optional<Refusal> admit(String call, Demand demand) {
      return caller.admit(call, demand.withDetail("transaction " + transactionId));
    }

    private CompletableFuture<Outcome<StatementResult>> done(Optional<Refusal> refusal)
        throws RefusedException {
      Checks.require(refusal);
      return completedFuture(Outcome.done(StatementResult.getDefaultInstance()));
    }

    private CompletableFuture<Outcome<StatementResult>> begin(Statement.Begin begin)
        throws RefusedException {
      Transaction last = transaction;
      FieldPath.of("begin").require(last == null || !last.isOpen(), "a transaction is open");
      Optional<Region> callerRegion =
          FieldPath.of("caller_region").optional(begin.getCallerRegion(), Region::new);
      Transaction next =
          coordinator
              .begin(
                  new Transaction.Options(
                      callerRegion,
                      begin.getLocksAll(),
                      begin.getWaivesStandbys(),
                      begin.getReadCommitted()))
              .orThrow();
      transaction = next;
      transactionId = next.id().toString();
      awaitsFirstRow = true;
      return done(Optional.empty());
    }

    private CompletableFuture<Outcome<StatementResult>> get(Statement.Get get)
        throws RefusedException {
      int count = get.getKeyCount();
      KEY.require(count >= 1 && count <= GET_ROWS_MAX, "a get has 1 to 1,024 keys, not " + count);
      TableName table = RequestWire.table(get.getTable());
      List<RowName> rows =
          KEY.list(get.getKeyList(), (key, path) -> row(table, KeyWire.read(key, path)));
      // A caller without the permission to lock reads without locks, even if the transaction locks
      // all rows. `meets` only tests that permission. If such a caller has asked for locks, `admit`
      // refuses it and writes the audit record.
      Demand lock = new RowDemands(gateway.directory(), caller.clock()).lock(get);
      boolean mayLock = caller.meets(lock);
      if (get.getForUpdate() && !mayLock) {
        Checks.require(admit("Data/Put", lock));
      }
      ShownRows shown = shownRows(table);
      return (mayLock
              ? begun().get(rows, get.getForUpdate(), deadline)
              : begun().getUnlocked(rows, deadline))
          .thenApply(outcome -> shown.show(outcome, StatementRunner::show))
          .thenApply(outcome -> outcome.map(read -> toResult(read).build()));
    }

    private CompletableFuture<Outcome<StatementResult>> scan(
        Statement.Scan scan, Optional<ScanDirection> order) throws RefusedException {
      ScanRequest plain =
          ScanWire.fromProto(TransactionWire.toPlainScan(scan), () -> "scan").orThrow();
      Bytes resume = ProtoBytes.fromProto(scan.getResumeToken());
      ShownRows shown = shownRows(plain.table());
      int pageRows = shown.pageRows(plain.limits().pageRows());
      CompletableFuture<Outcome<Transaction.Page>> read =
          order.isPresent()
              ? new OrderedPage(
                      begun(), plain.table(), plain.range(), order.get(), resume, pageRows)
                  .read(deadline)
              : begun().scan(plain.table(), plain.range(), resume, pageRows, deadline);
      return read.thenApply(outcome ->
              shown.show(
                  outcome.map(page ->
                      new Transaction.Page(
                          shown.withoutChunks(page.rows(), Transaction.Row::key), page.resume())),
                  (page, view) -> new Transaction.Page(show(page.rows(), view), page.resume())))
          .thenApply(outcome -> outcome.map(this::toResult));
    }

    private CompletableFuture<Outcome<StatementResult>> put(Statement.Put put)
        throws RefusedException {
      Document document = DocumentWire.read(put.getDocument(), FieldPath.of("document"));
      boolean isByColumn = views.isByColumn(request.getSqlColumns(), put.getDocument().hasPacked());
      return write(put.getTable(), put.getKey(), Optional.of(document), isByColumn);
    }

    private CompletableFuture<Outcome<StatementResult>> delete(Statement.Delete delete)
        throws RefusedException {
      return write(delete.getTable(), delete.getKey(), Optional.empty(), /* isByColumn= */ true);
    }

    private CompletableFuture<Outcome<StatementResult>> write(
        String table, dev.isochrone.api.v1.Key key, Optional<Document> document, boolean isByColumn)
        throws RefusedException {
      RowName row = row(RequestWire.table(table), KeyWire.read(key, KEY));
      Transaction open = begun();
      TableSpec spec = find(row.table());
      // `spec` decides below whether SQL's constraints and indexes apply, but a plain write looks
      // the table up again. If DDL gives the table a definition in between, that write would bypass
      // them. So the commit must fail if the table has changed since this lookup.
      if (spec.attributes().isTransactional() && !spec.isHidden()) {
        open.dependOn(spec); // It may get a definition before the write looks it up again.
      }
      return (spec.attributes().hasDefinition()
              ? defined.write(caller, open, spec, row.key(), document, isByColumn, deadline)
              : open.write(row, document, deadline))
          .thenApply(outcome -> outcome.map(this::toResult));
    }

    private CompletableFuture<Outcome<StatementResult>> lookUp(Statement.Lookup lookup)
        throws RefusedException {
      FieldPath path = FieldPath.of("values");
      Key values =
          ScanWire.bound(lookup.getValues(), path)
              .orElseThrow(() -> path.refused(RefusalCode.INVALID_REQUEST, "are required"));
      TableName table = RequestWire.table(lookup.getTable());
      ShownRows shown = shownRows(table);
      var wanted =
          new DefinedStatements.Lookup(find(table), lookup.getIndex(), values, lookup.getLimit());
      return defined
          .lookUp(caller, begun(), wanted, deadline)
          .thenApply(outcome -> shown.show(outcome, StatementRunner::show))
          .thenApply(outcome -> outcome.map(rows -> toResult(rows).build()));
    }

    private ShownRows shownRows(TableName table) {
      return views.open(table, views.isByColumn(request.getSqlColumns(), request.getPacked()));
    }

    private TableSpec find(TableName table) throws RefusedException {
      return TableLookup.find(gateway.directory(), gateway.localRegion(), table, Optional.empty())
          .orThrow();
    }

    private CompletableFuture<Outcome<StatementResult>> commit(Statement.Commit commit)
        throws RefusedException {
      SessionToken before = TransactionWire.sessionToken(commit, node.cluster());
      return begun()
          .commitBesideDdl(TransactionWire.concern(commit), deadline)
          .thenApply(outcome -> outcome.map(committed -> toResult(committed, before)));
    }

    /**
     * Builds a row's name. If this is a transaction's first row, and another node leads it, the
     * answer's header names that node.
     */
    private RowName row(TableName table, KeyForm key) {
      if (awaitsFirstRow) {
        awaitsFirstRow = false;
        gateway
            .findHomeLeader(table, key)
            .filter(leader -> !leader.id().equals(node.self().id()))
            .map(leader -> EndpointWire.toProto(leader.client()))
            .ifPresent(answer.getHeaderBuilder()::setLeader);
      }
      return new RowName(table, key);
    }

    private StatementResult.Builder toResult(List<Transaction.Row> rows) {
      StatementResult.Builder result = StatementResult.newBuilder();
      for (Transaction.Row row : rows) {
        result.addRow(
            TransactionWire.toRow(row.key(), row.document(), row.version(), request.getPacked()));
      }
      return result;
    }

    private StatementResult toResult(Transaction.Page page) {
      return toResult(page.rows()).setResumeToken(ProtoBytes.toProto(page.resume())).build();
    }

    private StatementResult toResult(Key written) {
      return request.getPacked()
          ? StatementResult.getDefaultInstance()
          : StatementResult.newBuilder().setKey(KeyWire.toComponents(written)).build();
    }

    private StatementResult toResult(Transaction.Committed committed, SessionToken before) {
      SessionToken token = before;
      for (Version version : committed.versions()) {
        token = token.with(version);
      }
      return StatementResult.newBuilder()
          .setCommitHlc(committed.time().packed())
          .setSessionToken(ProtoBytes.toProto(token.bytes()))
          .build();
    }
  }
}
