package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.retention.PartitionProgress;
import dev.isochrone.zone.routing.HomeFence;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.routing.RowSealer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A table whose rows move between regions: its directories, and the product's gateways in front of
 * all nodes.
 */
final class SimulatedHomes {
  static final TableName TABLE = TableName.parse("users");

  /** Rows move in groups. */
  private static final int GROUPS = 3;

  private static final int ROWS_PER_GROUP = 3;
  private static final int CLIENTS_PER_REGION = 3;
  private static final long MOVE_PAUSE_MAX_MILLIS = 2_000;

  /** Requests come with {@code no_forward}, as those of the Java client do. */
  private static final class NoForwarder implements RequestForwarder {
    @Override
    public CompletableFuture<Outcome<WriteAnswer>> write(
        Target target, WriteRequest request, TimeLimit deadline) {
      throw new AssertionError("forwarded to " + target);
    }

    @Override
    public CompletableFuture<Outcome<ReadAnswer>> read(
        Target target, ReadRequest request, TimeLimit deadline) {
      throw new AssertionError("forwarded to " + target);
    }
  }

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final TableSpec table;
  private final List<Key> keys = new ArrayList<>();
  private final HomeHistory history = new HomeHistory();

  /** By home version. */
  private final NavigableMap<Integer, Directory> byHomeVersion = new TreeMap<>();

  /** By the version of the {@link SimulatedDirectory}. */
  private final SortedMap<Integer, Directory> directories = new TreeMap<>();

  private final SimulatedFailovers failovers;
  private boolean isStopped;

