package dev.isochrone.chaos.scenario;

import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Pattern;

/**
 * A drill: the faults injected into a cluster, the workloads, and the limits to check. Regions are
 * called A, B and so on; the seed of a run decides which regions of a cluster these are.
 *
 * @param about one or two sentences for people
 * @param workloads names of the workloads
 * @param calibration time without faults at the beginning
 * @param rounds how often the whole sequence of faults is repeated, at least 1
 * @param limits maximum recovery times
 * @param commitsMin the number of commits that a run needs. While it has fewer, it adds rounds, and
 *     if these don't suffice, it is inconclusive; 0 for no minimum
 * @param cluster the size of a cluster for this drill alone; empty for the usual, shared one
 */
public record Drill(
    String name,
    String about,
    List<String> workloads,
    Duration calibration,
    int rounds,
    List<TimedFault> faults,
    Limits limits,
    int commitsMin,
    Optional<ClusterSize> cluster) {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,60}");
  private static final int ROUNDS_MAX = 1_000;

  public Drill {
    workloads = List.copyOf(workloads);
    faults = List.copyOf(faults);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "'" + name + "' is not a valid drill name; use lower-case letters, digits and hyphens");
    }
    if (workloads.isEmpty()) {
      throw new IllegalArgumentException("a drill needs at least one workload");
    }
    if (rounds < 1 || rounds > ROUNDS_MAX) {
      throw new IllegalArgumentException("rounds must be between 1 and " + ROUNDS_MAX);
    }
    if (rounds * faults.stream().filter(timed -> timed.fault() instanceof Fault.FailOver).count()
        > 1) {
      throw new IllegalArgumentException("a drill can fail over only once, and in a single round");
    }
    if (calibration.isNegative()) {
      throw new IllegalArgumentException("the calibration time must not be negative");
    }
    if (commitsMin < 0) {
      throw new IllegalArgumentException("commits must not be negative");
    }
    if (cluster.isPresent() && cluster.get().nodes().size() < countRegions(faults)) {
      throw new IllegalArgumentException(
          "the faults need a cluster of " + countRegions(faults) + " regions");
    }
  }

  /** A drill for the usual cluster, without a minimum of commits. */
  public Drill(
      String name,
      String about,
      List<String> workloads,
      Duration calibration,
      int rounds,
      List<TimedFault> faults,
      Limits limits) {
    this(
        name,
        about,
        workloads,
        calibration,
        rounds,
        faults,
        limits,
        /* commitsMin= */ 0,
        Optional.empty());
  }

  /**
   * Maximum recovery times.
   *
   * @param unansweredMax how long the clients of one region may get no answer, by workload, in
   *     addition to the longest wait without faults. A workload without a limit may wait as long as
   *     the faults last
   * @param healingMax from the end of the last fault until every server serves again
   * @param settlingMax from the end of all workloads until every region has every change
   */
  public record Limits(
      SortedMap<String, Duration> unansweredMax, Duration healingMax, Duration settlingMax) {
    /** No limits for answers, and a minute each for healing and settling. */
    public static final Limits DEFAULT =
        new Limits(Collections.emptySortedMap(), Duration.ofMinutes(1), Duration.ofMinutes(1));

    public Limits {
      unansweredMax = Collections.unmodifiableSortedMap(new TreeMap<>(unansweredMax));
    }
  }

  /** Returns the regions in the order of their letters in a run with this seed, A first. */
  public static List<Region> assignLetters(List<Region> regions, long seed) {
    List<Region> remaining = new ArrayList<>(new TreeSet<>(regions));
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<Region> shuffled = new ArrayList<>();
    while (!remaining.isEmpty()) {
      shuffled.add(remaining.remove(random.nextInt(remaining.size())));
    }
    return shuffled;
  }

  /** Returns how many regions the cluster must have. */
  public int requiredRegions() {
    return countRegions(faults);
  }

  private static int countRegions(List<TimedFault> faults) {
    return faults.stream()
        .mapToInt(timedFault -> timedFault.fault().requiredRegions())
        .max()
        .orElse(1);
  }

  /** Returns whether the cluster needs proxies between its servers. */
  public boolean needsProxies() {
    return faults.stream().anyMatch(timedFault -> timedFault.fault().needsProxies());
  }

  /** Returns whether the clocks of the cluster's nodes must be adjustable. */
  public boolean needsClocks() {
    return faults.stream().anyMatch(timedFault -> timedFault.fault() instanceof Fault.SetClock);
  }

  /**
   * Returns whether the drill leaves the cluster with other servers or partitions, or with
   * adjustable clocks, which make nodes slower.
   */
  public boolean changesCluster() {
    return needsClocks()
        || faults.stream()
            .map(TimedFault::fault)
            .anyMatch(
                fault -> fault instanceof Fault.ChangeCluster || fault instanceof Fault.Split);
  }

  /**
   * Returns whether servers lose their power. They then replay their logs since the last
   * checkpoint, which would include all that earlier drills wrote.
   */
  public boolean replaysLogs() {
    return faults.stream().anyMatch(timedFault -> timedFault.fault() instanceof Fault.LosePower);
  }

  /**
   * Returns whether the next drill can follow on the same cluster, with no effect on its result.
   */
  public boolean canShareClusterWith(Drill next) {
    return cluster.isEmpty() && next.cluster.isEmpty() && !changesCluster() && !next.replaysLogs();
  }

  /**
   * Returns the faults to repeat in rounds that are added for lack of commits. Changes of the
   * cluster, such as splits, are left out, because they can't repeat without end.
   */
  public List<TimedFault> repeatableFaults() {
    return faults.stream().filter(timed -> !timed.fault().waitsForCluster()).toList();
  }

  /** Returns the duration of one round. */
  public Duration roundDuration() {
    return faults.stream().map(TimedFault::end).max(Duration::compareTo).orElse(Duration.ZERO);
  }
}
