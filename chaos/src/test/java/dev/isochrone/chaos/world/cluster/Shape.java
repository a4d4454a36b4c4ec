package dev.isochrone.chaos.world.cluster;

import dev.isochrone.chaos.operator.OperatorSoak;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.TransactionLimits;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * What a seed draws before its cluster starts.
 *
 * @param nodes by region, each in its own zone
 * @param distance the time of a packet between two regions
 * @param flushInterval of the stores
 * @param keptEntriesMax a replica that misses more entries of its log fetches a whole state
 * @param transactionRowsMax a transaction with more rows and index entries is large
 */
public record Shape(
    SortedMap<Region, Integer> nodes,
    int partitions,
    Duration distance,
    boolean hasAutomaticFailover,
    Duration flushInterval,
    long keptEntriesMax,
    int transactionRowsMax) {
  public static final List<Region> REGIONS =
      List.of(new Region("ap-south"), new Region("eu-west"), new Region("us-east"));

  private static final int SHORT_LOG_ENTRIES = 50;
  private static final int LARGE_ROWS_MIN = 10;

  /**
   * Draws a shape.
   *
   * @param isForRounds whether it must have the nodes and partitions of the drills' operator
   */
  public static Shape draw(RandomGenerator random, boolean isForRounds) {
    SortedMap<Region, Integer> nodes = new TreeMap<>();
    REGIONS.forEach(region -> nodes.put(region, random.nextInt(4) == 0 ? 3 : 1));
    if (isForRounds) {
      OperatorSoak.regions().forEach((region, zones) -> nodes.put(region, zones.size()));
    }
    return new Shape(
        nodes,
        isForRounds ? OperatorSoak.PARTITIONS : random.nextInt(1, 4),
        Duration.ofMillis(random.nextInt(2, 60)),
        random.nextBoolean(),
        Duration.ofSeconds(random.nextBoolean() ? 2 : 30),
        random.nextBoolean() ? SHORT_LOG_ENTRIES : GroupConfig.DEFAULT.keptEntriesMax(),
        random.nextInt(3) == 0
            ? random.nextInt(LARGE_ROWS_MIN, 40)
            : TransactionLimits.ROWS_BEFORE_CLOSING_MAX);
  }

  /** This shape, but nearly every transaction with several rows is large. */
  public Shape withLargeTransactions() {
    return new Shape(
        nodes,
        partitions,
        distance,
        hasAutomaticFailover,
        flushInterval,
        keptEntriesMax,
        LARGE_ROWS_MIN);
  }

  /** This shape, but with three nodes in the first region, and logs that are purged early. */
  public Shape withShortLogs() {
    SortedMap<Region, Integer> wide = new TreeMap<>(nodes);
    wide.put(REGIONS.get(0), 3);
    return new Shape(
        wide,
        partitions,
        distance,
        hasAutomaticFailover,
        Duration.ofSeconds(2),
        SHORT_LOG_ENTRIES,
        transactionRowsMax);
  }

  @Override
  public String toString() {
    return "nodes %s, %s partitions, %s ms apart, %s failover, large from %s rows"
        .formatted(
            nodes,
            partitions,
            distance.toMillis(),
            hasAutomaticFailover ? "automatic" : "manual",
            transactionRowsMax);
  }
}
