package dev.isochrone.diagnosis;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.cluster.Measured;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.cluster.ReplicaStatus.LinkState;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The status responses of a cluster without problems, to which a test adds some: {@code eu-west}
 * with three nodes and a controller, {@code us-east} with one node; one partition each.
 */
final class HealthyCluster {
  static final Region EU = new Region("eu-west");
  static final Region US = new Region("us-east");
  static final Instant NOW = Instant.parse("2026-11-22T05:00:00Z");
  private static final List<String> EU_NODES = List.of("eu-west-a", "eu-west-b", "eu-west-c");
  private static final NodeId NEW_DISK = new NodeId("eu-west-b-disk2");
  private static final Address CONTROLLER = new Address("127.10.1.200", 7_401);

  private final Set<String> silent = new HashSet<>();
  private final Map<String, List<ReplicaStatus.Silent>> missedBy = new HashMap<>();
  private final Map<String, List<ReplicaStatus.StandingStill>> still = new HashMap<>();
  private final Map<String, Duration> leaderless = new HashMap<>();
  private final Map<String, Duration> full = new HashMap<>();
  private final Map<String, Measured.Apart> offset = new HashMap<>();
  private final Map<String, List<NodeId>> suspected = new HashMap<>();
  private Optional<Refusal> writesRefused = Optional.empty();
  private Optional<Refusal> changesRefused = Optional.empty();
  private NodeStatus.FailingKeys failingKeys = NodeStatus.FailingKeys.NONE;
  private Instant certificateExpires = NOW.plus(Duration.ofDays(365));
  private final Map<String, ReplicaStatus.Overdue> overdue = new HashMap<>();
  private final Map<String, ReplicaStatus.Content> contents = new HashMap<>();
  private final Set<String> leaders = new HashSet<>(Set.of("eu-west-a", "us-east-a"));
  private int formatLevel = FormatLevel.NEWEST;
  private Duration controllerSilent = Duration.ZERO;
  private Instant controllerCertificateExpires = NOW.plus(Duration.ofDays(365));
  private LinkState link = LinkState.STREAMING;
  private Optional<Duration> lag = Optional.of(Duration.ofMillis(500));
  private int wrongCopies;
  private int entriesBehind;
  private Duration timeBehind = Duration.ZERO;
  private int replicasMax = 3;
  private Optional<Boolean> hasTakenOver = Optional.empty();
  private boolean singleRegionDomain;
  private List<ReplicaStatus.Arrived> arrivedInEu = List.of();

  HealthyCluster silent(String... nodes) {
    silent.addAll(List.of(nodes));
    return this;
  }

  /** The server of eu-west-b has a new disk, which may already have taken over. */
  HealthyCluster newDisk(boolean hasTakenOver) {
    this.hasTakenOver = Optional.of(hasTakenOver);
    return silent("eu-west-b");
  }

  HealthyCluster suspected(String node, String... by) {
    List.of(by).forEach(each -> suspected.put(each, List.of(new NodeId(node))));
    return this;
  }

  HealthyCluster onlyReplicaOnA() {
    replicasMax = 1;
    return this;
  }

  /** The leader can't reach a member. */
  HealthyCluster missed(String leader, String member, Duration lasted) {
    missedBy
        .computeIfAbsent(leader, l -> new ArrayList<>())
        .add(new ReplicaStatus.Silent(new NodeId(member), lasted));
    return this;
  }

  HealthyCluster standingStill(String teller, String member, Duration lasted) {
    still
        .computeIfAbsent(teller, t -> new ArrayList<>())
        .add(new ReplicaStatus.StandingStill(new NodeId(member), lasted));
    return this;
  }

  /** The node has fetched 1 MiB of a state of 4 MiB. */
  HealthyCluster fetching(String node) {
    contents.put("eu-west-a", new ReplicaStatus.Content(4 << 20, 0, Duration.ZERO));
    contents.put(node, new ReplicaStatus.Content(0, 1 << 20, Duration.ofSeconds(10), true));
    return this;
  }

