package dev.isochrone.local.deployment;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.local.LocalCertificates;
import dev.isochrone.local.deployment.LocalDeployment.Kind;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code cluster.yaml} of a local deployment: all servers and their addresses. It is written
 * when the cluster is created, and changes when nodes or regions come and go.
 *
 * @param cluster the cluster's name
 * @param regions by name
 * @param domain servers address each other as {@code SERVER.domain}; absent: by address
 * @param proxies proxies between the servers; absent: none
 * @param tls whether every port uses TLS; absent: no. The certificates are in {@code DIR/tls}
 */
public record LocalDeploymentFile(
    String cluster,
    SortedMap<String, RegionPart> regions,
    @Nullable String domain,
    @Nullable ProxyPart proxies,
    @Nullable Boolean tls) {
  // The default ports of a server.
  private static final int CLIENT = 7400;
  private static final int INTERNAL = 7401;
  private static final int RAFT = 7402;
  private static final int HTTP = 7403;

  /** The last byte of a controller's address. The nodes of a region are numbered from 1. */
  static final int CONTROLLER = 200;

  /** The top-level domain {@code internal} is reserved for private use. */
  static final String DOMAIN = "isochrone.internal";

  /** Name of the witness region, which adds a third vote to a cluster of two regions. */
  private static final String WITNESS = "witness";

  /**
   * A region.
   *
   * @param witness whether it only votes and stores no rows; absent: no
   * @param partitions number of partitions; absent: one
   * @param controllers controllers by id
   * @param nodes nodes by id; empty for a witness
   * @param lost nodes that ended for good. Their names and addresses are not used again, because
   *     the other servers remember them; absent: none
   * @param joined the region's place in the sequence of nodes and regions that joined the running
   *     cluster, from 1; absent: the region was there from the beginning
   */
  public record RegionPart(
      @Nullable Boolean witness,
      @Nullable Integer partitions,
      SortedMap<String, ControllerPart> controllers,
      SortedMap<String, NodePart> nodes,
      @Nullable SortedMap<String, NodePart> lost,
      @Nullable Integer joined) {
    public RegionPart {
      controllers =
          Collections.unmodifiableSortedMap(new TreeMap<>(required(controllers, "controllers")));
      nodes = Collections.unmodifiableSortedMap(new TreeMap<>(required(nodes, "nodes")));
      lost = lost == null ? null : Collections.unmodifiableSortedMap(new TreeMap<>(lost));
    }

    /** Returns the nodes, with those that were lost. */
    SortedMap<String, NodePart> everyNode() {
      SortedMap<String, NodePart> every = new TreeMap<>(nodes);
      if (lost != null) {
        every.putAll(lost);
      }
      return every;
    }

    /** Returns whether the region has left the cluster, so that none of its servers runs. */
    public boolean hasLeft() {
      return nodes.isEmpty() && lost != null;
    }

    /**
     * Returns the region's place in the sequence of joins; 0 if it was there from the beginning.
     */
    int order() {
      return joined == null ? 0 : joined;
    }

    /**
     * Returns the place of one of its nodes in the sequence of joins. The node joined alone or with
     * the region.
     */
    int order(NodePart node) {
      return node.joined() == null ? order() : node.joined();
    }

    /** Returns the number of zones that the region began with. */
    public int foundingZones() {
      return (int) foundingNodes().stream().map(NodePart::zone).distinct().count();
    }

    private List<NodePart> foundingNodes() {
      return everyNode().values().stream().filter(node -> node.joined() == null).toList();
    }

    /** Describes this region for the founding file, with which the controllers start. */
    private FoundingFile.RegionPart founding(LocalDeploymentFile file) {
      SortedMap<String, FoundingFile.ControllerPart> controllerParts = new TreeMap<>();
      controllers.forEach((id, at) ->
          controllerParts.put(
              id,
              new FoundingFile.ControllerPart(
                  file.addressOf(id, at.internal()),
                  file.addressOf(id, at.raft()),
                  /* votes= */ null)));
      // Nodes that joined later must not change the description of the new cluster.
      List<NodePart> first = foundingNodes();
      boolean data = !first.isEmpty();
      return new FoundingFile.RegionPart(
          witness,
          partitions,
          data ? Integer.valueOf(Math.min(foundingZones(), 3)) : null,
          data ? Integer.valueOf(first.size()) : null,
          /* coordinates= */ null,
          controllerParts,
          joined == null ? null : Boolean.TRUE);
    }
  }

  /**
   * The addresses of a controller.
   *
   * @param http address of its metrics and health pages; absent in files of older releases: none
   */
  public record ControllerPart(Address internal, Address raft, @Nullable Address http) {
    public ControllerPart {
      required(internal, "internal");
      required(raft, "raft");
    }
  }

  /**
   * The zone and addresses of a node.
   *
   * @param joined 1 for the first node that joined the running cluster, and so on; absent: the node
   *     was there from the beginning
   */
  public record NodePart(
      String zone,
      Address client,
      Address internal,
      Address raft,
      Address http,
      @Nullable Integer joined) {
    public NodePart {
      required(zone, "zone");
      required(client, "client");
      required(internal, "internal");
      required(raft, "raft");
      required(http, "http");
    }
  }

  /**
   * The proxies between servers.
   *
   * @param network second byte of all proxy addresses
   * @param wan emulated round-trip times between regions; absent: none
   */
  public record ProxyPart(Integer network, @Nullable List<WanPart> wan) {
    public ProxyPart {
      required(network, "network");
      wan = wan == null ? null : List.copyOf(wan);
    }
  }

  /**
   * The emulated round-trip time between two regions.
   *
   * @param jitter maximum deviation of the round-trip time; absent: none
   */
  public record WanPart(String between, String and, Duration roundTrip, @Nullable Duration jitter) {
    public WanPart {
      required(between, "between");
      required(and, "and");
      required(roundTrip, "round-trip");
    }

    private boolean isOf(String one, String other) {
      return (between.equals(one) && and.equals(other))
          || (between.equals(other) && and.equals(one));
    }
  }

  /**
   * A server that the cluster has or had.
   *
   * @param order 0 for a server that was there from the beginning; greater for one that joined
   *     later
   * @param isGone whether it was lost, or its region has left
   */
  record Member(Server server, Address internal, Address raft, int order, boolean isGone) {}

  /** The round-trip time between two servers, in addition to the real one. */
  record Distance(Duration roundTrip, Duration jitter) {
    static final Distance NONE = new Distance(Duration.ZERO, Duration.ZERO);
  }

  public LocalDeploymentFile {
    required(cluster, "cluster");
    regions = Collections.unmodifiableSortedMap(new TreeMap<>(required(regions, "regions")));
  }

  /** Reads the file. */
  public static LocalDeploymentFile read(Path file) throws ConfigException {
    return YamlFile.read(file, LocalDeploymentFile.class);
  }

  /**
   * Plans a new cluster: a controller in each region, a node in each zone, and a witness if there
   * are two regions. Every server has its own loopback address and uses the default ports.
   *
   * @param regions zones by region; at most 250 regions with at most 199 zones each
   * @param partitions number of partitions in each region
   * @param network second byte of all addresses, which are 127.network.region.server
   */
  public static LocalDeploymentFile plan(
      String cluster, SortedMap<Region, List<Zone>> regions, int partitions, int network) {
    SortedMap<String, RegionPart> parts = new TreeMap<>();
    int number = 1;
    for (Map.Entry<Region, List<Zone>> region : regions.entrySet()) {
      String prefix = "127." + network + "." + number++ + ".";
      parts.put(
          region.getKey().name(),
          new RegionPart(
              /* witness= */ null,
              partitions == 1 ? null : Integer.valueOf(partitions),
              controller(region.getKey().name(), prefix),
              nodes(region.getKey(), region.getValue(), prefix),
              /* lost= */ null,
              /* joined= */ null));
    }
    if (regions.size() == 2) {
      parts.put(
          WITNESS,
          new RegionPart(
              /* witness= */ true,
              /* partitions= */ null,
              controller(WITNESS, "127." + network + "." + number + "."),
              Collections.emptySortedMap(),
              /* lost= */ null,
              /* joined= */ null));
    }
    return new LocalDeploymentFile(cluster, parts, DOMAIN, /* proxies= */ null, /* tls= */ null);
  }

  /**
   * Plans a node for each zone. The prefix is the region's part of the address, such as {@code
   * 127.1.2.}.
   */
  static SortedMap<String, NodePart> nodes(Region region, List<Zone> zones, String prefix) {
    SortedMap<String, NodePart> nodes = new TreeMap<>();
    for (Zone zone : zones) {
      nodes.put(region + "-" + zone, node(zone, prefix + (nodes.size() + 1), /* joined= */ null));
    }
    return nodes;
  }

  static SortedMap<String, ControllerPart> controller(String region, String prefix) {
    String host = prefix + CONTROLLER;
    SortedMap<String, ControllerPart> one = new TreeMap<>();
    one.put(
        region + "-controller",
        new ControllerPart(
            new Address(host, INTERNAL), new Address(host, RAFT), new Address(host, HTTP)));
    return one;
  }

  static NodePart node(Zone zone, String host, @Nullable Integer joined) {
    return new NodePart(
        zone.name(),
        new Address(host, CLIENT),
        new Address(host, INTERNAL),
        new Address(host, RAFT),
        new Address(host, HTTP),
        joined);
  }

  /** Returns the cluster with TLS. */
  public LocalDeploymentFile withTls() {
    return new LocalDeploymentFile(cluster, regions, domain, proxies, /* tls= */ true);
  }

  /**
   * Returns the cluster with proxies between its servers.
   *
   * @throws IllegalArgumentException a round-trip time names an unknown region or is given twice
   */
  public LocalDeploymentFile with(ProxyPart between) {

    Set<Set<String>> pairs = new HashSet<>();
    for (WanPart wan : between.wan() == null ? List.<WanPart>of() : between.wan()) {
      for (String region : List.of(wan.between(), wan.and())) {
        if (!regions.containsKey(region)) {
          throw new IllegalArgumentException(
              "there is no region '" + region + "'; there are " + regions.keySet());
        }
      }
      if (wan.between().equals(wan.and())) {
        throw new IllegalArgumentException(
            "'" + wan.and() + "' can't have a round-trip time to itself");
      }
      if (!pairs.add(Set.of(wan.between(), wan.and()))) {
        throw new IllegalArgumentException(
            "the round-trip time between "
                + wan.between()
                + " and "
                + wan.and()
                + " is given twice");
      }
    }
    return new LocalDeploymentFile(cluster, regions, domain, between, tls);
  }

  /** Returns the emulated round-trip times between regions. */
  public List<WanPart> wan() {
    return proxies == null || proxies.wan() == null ? List.of() : proxies.wan();
  }

  /** Returns the emulated round-trip time between two servers. */
  Distance distance(String from, String to) {
    if (wan().isEmpty()) {
      return Distance.NONE;
    }
    String fromRegion = regionOf(from);
    String toRegion = regionOf(to);
    return wan().stream()
        .filter(wan -> wan.isOf(fromRegion, toRegion))
        .findFirst()
        .map(wan ->
            new Distance(wan.roundTrip(), wan.jitter() == null ? Duration.ZERO : wan.jitter()))
        .orElse(Distance.NONE);
  }

  private String regionOf(String name) {
    return members().stream()
        .map(Member::server)
        .filter(server -> server.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no server " + name))
        .region()
        .name();
  }

  /** Returns the servers that the cluster has or had, by region; controllers before nodes. */
  List<Member> members() {
    List<Member> members = new ArrayList<>();
    for (String name : regions.keySet()) {
      Region region = new Region(name);
      RegionPart part = part(region);
      part.controllers()
          .forEach((id, at) -> {
            Server server = new Server(id, Kind.CONTROLLER, region, at.internal());
            members.add(new Member(server, at.internal(), at.raft(), part.order(), part.hasLeft()));
          });
      part.everyNode()
          .forEach((id, at) -> {
            Server server = new Server(id, Kind.NODE, region, at.client());
            boolean isLost = !part.nodes().containsKey(id);
            members.add(new Member(server, at.internal(), at.raft(), part.order(at), isLost));
          });
    }
    return members;
  }

  /** Returns the servers that the cluster has; controllers first. */
  List<Server> servers() {
    return members().stream()
        .filter(member -> !member.isGone())
        .map(Member::server)
        .sorted(Comparator.comparing(Server::kind))
        .toList();
  }

  /**
   * Returns a region.
   *
   * @throws IllegalArgumentException there is no such region
   */
  public RegionPart part(Region region) {
    RegionPart part = regions.get(region.name());
    if (part == null) {
      throw new IllegalArgumentException("there is no region " + region);
    }
    return part;
  }

  /** Returns a region with nodes that was there from the beginning. */
  public RegionPart foundingRegion() {
    return regions.values().stream()
        .filter(part -> part.joined() == null && part.foundingZones() > 0)
        .findFirst()
        .orElseThrow();
  }

  /** Returns whether every port uses TLS. */
  public boolean usesTls() {
    return Boolean.TRUE.equals(tls);
  }

  /** Returns the holders of server certificates. */
  List<LocalCertificates.Holder> holders() {
    return servers().stream()
        .map(server -> new LocalCertificates.Holder(server.name(), server.region(), hosts(server)))
        .toList();
  }

  /** Returns the cluster description for the controllers. */
  public FoundingFile toFoundingFile() {
    SortedMap<String, FoundingFile.RegionPart> parts = new TreeMap<>();
    regions.forEach((name, part) -> {
      if (part.joined() == null || !part.hasLeft()) { // Else it would be added again.
        parts.put(name, part.founding(this));
      }
    });
    return new FoundingFile(cluster, parts, /* failover= */ null);
  }

  /** Returns whether servers address each other by name. */
  public boolean hasNames() {
    return domain != null;
  }

  /** Returns the name by which other servers call this one. */
  public String nameOf(String server) {
    return server + "." + required(domain, "domain");
  }

  /** Returns the address by which other servers call this one. */
  Address addressOf(String server, Address at) {
    return hasNames() ? new Address(nameOf(server), at.port()) : at;
  }

  /** Returns a hosts file in which every name leads directly to its server. */
  public HostsFile directHosts() {
    HostsFile hosts = HostsFile.ofLocalhost();
    for (Member member : members()) {
      hosts = hosts.with(nameOf(member.server().name()), member.internal().host());
    }
    return hosts;
  }

  private List<String> hosts(Server server) {
    String host = server.address().host();
    return hasNames() ? List.of(host, nameOf(server.name())) : List.of(host);
  }

  /** Returns the addresses of the controllers, without those of regions that have left. */
  List<Address> controllerAddresses() {
    return servers().stream().filter(server -> !server.isNode()).map(Server::address).toList();
  }

  /**
   * Returns the addresses for PostgreSQL's clients, in the same order as {@link #clientAddresses}.
   */
  public List<Address> sqlAddresses() {
    return clientAddresses().stream().map(client -> NodeFile.Sql.beside(client).listen()).toList();
  }

  /** Returns the HTTP addresses of the nodes, in the same order as {@link #clientAddresses}. */
  public List<Address> httpAddresses() {
    return servers().stream()
        .filter(Server::isNode)
        .map(server ->
            required(part(server.region()).nodes().get(server.name()), server.name()).http())
        .toList();
  }

  /** Returns the client addresses of the nodes, in the order of regions and nodes. */
  public List<Address> clientAddresses() {
    return servers().stream().filter(Server::isNode).map(Server::address).toList();
  }
}
