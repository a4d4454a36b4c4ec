package dev.isochrone.zone.config;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.server.disk.RamDisk;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.partition.retention.RetentionConfig;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import dev.isochrone.zone.store.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration of a zone node. The addresses of its other ports are in {@code NodeContext}.
 *
 * @param dataDir used by this node only; contains its identity, clock bound, logs and stores
 * @param offsetMax the maximum clock offset between servers
 * @param tls for all ports and calls; if empty, the node uses plaintext and binds loopback only
 * @param observability settings for slow-request logging and diagnostics
 * @param sql the address for PostgreSQL's clients; if empty, the node has no such port
 * @param usesScram whether that port asks for SCRAM instead of passwords
 */
public record ZoneNodeConfig(
    NodeId node,
    Region region,
    Path dataDir,
    Duration offsetMax,
    Intervals intervals,
    GroupConfig group,
    StoreConfig store,
    EngineConfig engine,
    DiskWatermarks disk,
    RetentionConfig retention,
    Optional<TlsConfig> tls,
    Observability observability,
    SecurityConfig security,
    Optional<Address> sql,
    boolean usesScram) {
  private static final Logger LOG = LoggerFactory.getLogger(ZoneNodeConfig.class);

  /**
   * How often the leader of an idle partition tells its replicas and the other regions that nothing
   * new was written.
   *
   * @param close the time between two log entries that only advance the closed timestamp; this
   *     determines the lag of idle links
   * @param idleNotice the time between two idle notices, which are messages outside the log; this
   *     determines the staleness that reads report. Zero disables them
   */
  public record Intervals(Duration close, Duration idleNotice) {
    public static final Intervals DEFAULT =
        new Intervals(Duration.ofMillis(600), Duration.ofMillis(100));
  }

  /**
   * The storage engine of the node's partitions.
   *
   * @param cacheBytes shared by all partitions of the process; the first store to open sets it
   * @param allowRamDisk allows the data directory on a file system in memory, and disables the
   *     warning about temporary directories; for demos and tests
   * @param converts whether a node without controllers moves the rows of an earlier release into
   *     runs
   */
  public record EngineConfig(long cacheBytes, boolean allowRamDisk, boolean converts) {
    public static final EngineConfig DEFAULT = new EngineConfig(128L << 20, false, false);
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
        Intervals.DEFAULT,
        GroupConfig.DEFAULT,
        StoreConfig.DEFAULT,
        EngineConfig.DEFAULT,
        DiskWatermarks.DEFAULT,
        RetentionConfig.DEFAULT,
        Optional.empty(),
        Observability.DEFAULT,
        SecurityConfig.DEFAULT,
        Optional.empty(),
        /* usesScram= */ false);
  }

  public ZoneNodeConfig {
    if (offsetMax.isNegative() || offsetMax.isZero()) {
      throw new IllegalArgumentException("offsetMax " + offsetMax);
    }
  }

  /**
   * Refuses a data directory on a file system in memory, unless {@link EngineConfig#allowRamDisk}
   * is set. Call this before the directory is used, and before the node registers.
   *
   * @throws IOException the data directory is in memory
   */
  public void refuseRamDisk() throws IOException {
    if (!engine.allowRamDisk()) {
      RamDisk.refuse(dataDir);
    }
  }

  /**
   * Warns if the data directory is below the system's temporary directory, which a reboot may
   * empty.
   */
  public void warnIfTemporary() {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    if (!engine.allowRamDisk() && dataDir.toAbsolutePath().normalize().startsWith(temporary)) {
      LOG.warn(
          "the data directory {} is temporary and may be deleted at any time; configure another"
              + " one",
          dataDir);
    }
  }

  /** How the node divides the heap of this process. */
  public MemoryBudget memory() {
    return new MemoryBudget(Runtime.getRuntime().maxMemory(), engine.cacheBytes());
  }

  /**
   * The settings of the Raft groups, with the limit of an entry's size raised by the bytes that
   * encryption adds.
   */
  public GroupConfig groupWithRoomForEncryption() {
    return new GroupConfig(
        group.electionTimeoutMin(),
        group.electionTimeoutMax(),
        group.confirmTimeout(),
        group.entryBytesMax() + LogEntryCodec.ENCRYPTION_BYTES,
        group.keptEntriesMax());
  }

  /** A copy with changes, such as {@code config.with(draft -> draft.engine = small)}. */
  public ZoneNodeConfig with(Consumer<Draft> changes) {
    Draft draft = new Draft();
    changes.accept(draft);
    return new ZoneNodeConfig(
        draft.node,
        region,
        dataDir,
        offsetMax,
        intervals,
        draft.group,
        draft.store,
        draft.engine,
        draft.disk,
        draft.retention,
        draft.tls,
        draft.observability,
        draft.security,
        draft.sql,
        draft.usesScram);
  }

  /** The settings that {@link #with} can change. */
  public final class Draft {
    public NodeId node = node();
    public GroupConfig group = group();
    public StoreConfig store = store();
    public EngineConfig engine = engine();
    public DiskWatermarks disk = disk();
    public RetentionConfig retention = retention();
    public Optional<TlsConfig> tls = tls();
    public Observability observability = observability();
    public SecurityConfig security = security();
    public Optional<Address> sql = sql();
    public boolean usesScram = usesScram();

    private Draft() {}
  }
}
