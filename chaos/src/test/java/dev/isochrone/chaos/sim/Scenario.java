package dev.isochrone.chaos.sim;

import java.util.List;

/**
 * The shape of a simulated cluster.
 *
 * @param partitions number of partitions of each region
 * @param replicas number of replicas of each partition, and of nodes in each region
 * @param domainRegions number of regions that belong to the residency domain
 * @param faultMillis how long faults are injected; with steps, before the first and after the last
 *     one
 * @param steps how the set of regions changes
 */
record Scenario(
    String name,
    List<Integer> partitions,
    int replicas,
    int domainRegions,
    long faultMillis,
    List<Step> steps,
    Homes homes) {

  /** What happens to the homes of rows, apart from steps. */
  public enum Homes {
    STAY,
    /** Rows move while all regions run. */
    MOVE,
    /** Also, one region is failed over and returns. No outbox is given up on purpose. */
    FAIL_OVER,
    /** Regions are failed over again and again, also several at once. */
    FAIL_OVER_OFTEN
  }

  /** A change of the set of regions. Only a loss does not wait for pending departures. */
  public enum Step {
    /** The last region joins, and gets all rows. */
    JOIN,
    /** A region leaves as planned. */
    LEAVE,
    /** A region is lost, possibly one that is leaving or joining. */
    LOSE
  }

  public static final Scenario PAIR = new Scenario("pair", List.of(1, 1), 3, 2, 12_000);

  /** Three regions; the third one is outside the residency domain. */
  public static final Scenario TRIANGLE = new Scenario("triangle", List.of(1, 1, 1), 3, 2, 8_000);

  /** Regions with different partition counts. */
  public static final Scenario UNEVEN = new Scenario("uneven", List.of(1, 3), 3, 2, 6_000);

  /** Seeds from here on change the set of regions. */
  static final long FIRST_SEED_WITH_STEPS = 1_000_000;

  private static final List<Scenario> WITH_STEPS =
      List.of(
          withSteps(List.of(1, 1, 1), 2, Step.LEAVE),
          withSteps(List.of(1, 1, 1), 3, Step.LOSE),
          withSteps(List.of(1, 1, 1), 3, Step.JOIN),
          withSteps(List.of(1, 1, 1, 1), 3, Step.LEAVE, Step.LOSE),
          withSteps(List.of(1, 1, 1, 1), 3, Step.LOSE, Step.LOSE),
          withSteps(List.of(1, 1, 1, 1), 4, Step.LOSE, Step.JOIN),
          withSteps(List.of(1, 1, 1), 3, Step.JOIN, Step.LOSE),
          withSteps(List.of(1, 2, 1), 2, Step.LOSE),
          withSteps(List.of(2, 1, 1), 3, Step.JOIN, Step.LEAVE),
          withSteps(List.of(1, 1), 2, Step.LOSE),
          withSteps(List.of(1, 1, 1, 1), 4, Step.LEAVE, Step.JOIN, Step.LOSE),
          withSteps(List.of(1, 1), 2, Step.LEAVE));

  /** Seeds from here on move homes. */
  static final long FIRST_SEED_WITH_MOVES = 2_000_000;

  private static final List<Scenario> WITH_MOVES =
      List.of(
          withHomes(Homes.MOVE, 1, 1, 1),
          withHomes(Homes.MOVE, 1, 1),
          withHomes(Homes.MOVE, 2, 1, 1),
          withHomes(Homes.FAIL_OVER, 1, 1, 1),
          withHomes(Homes.FAIL_OVER, 1, 2),
          withHomes(Homes.FAIL_OVER_OFTEN, 1, 1, 1));

  public Scenario {
    partitions = List.copyOf(partitions);
    steps = List.copyOf(steps);
  }

  private Scenario(
      String name, List<Integer> partitions, int replicas, int domainRegions, long faultMillis) {
    this(name, partitions, replicas, domainRegions, faultMillis, List.of(), Homes.STAY);
  }

  private static Scenario withSteps(List<Integer> partitions, int domainRegions, Step... steps) {
    return new Scenario(
        partitions + " " + List.of(steps),
        partitions,
        3,
        domainRegions,
        2_000,
        List.of(steps),
        Homes.STAY);
  }

  private static Scenario withHomes(Homes homes, Integer... partitions) {
    List<Integer> counts = List.of(partitions);
    return new Scenario(counts + " " + homes, counts, 3, counts.size(), 10_000, List.of(), homes);
  }

  /** Returns the scenario of a seed. Half of those without steps use the small one. */
  public static Scenario of(long seed) {
    if (seed >= FIRST_SEED_WITH_MOVES) {
      return WITH_MOVES.get((int) ((seed - FIRST_SEED_WITH_MOVES) % WITH_MOVES.size()));
    }
    if (seed >= FIRST_SEED_WITH_STEPS) {
      return WITH_STEPS.get((int) ((seed - FIRST_SEED_WITH_STEPS) % WITH_STEPS.size()));
    }
    return switch ((int) (seed % 4)) {
      case 0 -> TRIANGLE;
      case 2 -> UNEVEN;
      default -> PAIR;
    };
  }

  @Override
  public String toString() {
    return name;
  }
}
