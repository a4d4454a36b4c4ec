package dev.isochrone.client;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells whether the new home of moved rows serves them yet. It does once each of its partitions has
 * a leader that knows of the move, and has received the freeze of each former home, which follows
 * that home's last writes. Pure.
 *
 * @param directories those of the new home's nodes that answered
 * @param nodes the status of the new home's nodes that answered
 */
record HomeArrival(HomeMove move, Map<NodeId, Directory> directories, List<NodeStatus> nodes) {

  /** What the new home waits for; empty if all its partitions serve the rows. */
  Optional<String> findObstacle() {
    Optional<Directory> newest =
        directories.values().stream()
            .filter(this::hasMove)
            .max(Comparator.comparingLong(Directory::version));
    if (newest.isEmpty()) {
      return Optional.of(
          "the nodes of " + move.to() + (directories.isEmpty() ? " to answer" : " to learn of it"));
    }
    Directory directory = newest.get();
    Map<Region, Integer> former =
        directory
            .table(move.table())
            .map(table -> directory.overrides().byTable().get(table.id()))
            .map(moved -> moved.get(move.scope().token()))
            .filter(moved -> moved.home().equals(move.to())) // Else they have moved on.
            .<Map<Region, Integer>>map(HomeOverrides.MovedHome::former)
            .orElse(Map.of());
    return directory.region(move.to()).stream()
        .flatMap(region -> region.layout().partitions().stream())
        .flatMap(partition -> findObstacle(partition.id(), former).stream())
        .findFirst();
  }

  /**
   * What one partition of the new home waits for.
   *
   * @param former the former homes of the rows, each with the home version at which it lost them
   */
  private Optional<String> findObstacle(int partition, Map<Region, Integer> former) {
    Optional<ReplicaStatus> leader =
        nodes.stream()
            .filter(node ->
                Optional.ofNullable(directories.get(node.node())).filter(this::hasMove).isPresent())
            .flatMap(node -> node.replicas().stream())
            .filter(replica -> replica.partition() == partition && replica.leadership().leads())
            .findAny();
    if (leader.isEmpty()) {
      return Optional.of(
          "partition " + partition + " of " + move.to() + " to have a leader that knows of it");
    }
    return former.entrySet().stream()
        .filter(each ->
            leader.get().arrived().stream()
                .filter(arrived -> arrived.region().equals(each.getKey()))
                .noneMatch(arrived -> arrived.receivedFreeze() >= each.getValue()))
        .findFirst()
        .map(each -> "the last writes of " + each.getKey() + " to reach " + move.to());
  }

  private boolean hasMove(Directory directory) {
    return directory.overrides().versions().current() >= move.homeVersion();
  }
}
