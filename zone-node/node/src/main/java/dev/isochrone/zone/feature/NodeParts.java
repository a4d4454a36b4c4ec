package dev.isochrone.zone.feature;

import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.hlc.ClockBound;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Services;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.disk.RegionDisks;
import dev.isochrone.zone.encryption.NodeKeys;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.grpc.Relay;
import dev.isochrone.zone.health.clocks.RemoteClockProber;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of a running node that its replicas and features share; opened first and closed last.
 *
 * @param self the node as configured at its start, with the addresses it advertises
 * @param region as of the node's start
 * @param directory supplies the current directory; never blocks
 * @param random a secure source
 * @param onFailure takes an unrecoverable error, on any thread
 */
public record NodeParts(
    ZoneNodeConfig config,
    DataDirectory data,
    NodeEntry self,
    RegionEntry region,
    Supplier<Directory> directory,
    ControllerLink controllers,
    PhysicalClock physicalClock,
    ClockBound clockBound,
    RemoteClockProber clockProber,
    PartitionReplica.Context replicaContext,
    Optional<Credentials> tls,
    Channels channels,
    RatisNode ratis,
    RegionDisks disks,
    NodeKeys keys,
    NodeStats stats,
    Stalls stalls,
    LongWork work,
    LongSupplier random,
    Consumer<Throwable> onFailure) {

  public ClusterId cluster() {
    return directory.get().cluster().id();
  }

  public HybridClock clock() {
    return clockBound.clock();
  }

  public Ticker ticker() {
    return replicaContext.ticker();
  }

  /**
   * A relay to the controllers for methods of the port for clients.
   *
   * @param withoutControllers what a cluster without controllers answers
   */
  public Relay relay(Services clients, String withoutControllers) {
    return new Relay(clients, cluster(), controllers, withoutControllers);
  }

  /**
   * The format level up to which this node may write. A cluster without controllers can't finalize
   * an upgrade. It stays at the first level until an operator configures limits of the outbox.
   */
  public int formatLevel() {
    if (controllers.hasControllers()) {
      return controllers.formatLevel();
    }
    return config.disk().outbox().isPresent()
        ? FormatFeature.OUTBOX_LIMITS.level()
        : FormatLevel.FIRST;
  }

  /**
   * What outboxes keep for regions that are away. Empty if nothing may be dropped, because servers
   * of version 0.1.0 may still have to read the logs.
   */
  public Optional<OutboxLimits> outboxLimits() {
    return FormatFeature.OUTBOX_LIMITS.isOn(formatLevel())
        ? Optional.of(config.disk().outbox().orElse(OutboxLimits.DEFAULT))
        : Optional.empty();
  }
}
