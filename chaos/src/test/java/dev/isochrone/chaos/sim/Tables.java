package dev.isochrone.chaos.sim;

import java.util.List;

/** The tables of every simulated cluster, by id. */
final class Tables {
  /** Each row has one home. */
  public static final int HOMED = 1;

  /** A multi-master table in which the last write wins. */
  public static final int LWW = 2;

  /**
   * A multi-master table in which concurrent versions remain as siblings until a client resolves
   * them.
   */
  public static final int VECTOR = 3;

  /** Each row has one home, and the table is restricted to the residency domain. */
  public static final int BOUND = 4;

  /** All tables. */
  public static final List<Integer> ALL = List.of(HOMED, LWW, VECTOR, BOUND);

  private Tables() {}

  /** Returns whether the table's rows have a home. */
  public static boolean isHomed(int table) {
    return table == HOMED || table == BOUND;
  }
}
