package dev.isochrone.zone.sql;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a scan, read page by page. It holds nothing open, so it needs no close. */
final class PagedRows extends AbstractIterator<Row> {
  /** Pages begin small, because a query with a limit may need no more. */
  static final int FIRST_PAGE_ROWS = 256;

  /** What the objects of a row take besides its bytes. */
  private static final int ROW_BYTES = 200;

  /** Reads pages. */
  @FunctionalInterface
  interface Source {
    /** Reads the page after a token, which is empty for the first. */
    Page read(Bytes resume, int rowsMax);
  }

  /** Some rows, and the token of the next page; it is empty at the end. */
  record Page(List<Row> rows, Bytes resume) {
    static Page of(Transaction.Page page) {
      return new Page(
          Lists.transform(page.rows(), row -> new Row(row.key(), row.document().orElseThrow())),
          page.resume());
    }

    /** An estimate of its memory. */
    long bytes() {
      return bytesOf(rows);
    }
  }

  static long bytesOf(List<Row> rows) {
    return rows.stream().mapToLong(row -> ROW_BYTES + Write.put(row).estimateBytes()).sum();
  }

  private final int firstPageRows;
  private final Source source;
  private Iterator<Row> rows = Collections.emptyIterator();
  private Bytes resume = Bytes.EMPTY;
  private boolean hasNextPage = true;

  /** The rows read so far, up to a limit. The next page may have four times as many. */
  private int count;

  PagedRows(Source source) {
    this(FIRST_PAGE_ROWS, source);
  }

  PagedRows(int firstPageRows, Source source) {
    this.firstPageRows = firstPageRows;
    this.source = source;
  }

  @Override
  protected @Nullable Row computeNext() {
    while (!rows.hasNext() && hasNextPage) {
      Page page = source.read(resume, Math.max(firstPageRows, 4 * count));
      count = Math.min(count + page.rows().size(), TransactionLimits.ROWS_PER_STATEMENT_MAX);
      rows = page.rows().iterator();
      resume = page.resume();
      hasNextPage = !resume.isEmpty();
    }
    return rows.hasNext() ? rows.next() : endOfData();
  }
}
