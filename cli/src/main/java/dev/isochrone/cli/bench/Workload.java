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
  TRANSFER;

  /** Returns the name in options and output, such as {@code conditional-put}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