  SimulatedHomes(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.failovers = new SimulatedFailovers(cluster, this);
    SortedMap<String, Region> homes = new TreeMap<>();
    for (int group = 0; group < GROUPS; group++) {
      homes.put("g" + group, cluster.regions().get(group % cluster.regionCount()).peer().region());
      for (int id = 0; id < ROWS_PER_GROUP; id++) {
        keys.add(Key.of(new KeyPart.Text("g" + group), new KeyPart.Int64(id)));
      }
    }
    this.table =
        new TableSpec(
            Tables.HOMED,
            TABLE,
            List.of(new KeyColumn("team", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
            /* partitionKeyColumns= */ 2,
            List.of(),
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_ROW,
                new HomeRule.ByValue("team", homes),
                Partitioning.HASH),
            TableSpec.Versions.FIRST);
    Bytes secret = Bytes.wrap(new byte[HomeOverrides.SECRET_BYTES_MIN]);
    add(cluster.directory().version(), new HomeOverrides(secret, new TreeMap<>()));
  }

  private void add(int version, HomeOverrides overrides) {
    SortedMap<Region, RegionEntry> regions = new TreeMap<>();
    cluster.regions().forEach(region -> regions.put(region.peer().region(), entry(region)));
    Directory directory =
        new Directory(
            version,
            new Directory.Cluster(SimulatedCluster.CLUSTER, "simulated"),
            regions,
            new TreeMap<>(Map.of(TABLE, table)),
            new TreeMap<>(),
            overrides);
    directories.put(version, directory);
    byHomeVersion.putIfAbsent(overrides.versions().current(), directory);
  }

  private static RegionEntry entry(SimulatedRegion region) {
    SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    for (SimulatedNode node : region.nodes()) {
      Endpoint at = node.endpoint();
      nodes.put(at.node(), new NodeEntry(at.node(), new Zone("a"), at, at, Optional.empty()));
    }
    return new RegionEntry(region.peer().region(), region.origin(), region.layout(), nodes);
  }

  /** Starts the clients and the moves. */
  void start() {
    long session = 0;
    for (SimulatedRegion region : cluster.regions()) {
      for (int i = 0; i < CLIENTS_PER_REGION; i++) {
        new FollowingClient(cluster, this, region, ++session).sendNext();
      }
    }
    scheduleMove();
    if (cluster.scenario().homes() != Scenario.Homes.MOVE) {
      failovers.start();
    }
  }

  /** Stops new requests and moves. */
  void stop() {
    isStopped = true;
  }

  boolean isStopped() {
    return isStopped;
  }

  /** Some moves follow each other before the first one has ended. */
  private void scheduleMove() {
    scheduler.after(
        scheduler.between(1, scheduler.chance(30) ? 200 : MOVE_PAUSE_MAX_MILLIS),
        () -> {
          if (!isStopped) {
            move(scheduler.oneOf(keys), scheduler.oneOf(cluster.regions()).peer().region());
            scheduleMove();
          }
        });
  }

  private void move(Key key, Region to) {
    HomeOverrides before = newest().overrides();
    Home from = place(newest(), key).home();
    HomeVersions open = before.versions();
    // The controllers refuse these moves.
    if (from.region().equals(to)
        || open.failovers().containsKey(to)
        || from.former().entrySet().stream()
            .anyMatch(it -> open.isForced(it.getKey(), it.getValue()))) {
      return;
    }
    scheduler.count(from.former().containsKey(to) ? "moves back" : "moves to a new home");
    HomeVersions versions = before.versions().next();
    publish(moved(before, key, from, to, versions));
    if (scheduler.chance(50)) {
      scheduler.after(scheduler.between(1, 1_000), () -> leadByOldDirectory(region(from.region())));
    }
  }

  /** Hands partitions over to a node that lacks a home version which their logs have frozen. */
  private void leadByOldDirectory(SimulatedRegion region) {
    SimulatedPartition partition = scheduler.oneOf(region.partitions());
    Optional<SimulatedReplica> leader = partition.leader();
    if (leader.isEmpty()) {
      return;
    }
    int frozen = leader.get().replica().metadata().parts().freeze().homeVersion();
    for (SimulatedNode node : region.nodes()) {
      if (node.directory().homes().current() < frozen) {
        scheduler.count("leaders with an old directory");
        var _ = partition.group().member(leader.get().node().id()).transfer(node.id()).isDone();
        return;
      }
    }
  }

  /** Gives all rows of a region to an heir, and marks the region. */
  void failOver(Region region, Region heir) {
    HomeOverrides overrides = newest().overrides();
    int version = overrides.versions().next().current();
    SortedMap<Region, Integer> marked = new TreeMap<>(overrides.versions().failovers());
    marked.put(region, version);
    HomeVersions versions = new HomeVersions(version, marked);
    scheduler.trace(region + " is failed over to " + heir + " at " + version);
    for (int group = 0; group < GROUPS; group++) {
      Key key = keys.get(group * ROWS_PER_GROUP);
      Home from = place(newest(), key).home();
      overrides =
          from.region().equals(region) ? moved(overrides, key, from, heir, versions) : overrides;
    }
    publish(new HomeOverrides(overrides.secret(), overrides.byTable(), versions));
  }

  void endFailover(Region region) {
    HomeOverrides before = newest().overrides();
    SortedMap<Region, Integer> marked = new TreeMap<>(before.versions().failovers());
    marked.remove(region);
    scheduler.trace("the failover of " + region + " ends");
    publish(
        new HomeOverrides(
            before.secret(),
            before.byTable(),
            new HomeVersions(before.versions().current(), marked)));
  }

  private HomeOverrides moved(
      HomeOverrides before, Key key, Home from, Region to, HomeVersions versions) {
    SortedMap<Region, Integer> former = new TreeMap<>(from.former());
    former.put(from.region(), versions.current());
    former.remove(to);
    HomeOverrides.MovedHome home = new HomeOverrides.MovedHome(to, versions.current(), former);
    scheduler.trace(key.parts().get(0) + " moves: " + home);
    return new HomeOverrides(
        before.secret(), before.withHomeValue(table, key, home).byTable(), versions);
  }

  private void publish(HomeOverrides overrides) {
    SimulatedDirectory next = cluster.directory().withHomes(overrides.versions());
    add(next.version(), overrides);
    cluster.controller().publish(next);
  }

  /** Returns the product's form of a directory. */
  Directory directory(SimulatedDirectory known) {
    return Objects.requireNonNull(directories.get(known.version()));
  }

  Directory newest() {
    return directory(cluster.directory());
  }

  /** Returns the home that a row had at a home version. */
  Home homeAt(int homeVersion, Key key) {
    return place(Objects.requireNonNull(byHomeVersion.floorEntry(homeVersion)).getValue(), key)
        .home();
  }

  RowPlace place(Directory directory, Key key) {
    return ((Outcome.Done<RowPlace>) Placement.place(directory, table, key)).value();
  }

  SimulatedRegion region(Region name) {
    return cluster.region(newest().region(name).orElseThrow().origin());
  }

  /** Returns a gateway of a running node, for one request. */
  Gateway gateway(SimulatedNode node, boolean isForWrite) {
    RegionEntry region = newest().region(node.region().peer().region()).orElseThrow();
    return new Gateway(
        new LocalNode(
            node.endpoint().node(),
            () -> region,
            HomeFence.NONE,
            RowSealer.NONE,
            () -> FormatLevel.FIRST),
        () -> cluster.mutationPoints().gatewayDirectory(directory(node.directory()), isForWrite),
        new Gateway.Clocks(node.clock(), scheduler::nanos, node.responseBatch()),
        partition -> Optional.of(node.replicas().get(partition).replica()),
        new NoForwarder(),
        () -> 1,
        MemoryBudget.DEFAULT,
        Runnable::run);
  }

  /** Asks the leaders of other regions whether deletions may be forgotten. */
  Optional<List<PartitionProgress>> survey(SimulatedRegion asker) {
    List<PartitionProgress> answers = new ArrayList<>();
    for (SimulatedRegion region : cluster.peersOf(asker)) {
      for (SimulatedPartition partition : region.partitions()) {
        Optional<PartitionReplica> leader =
            partition
                .leader()
                .map(SimulatedReplica::replica)
                .filter(PartitionReplica::isReadyForWrites);
        if (leader.isEmpty()) {
          return Optional.empty();
        }
        answers.add(PartitionProgress.of(leader.get().metadata()));
      }
    }
    return Optional.of(answers);
  }

  /** Returns what prevents convergence; empty if nothing does. */
  String findObstacle() {
    if (history.writes().stream().anyMatch(write -> write.hasVerdict(Operation.Verdict.OPEN))) {
      return "a write has no outcome";
    } else if (!failovers.isDone()) {
      return "failovers have not ended: " + cluster.directory().homes();
    }
    for (Key key : keys) {
      RowPlace place = place(newest(), key);
      for (SimulatedReplica replica :
          region(place.home().region()).partition(place.slot()).replicas()) {
        Optional<Refusal> refusal =
            new Ownership(
                    place.home().region(),
                    directory(replica.node().directory()),
                    replica.replica().metadata())
                .check(place.home());
        if (refusal.isPresent()) {
          return replica + " does not serve its rows: " + refusal.get().message();
        }
      }
    }
    return "";
  }

  SimulatedFailovers failovers() {
    return failovers;
  }

  List<Key> keys() {
    return keys;
  }

  HomeHistory history() {
    return history;
  }
}
