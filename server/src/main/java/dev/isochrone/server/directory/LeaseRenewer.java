package dev.isochrone.server.directory;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FencingGrpc;
import dev.isochrone.api.internal.v1.FindFailoverRequest;
import dev.isochrone.api.internal.v1.RenewLeaseAnswer;
import dev.isochrone.api.internal.v1.RenewLeaseRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives a node's {@link RegionLease}: asks the leader of the global directory for <b>grants</b>,
 * which renew the lease. It asks the controller that granted last, and all controllers that it
 * knows if that one does not grant. While the node starts, it also asks the nodes of other regions
 * whether its own region is failed over, because they can tell without any controller. Thread-safe;
 * never blocks.
 */
public final class LeaseRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRenewer.class);
  private static final long TICK_MILLIS = 100;

  /**
   * If the last leader has not answered after this time, all controllers are asked. It is longer
   * than two round trips around the world.
   */
  private static final Duration ASK_ALL_AFTER = Duration.ofMillis(700);

  private final RegionLease lease;
  private final RenewLeaseRequest request;
  private final Channels channels;
  private final ScheduledExecutorService thread;

  // Accessed by the thread only.
  /** The region's controllers, and the voting controllers that their answers have named. */
  private final Set<Address> controllers;

  /** The controllers that have a request outstanding. Each has at most one. */
  private final Set<Address> unanswered = new HashSet<>();

  /**
   * The controller that granted last; null before the first grant, and after it has failed to
   * grant.
   */
  private @Nullable Address leader;

  /** When all controllers are asked, if the leader's request is still unanswered. */
  private TimeLimit leaderLimit;

  /**
   * The version of this node's global directory. A leader that has not reached it grants no lease.
   */
  private long knownGlobal;

  private List<RegionEntry> otherRegions = List.of();

  /** Counts the ticks of the node's start, to ask the nodes of other regions in turn. */
  private int startTicks;

  private boolean isTicking;
  private boolean wasGranted;
  private boolean hadLease = true;

  /** The node that needs the lease. */
  public record Holder(ClusterId cluster, Region region, NodeId node) {}

  /**
   * Creates a renewer; call {@link #start}.
   *
   * @param controllers those of the node's region
   * @param thread a single one; its shutdown stops the renewer
   */
  public LeaseRenewer(
      RegionLease lease,
      Holder holder,
      List<Address> controllers,
      Channels channels,
      ScheduledExecutorService thread) {
    this.lease = lease;
    this.request =
        RenewLeaseRequest.newBuilder()
            .setClusterId(holder.cluster().hex())
            .setRegion(holder.region().name())
            .setNode(holder.node().name())
            .build();
    this.controllers = new LinkedHashSet<>(controllers);
    this.channels = channels;
    this.thread = thread;
    this.leaderLimit = TimeLimit.in(ASK_ALL_AFTER, channels.ticker());
  }

  /**
   * Begins to ask for grants, and starts the timer after which a node without leases serves
   * although it has no grant.
   *
   * @param cache the node's cache; it must have a directory
   */
  public void start(DirectoryCache cache) {
    Runnable onChange = () -> schedule(0, () -> onDirectory(cache.newest().orElseThrow()));
    cache.onChange(onChange);
    onChange.run();
    schedule(RegionLease.START_WAIT.toMillis(), lease::endStartWait);
  }

  private void onDirectory(FetchedDirectory newest) {
    knownGlobal = newest.globalVersion();
    otherRegions =
        newest.directory().regions().values().stream()
            .filter(other -> !other.region().equals(newest.region()) && !other.nodes().isEmpty())
            .toList();
    lease.onPolicy(newest.directory().overrides().versions().leases());
    if (!isTicking) {
      tick();
    }
  }

  /**
   * Sends the requests that are due, and schedules the next tick. Without leases, the ticks end
   * once the node's start is over.
   */
  private void tick() {
    if (lease.needsGrant()) {
      Address last = leader;
      // Ask all controllers if no leader is known, or if the leader is slow to answer. Otherwise
      // ask only the leader, once it has answered the previous request.
      if (last == null || (unanswered.contains(last) && leaderLimit.isExpired())) {
        controllers.forEach(this::ask);
      } else if (!unanswered.contains(last)) {
        leaderLimit = TimeLimit.in(ASK_ALL_AFTER, channels.ticker());
        ask(last);
      }
    }
    if (lease.isStarting()) {
      otherRegions.forEach(this::askForFailover);
      startTicks++;
    }
    logChange();
    isTicking = lease.isActive();
    if (isTicking) {
      schedule(TICK_MILLIS, this::tick);
    }
  }

  private void ask(Address controller) {
    if (unanswered.add(controller)) {
      // The lease runs from this time, before the request is sent. So a slow answer can't make the
      // lease last longer than the leader expects.
      long asked = channels.ticker().nanos();
      var _ =
          new ControllerClient(channels, List.of(controller))
              .callAny(
                  FencingGrpc.getRenewLeaseMethod(),
                  request.toBuilder()
                      .setObeyedVersion(lease.obeyedVersion())
                      .setKnownGlobal(knownGlobal)
                      .build())
              .thenAccept(outcome -> schedule(0, () -> onAnswer(controller, asked, outcome)));
    }
  }

  /**
   * Asks a node of another region whether this region is failed over. Each tick asks the next node.
   */
  private void askForFailover(RegionEntry other) {
    List<NodeEntry> nodes = List.copyOf(other.nodes().values());
    Address node = Address.of(nodes.get(startTicks % nodes.size()).internal());
    var _ =
        new ControllerClient(channels, List.of(node))
            .callAny(
                DirectoriesGrpc.getFindFailoverMethod(),
                FindFailoverRequest.newBuilder()
                    .setClusterId(request.getClusterId())
                    .setRegion(request.getRegion())
                    .build())
            .thenAccept(outcome ->
                outcome
                    .toOptional()
                    .ifPresent(answer -> lease.onFailover(answer.getHomeVersion())));
  }

  private void onAnswer(Address controller, long asked, Outcome<RenewLeaseAnswer> outcome) {
    unanswered.remove(controller);
    RenewLeaseAnswer answer =
        outcome.fold(done -> done, why -> RenewLeaseAnswer.getDefaultInstance());
    if (answer.getGranted()) {
      leader = controller;
      wasGranted = true;
      lease.onGrant(asked, answer.getLastFailover());
    } else if (controller.equals(leader)) {
      leader = null;
    }
    if (outcome instanceof Outcome.Refused<RenewLeaseAnswer> refused) {
      onRefusal(controller, Duration.ofNanos(channels.ticker().nanos() - asked), refused.refusal());
    }
    for (var voter : answer.getVoterList()) {
      FieldPath.toOutcome(() -> Address.of(EndpointWire.read(voter, FieldPath.of("voter"))))
          .map(controllers::add);
    }
  }

  /**
   * Handles a controller's refusal. {@code HOME_UNREACHABLE} after a long wait is taken for a
   * timeout, and the next request then takes a new connection. The old connection may still carry
   * requests but no answers. The leader would take those requests for the renewals of a healthy
   * region, although this node gets no grant.
   */
  private void onRefusal(Address controller, Duration waited, Refusal refusal) {
    if (refusal.code() == RefusalCode.NOT_SUPPORTED) {
      lease.endStartWait(); // With a controller of the first release, there are no failovers.
    } else if (refusal.code() == RefusalCode.HOME_UNREACHABLE
        && waited.compareTo(ASK_ALL_AFTER) > 0) {
      channels.to(controller).enterIdle();
    }
  }

  private void logChange() {
    // The greatest home version skips the check for a failover, so only the lease's age counts.
    boolean hasLease = !wasGranted || lease.check(Integer.MAX_VALUE).isEmpty();
    if (hadLease && !hasLease) {
      LOG.warn(
          "the region lease has run out; refusing writes and strong reads of rows with a home");
    } else if (!hadLease && hasLease) {
      LOG.warn("the region lease was renewed");
    }
    hadLease = hasLease;
  }

  private void schedule(long millis, Runnable task) {
    try {
      var _ = thread.schedule(task, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The node stops.
    }
  }
}
