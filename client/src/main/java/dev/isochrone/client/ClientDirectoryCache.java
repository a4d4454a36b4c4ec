package dev.isochrone.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.DescribeRequest;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.cluster.ClusterDescription;
import dev.isochrone.wire.cluster.ClusterWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The client's current cluster directory, and the {@link RoutingTable} that is derived from it.
 * Thread-safe.
 *
 * <p>The directory is refreshed in two ways. A request that needs a newer one calls {@code fetch}
 * and waits; concurrent callers share one fetch. Besides, refusals that hint at a failover or a
 * moved partition start a refresh in the background, at a limited rate.
 */
final class ClientDirectoryCache implements AutoCloseable {
  /** Long enough for several silent servers before one that answers. */
  private static final Duration FETCH_MAX = Duration.ofSeconds(10);

  /** While a region does not answer, the client asks this often whether its rows moved. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  /**
   * While servers are unreachable or don't lead, the client asks this often whether partitions have
   * changed.
   */
  private static final Duration LAYOUT_INTERVAL = Duration.ofSeconds(1);

  private final Channels channels;
  private final List<Address> endpoints;

  /** The fetch that is under way; null if there is none. */
  private final AtomicReference<@Nullable CompletableFuture<RoutingTable>> fetching =
      new AtomicReference<>();

  private final Region localRegion;
  private final Optional<PersistentDirectoryCache> directoryFile;
  private volatile RoutingTable routingTable;
  private volatile List<NodeId> suspected = List.of();

  /** {@code nodeToAsk} gives no node before this time. */
  @GuardedBy("this") private @Nullable TimeLimit nextCheck;

  /** Counts the nodes that {@code nodeToAsk} has given, so that they take turns. */
  @GuardedBy("this") private int checks;

  @GuardedBy("this") private Set<Region> avoided = Set.of();

  @GuardedBy("this") private @Nullable TimeLimit nextLayoutCheck;

  /**
   * Starts with this first version of the directory.
   *
   * @param localRegion the caller's region
   * @param directoryFile saves each newer directory; closed with this cache
   */
  ClientDirectoryCache(
      Channels channels,
      List<Address> endpoints,
      Directory first,
      Region localRegion,
      Optional<PersistentDirectoryCache> directoryFile) {
    this.directoryFile = directoryFile;
    this.channels = channels;
    this.endpoints = endpoints;
    this.localRegion = localRegion;
    this.routingTable = new RoutingTable(first, localRegion);
  }

  /** Returns the cluster as the first of these servers that answers describes it. */
  static CompletableFuture<ClusterDescription> describe(
      Channels channels, List<Address> servers, long knownVersion, TimeLimit deadline) {
    return new AnyServerCall<>(
            channels,
            ClusterGrpc.getDescribeMethod(),
            DescribeRequest.newBuilder().setKnownVersion(knownVersion).setKnowsSplits(true).build(),
            ClusterWire::fromProto,
            deadline)
        .send(servers);
  }

  Region localRegion() {
    return localRegion;
  }

  Directory directory() {
    return routingTable.directory();
  }

  /** The nodes that had probably failed when a node last described the cluster. */
  List<NodeId> suspected() {
    return suspected;
  }

  /**
   * Takes the description's directory if it is newer. Nodes that the cluster suspects of having
   * failed are no longer the first guess for a partition's leader.
   */
  void onDescribed(ClusterDescription description) {
    description.directory().ifPresent(this::updateIfNewer);
    suspected = description.suspected();
    routingTable.demote(description.suspected());
  }

  /** Returns the routing table of the current directory. */
  RoutingTable routingTable() {
    return routingTable;
  }

  /**
   * Fetches the newest available directory, which is never older than the current one.
   *
   * @param preferredServer the server that probably has a newer directory
   * @param deadline for this caller; other callers may wait longer for the same fetch
   */
  CompletableFuture<RoutingTable> fetch(Address preferredServer, TimeLimit deadline) {
    @Nullable CompletableFuture<RoutingTable> earlier = fetching.get();
    if (earlier == null) {
      return fetchOrJoin(preferredServer, deadline);
    }
    // A fetch that began earlier can miss the change that the caller has just learned of. So wait
    // for its end, and then use a fetch that has begun after this call.
    return withDeadline(deadline, earlier)
        .thenCompose(any -> fetchOrJoin(preferredServer, deadline));
  }

  private CompletableFuture<RoutingTable> fetchOrJoin(Address preferredServer, TimeLimit deadline) {
    CompletableFuture<RoutingTable> newFetch = new CompletableFuture<>();
    @Nullable CompletableFuture<RoutingTable> runningFetch =
        fetching.compareAndExchange(null, newFetch);
    if (runningFetch != null) {
      return withDeadline(deadline, runningFetch);
    }
    Set<Address> servers = new LinkedHashSet<>();
    servers.add(preferredServer);
    servers.addAll(servers());
    TimeLimit fetchDeadline = TimeLimit.in(FETCH_MAX, deadline.ticker());
    var unused =
        describe(channels, List.copyOf(servers), directory().version(), fetchDeadline)
            .whenComplete((description, failure) -> {
              if (failure == null) {
                onDescribed(description);
              }
              fetching.set(null);
              if (failure == null) {
                newFetch.complete(routingTable);
              } else {
                newFetch.completeExceptionally(failure);
              }
            });
    return withDeadline(deadline, newFetch);
  }

