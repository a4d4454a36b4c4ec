package dev.isochrone.sql.plan;

import java.util.Optional;

/**
 * Estimates of what the steps of a query plan cost, roughly in microseconds. The planner adds them
 * up to compare plans.
 */
public final class Costs {
  /** A round trip between regions. It outweighs all but large scans. */
  public static final double ROUND_TRIP = 80_000;

  /** A request within a region. */
  public static final double REQUEST = 100;

  /** A row that a partition scans and filters in a batch. */
  public static final double BATCH_ROW = 0.5;

  /** A row that is decoded by itself. */
  public static final double ROW = 1;

  /** A row that travels to the gateway, and enters a hash table. */
  public static final double HASHED_ROW = 2;

  /** A search in a hash table. */
  public static final double PROBE = 0.05;

  /** A pair of matching rows that a join has found. */
  public static final double PAIR = 0.3;

  /** A row that the gateway fetches by its key, as one of many in a request. */
  public static final double KEY = 15;

  /** A key that a partition looks up in its own rows. */
  public static final double COLOCATED_KEY = 4;

  /**
   * A number of keys, not a cost. Fetching up to so many rows by their keys is always preferred to
   * a scan, however cheap the scan may be.
   */
  public static final int FEW_KEYS = 500;

  /** If this setting is off, an index is used even if a scan would be cheaper. */
  public static final String SCANS = "enable_seqscan";

  private Costs() {}

  public static boolean avoidsScans(Context context) {
    return context.setting(SCANS).equals(Optional.of("off"));
  }
}
