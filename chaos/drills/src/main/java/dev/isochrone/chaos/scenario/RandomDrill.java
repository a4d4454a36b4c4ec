package dev.isochrone.chaos.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Generates drills with one to three concurrent faults of any kind and combination. A cluster may
 * become unavailable, but must never lose an acknowledged write.
 */
public final class RandomDrill {
  private static final int FAULTS_MAX = 3;
  private static final int DURATION_SECONDS_MIN = 3;
  private static final int DURATION_SECONDS_MAX = 15;
  private static final int START_SECONDS_MAX = 8;
  private static final int FLAPPING_PERCENT = 25;

  private static final List<String> WORKLOADS =
      List.of("registers", "inserts", "documents", "siblings", "bank");

  /** Never changes, so that a seed keeps its drill. */
  private static final List<Role> ROLES =
      List.of(Role.LEADER, Role.FOLLOWER, Role.NODES, Role.CONTROLLERS, Role.ALL);

  /** Network faults between two groups of servers. */
  private static final List<String> NETWORK_FAULTS =
      List.of(
          "cut %s from %s",
          "cut %s from %s one way",
          "refuse %s from %s",
          "slow %s from %s by 120ms~40ms",
          "narrow %s from %s to 200KB/s",
          "reset %s from %s after 800ms");

  private final RandomGenerator random;
  private final int regions;

  private RandomDrill(long seed, int regions) {
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    this.regions = regions;
  }

  /**
   * Returns the drill for this seed.
   *
   * @param regions number of regions of the cluster
   * @param proxies whether the cluster has proxies, which network faults need
   */
  public static Drill generate(long seed, int regions, boolean proxies) {
    RandomDrill generator = new RandomDrill(seed, regions);
    List<TimedFault> timedFaults = new ArrayList<>();
    int count = 1 + generator.random.nextInt(FAULTS_MAX);
    for (int i = 0; i < count; i++) {
      timedFaults.add(generator.fault(proxies));
    }
    return new Drill(
        "burn-" + seed,
        "Random faults of seed " + seed + ".",
        WORKLOADS,
        Duration.ofSeconds(DURATION_SECONDS_MIN),
        /* rounds= */ 1,
        timedFaults,
        new Drill.Limits(
            Drill.Limits.DEFAULT.unansweredMax(), Duration.ofMinutes(2), Duration.ofMinutes(2)));
  }

  private TimedFault fault(boolean proxies) {
    boolean ofNetwork = proxies && random.nextBoolean();
    Fault fault = FaultText.parse(ofNetwork ? networkFault() : serverFault());
    boolean flaps =
        fault instanceof Fault.RejectConnections && random.nextInt(100) < FLAPPING_PERCENT;
    return new TimedFault(
        Duration.ofSeconds(random.nextInt(START_SECONDS_MAX)),
        Duration.ofSeconds(random.nextInt(DURATION_SECONDS_MIN, DURATION_SECONDS_MAX + 1)),
        fault,
        flaps ? Optional.of(Duration.ofMillis(500)) : Optional.empty());
  }

  private String serverFault() {
    Role role = pick(ROLES);
    ServerSelector targets = ServerSelector.of(role, random.nextInt(regions));
    return (random.nextInt(3) == 0 ? "pause " : "kill ") + targets;
  }

  /** Affects the nodes of one region, or one region and all others. */
  private String networkFault() {
    int region = random.nextInt(regions);
    boolean within = random.nextBoolean();
    Role role = random.nextBoolean() ? Role.LEADER : Role.FOLLOWER;
    return String.format(
        Locale.ROOT,
        pick(NETWORK_FAULTS),
        ServerSelector.of(within ? role : Role.ALL, region),
        within ? ServerSelector.of(Role.NODES, region) : ServerSelector.OTHERS);
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }
}
