package dev.isochrone.region.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.FailoverMode;
import dev.isochrone.placement.ring.LayoutPlanner;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.CoordinatesPart;
import dev.isochrone.server.config.WildcardAddresses;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.wire.grpc.Address;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The file that describes a new cluster: its regions and their controllers. All controllers have
 * the same file, and {@code isochrone init} creates the cluster from it.
 *
 * @param cluster display name
 * @param regions by name; at least one with data
 * @param failover what each {@code init} sets; absent: the cluster keeps its setting
 */
public record FoundingFile(
    String cluster, SortedMap<String, RegionPart> regions, @Nullable FailoverMode failover) {

  /**
   * A region.
   *
   * @param witness whether it only votes in the global directory and holds no rows; absent: no
   * @param partitions number of partitions; absent: one
   * @param replicas of each partition, in different zones; absent: three
   * @param nodes number of nodes that must register before partitions are placed; absent: the
   *     number of replicas
   * @param coordinates for tables whose rows are homed in the nearest region
   * @param controllers by id; at least one
   * @param joinedLater whether {@code isochrone region add} adds it to the running cluster. Its
   *     controllers get their vote afterwards; absent: no
   */
  public record RegionPart(
      @Nullable Boolean witness,
      @Nullable Integer partitions,
      @Nullable Integer replicas,
      @Nullable Integer nodes,
      @Nullable CoordinatesPart coordinates,
      SortedMap<String, ControllerPart> controllers,
      @Nullable Boolean joinedLater) {
    public RegionPart {
      controllers =
          Collections.unmodifiableSortedMap(new TreeMap<>(required(controllers, "controllers")));
      if (controllers.isEmpty()) {
        throw new IllegalArgumentException("a region needs 'controllers'");
      }
      if (controllers.values().stream().filter(ControllerPart::isVoter).count() > 1) {
        throw new IllegalArgumentException(
            "a region has one vote: set 'votes' for one controller only");
      }
      var _ = topology(partitions, replicas, nodes);
    }

    private static RegionTopology topology(
        @Nullable Integer partitions, @Nullable Integer replicas, @Nullable Integer nodes) {
      int copies = replicas == null ? LayoutPlanner.REPLICAS_DEFAULT : replicas;
      return new RegionTopology(
          partitions == null ? 1 : partitions, copies, nodes == null ? copies : nodes);
    }

    boolean isJoinedLater() {
      return Boolean.TRUE.equals(joinedLater);
    }

    boolean isWitness() {
      return Boolean.TRUE.equals(witness);
    }

    private RegionSpec spec(Region region) {
      List<Endpoint> endpoints = new ArrayList<>();
      controllers.forEach(
          (id, controller) -> endpoints.add(endpoint(new NodeId(id), controller.internal())));
      return new RegionSpec(
          region,
          isWitness() ? RegionRole.WITNESS : RegionRole.DATA,
          Optional.ofNullable(coordinates).map(CoordinatesPart::toCoordinates),
          topology(partitions, replicas, nodes),
          endpoints);
    }

    /** The controller with {@code votes}, or else the first by name. */
    private String voter() {
      return controllers.entrySet().stream()
          .filter(controller -> controller.getValue().isVoter())
          .map(Map.Entry::getKey)
          .findAny()
          .orElseGet(() -> controllers.keySet().iterator().next());
    }

    private List<ControllerEntry> controllerEntries(Region region) {
      String voter = voter();
      List<ControllerEntry> entries = new ArrayList<>();
      controllers.forEach((name, controller) -> {
        NodeId id = new NodeId(name);
        entries.add(
            new ControllerEntry(
                id,
                region,
                endpoint(id, controller.internal()),
                endpoint(id, controller.raft()),
                name.equals(voter) && !isJoinedLater()));
      });
      return entries;
    }
  }

  /**
   * A controller with its addresses for servers and operators, and for Raft.
   *
   * @param votes whether it votes in the global directory of a new cluster; if no controller of the
   *     region has this flag, the first by name votes
   */
  public record ControllerPart(Address internal, Address raft, @Nullable Boolean votes) {
    public ControllerPart {
      requireReachable(required(internal, "internal"));
      requireReachable(required(raft, "raft"));
    }

    private static void requireReachable(Address address) {
      if (WildcardAddresses.isWildcard(address)) {
        throw new IllegalArgumentException(
            address
                + " is a wildcard address; give the address where others reach the controller. The"
                + " address to bind belongs in the controller's own file, under 'listen'");
      }
    }

    boolean isVoter() {
      return Boolean.TRUE.equals(votes);
    }
  }

  public FoundingFile {
    required(cluster, "cluster");
    regions = Collections.unmodifiableSortedMap(new TreeMap<>(required(regions, "regions")));
  }

  /**
   * Why no cluster may be created with these regions; empty if it may. Only a new cluster must pass
   * this check, because removals can leave a running cluster with any set of regions.
   */
  public Optional<String> checkNewCluster() {
    List<RegionPart> first =
        regions.values().stream().filter(region -> !region.isJoinedLater()).toList();
    if (first.stream().allMatch(RegionPart::isWitness)) {
      return Optional.of("at least one region must hold data from the beginning");
    }
    // The majority of two votes is two: losing either region would block all changes.
    return first.size() == 2
        ? Optional.of(
            "two regions need a third vote: add a region with 'witness: true', which holds no data")
        : Optional.empty();
  }

  /** Why these regions, with those that join later, can't have the mode; empty if they can. */
  public Optional<String> check(FailoverMode mode) {
    return mode.check(
        regions.size(), regions.values().stream().filter(region -> !region.isWitness()).count());
  }

  /** Reads the file. */
  public static FoundingFile read(Path file) throws ConfigException {
    return YamlFile.read(file, FoundingFile.class);
  }

  /** The regions of the new cluster, ascending by name. */
  public List<RegionSpec> specs() {
    return specs(/* joinedLater= */ false);
  }

  /** The regions that join the running cluster, ascending by name. */
  public List<RegionSpec> laterSpecs() {
    return specs(/* joinedLater= */ true);
  }

  private List<RegionSpec> specs(boolean joinedLater) {
    List<RegionSpec> specs = new ArrayList<>();
    regions.forEach((name, part) -> {
      if (part.isJoinedLater() == joinedLater) {
        specs.add(at(name, () -> part.spec(new Region(name))));
      }
    });
    return specs;
  }

  /** All controllers, ascending by region and id. */
  public List<ControllerEntry> controllerEntries() {
    List<ControllerEntry> entries = new ArrayList<>();
    regions.forEach(
        (name, part) -> entries.addAll(at(name, () -> part.controllerEntries(new Region(name)))));
    return entries;
  }

  private static <T> T at(String region, Supplier<T> constructor) {
    try {
      return constructor.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("regions." + region + ": " + e.getMessage(), e);
    }
  }

  private static Endpoint endpoint(NodeId id, Address address) {
    return new Endpoint(id, address.host(), address.port());
  }
}
