package dev.isochrone.zone.admin;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.wire.cluster.ClusterDescription;
import dev.isochrone.wire.cluster.Measured;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RegionCopy;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.cluster.RowLocationQuery;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.cluster.Whereabouts;
import dev.isochrone.wire.cluster.WorkStatus;
import dev.isochrone.zone.disk.DiskUsageMonitor;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.health.stats.ReplicaStats;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RegionColumnDefaults;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Describes the cluster, the location of rows and the state of this node's replicas. Thread-safe;
 * never blocks.
 *
 * @param selfAtStart this node as configured, which the directory may not list yet
 */
public record ClusterView(
    LocalNode localNode,
    NodeEntry selfAtStart,
    Gateway gateway,
    HybridClock clock,
    LocalReplicas replicas,
    DiskUsageMonitor disk,
    MonitoringSources monitoring) {
  private static final int PERMILLE = 1_000;

  /**
   * The monitors from which {@link ClusterView} reads the node's status. Functions take a partition
   * number.
   *
   * @param stats the current figures of this node's replicas by partition
   * @param laggingMembers the members that make no progress, and for how long
   * @param leaderless for how long the partition has had no leader
   * @param silentMembers the members that do not respond to this node, if it leads the partition
   * @param links the links to other regions, if this node leads the partition
   * @param controllers the controllers of this region
   * @param measurements round-trip times and clock offsets to other nodes
   * @param certificateExpires when this node's certificate expires; empty without TLS
   * @param formatLevel see {@link NodeStatus.Around}
   * @param changesRefused why the controllers refuse changes; empty if they accept them
   * @param failingKeys the keys that this node can't unwrap
   */
  public record MonitoringSources(
      Supplier<SortedMap<Integer, ReplicaStats>> stats,
      IntFunction<SortedMap<MemberId, Duration>> laggingMembers,
      IntFunction<Duration> leaderless,
      IntFunction<SortedMap<MemberId, Duration>> silentMembers,
      IntFunction<List<ReplicaStatus.Link>> links,
      Supplier<List<NodeStatus.Controller>> controllers,
      Supplier<Measured> measurements,
      Supplier<Optional<Instant>> certificateExpires,
      IntSupplier formatLevel,
      Supplier<Optional<Refusal>> changesRefused,
      Supplier<NodeStatus.FailingKeys> failingKeys,
      Supplier<List<Stall>> stalls,
      Supplier<List<WorkStatus>> work) {}

  /** The cluster directory, without its content if the caller already has the current version. */
  public ClusterDescription describe(long knownVersion) {
    Directory directory = gateway.directory();
    return new ClusterDescription(
        directory.version() == knownVersion ? Optional.empty() : Optional.of(directory),
        self().client(),
        localNode.region().region(),
        monitoring.measurements().get().suspected());
  }

  /** The location of a row: home region, slot, partition, leader and copies. */
  public Outcome<Whereabouts> locate(RowLocationQuery query) {
    Region caller = RegionColumnDefaults.callerRegion(query.header(), localNode.region().region());
    KeyForm key =
        RegionColumnDefaults.fill(gateway.directory(), query.table(), query.key(), caller);
    return gateway.findPlace(query.table(), key).map(this::whereabouts);
  }

  /** The current status of this node and its replicas. */
  public NodeStatus status() {
    return status(replica -> true, /* isBrief= */ false, table -> true);
  }

  /**
   * A shorter status. Of the partitions that send changes to a replica, it lists only the slowest
   * of each region, and those whose freeze does not count yet, because they have restarted and may
   * be on older disks. It has the row counts of only the given tables.
   */
  public NodeStatus briefStatus(Set<Integer> countedTables) {
    return status(replica -> true, /* isBrief= */ true, countedTables::contains);
  }

  /**
   * A status with only one partition of each Raft log, and without row counts. Partitions can share
   * a log.
   */
  public NodeStatus sampleStatus() {
    Set<GroupId> logs = new HashSet<>();
    return status(replica -> logs.add(replica.groupId()), /* isBrief= */ false, table -> false);
  }

  private NodeStatus status(
      Predicate<PartitionReplica> isShown, boolean isBrief, IntPredicate isCounted) {
    List<ReplicaStatus> statuses =
        monitoring.stats().get().entrySet().stream()
            .flatMap(stats ->
                replicas.find(stats.getKey()).filter(isShown).stream()
                    .map(replica ->
                        status(stats.getKey(), replica, stats.getValue(), isBrief, isCounted)))
            .toList();
    return new NodeStatus(
        localNode.region().region(),
        localNode.node(),
        clock.now(),
        statuses,
        new NodeStatus.Around(
            monitoring.controllers().get(),
            disk.fullFor(),
            monitoring.measurements().get(),
            monitoring.certificateExpires().get(),
            monitoring.formatLevel().getAsInt(),
            monitoring.changesRefused().get(),
            monitoring.failingKeys().get(),
            monitoring.stalls().get(),
            monitoring.work().get()));
  }

  int diskUsedPermille() {
    return (int) Math.round(disk.usedFraction() * PERMILLE);
  }

  /** The lag of the slowest link of the partitions that this node leads; empty if none is known. */
  Optional<Duration> greatestLag() {
    return localNode.region().layout().partitions().stream()
        .filter(partition -> replicas.findLeader(partition.id()).isPresent())
        .flatMap(partition -> monitoring.links().apply(partition.id()).stream())
        .flatMap(link -> link.behind().lag().stream())
        .max(Comparator.naturalOrder());
  }

  private Whereabouts whereabouts(RowPlace rowPlace) {
    Directory directory = gateway.directory();
    // A valid directory contains every home region.
    RegionEntry home = directory.region(rowPlace.home().region()).orElseThrow();
    int partition = home.layout().owner(rowPlace.slot()).id();
    boolean isLocal = home.region().equals(localNode.region().region());
    return new Whereabouts(
        new AnswerHeader.HomeOf(home.region(), rowPlace.home().epoch()),
        rowPlace.slot(),
        partition,
        isLocal ? gateway.leader(partition).map(NodeEntry::client) : Optional.empty(),
        directory.regions().values().stream()
            .filter(region -> holds(directory, region, rowPlace))
            .map(region -> copy(region, rowPlace))
            .toList());
  }

  private static boolean holds(Directory directory, RegionEntry region, RowPlace rowPlace) {
    return directory
        .table(rowPlace.key().tableId())
        .filter(table -> directory.holds(table, rowPlace.home().region(), region.region()))
        .isPresent();
  }

  private static RegionCopy copy(RegionEntry region, RowPlace rowPlace) {
    PartitionEntry partition = region.layout().owner(rowPlace.slot());
    return new RegionCopy(
        region.region(),
        partition.id(),
        partition.replicas().stream()
            .flatMap(node -> Optional.ofNullable(region.nodes().get(node)).stream())
            .map(NodeEntry::client)
            .toList());
  }

  private ReplicaStatus status(
      int partition,
      PartitionReplica replica,
      ReplicaStats stats,
      boolean isBrief,
      IntPredicate isCounted) {
    PartitionMetadata metadata = replica.metadata();
    return new ReplicaStatus(
        partition,
        leadership(partition, replica),
        new ReplicaStatus.Progress(
            metadata.applied().term(),
            metadata.applied().index(),
            replica.durable().index(),
            standingStill(partition)),
        metadata.time().closed(),
        new ReplicaStatus.Outbox(
            metadata.outbox().last(),
            metadata.outbox().trimmed(),
            monitoring.links().apply(partition)),
        arrivals(metadata, isBrief),
        rowCounts(metadata, isCounted),
        storage(stats),
        stats.cache(),
        stats.queue(),
        bytes(metadata.digest()),
        OptionalLong.of(metadata.sessionDigest()));
  }

  /**
   * Describes who leads a partition. If this node leads it, the last part is the first of three
   * obstacles: the replica takes no writes now ({@code checkWritable}), the node may serve none
   * ({@code checkFence}), or the partition can't give slots away yet, so that its split or merge
   * waits ({@code checkGive}).
   */
  private ReplicaStatus.Leadership leadership(int partition, PartitionReplica replica) {
    return new ReplicaStatus.Leadership(
        replica.term(),
        replica.isLeader(),
        gateway.leader(partition).map(NodeEntry::client),
        monitoring.leaderless().apply(partition),
        monitoring.silentMembers().apply(partition).entrySet().stream()
            .map(member ->
                new ReplicaStatus.Silent(new NodeId(member.getKey().name()), member.getValue()))
            .toList(),
        replica.isLeader()
            ? replica.checkWritable().or(this::checkFence).or(replica::checkGive)
            : Optional.empty());
  }

  /** Says why this node is fenced and may serve no writes, for example without its region lease. */
  private Optional<Refusal> checkFence() {
    return localNode.fence().check(gateway.directory().overrides().versions().current());
  }

  private List<ReplicaStatus.StandingStill> standingStill(int partition) {
    return monitoring.laggingMembers().apply(partition).entrySet().stream()
        .map(member ->
            new ReplicaStatus.StandingStill(new NodeId(member.getKey().name()), member.getValue()))
        .toList();
  }

  private ReplicaStatus.Storage storage(ReplicaStats stats) {
    return new ReplicaStatus.Storage(
        stats.logBytes(),
        diskUsedPermille(),
        stats.checkpointIndex(),
        stats.memoryBytes(),
        stats.overdue(),
        stats.content());
  }

  private static Bytes bytes(Digest digest) {
    return Bytes.wrap(
        ByteBuffer.allocate(ReplicaStatus.DIGEST_BYTES)
            .putLong(digest.high())
            .putLong(digest.low())
            .array());
  }

  /**
   * Describes how far the changes of other regions' partitions have arrived at a replica. It leaves
   * out the partitions that have merged into others. With {@code isBrief}, it lists only the
   * slowest sender of each region, and the senders whose freeze is withheld.
   *
   * <p>A sender that has restarted may be on older disks, and may have lost changes that another
   * region has. Until its disks are verified, its freeze is <b>withheld</b>, so it does not count,
   * and its {@code verifiedFrontier} stays where it was. The lag is computed from the plain
   * frontier, which goes on.
   *
   * <p>The received freeze and the resolved time are those of the sender's whole region, so they
   * are equal for all its partitions.
   */
  private List<ReplicaStatus.Arrived> arrivals(PartitionMetadata metadata, boolean isBrief) {
    Set<OriginPartition> slowest = isBrief ? slowestOrigins(metadata) : Set.of();
    return metadata.parts().cursors().entrySet().stream()
        .filter(cursor -> !cursor.getValue().isMerged())
        .filter(cursor ->
            !isBrief || cursor.getValue().isFreezeWithheld() || slowest.contains(cursor.getKey()))
        .flatMap(cursor ->
            regionOf(cursor.getKey().origin()).stream()
                .map(region ->
                    new ReplicaStatus.Arrived(
                        region,
                        cursor.getKey(),
                        cursor.getValue().sequence(),
                        cursor.getValue().verifiedFrontier(),
                        lag(cursor.getValue().frontier()),
                        OriginFrontier.receivedFreeze(metadata.parts(), cursor.getKey().origin()),
                        cursor.getValue().isFreezeWithheld(),
                        OriginFrontier.resolved(metadata, cursor.getKey().origin()))))
        .toList();
  }

  /** The partition of each other region that is furthest behind here. */
  private static Set<OriginPartition> slowestOrigins(PartitionMetadata metadata) {
    Map<Origin, Map.Entry<OriginPartition, Cursor>> slowest = new TreeMap<>();
    for (Map.Entry<OriginPartition, Cursor> cursor : metadata.parts().cursors().entrySet()) {
      if (!cursor.getValue().isMerged()) {
        slowest.merge(
            cursor.getKey().origin(),
            cursor,
            BinaryOperator.minBy(Comparator.comparing(each -> each.getValue().frontier())));
      }
    }
    return slowest.values().stream().map(Map.Entry::getKey).collect(Collectors.toSet());
  }

  private List<ReplicaStatus.RowCount> rowCounts(
      PartitionMetadata metadata, IntPredicate isCounted) {
    Directory directory = gateway.directory();
    return metadata.parts().rowCounts().entrySet().stream()
        .filter(count -> isCounted.test(count.getKey().tableId()))
        .flatMap(count ->
            directory.table(count.getKey().tableId()).stream()
                .flatMap(table ->
                    directory.regionName(count.getKey().origin()).stream()
                        .map(origin ->
                            new ReplicaStatus.RowCount(table.name(), origin, count.getValue()))))
        .toList();
  }

  private Optional<Region> regionOf(Origin origin) {
    return gateway.directory().origin(origin).map(RegionEntry::region);
  }

  private Duration lag(HlcTimestamp frontier) {
    return Duration.ofMillis(Math.max(0, clock.now().millis() - frontier.millis()));
  }

  /** This node, also if the directory does not list it yet or any more. */
  private NodeEntry self() {
    return Optional.ofNullable(localNode.region().nodes().get(localNode.node()))
        .orElse(selfAtStart);
  }
}
