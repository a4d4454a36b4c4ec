package dev.isochrone.conflict;

import dev.isochrone.model.row.RowVersion;

/**
 * The causal relation between two versions of one row of a multi-master table.
 *
 * <p>It is derived from what each writer had seen, never from the stamps: a greater stamp alone
 * can't tell a lost write from an ordinary overwrite that arrived late.
 *
 * <p>Two properties of versions make this correct. A version's context covers everything that the
 * version replaced, but not its own stamp. For each row and origin, a context covers a prefix of
 * the versions, because an origin writes in stamp order and its changes arrive in that order.
 */
enum Causality {
  /** The writer of the second version had seen the first one, so the second replaces it. */
  BEFORE,
  /** The writer of the first version had seen the second one, so the first replaces it. */
  AFTER,
  /** Both are the same version. */
  SAME,
  /**
   * Neither writer had seen the other's version. Only concurrent versions can lose to each other.
   */
  CONCURRENT;

  /**
   * Compares two versions of one row.
   *
   * @throws IllegalStateException if each version's context covers the other version, which is
   *     impossible in a valid history
   */
  static Causality compare(RowVersion first, RowVersion second) {
    if (first.version().stamp().equals(second.version().stamp())) {
      return SAME;
    }
    boolean secondSawFirst = second.context().covers(first.version().stamp());
    boolean firstSawSecond = first.context().covers(second.version().stamp());
    if (secondSawFirst && firstSawSecond) {
      throw new IllegalStateException(
          "each version covers the other: " + first.version() + " and " + second.version());
    }
    if (secondSawFirst) {
      return BEFORE;
    }
    return firstSawSecond ? AFTER : CONCURRENT;
  }
}