  /** The node eu-west-b has applied less than its leader. */
  HealthyCluster behind(int entries, Duration time) {
    entriesBehind = entries;
    timeBehind = time;
    return this;
  }

  HealthyCluster leaderless(String node, Duration lasted) {
    leaders.remove("eu-west-a");
    leaderless.put(node, lasted);
    return this;
  }

  HealthyCluster full(String node, Duration lasted) {
    full.put(node, lasted);
    return this;
  }

  /** The node's replica has not done work that protects it. */
  HealthyCluster overdue(String node, Duration flush, Duration checkpoint, Duration purge) {
    overdue.put(node, new ReplicaStatus.Overdue(flush, checkpoint, purge));
    return this;
  }

  /** The node's clock is ahead of the others. */
  HealthyCluster clockApart(String node, Duration ahead, Duration lasted) {
    offset.put(node, new Measured.Apart(ahead, lasted));
    return this;
  }

  /** The leader in eu-west refuses writes. */
  HealthyCluster writesRefused(Refusal refusal) {
    writesRefused = Optional.of(refusal);
    return this;
  }

  /** The controllers refuse changes. */
  HealthyCluster changesRefused(Refusal refusal) {
    changesRefused = Optional.of(refusal);
    return this;
  }

  HealthyCluster failingKeys(NodeStatus.FailingKeys keys) {
    failingKeys = keys;
    return this;
  }

  HealthyCluster certificateExpires(Instant at) {
    certificateExpires = at;
    return this;
  }

  HealthyCluster controllerSilent(Duration lasted) {
    controllerSilent = lasted;
    return this;
  }

  HealthyCluster formatLevel(int level) {
    formatLevel = level;
    return this;
  }

  HealthyCluster controllerCertificateExpires(Instant at) {
    controllerCertificateExpires = at;
    return this;
  }

  /** Sets the state of the link from eu-west to us-east. */
  HealthyCluster link(LinkState state, Optional<Duration> behind) {
    link = state;
    lag = behind;
    return this;
  }

  /** The region us-east withholds its freeze. */
  HealthyCluster freezeWithheld() {
    OriginPartition us = new OriginPartition(new Origin(2), 0);
    arrivedInEu =
        List.of(new ReplicaStatus.Arrived(US, us, 0, HlcTimestamp.MIN, Duration.ZERO, 0, true));
    return this;
  }

  HealthyCluster wrongCopies(int rows) {
    wrongCopies = rows;
    return this;
  }

  HealthyCluster loneDomain() {
    singleRegionDomain = true;
    return this;
  }

  List<Problem> problems() {
    return Diagnosis.of(responses());
  }

  StatusResponses responses() {
    SortedMap<NodeId, Outcome<NodeStatus>> responses = new TreeMap<>();
    EU_NODES.forEach(node -> responses.put(new NodeId(node), response(node, EU)));
    responses.put(new NodeId("us-east-a"), response("us-east-a", US));
    hasTakenOver.ifPresent(any -> responses.put(NEW_DISK, response(NEW_DISK.name(), EU)));
    return new StatusResponses(directory(), responses);
  }

  private Outcome<NodeStatus> response(String node, Region region) {
    return silent.contains(node)
        ? Outcome.refused(
            Refusal.later(RefusalCode.HOME_UNREACHABLE, "nobody listens", Duration.ZERO))
        : Outcome.done(
            new NodeStatus(
                region,
                new NodeId(node),
                HlcTimestamp.of(NOW.toEpochMilli(), 0),
                List.of(replica(node, region)),
                new NodeStatus.Around(
                    region.equals(EU)
                        ? List.of(
                            new NodeStatus.Controller(
                                CONTROLLER,
                                controllerSilent,
                                Optional.of(controllerCertificateExpires)))
                        : List.of(),
                    Optional.ofNullable(full.get(node)),
                    new Measured(
                            new TreeMap<>(), new TreeMap<>(), Optional.ofNullable(offset.get(node)))
                        .suspecting(suspected.getOrDefault(node, List.of())),
                    Optional.of(certificateExpires),
                    formatLevel,
                    changesRefused,
                    failingKeys)));
  }

