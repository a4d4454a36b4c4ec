package dev.isochrone.wire;

import dev.isochrone.api.v1.ListTransactionsAnswer;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.StatementResult;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Converts the statements of transactions and their results to and from protobuf. */
public final class TransactionWire {
  private static final FieldPath ROW = FieldPath.of("row");

  private TransactionWire() {}

  public static Statement toScan(TableName table, ScanRange range, Bytes resume, int pageRows) {
    Statement.Scan.Builder scan =
        Statement.Scan.newBuilder()
            .setTable(table.toString())
            .setPageRows(pageRows)
            .setResumeToken(ProtoBytes.toProto(resume));
    range.prefix().map(ScanWire::components).ifPresent(scan::setPrefix);
    range.from().map(ScanWire::components).ifPresent(scan::setFrom);
    range.to().map(ScanWire::components).ifPresent(scan::setTo);
    return Statement.newBuilder().setScan(scan).build();
  }

  /** The same scan in the order of the primary key. */
  public static Statement inOrder(Statement scan, ScanDirection direction) {
    return Statement.newBuilder()
        .setScanInOrder(
            Statement.ScanInOrder.newBuilder()
                .setScan(scan.getScan())
                .setDescending(direction == ScanDirection.DESCENDING))
        .build();
  }

  /** The scan of the same range outside a transaction. */
  public static ScanRequest toPlainScan(Statement.Scan scan) {
    return ScanRequest.newBuilder()
        .setTable(scan.getTable())
        .setPrefix(scan.getPrefix())
        .setFrom(scan.getFrom())
        .setTo(scan.getTo())
        .setPageRows(scan.getPageRows())
        .build();
  }

  public static Statement toCommit(WriteConcern concern) {
    Statement.Commit.Builder commit = Statement.Commit.newBuilder();
    WriteConcernWire.toProto(concern).ifPresent(commit::setConcern);
    return Statement.newBuilder().setCommit(commit).build();
  }

  public static WriteConcern concern(Statement.Commit commit) throws RefusedException {
    return WriteConcernWire.read(commit.getConcern());
  }

  /** What the caller's session has seen before the commit; nothing if it begins here. */
  public static SessionToken sessionToken(Statement.Commit commit, ClusterId cluster)
      throws RefusedException {
    if (commit.getSessionToken().isEmpty()) {
      return SessionToken.empty(cluster);
    }
    SessionToken token = HeaderWire.sessionToken(commit.getSessionToken(), FieldPath.of("commit"));
    Checks.require(token.checkCluster(cluster));
    return token;
  }

  /** Converts a row that a transaction has read. */
  public static StatementResult.Row toRow(
      Key key, Optional<Document> document, Optional<Version> version, boolean isPacked) {
    StatementResult.Row.Builder row =
        StatementResult.Row.newBuilder()
            .setKey(isPacked ? KeyWire.toProto(new KeyForm.Typed(key)) : KeyWire.toComponents(key));
    document
        .map(isPacked ? DocumentWire::packStored : DocumentWire::toFields)
        .ifPresent(row::setDocument);
    version.map(VersionWire::toProto).ifPresent(row::setVersion);
    return row.build();
  }

  public static Optional<Document> document(StatementResult.Row row) throws RefusedException {
    return row.hasDocument()
        ? Optional.of(DocumentWire.readShown(row.getDocument(), ROW.field("document")))
        : Optional.empty();
  }

  public static Optional<Version> version(StatementResult.Row row) throws RefusedException {
    return row.getVersion().isEmpty()
        ? Optional.empty()
        : Optional.of(VersionWire.read(row.getVersion(), ROW.field("version")));
  }

  /**
   * Reads the last result of an answer as a page.
   *
   * @param uncommitted the version for rows that the transaction has written
   */
  public static ScanPage<ScannedRow> page(TransactionAnswer answer, Version uncommitted)
      throws RefusedException {
    StatementResult page = lastResult(answer);
    return new ScanPage<>(
        new ScanHeader(
            new HlcTimestamp(answer.getHeader().getHlc()),
            AnswerHeaderWire.served(answer.getHeader()),
            /* home= */ Optional.empty(),
            Optional.of(Duration.ZERO),
            /* leader= */ Optional.empty(),
            answer.getTransactionId(),
            /* seen= */ Optional.empty()),
        ROW.list(page.getRowList(), (row, path) -> scannedRow(row, path, uncommitted)),
        ProtoBytes.fromProto(page.getResumeToken()));
  }

  private static ScannedRow scannedRow(StatementResult.Row row, FieldPath path, Version uncommitted)
      throws RefusedException {
    return new ScannedRow(
        path.field("key").decode(row.getKey().getPacked(), KeyTuple::decode),
        DocumentWire.readShown(row.getDocument(), path.field("document")),
        version(row).orElse(uncommitted));
  }

  /** The answer to a request that no node has answered. */
  public static TransactionAnswer toAnswer(Refusal refusal) {
    return TransactionAnswer.newBuilder()
        .setRefused(RefusalWire.toProto(refusal, /* requestId= */ ""))
        .build();
  }

  public static Optional<Refusal> refusal(TransactionAnswer answer) {
    return answer.hasRefused()
        ? Optional.of(RefusalWire.fromProto(answer.getRefused()))
        : Optional.empty();
  }

  /** The result of the last statement of a request that succeeded. */
  public static StatementResult lastResult(TransactionAnswer answer) {
    return answer.getResult(answer.getResultCount() - 1);
  }

  public static ListTransactionsAnswer toProto(List<TransactionStatus> transactions) {
    ListTransactionsAnswer.Builder answer = ListTransactionsAnswer.newBuilder();
    for (TransactionStatus transaction : transactions) {
      answer
          .addTransactionBuilder()
          .setId(transaction.id())
          .setAgeMillis(transaction.age().toMillis())
          .setState(transaction.state())
          .setInDoubt(transaction.isInDoubt())
          .setReason(transaction.reason());
    }
    return answer.build();
  }

  public static Outcome<List<TransactionStatus>> fromProto(ListTransactionsAnswer answer) {
    return FieldPath.toOutcome(() ->
        FieldPath.of("transaction")
            .list(
                answer.getTransactionList(),
                (entry, path) ->
                    new TransactionStatus(
                        entry.getId(),
                        path.field("age_millis").millis(entry.getAgeMillis()),
                        entry.getState(),
                        entry.getInDoubt(),
                        entry.getReason())));
  }
}
