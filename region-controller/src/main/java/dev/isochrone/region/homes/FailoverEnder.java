package dev.isochrone.region.homes;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.core.OperationDriver;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.HomeCommand.CountRegion;
import dev.isochrone.region.homes.HomeCommand.EndFailover;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends failovers while this controller leads the global directory. A failover ends once the other
 * regions have all that the failed region wrote, and it has caught up with them. Thread-safe; never
 * blocks.
 *
 * <p>Writes don't wait for a failed-over region, so it must get them before it can be an heir. Like
 * a replica that rejoins Kafka's in-sync set, it returns in two steps. First it <b>counts</b>
 * again: write concerns, commits and DDL wait for it, from a new home version on. Then it catches
 * up with the commits from before that version.
 *
 * <pre>
 *   the region   if it                                                 then it
 *   is away      has handed in its late writes, and is seconds behind  returns, at a new home version
 *   returns      falls behind again                                    is away
 *   returns      has all commits before that version                   is no longer failed over
 * </pre>
 */
final class FailoverEnder extends OperationDriver<HomeCommand> {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverEnder.class);

  private static final Duration LAG_MAX = Duration.ofSeconds(5);

  private final DepartureCalls calls;

  private final Map<Region, String> waitsFor = new ConcurrentHashMap<>();

  /** Whether this controller has been a follower since its last attempt. */
  private final AtomicBoolean hasFollowed = new AtomicBoolean();

  // Accessed by the running attempt only.
  private final EarlierCommits earlierCommits = new EarlierCommits();

  /**
   * For each returning region, the home version at which this leader first checked its commits. The
   * region must have the commits from before it. It is remembered because DDL keeps raising the
   * home version, which must not restart the wait.
   */
  private final Map<Region, Integer> returnedAt = new HashMap<>();

  FailoverEnder(ControlPlane controlPlane, DepartureCalls calls) {
    super(controlPlane);
    this.calls = calls;
  }

  @Override
  public void advance(boolean isLeader) {
    if (!isLeader) {
      hasFollowed.set(true);
    }
    super.advance(isLeader);
  }

  /** Failovers end one at a time, because a region that is back needs the others' late writes. */
  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    if (!state.homes().versions().failovers().isEmpty()) {
      Directory directory = state.directory();
      attempt(
          "the end of a failover",
          () -> calls.survey(directory).thenApply(nodes -> stepOfFirst(state, nodes)));
    }
  }

  @Override
  protected void onCommitted(HomeCommand step) {
    if (step instanceof EndFailover end) {
      LOG.info("region {} has handed in its late writes; its failover ends", end.region());
    } else if (step instanceof CountRegion count) {
      LOG.info(
          "region {} {}",
          count.region(),
          count.counts() ? "counts again" : "has fallen behind again");
    }
  }

  /** What the end of a failover waited for at the last look. */
  String waitsFor(Region region) {
    return waitsFor.getOrDefault(region, lateWritesMissing(region, "the other regions"));
  }

  private static String lateWritesMissing(Region failed, String receiver) {
    return failed + " has not handed its late writes to " + receiver + " yet";
  }

  /**
   * The next step of the first failed-over region that can take one, by the table in the class
   * comment. Below the format level for returning regions, a failover ends in one step.
   *
   * <p>Both steps forward need the same two things: the serving regions have all late writes of the
   * region ({@code findObstacle}), and the region has their freezes of the present home version
   * ({@code findBehind}). To count again, it must also keep up ({@code findLag}). For the end, it
   * must instead have the commits that did not wait for it ({@code findUnresolved}).
   */
  private Outcome<HomeCommand> stepOfFirst(GlobalDirectoryState state, List<NodeStatus> nodes) {
    Directory directory = state.directory();
    HomeVersions versions = directory.overrides().versions();
    boolean hasTwoSteps = FormatFeature.RETURNING_REGIONS.isOn(state.formatLevel());
    // Under another leader, a region may have fallen behind and returned again, at a later home
    // version. The remembered version would then be too low, so it is forgotten.
    returnedAt.keySet().retainAll(hasFollowed.getAndSet(false) ? Set.of() : versions.returning());
    for (Map.Entry<Region, Integer> open : versions.failovers().entrySet()) {
      Region region = open.getKey();
      // The heirs have not finished the cut of this failover yet.
      if (versions.openCut(region).isPresent()) {
        continue;
      }
      boolean counts = versions.counts(region);
      Optional<String> lag = hasTwoSteps ? findLag(directory, region, nodes) : Optional.empty();
      if (counts && lag.isPresent()) {
        return Outcome.done(new CountRegion(region, open.getValue(), /* counts= */ false));
      }
      Optional<String> obstacle =
          findObstacle(directory, region, open.getValue(), nodes)
              .map(receiver -> lateWritesMissing(region, receiver))
              .or(() -> lag)
              .or(() -> findBehind(directory, region, nodes))
              .or(() -> counts ? findUnresolved(directory, region, nodes) : Optional.empty());
      if (obstacle.isPresent()) {
        waitsFor.put(region, obstacle.get());
      } else if (hasTwoSteps && !counts) {
        waitsFor.put(region, region + " is catching up");
        return Outcome.done(new CountRegion(region, open.getValue(), /* counts= */ true));
      } else {
        waitsFor.remove(region);
        earlierCommits.clear();
        return Outcome.done(new EndFailover(region, open.getValue()));
      }
    }
    return waitFor("the cuts and links of " + versions.failovers().keySet());
  }

  /**
   * Finds a region whose writes would wait long if the failed one counted. A link whose lag is
   * unknown counts as too slow. Pure.
   */
  static Optional<String> findLag(Directory directory, Region failed, List<NodeStatus> nodes) {
    List<Region> senders = serving(directory).stream().map(RegionEntry::region).toList();
    return nodes.stream()
        .filter(node -> senders.contains(node.region()))
        .filter(node ->
            node.replicas().stream()
                .flatMap(replica -> replica.outbox().links().stream())
                .filter(link -> link.peer().equals(failed))
                .anyMatch(link -> link.behind().lag().orElse(LAG_MAX).compareTo(LAG_MAX) >= 0))
        .findFirst()
        .map(node ->
            "%s is over %s s behind %s".formatted(failed, LAG_MAX.toSeconds(), node.region()));
  }

  /**
   * Says which serving region has commits that did not wait for the failed region, and that would
   * be lost if the failed region inherited now.
   *
   * <p>Having the rows of these commits is not enough, because a cut could still revert them. So
   * the first call of {@code areIn} that finds a region's freeze sets a <b>barrier</b>, the time up
   * to which the failed region must have resolved that region's transactions. The method uses
   * {@code reduce} in place of {@code findFirst}, so that it asks about all regions, and their
   * waits run at the same time.
   */
  private Optional<String> findUnresolved(
      Directory directory, Region failed, List<NodeStatus> nodes) {
    RegionEntry back = directory.region(failed).orElseThrow();
    int version =
        returnedAt.computeIfAbsent(failed, any -> directory.overrides().versions().current());
    return serving(directory).stream()
        .filter(other -> !earlierCommits.areIn(back, other.region(), version, nodes))
        .reduce((first, next) -> first) // Each question sets a barrier.
        .map(other -> failed + " lacks commits of " + other.region());
  }

  /**
   * Finds a partition of a serving region that is not known to have received the failed region's
   * freeze, and so all its late writes. A follower's status counts too, because a follower has
   * applied only what is committed. Pure.
   */
  static Optional<String> findObstacle(
      Directory directory, Region failed, int version, List<NodeStatus> nodes) {
    List<RegionEntry> receivers = serving(directory);
    return receivers.isEmpty()
        ? Optional.of("a region that is not failed over")
        : receivers.stream()
            .flatMap(region -> findLacking(region, failed, version, nodes).stream())
            .findFirst();
  }

  /**
   * Finds a partition of the failed region that may lack what loads and new indexes have written
   * without it. The region must not become an heir then. Loads and new indexes end with a new home
   * version, so the partition needs the other regions' freezes of the present version. There is
   * nothing to check if that is still the version of the failover. Pure.
   */
  static Optional<String> findBehind(Directory directory, Region failed, List<NodeStatus> nodes) {
    HomeVersions versions = directory.overrides().versions();
    if (versions.isForced(failed, versions.current())) {
      return Optional.empty();
    }
    RegionEntry back = directory.region(failed).orElseThrow();
    return serving(directory).stream()
        .flatMap(other ->
            findLacking(back, other.region(), versions.current(), nodes).stream()
                .map(partition -> partition + " lacks changes of " + other.region()))
        .findFirst();
  }

  /**
   * The regions that are neither lost nor failed over. {@code isForced} tests for an open failover
   * at a home version or later, so with version 1 it finds any open failover.
   */
  private static List<RegionEntry> serving(Directory directory) {
    return DepartureCalls.survivors(directory).stream()
        .filter(region -> !directory.overrides().versions().isForced(region.region(), 1))
        .toList();
  }

  private static Optional<String> findLacking(
      RegionEntry region, Region sender, int version, List<NodeStatus> nodes) {
    return findLacking(region, sender, from -> from.receivedFreeze() >= version, nodes);
  }

  /**
   * Finds a partition that is not known to have made some progress with a sender's changes. It
   * judges each partition by the replica that has applied the most. A partition of which no replica
   * has answered counts as lacking.
   */
  static Optional<String> findLacking(
      RegionEntry region,
      Region sender,
      Predicate<ReplicaStatus.Arrived> isEnough,
      List<NodeStatus> nodes) {
    List<ReplicaStatus> replicas =
        nodes.stream()
            .filter(node -> node.region().equals(region.region()))
            .flatMap(node -> node.replicas().stream())
            .toList();
    for (int partition : partitions(region.layout(), replicas)) {
      boolean hasReceived =
          replicas.stream()
              .filter(replica -> replica.partition() == partition)
              .max(Comparator.comparingLong(replica -> replica.progress().appliedIndex()))
              .stream()
              .flatMap(replica -> replica.arrived().stream())
              .anyMatch(from -> from.region().equals(sender) && isEnough.test(from));
      if (!hasReceived) {
        return Optional.of("partition " + partition + " of " + region.region());
      }
    }
    return Optional.empty();
  }

  /**
   * The ids of a region's partitions. They include the children of splits that replicas report, but
   * that the global directory has not heard of yet.
   */
  private static Set<Integer> partitions(Layout layout, List<ReplicaStatus> replicas) {
    Set<Integer> ids = new TreeSet<>();
    layout.partitions().forEach(partition -> ids.add(partition.id()));
    replicas.stream()
        .map(ReplicaStatus::partition)
        .filter(id -> id >= layout.entries().size())
        .forEach(ids::add);
    return ids;
  }
}
