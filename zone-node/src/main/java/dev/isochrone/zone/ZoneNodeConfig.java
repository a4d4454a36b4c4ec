package dev.isochrone.zone;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.server.disk.RamDisk;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.retention.RetentionConfig;
import dev.isochrone.zone.store.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The configuration of a zone node. The addresses it binds are in {@link NodeContext}.
 *
 * @param dataDir used by this node only; contains its identity, clock bound, logs and stores
 * @param offsetMax the maximum clock offset between servers
 * @param closeInterval how often a leader closes a timestamp; without writes, this determines the
 *     staleness that reads state
 * @param tls for all ports and calls; if empty, the node uses plaintext and binds loopback only
 * @param observability settings for slow-request logging and diagnostics
 */
public record ZoneNodeConfig(
    NodeId node,
    Region region,
    Path dataDir,
    Duration offsetMax,
    Duration closeInterval,
    GroupConfig group,
    StoreConfig store,
    EngineConfig engine,
    DiskWatermarks disk,
    RetentionConfig retention,
    Optional<TlsConfig> tls,
    Observability observability) {
  /** The default of {@link #closeInterval}; ADR 0031 says why it is not shorter. */
  public static final Duration CLOSE_INTERVAL = Duration.ofMillis(600);

  /**
   * The storage engine of the node's partitions.
   *
   * @param cacheBytes shared by all partitions of the process; the first store to open sets it
   * @param allowRamDisk allows the data directory on a file system in memory, and disables the
   *     warning about temporary directories; for demos and tests
   */
  public record EngineConfig(long cacheBytes, boolean allowRamDisk) {
    public static final EngineConfig DEFAULT = new EngineConfig(128L << 20, false);
  }

  /**
   * Settings for slow-request logging, comparisons and diagnostics.
   *
   * @param slowRequest requests that take at least this long are logged; zero disables the log
   * @param compareEvery the time between two comparisons of all rows with their copies in other
   *     regions; zero disables them
   * @param process the diagnostics of the server's process
   */
  public record Observability(
      Duration slowRequest, Duration compareEvery, ProcessDiagnostics process) {
    public static final Observability DEFAULT =
        new Observability(Duration.ofMillis(500), Duration.ofDays(1), ProcessDiagnostics.GUEST);

    public Observability {
      if (slowRequest.isNegative()) {
        throw new IllegalArgumentException("slow-request " + slowRequest);
      }
      if (compareEvery.isNegative()) {
        throw new IllegalArgumentException("store.compare-every " + compareEvery);
      }
    }
  }

  /** The default configuration of this node. */
  public static ZoneNodeConfig of(NodeId node, Region region, Path dataDir) {
    return new ZoneNodeConfig(
        node,
        region,
        dataDir,
        HybridClock.OFFSET_MAX,
        CLOSE_INTERVAL,
        GroupConfig.DEFAULT,
        StoreConfig.DEFAULT,
        EngineConfig.DEFAULT,
        DiskWatermarks.DEFAULT,
        RetentionConfig.DEFAULT,
        Optional.empty(),
        Observability.DEFAULT);
  }

  public ZoneNodeConfig {
    if (offsetMax.isNegative() || offsetMax.isZero()) {
      throw new IllegalArgumentException("offsetMax " + offsetMax);
    }
  }

  /**
   * Refuses a data directory in memory, unless {@link EngineConfig#allowRamDisk} is set. Must
   * precede its use, and the registration of the node.
   *
   * @throws IOException it is in memory
   */
  public void refuseRamDisk() throws IOException {
    if (!engine.allowRamDisk()) {
      RamDisk.refuse(dataDir);
    }
  }

  /** The same for another node. */
  public ZoneNodeConfig named(NodeId id) {
    return new ZoneNodeConfig(
        id,
        region,
        dataDir,
        offsetMax,
        closeInterval,
        group,
        store,
        engine,
        disk,
        retention,
        tls,
        observability);
  }

  /** The same with another engine configuration. */
  public ZoneNodeConfig with(EngineConfig engine) {
    return new ZoneNodeConfig(
        node,
        region,
        dataDir,
        offsetMax,
        closeInterval,
        group,
        store,
        engine,
        disk,
        retention,
        tls,
        observability);
  }

  /** The same with another TLS configuration. */
  public ZoneNodeConfig with(Optional<TlsConfig> tls) {
    return new ZoneNodeConfig(
        node,
        region,
        dataDir,
        offsetMax,
        closeInterval,
        group,
        store,
        engine,
        disk,
        retention,
        tls,
        observability);
  }

  /** The same with other observability settings. */
  public ZoneNodeConfig with(Observability observability) {
    return new ZoneNodeConfig(
        node,
        region,
        dataDir,
        offsetMax,
        closeInterval,
        group,
        store,
        engine,
        disk,
        retention,
        tls,
        observability);
  }
}
