package dev.isochrone.chaos.operator.plan;

import com.google.errorprone.annotations.FormatMethod;
import dev.isochrone.chaos.operator.plan.Shape.Node;
import dev.isochrone.chaos.operator.plan.Shape.Partition;
import dev.isochrone.chaos.operator.plan.Shape.Region;
import dev.isochrone.chaos.operator.plan.Step.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * Collects the steps of a {@link Story} while it is planned, and makes its random choices. A story
 * is a sequence of commands and faults that a drill later plays on a cluster. One main story
 * overlaps with several side stories.
 *
 * <p>No method touches the cluster: {@code run} appends a step that runs a command of {@code
 * isochrone}, and {@code await} appends a pause. A command's {@code patience} says how long it is
 * repeated while it is refused. Not thread-safe.
 */
final class Script {
  /** How long to repeat a refused command that the story can do without. */
  static final Duration BRIEFLY = Duration.ofSeconds(10);

  /**
   * How long to repeat a refused command that the story needs. It outlasts the faults of side
   * stories, and a region lease.
   */
  static final Duration PATIENTLY = Duration.ofSeconds(60);

  /**
   * How long to repeat a command that needs a new node. The node must report to the controllers
   * first, and with an empty disk it waits a minute before that.
   */
  static final Duration FOR_NODES = Duration.ofMinutes(4);

  private final long seed;

  /** The regions, nodes and partitions before the story. Appended steps don't change it. */
  private final Shape shape;

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  Script(long seed, Shape shape, RandomGenerator random) {
    this.seed = seed;
    this.shape = shape;
    this.random = random;
  }

  List<Step> steps() {
    return List.copyOf(steps);
  }

  void add(Verb verb, Object servers) {
    steps.add(new Step(verb, servers.toString()));
  }

  @FormatMethod
  void run(Duration patience, String command, Object... arguments) {
    steps.add(new Step(Verb.RUN, String.format(Locale.ROOT, command, arguments), patience));
  }

  void await(int secondsMin, int secondsMax) {
    steps.add(
        new Step(Verb.WAIT, "", Duration.ofSeconds(random.nextInt(secondsMin, secondsMax + 1))));
  }

  boolean flip() {
    return random.nextBoolean();
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  List<Region> regions() {
    return shape.regions();
  }

  /** Returns the region with three replicas. */
  Region wide() {
    return regions().get(0);
  }

  /** Picks a region that is none of these. */
  Region region(Region... except) {
    return pick(regions().stream().filter(region -> !List.of(except).contains(region)).toList());
  }

  /** Returns a name that no region of the run has had. */
  String newRegion() {
    return "new-" + Long.toUnsignedString(seed);
  }

  /** Picks a node or a controller. */
  String server() {
    Region region = region();
    return random.nextInt(3) == 0 ? region.controller() : pick(region.nodes()).server();
  }

  /** Begins a fault, and returns the verb that ends it. */
  Verb fail(Object servers) {
    int kind = random.nextInt(3);
    add(List.of(Verb.KILL, Verb.PAUSE, Verb.CUT).get(kind), servers);
    return List.of(Verb.START, Verb.RESUME, Verb.RECONNECT).get(kind);
  }

  /** Injects a fault for some seconds. */
  void interrupt(Verb begin, Verb end, String servers) {
    add(begin, servers);
    await(3, 15);
    add(end, servers);
  }

  /**
   * Splits a partition that has at least half of the slots. If there is none, merges a partition
   * first and then splits the first one. This keeps the partitions few, because each costs a Raft
   * log.
   */
  void split(Duration patience, Region region) {
    List<Partition> large = region.partitions().stream().filter(Partition::isLarge).toList();
    if (large.isEmpty()) {
      merge(patience, region);
    }
    int first = region.partitions().get(0).id();
    run(patience, "partition split %s %d", region, large.isEmpty() ? first : pick(large).id());
  }

  /** Merges a partition. If none was split off, a split comes first. */
  void merge(Duration patience, Region region) {
    List<Partition> children = region.partitions().stream().filter(Partition::isChild).toList();
    if (children.isEmpty()) {
      run(patience, "partition split %s %d", region, pick(region.partitions()).id());
    }
    int child = children.isEmpty() ? region.nextPartition() : pick(children).id();
    run(patience, "partition merge %s %d", region, child);
  }

  /**
   * Starts a second node in the zone of this node, which can take over its replicas, unless the
   * zone already has one.
   */
  void provideSpare(Region region, Node node) {
    if (region.nodes().stream().filter(other -> other.zone().equals(node.zone())).count() < 2) {
      add(Verb.DOUBLE, node.server());
    }
  }

  void replace(Node lost) {
    run(FOR_NODES, "node replace %s", lost.id());
    run(PATIENTLY, "node remove %s", lost.id());
  }

  void pauseLink(Region from, Region to) {
    run(PATIENTLY, "replication pause --from %s --to %s", from, to);
    await(2, 4);
  }

  /** Fails a region over, and gives the heir's clients some time. */
  void failOver(Region region, Region heir) {
    run(PATIENTLY, "region failover %s --to %s", region, heir);
    await(5, 12);
  }

  void failBack(Region region) {
    run(PATIENTLY, "region failback %s", region);
  }

  void forget(Region region) {
    run(PATIENTLY, "region forget %s --lost --yes", region);
  }
}
