package dev.isochrone.chaos.sim.operator;

import java.util.List;
import java.util.stream.Stream;

/** What the tables of a seed are like. Each kind has a million seeds. */
enum Play {
  PLAIN,
  TRANSACTIONS,
  /** Four regions in two domains, a table with residency by home, and relocations. */
  DOMAINS,
  /** Transactions on tables whose copies and homes are relocated. */
  RELOCATED_TRANSACTIONS,
  /** Transactions, and consumers that mirror the tables. */
  FEEDS,
  /** A table with mirrors that is dropped and undropped, and other tables that are purged. */
  DROPS;

  private static final long SEEDS = 1_000_000;

  static Play of(long seed) {
    return Stream.of(values()).filter(play -> play.firstSeed() <= seed).reduce(PLAIN, (a, b) -> b);
  }

  long firstSeed() {
    return List.of(values()).indexOf(this) * SEEDS;
  }

  boolean hasTransactions() {
    return this == TRANSACTIONS || this == RELOCATED_TRANSACTIONS || this == FEEDS;
  }

  boolean hasMirrors() {
    return this == FEEDS || this == DROPS;
  }

  boolean hasRelocations() {
    return this == DOMAINS || this == RELOCATED_TRANSACTIONS;
  }
}
