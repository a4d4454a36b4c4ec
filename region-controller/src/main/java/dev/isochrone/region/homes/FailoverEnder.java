package dev.isochrone.region.homes;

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
import dev.isochrone.region.homes.HomeCommand.EndFailover;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends failovers while this controller leads the global directory, once the other regions have all
 * that the failed region wrote, and it has caught up with them. Thread-safe; never blocks.
 */
final class FailoverEnder extends OperationDriver<EndFailover> {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverEnder.class);

  private final DepartureCalls calls;

  private final Map<Region, String> waitsFor = new ConcurrentHashMap<>();

  FailoverEnder(ControlPlane controlPlane, DepartureCalls calls) {
    super(controlPlane);
    this.calls = calls;
  }

  /** Failovers end one at a time, because a region that is back needs the others' late writes. */
  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    if (!state.homes().versions().failovers().isEmpty()) {
      Directory directory = state.directory();
      attempt(
          "the end of a failover",
          () -> calls.survey(directory).thenApply(nodes -> endFirst(directory, nodes)));
    }
  }

  @Override
  protected void onCommitted(EndFailover end) {
    LOG.info("region {} has handed in its late writes; its failover ends", end.region());
  }

  /** What the end of a failover waited for at the last look. */
  String waitsFor(Region region) {
    return waitsFor.getOrDefault(region, lateWritesMissing(region, "the other regions"));
  }

  private static String lateWritesMissing(Region failed, String receiver) {
    return failed + " has not handed its late writes to " + receiver + " yet";
  }

  private Outcome<EndFailover> endFirst(Directory directory, List<NodeStatus> nodes) {
    HomeVersions versions = directory.overrides().versions();
    for (Map.Entry<Region, Integer> open : versions.failovers().entrySet()) {
      Region region = open.getKey();
      if (versions.openCut(region).isPresent()) {
        continue;
      }
      Optional<String> obstacle =
          findObstacle(directory, region, open.getValue(), nodes)
              .map(receiver -> lateWritesMissing(region, receiver))
              .or(() -> findBehind(directory, region, nodes));
      if (obstacle.isEmpty()) {
        waitsFor.remove(region);
        return Outcome.done(new EndFailover(region, open.getValue()));
      }
      waitsFor.put(region, obstacle.get());
    }
    return waitFor("the cuts and links of " + versions.failovers().keySet());
  }

  /**
   * Finds a partition that is not known to have received the failed region's freeze. A follower's
   * word counts too, because it has applied only what is committed. Pure.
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
   * without it. The region must not become an heir then. Both end with a new home version. Pure.
   */
  static Optional<String> findBehind(Directory directory, Region failed, List<NodeStatus> nodes) {
    HomeVersions versions = directory.overrides().versions();
    if (versions.isForced(failed, versions.current())) {
      return Optional.empty();
    }
    RegionEntry back = directory.region(failed).orElseThrow();
    return serving(directory).stream()
        .flatMap(
            other ->
                findLacking(back, other.region(), versions.current(), nodes).stream()
                    .map(partition -> partition + " lacks changes of " + other.region()))
        .findFirst();
  }

  private static List<RegionEntry> serving(Directory directory) {
    return DepartureCalls.survivors(directory).stream()
        .filter(region -> !directory.overrides().versions().isForced(region.region(), 1))
        .toList();
  }

  private static Optional<String> findLacking(
      RegionEntry region, Region sender, int version, List<NodeStatus> nodes) {
    return findLacking(region, sender, from -> from.receivedFreeze() >= version, nodes);
  }

  /** Finds a partition that is not known to have made some progress with a sender's changes. */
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

  /** With the children of splits that the global directory has not heard of yet. */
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
