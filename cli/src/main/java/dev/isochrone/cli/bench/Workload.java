package dev.isochrone.cli.bench;

import java.util.Locale;

/** The kind of requests that a benchmark sends. */
public enum Workload {
  /** Unconditional puts. */
  PUT,
  /** Gets of existing rows. */
  GET,
  /** Puts and gets, chosen at random with equal probability. */
  MIX,
  /** Puts that expect the version written by the previous put of the row. */
  CONDITIONAL_PUT,
  /** Patches that add to a counter, in a table of their own. */
  PATCH,

  /** Eventual scans of the rows after an existing row. */
  SCAN,
  /** Transactions that move money between two accounts. */
  TRANSFER,
  /** Prepared statements that select a row by its key. */
  SQL_SELECT,
  /** Prepared statements that add to a column of a row, each in its own transaction. */
  SQL_UPDATE;

  boolean isSql() {
    return this == SQL_SELECT || this == SQL_UPDATE;
  }

  /** Returns the name in options and output, such as {@code conditional-put}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
