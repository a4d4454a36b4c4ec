package dev.isochrone.client;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Two regions of fake nodes: eu-west with eu-1, eu-2 and eu-3 is the home of FR; us-east with us-1
 * and us-2 is the home of US. Each region has one partition, replicated on all its nodes. In the
 * table {@code trips} all rows of a country share a partition key, in {@code cities} they don't.
 * {@code visits} is a multi-master table.
 *
 * <p>The clock of the clients from {@link #connect} moves only when a test moves it, so a slow
 * machine makes no request overdue.
 */
final class FakeCluster implements AutoCloseable {
  static final Region EU = new Region("eu-west");
  static final Region US = new Region("us-east");
  static final String LYON = "FR/2996944";
  static final TableName VISITS = TableName.parse("visits");
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final SortedMap<String, FakeNode> nodes = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> movedPorts = new TreeMap<>();
  private final AtomicLong nowNanos = new AtomicLong();
  private final AtomicLong skipNanos = new AtomicLong();
  private volatile @Nullable Directory directory;
  private volatile Optional<DomainName> visitsDomain = Optional.empty();

  static FakeCluster start() throws IOException {
    FakeCluster cluster = new FakeCluster();
    for (String id : List.of("eu-1", "eu-2", "eu-3", "us-1", "us-2")) {
      Region region = id.startsWith("eu") ? EU : US;
      cluster.nodes.put(id, FakeNode.start(new NodeId(id), region, () -> cluster.directoryNow()));
    }
    cluster.publish(1, 1);
    return cluster;
  }

  FakeNode node(String id) {
    FakeNode node = nodes.get(id);
    if (node == null) {
      throw new AssertionError("no node " + id);
    }
    return node;
  }

  /** All nodes return this directory from now on. */
  void publish(long version, int ruleVersion) {
    directory = directory(version, ruleVersion, EU);
  }

  /** Publishes a directory in which another region is the home of FR. */
  void publishHomeOfFrance(int version, Region home) {
    directory = directory(version, version, home);
  }

  /** Publishes a directory in which us-east has taken the rows of {@code cities} from eu-west. */
  void publishFailover() {
    SortedMap<Region, Integer> lost = new TreeMap<>(Map.of(EU, HomeVersions.FIRST));
    publishMove(
        "cities",
        new HomeOverrides.MovedHome(US, HomeVersions.FIRST, lost),
        new HomeVersions(HomeVersions.FIRST, lost));
  }

  /** Publishes a directory in which the trips in FR have moved, at this home version. */
  void publishMoveOfTrips(int homeVersion, Region to) {
    publishMove(
        "trips",
        new HomeOverrides.MovedHome(to, homeVersion),
        new HomeVersions(homeVersion, new TreeMap<>()));
  }

  private void publishMove(String table, HomeOverrides.MovedHome france, HomeVersions versions) {
    Directory old = directoryNow();
    HomeOverrides overrides =
        new HomeOverrides(
                Bytes.wrap(new byte[HomeOverrides.SECRET_BYTES_MIN]), new TreeMap<>(), versions)
            .withHomeValue(
                old.table(TableName.parse(table)).orElseThrow(),
                Key.of(new KeyPart.Text("FR")),
                france);
    directory =
        new Directory(
            old.version() + 1,
            old.cluster(),
            old.regions(),
            old.tables(),
            old.domains(),
            overrides);
  }

  /**
   * From the next version on, {@code visits} uses the residency domain that contains only this
   * region.
   */
  void bindVisits(Region partition) {
    visitsDomain = Optional.of(new DomainName(partition.name()));
  }

  /** From the next version on, the directory contains this port for the node. */
  void move(String id, int port) {
    movedPorts.put(id, port);
  }

  Directory directoryNow() {
    return Optional.ofNullable(directory).orElseThrow();
  }

  /** A client configuration with the endpoint eu-1. */
  ClientConfig config() {
    return configBy("eu-1");
  }

  /**
   * A client configuration with this node as the only endpoint. The client has no connection to
   * other nodes yet.
   */
  ClientConfig configBy(String node) {
    return ClientConfig.forEndpoints(Address.of(node(node).endpoint()).toString())
        .withTimeout(TIMEOUT);
  }

  IsochroneClient connect() throws RefusedException {
    return connect(config());
  }

  IsochroneClient connect(ClientConfig config) throws RefusedException {
    return IsochroneClient.connect(config, () -> nowNanos.getAndAdd(skipNanos.getAndSet(0)));
  }

  void advanceClock(Duration duration) {
    nowNanos.addAndGet(duration.toNanos());
  }

  /** Advances the clock until a client stops waiting for the first server and asks another. */
  void expireAttempt() {
    advanceClock(Duration.ofSeconds(2));
  }

  /**
   * Leaves the next request of an idle client this much time: the clock jumps once the request has
   * its deadline. The request is repeated until a pause between its attempts is longer than that.
   */
  void shortenNextRequest(Duration remaining) {
    skipNanos.set(TIMEOUT.minus(remaining).toNanos());
  }

  /** Returns the number of row requests that these nodes have received. */
  int requestCount(String... ids) {
    int count = 0;
    for (String id : ids) {
      count += node(id).requests().size();
    }
    return count;
  }

  @Override
  public void close() {
    nodes.values().forEach(FakeNode::close);
  }

  private Directory directory(long version, int ruleVersion, Region france) {
    TableSpec cities = table(1, "cities", /* partitionKeyColumns= */ 2, ruleVersion, france);
    TableSpec trips = table(2, "trips", /* partitionKeyColumns= */ 1, ruleVersion, france);
    return new Directory(
        version,
        new Directory.Cluster(new ClusterId("0123456789abcdef0123456789abcdef"), "test"),
        new TreeMap<>(Map.of(EU, region(EU, 1, "eu"), US, region(US, 2, "us"))),
        new TreeMap<>(
            Map.of(cities.name(), cities, trips.name(), trips, VISITS, visits(ruleVersion))),
        new TreeMap<>(Map.of(domain(EU).name(), domain(EU), domain(US).name(), domain(US))));
  }

  private static ResidencyDomain domain(Region partition) {
    return new ResidencyDomain(new DomainName(partition.name()), new TreeSet<>(Set.of(partition)));
  }

  private TableSpec visits(int ruleVersion) {
    TableSpec.Placement unrestricted = TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR);
    return new TableSpec(
        3,
        VISITS,
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        1,
        List.of(),
        visitsDomain.map(unrestricted::withResidency).orElse(unrestricted),
        new TableSpec.Versions(ruleVersion, 1, 1));
  }

  private static TableSpec table(
      int id, String name, int partitionKeyColumns, int ruleVersion, Region france) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        partitionKeyColumns,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByValue("country", new TreeMap<>(Map.of("FR", france, "US", US))),
            Partitioning.HASH),
        new TableSpec.Versions(ruleVersion, 1, 1));
  }

  private RegionEntry region(Region region, int origin, String prefix) {
    SortedMap<NodeId, NodeEntry> entries = new TreeMap<>();
    nodes.forEach((id, node) -> {
      if (id.startsWith(prefix)) {
        Endpoint client = movedEndpoint(id, node.endpoint());
        NodeEntry entry =
            new NodeEntry(client.node(), new Zone("a"), client, client, Optional.empty());
        entries.put(entry.id(), entry);
      }
    });
    PartitionEntry partition =
        new PartitionEntry(0, List.of(SlotRange.ALL), List.copyOf(entries.keySet()));
    return new RegionEntry(region, new Origin(origin), new Layout(1, List.of(partition)), entries);
  }

  private Endpoint movedEndpoint(String id, Endpoint endpoint) {
    return new Endpoint(
        endpoint.node(), endpoint.host(), movedPorts.getOrDefault(id, endpoint.port()));
  }

  /**
   * Stops nodes and waits until their ports are closed. Existing connections may live a moment
   * longer.
   */
  void crash(String... nodes) {
    for (String node : nodes) {
      node(node).close();
      Awaitility.await().atMost(TIMEOUT).until(() -> !listens(node(node)));
    }
  }

  private static boolean listens(FakeNode node) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.endpoint().port())) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
