package dev.isochrone.chaos.sim.operator;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The servers and logs of a region. */
final class Site {
  /** The product's wait for links after a start, less the time that a request can be on its way. */
  private static final long START_WAIT_MILLIS = 4_000;

  private final World world;
  private final Region region;
  private final RegionTopology topology;
  private final List<Node> nodes = new ArrayList<>();
  private final SortedMap<Integer, RaftLog> logs = new TreeMap<>();
  private final Controller controller;
  private final SortedMap<Integer, DataKey> keys = new TreeMap<>();

  Site(World world, Region region, RegionTopology topology) {
    this.world = world;
    this.region = region;
    this.topology = topology;
    this.controller = new Controller(this, new NodeId(region + "-controller"));
    for (int zone = 0; zone < topology.nodes(); zone++) {
      addNode(new Zone("z" + zone));
    }
  }

  /** Adds a machine with an empty disk. */
  Node addNode(Zone zone) {
    return addNode(new NodeId(region + "-" + nodes.size()), zone);
  }

  Node addNode(NodeId name, Zone zone) {
    Node node = new Node(this, name, zone);
    nodes.add(node);
    return node;
  }

  /** The log of a partition. The first node that opens it founds the group. */
  RaftLog log(PartitionEntry partition) {
    return logs.computeIfAbsent(
        partition.log(),
        number ->
            new RaftLog(
                world.scheduler(),
                world.network().lan(),
                partition.replicas().stream().map(PartitionReplica::member).toList()));
  }

  /** The log that is divided from another one. */
  RaftLog divided(int log, RaftLog former) {
    return logs.computeIfAbsent(
        log,
        number -> new RaftLog(world.scheduler(), world.network().lan(), former.group().members()));
  }

  /** Whether most members of the partition's log run, and one of them has opened it. */
  boolean hasMajority(PartitionEntry partition) {
    List<Node> running =
        nodes().stream()
            .filter(node -> node.isUp() && node.hasDirectory())
            .filter(node -> logs.containsKey(partition.log()) && log(partition).hasMember(node))
            .toList();
    return running.stream()
            .anyMatch(node -> node.isOpen() && node.replicas().find(partition.id()).isPresent())
        && 2 * running.size() > log(partition).group().members().size();
  }

  /** The key with this number, as unwrapping would return it. */
  DataKey key(int id) {
    return keys.computeIfAbsent(id, DataKey::generate);
  }

  /**
   * Whether clients may reach a leader. With older disks, it serves old rows once it has waited in
   * vain for another region; the product assumes that this does not happen.
   */
  boolean admitsClients(Node leader, int partition) {
    PartitionMetadata metadata = leader.replicas().find(partition).orElseThrow().metadata();
    long waitedSince = metadata.time().closed().millis() - START_WAIT_MILLIS;
    return world.history().rollback().filter(done -> done.region().equals(region)).isEmpty()
        || metadata.lineage().unverified().stream()
            .allMatch(gap -> gap.skipped().before().millis() > waitedSince);
  }

  Collection<RaftLog> logs() {
    return logs.values();
  }

  /** The nodes whose disks exist. */
  List<Node> nodes() {
    return nodes.stream().filter(node -> !node.isGone()).toList();
  }

  /** The nodes that run, and have a directory. */
  List<Node> openNodes() {
    return nodes.stream().filter(Node::isOpen).toList();
  }

  /**
   * The node that has this name in the directory, also if its disk is gone. A node with a new disk
   * may not have heard its name yet.
   */
  Node node(NodeId id) {
    return nodes.stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .or(() -> nodes().stream().filter(node -> id.name().startsWith(node + "-disk")).findFirst())
        .orElseThrow();
  }

  /** A node that believes to lead the partition. */
  Optional<Node> findLeader(int partition) {
    List<Node> leaders =
        openNodes().stream()
            .filter(
                node ->
                    node.replicas().find(partition).filter(PartitionReplica::isLeader).isPresent())
            .toList();
    return world.anyOf(leaders);
  }

  List<Server> servers() {
    return Stream.<Server>concat(Stream.of(controller), nodes().stream()).toList();
  }

  boolean isDestroyed() {
    return nodes().isEmpty();
  }

  /** The region's directory, as its controller last had it. */
  RegionDirectoryState directory() {
    return controller.regionState();
  }

  RegionSpec spec() {
    return new RegionSpec(
        region, RegionRole.DATA, Optional.empty(), topology, List.of(controller.endpoint()));
  }

  World world() {
    return world;
  }

  Region region() {
    return region;
  }

  Controller controller() {
    return controller;
  }

  @Override
  public String toString() {
    return region.name();
  }
}
