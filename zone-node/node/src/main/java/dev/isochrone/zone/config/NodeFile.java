package dev.isochrone.zone.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.config.ByteSize;
import dev.isochrone.server.config.ClusterFile;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.config.LogPart;
import dev.isochrone.server.config.TlsPart;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.server.diagnostics.LogConfig;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.store.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file of a zone node. Absent values have the default of the record that they are
 * converted to.
 *
 * @param dataDir used by this node only; relative to the directory of this file, like {@code
 *     cluster}
 * @param cluster the file that describes a cluster without controllers; either this or {@code join}
 * @param join how the node joins a cluster with controllers
 * @param listen the addresses to bind; by default the standard ports of 127.0.0.1 for a node with
 *     {@code join}, and those in the cluster file for other nodes
 * @param advertise the addresses under which others reach a node with {@code join}; by default
 *     those in {@code listen}
 * @param log by default text, with the most important messages
 * @param slowRequest requests that take at least this long are logged; 0s disables the log
 * @param tls for all ports and for calls to others; without it, the node binds loopback only
 */
public record NodeFile(
    String node,
    String region,
    String dataDir,
    @Nullable String cluster,
    @Nullable Join join,
    @Nullable Ports listen,
    @Nullable Ports advertise,
    @Nullable Duration offsetMax,
    @Nullable Engine engine,
    @Nullable Store store,
    @Nullable Group group,
    @Nullable Disk disk,
    @Nullable Retention retention,
    @Nullable Http http,
    @Nullable Sql sql,
    @Nullable LogPart log,
    @Nullable Duration slowRequest,
    @Nullable TlsPart tls,
    @Nullable Security security) {

  /**
   * How a node registers with the controllers of its region.
   *
   * @param controllers internal endpoints of the region's controllers; one is enough to find their
   *     leader, all of them let the node start while some are down
   * @param weight the node's share of replicas compared with other nodes of its zone; default 1
   */
  public record Join(List<Address> controllers, String zone, @Nullable Integer weight) {
    public Join {
      controllers = List.copyOf(required(controllers, "controllers"));
      required(zone, "zone");
      if (controllers.isEmpty()) {
        throw new IllegalArgumentException("'controllers' must not be empty");
      }
      if (weight != null && (weight < 1 || weight > NodeEntry.WEIGHT_MAX)) {
        throw new IllegalArgumentException(
            "'weight' is " + weight + ", and must be from 1 to " + NodeEntry.WEIGHT_MAX);
      }
    }

    DirectoryMode directoryMode(NodeId node, ListenAddresses advertised) {
      return new DirectoryMode.FromControllers(
          controllers,
          new NodeEntry(
              node,
              new Zone(zone),
              endpoint(node, advertised.client()),
              endpoint(node, advertised.internal()),
              Optional.of(endpoint(node, advertised.raft())),
              weight == null ? 1 : weight));
    }

    private static Endpoint endpoint(NodeId node, Address at) {
      return new Endpoint(node, at.host(), at.port());
    }
  }

  /** See {@link ZoneNodeConfig.EngineConfig}. */
  public record Engine(
      @Nullable ByteSize cache, @Nullable Boolean allowRamDisk, @Nullable Boolean convert) {
    ZoneNodeConfig.EngineConfig config() {
      ZoneNodeConfig.EngineConfig defaults = ZoneNodeConfig.EngineConfig.DEFAULT;
      return new ZoneNodeConfig.EngineConfig(
          bytes(cache, defaults.cacheBytes()),
          or(allowRamDisk, defaults.allowRamDisk()),
          or(convert, defaults.converts()));
    }
  }

  /** See {@link StoreConfig}. */
  public record Store(
      @Nullable ByteSize memtable,
      @Nullable ByteSize memory,
      @Nullable Duration flushInterval,
      @Nullable ByteSize rowCache,
      @Nullable ByteSize checkpointEvery,
      @Nullable Duration compareEvery) {
    public Store {
      requirePositive(memtable, "memtable");
      requirePositive(checkpointEvery, "checkpoint-every");
      var _ = config(memtable, memory, flushInterval, rowCache, checkpointEvery);
    }

    StoreConfig config() {
      return config(memtable, memory, flushInterval, rowCache, checkpointEvery);
    }

    private static StoreConfig config(
        @Nullable ByteSize memtable,
        @Nullable ByteSize memory,
        @Nullable Duration flushInterval,
        @Nullable ByteSize rowCache,
        @Nullable ByteSize checkpointEvery) {
      StoreConfig defaults = StoreConfig.DEFAULT;
      return new StoreConfig(
          bytes(memtable, defaults.memtableBytesMax()),
          bytes(memory, defaults.memoryBytesMax()),
          or(flushInterval, defaults.flushInterval()),
          bytes(rowCache, defaults.cacheBytesMax()),
          bytes(checkpointEvery, defaults.checkpointEveryBytes()));
    }
  }

  /** See {@link GroupConfig} and {@link ZoneNodeConfig.Intervals}. */
  public record Group(
      @Nullable Duration electionTimeoutMin,
      @Nullable Duration electionTimeoutMax,
      @Nullable Duration confirmTimeout,
      @Nullable ByteSize entryMax,
      @Nullable Integer keptEntries,
      @Nullable Duration closeInterval,
      @Nullable Duration idleNoticeInterval) {
    private static final long ENTRY_BYTES_MIN = GroupConfig.DEFAULT.entryBytesMax();
    private static final long ENTRY_BYTES_MAX = 64L << 20;

    /** Ratis never purges fewer entries at once. */
    private static final int KEPT_ENTRIES_MIN = 1_024;

    private static final long INTERVAL_MILLIS_MIN = 10;
    private static final long INTERVAL_MILLIS_MAX = 1_000;

    public Group {
      if (closeInterval != null) {
        requireInterval(closeInterval, "close-interval");
      }
      if (idleNoticeInterval != null && !idleNoticeInterval.isZero()) {
        requireInterval(idleNoticeInterval, "idle-notice-interval");
      }
      requirePositive(electionTimeoutMin, "election-timeout-min");
      requirePositive(electionTimeoutMax, "election-timeout-max");
      requirePositive(confirmTimeout, "confirm-timeout");
      if (entryMax != null
          && (entryMax.bytes() < ENTRY_BYTES_MIN || entryMax.bytes() > ENTRY_BYTES_MAX)) {
        throw new IllegalArgumentException(
            "'entry-max' is %s, and must be from %s to %s"
                .formatted(entryMax, new ByteSize(ENTRY_BYTES_MIN), new ByteSize(ENTRY_BYTES_MAX)));
      }
      if (keptEntries != null && keptEntries < KEPT_ENTRIES_MIN) {
        throw new IllegalArgumentException(
            "'kept-entries' is %s, and must be %s or more"
                .formatted(keptEntries, KEPT_ENTRIES_MIN));
      }
      var _ = config(electionTimeoutMin, electionTimeoutMax, confirmTimeout, entryMax, keptEntries);
    }

    private static void requireInterval(Duration interval, String key) {
      long millis = interval.toMillis();
      if (millis < INTERVAL_MILLIS_MIN || millis > INTERVAL_MILLIS_MAX) {
        throw new IllegalArgumentException(
            "'%s' is %sms, and must be from %sms to %sms"
                .formatted(key, millis, INTERVAL_MILLIS_MIN, INTERVAL_MILLIS_MAX));
      }
    }

    ZoneNodeConfig.Intervals intervals() {
      ZoneNodeConfig.Intervals defaults = ZoneNodeConfig.Intervals.DEFAULT;
      return new ZoneNodeConfig.Intervals(
          or(closeInterval, defaults.close()), or(idleNoticeInterval, defaults.idleNotice()));
    }

    GroupConfig config() {
      return config(electionTimeoutMin, electionTimeoutMax, confirmTimeout, entryMax, keptEntries);
    }

    private static GroupConfig config(
        @Nullable Duration electionTimeoutMin,
        @Nullable Duration electionTimeoutMax,
        @Nullable Duration confirmTimeout,
        @Nullable ByteSize entryMax,
        @Nullable Integer keptEntries) {
      GroupConfig defaults = GroupConfig.DEFAULT;
      return new GroupConfig(
          or(electionTimeoutMin, defaults.electionTimeoutMin()),
          or(electionTimeoutMax, defaults.electionTimeoutMax()),
          or(confirmTimeout, defaults.confirmTimeout()),
          Math.toIntExact(bytes(entryMax, defaults.entryBytesMax())),
          keptEntries == null ? defaults.keptEntriesMax() : keptEntries);
    }
  }

  /**
   * The address for metrics, health checks and the console; without it they are not served.
   *
   * @param console by default true
   */
  public record Http(Address listen, @Nullable Boolean console) {
    public Http {
      required(listen, "listen");
    }

    public Http(Address listen) {
      this(listen, null);
    }
  }

  /**
   * The address for PostgreSQL's clients. It has no default, because any port may be that of
   * another node on the machine.
   *
   * @param scram whether passwords are proved by SCRAM; false if null
   */
  public record Sql(Address listen, @Nullable Boolean scram) {
    /** By convention, the port is this far above the one for clients: 7404 for 7400. */
    public static final int PORT_OFFSET = 4;

    public Sql {
      required(listen, "listen");
    }

    /** The conventional address for a node that serves clients at this one. */
    public static Sql beside(Address client) {
      return new Sql(new Address(client.host(), client.port() + PORT_OFFSET), null);
    }
  }

  /** How a node gets the cluster directory. */
  public sealed interface DirectoryMode {
    /** From a file, read once at startup. */
    record FromFile(Directory directory) implements DirectoryMode {}

    /**
     * From the region's controllers, with which the node registers.
     *
     * @param self the entry that the node registers
     */
    record FromControllers(List<Address> controllers, NodeEntry self) implements DirectoryMode {}
  }

  /**
   * The settings with which a process starts the node.
   *
   * @param fromEnvironment the environment variables that override the file
   */
  public record Settings(
      ZoneNodeConfig config,
      DirectoryMode directoryMode,
      ListenAddresses listenAt,
      Optional<Address> http,
      boolean hasConsole,
      LogConfig log,
      Set<String> fromEnvironment) {}

  public NodeFile {
    required(node, "node");
    required(region, "region");
    required(dataDir, "data-dir");
    requirePositive(offsetMax, "offset-max");
    if ((join == null) == (cluster == null)) {
      throw new IllegalArgumentException(
          "set either 'join', which names the controllers of the region, or 'cluster', the file of a"
              + " cluster without controllers");
    }
    if (join == null && advertise != null) {
      throw new IllegalArgumentException(
          "'advertise' requires 'join'; without it, the file in 'cluster' contains the addresses of"
              + " the node");
    }
  }

  /** The file of a node that joins a cluster with controllers. */
  public static NodeFile joining(
      NodeId node, Region region, String dataDir, Join join, Engine engine, Http http) {
    return new NodeFile(
        node.name(),
        region.name(),
        dataDir,
        null,
        join,
        null,
        null,
        null,
        engine,
        null,
        null,
        null,
        null,
        http,
        null,
        null,
        null,
        null,
        null);
  }

  /**
   * The same file with other ports, for several servers on one machine.
   *
   * @param bound the addresses to bind
   * @param ports the addresses under which others reach the node
   */
  public NodeFile withPorts(Ports bound, Ports ports, @Nullable Store store, LogPart logPart) {
    return new NodeFile(
        node,
        region,
        dataDir,
        cluster,
        join,
        bound,
        ports,
        offsetMax,
        engine,
        store,
        group,
        disk,
        retention,
        http,
        sql,
        logPart,
        slowRequest,
        tls,
        security);
  }

  /** The same file with other TLS settings. */
  public NodeFile with(Optional<TlsPart> tlsPart) {

    return new NodeFile(
        node,
        region,
        dataDir,
        cluster,
        join,
        listen,
        advertise,
        offsetMax,
        engine,
        store,
        group,
        disk,
        retention,
        http,
        sql,
        log,
        slowRequest,
        tlsPart.orElse(null),
        security);
  }

  /**
   * Reads a node's file with the overrides of the environment, and the cluster file that it may
   * name.
   */
  public static Settings read(Path file, EnvironmentOverrides environment) throws ConfigException {
    NodeFile nodeFile = YamlFile.read(file, NodeFile.class, environment);
    @Nullable Directory directory =
        nodeFile.cluster == null ? null : ClusterFile.read(file.resolveSibling(nodeFile.cluster));
    try {
      ZoneNodeConfig config = nodeFile.config(file);
      ListenAddresses listenAt = nodeFile.listenAt(config, directory);
      DirectoryMode directoryMode =
          nodeFile.join == null
              ? nodeFile.fixed(config, required(directory, "cluster"))
              : nodeFile.join.directoryMode(
                  config.node(), Ports.advertised(nodeFile.advertise, listenAt));
      Optional<Address> http = Optional.ofNullable(nodeFile.http).map(Http::listen);
      Optional<TlsConfig> tls = TlsPart.of(file, nodeFile.tls, hosts(listenAt, http, config.sql()));
      return new Settings(
          config.with(draft -> draft.tls = tls),
          directoryMode,
          listenAt,
          http,
          nodeFile.http == null || or(nodeFile.http.console(), true),
          LogPart.config(nodeFile.log),
          environment.namesFor(NodeFile.class));
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw ConfigException.in(file, String.valueOf(e.getMessage()));
    }
  }

  private ListenAddresses listenAt(ZoneNodeConfig config, @Nullable Directory directory) {
    ListenAddresses defaults =
        directory == null ? Ports.DEFAULT : ListenAddresses.advertisedBy(self(config, directory));
    return listen == null ? defaults : listen.orElse(defaults);
  }

  private DirectoryMode fixed(ZoneNodeConfig config, Directory directory) {
    var _ = self(config, directory);
    return new DirectoryMode.FromFile(directory);
  }

  private NodeEntry self(ZoneNodeConfig config, Directory directory) {
    return directory.region(config.region()).stream()
        .flatMap(region -> region.nodes().values().stream())
        .filter(node -> node.id().equals(config.node()))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                cluster + " has no node " + config.node() + " in region " + config.region()));
  }

  private ZoneNodeConfig config(Path file) {
    return new ZoneNodeConfig(
        new NodeId(node),
        new Region(region),
        file.resolveSibling(dataDir),
        or(offsetMax, HybridClock.OFFSET_MAX),
        group == null ? ZoneNodeConfig.Intervals.DEFAULT : group.intervals(),
        group == null ? GroupConfig.DEFAULT : group.config(),
        store == null ? StoreConfig.DEFAULT : store.config(),
        engine == null ? ZoneNodeConfig.EngineConfig.DEFAULT : engine.config(),
        disk == null ? DiskWatermarks.DEFAULT : disk.config(),
        Retention.config(retention),
        Optional.empty(),
        new ZoneNodeConfig.Observability(
            or(slowRequest, ZoneNodeConfig.Observability.DEFAULT.slowRequest()),
            or(
                store == null ? null : store.compareEvery,
                ZoneNodeConfig.Observability.DEFAULT.compareEvery()),
            ProcessDiagnostics.GUEST),
        Security.config(security, file),
        Optional.ofNullable(sql).map(Sql::listen),
        sql != null && or(sql.scram, false));
  }

  /** The hosts that the node binds. */
  private static List<String> hosts(
      ListenAddresses listenAt, Optional<Address> http, Optional<Address> sql) {
    List<String> hosts = new ArrayList<>();
    http.ifPresent(address -> hosts.add(address.host()));
    sql.ifPresent(address -> hosts.add(address.host()));
    hosts.add(listenAt.client().host());
    hosts.add(listenAt.internal().host());
    hosts.add(listenAt.raft().host());
    return hosts;
  }

  private static <T> T or(@Nullable T value, T defaults) {
    return value == null ? defaults : value;
  }

  private static void requirePositive(@Nullable Duration value, String key) {
    if (value != null && value.isZero()) {
      throw new IllegalArgumentException("'" + key + "' must be above 0");
    }
  }

  private static void requirePositive(@Nullable ByteSize byteSize, String key) {
    if (byteSize != null && byteSize.bytes() == 0) {
      throw new IllegalArgumentException("'" + key + "' must be above 0");
    }
  }

  private static long bytes(@Nullable ByteSize byteSize, long defaults) {
    return byteSize == null ? defaults : byteSize.bytes();
  }
}
