package dev.isochrone.zone.transaction.protocol;

import java.time.Duration;

/** The limits of transactions, whichever interface runs them. */
public final class TransactionLimits {
  /** The transactions that a node coordinates at once. */
  public static final int OPEN_MAX = 4_096;

  /** The rows that a transaction may read and write, unless it only reads. */
  public static final int ROWS_MAX = 131_072;

  public static final int ROWS_PER_STATEMENT_MAX = 4_096;

  /** The size of the keys and documents that a transaction writes. */
  public static final long BYTES_MAX = 32L << 20;

  /** An answer ends after the row that exceeds this size. */
  public static final int ANSWER_BYTES_MAX = 2 << 20;

  /** A transaction that only reads may be idle for so long instead. */
  public static final Duration AGE_MAX = Duration.ofMinutes(5);

  public static final int SAVEPOINTS_MAX = 4_096;

  private TransactionLimits() {}
}