  private ReplicaStatus replica(String node, Region region) {
    boolean isLeader = leaders.contains(node);
    boolean isBehind = node.equals("eu-west-b");
    return new ReplicaStatus(
        0,
        new ReplicaStatus.Leadership(
            7,
            isLeader,
            Optional.empty(),
            leaderless.getOrDefault(node, Duration.ZERO),
            missedBy.getOrDefault(node, List.of()),
            isLeader && region.equals(EU) ? writesRefused : Optional.empty()),
        new ReplicaStatus.Progress(
            7, 10_000 - (isBehind ? entriesBehind : 0), 90, still.getOrDefault(node, List.of())),
        HlcTimestamp.of((isBehind ? NOW.minus(timeBehind) : NOW).toEpochMilli(), 0),
        new ReplicaStatus.Outbox(9, 8, isLeader ? List.of(link(region)) : List.of()),
        region.equals(EU) ? arrivedInEu : List.of(),
        List.of(),
        new ReplicaStatus.Storage(
            overdue.containsKey(node) ? 6L << 30 : 0,
            0,
            0,
            0,
            overdue.getOrDefault(node, ReplicaStatus.Overdue.NONE),
            contents.getOrDefault(node, ReplicaStatus.Content.EMPTY)),
        new ReplicaStatus.RowCache(0, 0, 0),
        new ReplicaStatus.Queue(0, 0, 0),
        Bytes.wrap(new byte[ReplicaStatus.DIGEST_BYTES]),
        OptionalLong.empty());
  }

  private ReplicaStatus.Link link(Region from) {
    boolean planted = from.equals(EU);
    return new ReplicaStatus.Link(
        planted ? US : EU,
        planted ? link : LinkState.STREAMING,
        planted && link != LinkState.STREAMING ? "the test wants it" : "",
        5,
        new ReplicaStatus.Behind(
            planted ? lag : Optional.of(Duration.ofMillis(400)), planted ? 12 : 0, 0),
        0,
        Optional.of(planted ? wrongCopies : 0));
  }

  private Directory directory() {
    return new Directory(
        1,
        new Directory.Cluster(new ClusterId("0123456789abcdef0123456789abcdef"), "ward"),
        new TreeMap<>(Map.of(EU, region(EU, 1, EU_NODES), US, region(US, 2, List.of("us-east-a")))),
        new TreeMap<>(),
        singleRegionDomain
            ? new TreeMap<>(
                Map.of(
                    new DomainName("eu"),
                    new ResidencyDomain(new DomainName("eu"), new TreeSet<>(Set.of(EU)))))
            : new TreeMap<>());
  }

  private RegionEntry region(Region region, int origin, List<String> names) {
    List<NodeId> ids = new ArrayList<>(names.stream().map(NodeId::new).toList());
    TreeMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    for (NodeId id : ids) {
      String host = "127.10." + origin + "." + (nodes.size() + 1);
      nodes.put(
          id,
          new NodeEntry(
              id,
              new Zone("z" + nodes.size()),
              new Endpoint(id, host, 7_400),
              new Endpoint(id, host, 7_401),
              Optional.empty()));
    }
    if (region.equals(EU) && hasTakenOver.isPresent()) {
      nodes.put(NEW_DISK, Objects.requireNonNull(nodes.get(ids.get(1))).named(NEW_DISK));
      ids.set(1, hasTakenOver.get() ? NEW_DISK : ids.get(1));
    }
    return new RegionEntry(
        region,
        new Origin(origin),
        new Layout(
            1,
            List.of(
                new PartitionEntry(
                    0, List.of(SlotRange.ALL), ids.stream().limit(replicasMax).toList()))),
        nodes);
  }
}
