package dev.isochrone.model.request;

import java.time.Duration;

/** The limits of transactions, whichever interface runs them. */
public final class TransactionLimits {
  /** The transactions that a node coordinates at once. */
  public static final int OPEN_MAX = 4_096;

  /** The rows that a transaction may read and write, unless it only reads. */
  public static final int ROWS_MAX = 131_072;

  /**
   * The most rows in one get, or in one page of a scan. A statement of SQL can make many of these
   * calls.
   */
  public static final int ROWS_PER_STATEMENT_MAX = 4_096;

  /** The size of the keys and documents that a transaction writes. */
  public static final long BYTES_MAX = 32L << 20;

  /** An answer ends after the row that exceeds this size. */
  public static final int ANSWER_BYTES_MAX = 2 << 20;

  /** The maximum age of a transaction. One that only reads may instead be idle for this long. */
  public static final Duration AGE_MAX = Duration.ofMinutes(5);

  public static final int SAVEPOINTS_MAX = 100_000;

  /** The writes that a transaction has replaced, but keeps for its open savepoints and cursors. */
  public static final int REPLACED_WRITES_MAX = 4 * ROWS_MAX;

  /**
   * The most rows that a transaction of SQL has before it becomes a large transaction. SQL then
   * stores its row locks or closes the written table, so that the transaction does not reach {@link
   * #ROWS_MAX}.
   */
  public static final int ROWS_BEFORE_CLOSING_MAX = 120_000;

  /** Like {@code ROWS_BEFORE_CLOSING_MAX}, for the limit {@link #BYTES_MAX}. */
  public static final long BYTES_BEFORE_CLOSING_MAX = 28L << 20;

  /**
   * A TRUNCATE of more rows replaces its tables instead of deleting the rows. The limit is below
   * half of {@link #ROWS_MAX}, because a deleted row is also validated, and so counts twice.
   */
  public static final int TRUNCATED_ROWS_MAX = 50_000;

  private TransactionLimits() {}
}
