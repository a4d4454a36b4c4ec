package dev.isochrone.wire.traffic;

/** When the load of a partition counts as uneven, for operators and controllers alike. */
public final class Unevenness {
  private static final double TIMES_THE_OTHERS = 2;

  private Unevenness() {}

  /**
   * Whether a partition serves more than twice the average of the others.
   *
   * @param others the load of all other partitions together
   * @param partitions the number of partitions in the region
   */
  public static boolean isUneven(double load, double others, int partitions) {
    return partitions > 1 && load > TIMES_THE_OTHERS * others / (partitions - 1);
  }

  /** Whether one partition key has at least half of its partition's load. */
  public static boolean isDominant(double key, double partition) {
    return 2 * key >= partition;
  }
}
