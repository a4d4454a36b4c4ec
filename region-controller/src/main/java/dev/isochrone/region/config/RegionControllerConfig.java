package dev.isochrone.region.config;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.region.directory.DepartureRecords;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of a controller. A controller takes part in two Raft groups: the directory of
 * its own region, with the region's other controllers, and the <b>global directory</b> of the
 * cluster, in which at most one controller of each region votes.
 *
 * @param controller id of this controller; must be one of {@code controllers}
 * @param dataDir data directory, used by this controller only
 * @param clusterName the same for all controllers of a cluster
 * @param controllers all controllers of this region, and all voters of the global directory. The
 *     voters must be the same for all controllers of a cluster
 * @param group Raft settings of both directories; generous, because regions are far apart and no
 *     request waits for an election
 * @param reconcileInterval interval of {@code ControllerReconciler}
 * @param replaceAfter the silence after which another node takes over a node's partitions; zero:
 *     never
 * @param balance when uneven load is evened out
 * @param scale how the number of nodes is advised
 * @param listenAddresses addresses to bind; other servers use those in {@code controllers}
 * @param tls TLS for ports and calls; empty for plaintext on loopback
 */
public record RegionControllerConfig(
    NodeId controller,
    Path dataDir,
    String clusterName,
    List<ControllerEntry> controllers,
    GroupConfig group,
    Duration reconcileInterval,
    Duration replaceAfter,
    BalanceConfig balance,
    ScaleConfig scale,
    ListenAddresses listenAddresses,
    Optional<TlsConfig> tls) {

  /**
   * The default Raft settings. The election timeouts are twice those of partitions, to allow for
   * round trips around the world. They are no longer than that, because failovers and region leases
   * wait for an election, which can take three timeouts.
   */
  public static final GroupConfig GROUP =
      new GroupConfig(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          /* entryBytesMax= */ 14 << 20, // A restored directory is one entry.

          /* keptEntriesMax= */ 65_536);

  private static final int ELECTIONS_UNTIL_LOST = 30;

  public static final Duration RECONCILE_INTERVAL = Duration.ofMillis(500);

  /** Long enough to restart or repair a machine, because replacing a node copies all its data. */
  public static final Duration REPLACE_AFTER = Duration.ofMinutes(30);

  /**
   * A controller with its endpoints and its right to vote.
   *
   * @param internal endpoint for servers and operators ({@code isochrone.internal.v1})
   * @param raft Raft endpoint of both directories
   * @param votes whether it votes in the global directory of a new cluster; at most one per region
   */
  public record ControllerEntry(
      NodeId id, Region region, Endpoint internal, Endpoint raft, boolean votes) {
    public ControllerEntry {
      if (!internal.node().equals(id) || !raft.node().equals(id)) {
        throw new IllegalArgumentException(
            "an endpoint of controller " + id + " names another controller");
      }
    }
  }

  /** The addresses a controller binds: one for servers and operators, one for Raft. */
  public record ListenAddresses(Address internal, Address raft) {
    /** The addresses at which the others reach this controller. */
    public static ListenAddresses of(NodeId controller, List<ControllerEntry> controllers) {
      ControllerEntry entry = find(controllers, controller);
      return new ListenAddresses(Address.of(entry.internal()), Address.of(entry.raft()));
    }
  }

  public RegionControllerConfig {
    controllers = controllers.stream().sorted(Comparator.comparing(ControllerEntry::id)).toList();
    if (clusterName.isBlank()) {
      throw new IllegalArgumentException("the cluster needs a name");
    }
    requireDistinct(
        controllers.stream().map(ControllerEntry::id).toList(), "duplicate controller id");
    requireDistinct(
        controllers.stream().filter(ControllerEntry::votes).map(ControllerEntry::region).toList(),
        "more than one voter in region");
    find(controllers, controller);
    if (reconcileInterval.isNegative() || reconcileInterval.isZero()) {
      throw new IllegalArgumentException(
          "the reconcile interval must be positive: " + reconcileInterval);
    }
  }

  /** The same configuration without the controllers of other regions that were removed. */
  public RegionControllerConfig withoutRemoved(DepartureRecords departures) {
    Region own = self().region();
    List<ControllerEntry> rest =
        controllers.stream()
            .filter(each -> each.region().equals(own) || !departures.isRemoved(each.region()))
            .toList();
    return rest.size() == controllers.size()
        ? this
        : new RegionControllerConfig(
            controller,
            dataDir,
            clusterName,
            rest,
            group,
            reconcileInterval,
            replaceAfter,
            balance,
            scale,
            listenAddresses,
            tls);
  }

  /** The entry of this controller. */
  public ControllerEntry self() {
    return find(controllers, controller);
  }

  /**
   * How long a controller that starts with an empty disk waits before that disk replaces its former
   * one: a minute by default. The former disk may still exist, and merely not be mounted yet.
   */
  public Duration lostAfter() {
    return group.electionTimeoutMax().multipliedBy(ELECTIONS_UNTIL_LOST);
  }

  /**
   * How long a voter may be silent before its vote moves to another controller: five minutes by
   * default.
   */
  public Duration moveVoteAfter() {
    return lostAfter().multipliedBy(5);
  }

  /** The ids of all controllers. */
  public List<NodeId> ids() {
    return controllers.stream().map(ControllerEntry::id).toList();
  }

  /** The members of this region's directory. */
  public List<ControllerEntry> regionMembers() {
    return controllers.stream()
        .filter(controllerEntry -> controllerEntry.region().equals(self().region()))
        .toList();
  }

  /** The first members of the global directory. */
  public List<ControllerEntry> voters() {
    return controllers.stream().filter(ControllerEntry::votes).toList();
  }

  private static ControllerEntry find(List<ControllerEntry> controllers, NodeId id) {
    return controllers.stream()
        .filter(controllerEntry -> controllerEntry.id().equals(id))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "controller " + id + " is not one of the configured controllers"));
  }

  private static void requireDistinct(Collection<?> all, String message) {
    Set<Object> seen = new HashSet<>();
    for (Object value : all) {
      if (!seen.add(value)) {
        throw new IllegalArgumentException(message + " " + value);
      }
    }
  }
}