  /**
   * Asks for the directory, in the background, if the refusal may mean that it has changed. A
   * region that was lost or failed over can't say so itself, and neither can a node that has left.
   * So there are two checks, each with its own rate:
   *
   * <ul>
   *   <li>If the server can't serve and names no other server, its whole region may have failed.
   *       The client asks a node of another region.
   *   <li>A partition may have been split or moved. After {@code NOT_LEADER} the client asks the
   *       same server, and after {@code HOME_UNREACHABLE} any server that answers.
   * </ul>
   */
  void onRefused(Endpoint server, Refusal refusal, Ticker ticker) {
    // Whether the server's whole region may have failed. Only another region could tell that.
    boolean mayDepart =
        switch (refusal.code()) {
          case HOME_MOVING,
              HOME_UNREACHABLE,
              OUTCOME_UNKNOWN,
              NO_LEADER,
              NOT_LEADER,
              NOT_CONFIRMED ->
              refusal.endpoint().isEmpty();
          default -> false;
        };
    if (mayDepart) {
      nodeToAsk(server, ticker).ifPresent(node -> ask(List.of(Address.of(node)), ticker));
    }
    if (refusal.code() == RefusalCode.NOT_LEADER && isLayoutCheckDue(ticker)) {
      ask(List.of(Address.of(server)), ticker); // The partition may have been split, or have moved.
    } else if (refusal.code() == RefusalCode.HOME_UNREACHABLE && isLayoutCheckDue(ticker)) {
      ask(servers(), ticker);
    }
  }

  private void ask(List<Address> servers, Ticker ticker) {
    var unused =
        describe(channels, servers, directory().version(), TimeLimit.in(FETCH_MAX, ticker))
            .thenAccept(this::onDescribed);
  }

  private synchronized boolean isLayoutCheckDue(Ticker ticker) {
    if (nextLayoutCheck != null && !nextLayoutCheck.isExpired()) {
      return false;
    }
    nextLayoutCheck = TimeLimit.in(LAYOUT_INTERVAL, ticker);
    return true;
  }

  /**
   * The next node in turn outside the server's region; empty if such a node was asked a moment ago.
   */
  private synchronized Optional<Endpoint> nodeToAsk(Endpoint server, Ticker ticker) {
    if (nextCheck != null && !nextCheck.isExpired()) {
      return Optional.empty();
    }
    nextCheck = TimeLimit.in(CHECK_INTERVAL, ticker);
    List<NodeEntry> others =
        directory().regions().values().stream()
            .filter(region -> !region.nodes().containsKey(server.node()))
            .flatMap(region -> region.nodes().values().stream())
            .toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(others.get(Math.floorMod(checks++, others.size())).client());
  }

  private static CompletableFuture<RoutingTable> withDeadline(
      TimeLimit deadline, CompletableFuture<RoutingTable> fetched) {
    return fetched.copy().orTimeout(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Replaces the current directory if this one is newer and belongs to the same cluster. A node of
   * another cluster may answer on a reused address.
   */
  synchronized void updateIfNewer(Directory fetched) {
    Directory directory = directory();
    if (fetched.cluster().id().equals(directory.cluster().id())
        && fetched.version() > directory.version()) {
      routingTable = new RoutingTable(fetched, localRegion, avoided);
      directoryFile.ifPresent(file -> file.save(fetched));
    }
  }

  /**
   * Makes the client ask these regions last, as if they were failed over, until the next call. A
   * backup needs that, because a region that is cut off from the others still answers, but its
   * copies stand still.
   */
  synchronized void avoid(Set<Region> regions) {
    if (!regions.equals(avoided)) {
      avoided = Set.copyOf(regions);
      routingTable = new RoutingTable(directory(), localRegion, avoided);
    }
  }

  /**
   * Returns the configured endpoints followed by all nodes, those of the caller's region first.
   * Nodes of regions that are failed over or avoided come last.
   */
  List<Address> servers() {
    Set<Address> servers = new LinkedHashSet<>(endpoints);
    routingTable.allNodes(/* rotation= */ 0).forEach(node -> servers.add(Address.of(node)));
    List<Address> failed =
        directory().regions().values().stream()
            .filter(region -> routingTable.isAvoided(region.region()))
            .flatMap(region -> region.nodes().values().stream())
            .map(node -> Address.of(node.client()))
            .toList();
    failed.forEach(servers::remove);
    servers.addAll(failed);
    return List.copyOf(servers);
  }

  @Override
  public void close() {
    directoryFile.ifPresent(PersistentDirectoryCache::close);
  }
}
