package dev.isochrone.zone.transaction.coordinator;

import com.google.common.util.concurrent.MoreExecutors;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.scan.ScanParts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * One page of a client's {@link OrderedScan}. The page's resume token has the last key, so the
 * transaction keeps nothing between pages. The next page begins a new scan at that key, and leaves
 * that key's row out.
 */
public final class OrderedPage {
  /** Keeps the stack flat if many reads end at once without a row. */
  private final Executor steps = MoreExecutors.newSequentialExecutor(Runnable::run);

  private final TableSpec table;
  private final ScanRange range;
  private final ScanDirection direction;
  private final int rowsMax;
  private final Optional<Key> after;
  private final OrderedScan scan;

  /**
   * Checks the request, and reads nothing.
   *
   * @param resume the token of the page before; empty for the first page
   * @param rowsWanted 0: as many as a statement may have
   */
  public OrderedPage(
      Transaction transaction,
      TableName name,
      ScanRange range,
      ScanDirection direction,
      Bytes resume,
      int rowsWanted)
      throws RefusedException {
    Transaction.View view = transaction.viewOfPage(resume);
    if (!view.statements.calls().isOn(FormatFeature.ORDERED_READS)) {
      throw ScanParts.NEEDS_UPGRADE.asException();
    }
    int most = TransactionLimits.ROWS_PER_STATEMENT_MAX;
    this.table = view.statements.table(name);
    this.range = range;
    this.direction = direction;
    this.rowsMax = rowsWanted < 1 ? most : Math.min(rowsWanted, most);
    this.after = resume.isEmpty() ? Optional.empty() : Optional.of(lastKey(resume));
    // from(key) includes that key, so an ascending scan finds the last row of the previous page
    // again, and onRows drops it. to(key) excludes the key.
    ScanRange rest =
        after
            .map(key -> direction == ScanDirection.ASCENDING ? range.from(key) : range.to(key))
            .orElse(range);
    this.scan =
        new OrderedScan(
            transaction,
            view,
            new OrderedScan.Request(table, List.of(rest), 0, direction, rowsMax + 1));
  }

  /**
   * The last key of the previous page. The token must be exactly the one that this scan would make
   * for that key, so a token of another table, range or direction is refused.
   */
  private Key lastKey(Bytes resume) throws RefusedException {
    Refusal invalid =
        Refusal.of(RefusalCode.INVALID_REQUEST, "the resume token is not from this scan");
    try {
      ResumeToken token = ResumeToken.decode(resume);
      return KeyTuple.decode(
          token
              .afterKey()
              .filter(last -> token.equals(token(last.tuple())))
              .orElseThrow(invalid::asException)
              .tuple());
    } catch (FormatException e) {
      throw invalid.asException();
    }
  }

  private ResumeToken token(Bytes last) {
    return new ResumeToken(table.id(), range, new ResumeToken.AfterKey(direction, last));
  }

  /** Reads until it has a row, or the range ends. */
  public CompletableFuture<Outcome<Transaction.Page>> read(TimeLimit deadline) {
    return scan.next(deadline)
        .thenComposeAsync(
            outcome ->
                outcome.fold(
                    rows -> onRows(rows, deadline),
                    refusal -> CompletableFuture.completedFuture(Outcome.refused(refusal))),
            steps);
  }

  private CompletableFuture<Outcome<Transaction.Page>> onRows(
      List<Transaction.Row> found, TimeLimit deadline) {
    List<Transaction.Row> rows =
        found.stream().filter(row -> !after.equals(Optional.of(row.key()))).toList();
    if (rows.isEmpty() && !scan.hasEnded()) {
      return read(deadline);
    }
    int count = Math.min(rows.size(), rowsMax);
    // The listing is complete only if the scan has ended and this page has all rows that it found.
    // Otherwise the page has at least one row, whose key goes into the token.
    Bytes resume =
        (scan.hasEnded() && count == rows.size())
            ? Bytes.EMPTY
            : token(KeyTuple.encode(rows.get(count - 1).key())).encode();
    return CompletableFuture.completedFuture(
        Outcome.done(new Transaction.Page(rows.subList(0, count), resume)));
  }
}
