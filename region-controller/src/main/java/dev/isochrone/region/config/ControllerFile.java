package dev.isochrone.region.config;

import static dev.isochrone.server.config.YamlFile.required;
import static java.util.Objects.requireNonNullElse;

import dev.isochrone.model.NodeId;
import dev.isochrone.region.config.RegionControllerConfig.ListenAddresses;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.server.config.ByteSize;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.config.LogPart;
import dev.isochrone.server.config.TlsPart;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.server.diagnostics.LogConfig;
import dev.isochrone.server.disk.RamDisk;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file of a controller. Relative paths start at the file's directory.
 *
 * @param controller id of this controller in the cluster's file
 * @param dataDir data directory, used by this controller only
 * @param cluster path of the cluster's {@link FoundingFile}, which also has the addresses at which
 *     others reach this controller
 * @param listen addresses to bind; absent: those in the cluster's file
 * @param replaceAfter the silence after which another node takes over a node's partitions; 0s:
 *     never; absent: 30m. The controller that leads the region decides, so all should have the same
 * @param balance absent: the defaults
 * @param scale absent: the defaults
 * @param engine absent: a data directory in memory is refused
 * @param http address of metrics and health pages; absent: none
 * @param log absent: text, warnings and errors
 * @param tls TLS for ports and calls; required unless all addresses are loopback
 */
public record ControllerFile(
    String controller,
    String dataDir,
    String cluster,
    @Nullable Listen listen,
    @Nullable Duration replaceAfter,
    @Nullable Balance balance,
    @Nullable Scale scale,
    @Nullable Engine engine,
    @Nullable Http http,
    @Nullable LogPart log,
    @Nullable TlsPart tls) {

  /** The addresses to bind: one for servers and operators, one for Raft. */
  public record Listen(@Nullable Address internal, @Nullable Address raft) {
    private ListenAddresses orElse(ListenAddresses defaults) {
      return new ListenAddresses(
          internal == null ? defaults.internal() : internal, raft == null ? defaults.raft() : raft);
    }
  }

  /** The keys of {@link BalanceConfig}. */
  public record Balance(
      @Nullable Duration after,
      @Nullable Integer minRequests,
      @Nullable Boolean split,
      @Nullable ByteSize partitionSize) {
    public Balance {
      var _ =
          config(
              after,
              minRequests,
              split,
              partitionSize); // Checks them, so that errors name the line.
    }

    private static BalanceConfig config(
        @Nullable Duration after,
        @Nullable Integer minRequests,
        @Nullable Boolean split,
        @Nullable ByteSize partitionSize) {
      return new BalanceConfig(
          after == null ? BalanceConfig.DEFAULT.after() : after,
          minRequests == null ? BalanceConfig.DEFAULT.requestsPerSecondMin() : minRequests,
          split == null ? BalanceConfig.DEFAULT.maySplit() : split,
          partitionSize == null
              ? BalanceConfig.DEFAULT.partitionBytesMax()
              : partitionSize.bytes());
    }
  }

  /** The keys of {@link ScaleConfig}. */
  public record Scale(
      @Nullable Integer minNodes,
      @Nullable Integer maxNodes,
      @Nullable Duration outAfter,
      @Nullable Duration inAfter,
      @Nullable ByteSize nodeSize) {
    public Scale {
      var _ = config(minNodes, maxNodes, outAfter, inAfter, nodeSize); // Checks them, as above.
    }

    private static ScaleConfig config(
        @Nullable Integer minNodes,
        @Nullable Integer maxNodes,
        @Nullable Duration outAfter,
        @Nullable Duration inAfter,
        @Nullable ByteSize nodeSize) {
      return new ScaleConfig(
          requireNonNullElse(minNodes, ScaleConfig.DEFAULT.nodesMin()),
          requireNonNullElse(maxNodes, ScaleConfig.DEFAULT.nodesMax()),
          requireNonNullElse(outAfter, ScaleConfig.DEFAULT.outAfter()),
          requireNonNullElse(inAfter, ScaleConfig.DEFAULT.inAfter()),
          nodeSize == null ? ScaleConfig.DEFAULT.nodeBytesMax() : nodeSize.bytes());
    }
  }

  /**
   * The same section as in a node's file.
   *
   * @param allowRamDisk allows a data directory in memory, for demos and tests
   */
  public record Engine(@Nullable Boolean allowRamDisk) {}

  /** The address of the metrics and health pages. */
  public record Http(Address listen) {
    public Http {
      required(listen, "listen");
    }
  }

  /**
   * The settings of a controller process.
   *
   * @param allowRamDisk allows a data directory in memory
   * @param fromEnvironment names of the environment variables that override the file
   */
  public record Settings(
      RegionControllerConfig config,
      Optional<Address> http,
      LogConfig log,
      boolean allowRamDisk,
      Set<String> fromEnvironment) {
    /**
     * Refuses a data directory in memory, unless {@link #allowRamDisk} is set. Must be called
     * before the directory is created.
     *
     * @throws IOException it is in memory
     */
    public void refuseRamDisk() throws IOException {
      if (!allowRamDisk) {
        RamDisk.refuse(config.dataDir());
      }
    }
  }

  public ControllerFile {
    required(controller, "controller");
    required(dataDir, "data-dir");
    required(cluster, "cluster");
  }

  /** Reads a controller's file and the cluster's file that it names. */
  public static Settings read(Path file, EnvironmentOverrides environment) throws ConfigException {
    ControllerFile controllerFile = YamlFile.read(file, ControllerFile.class, environment);
    FoundingFile foundingFile = FoundingFile.read(file.resolveSibling(controllerFile.cluster));
    try {
      NodeId id = new NodeId(controllerFile.controller);
      ListenAddresses reached = ListenAddresses.of(id, foundingFile.controllerEntries());
      ListenAddresses listenAt =
          controllerFile.listen == null ? reached : controllerFile.listen.orElse(reached);
      List<String> hosts =
          new ArrayList<>(List.of(listenAt.internal().host(), listenAt.raft().host()));
      Optional<Address> http = Optional.ofNullable(controllerFile.http).map(Http::listen);
      http.ifPresent(at -> hosts.add(at.host()));
      Balance balance = controllerFile.balance;
      Scale scale = controllerFile.scale;
      return new Settings(
          new RegionControllerConfig(
              id,
              file.resolveSibling(controllerFile.dataDir),
              foundingFile.cluster(),
              foundingFile.controllerEntries(),
              RegionControllerConfig.GROUP,
              RegionControllerConfig.RECONCILE_INTERVAL,
              controllerFile.replaceAfter == null
                  ? RegionControllerConfig.REPLACE_AFTER
                  : controllerFile.replaceAfter,
              balance == null
                  ? BalanceConfig.DEFAULT
                  : Balance.config(
                      balance.after(),
                      balance.minRequests(),
                      balance.split(),
                      balance.partitionSize()),
              scale == null
                  ? ScaleConfig.DEFAULT
                  : Scale.config(
                      scale.minNodes(),
                      scale.maxNodes(),
                      scale.outAfter(),
                      scale.inAfter(),
                      scale.nodeSize()),
              listenAt,
              TlsPart.of(file, controllerFile.tls, hosts)),
          http,
          LogPart.config(controllerFile.log),
          controllerFile.engine != null && Boolean.TRUE.equals(controllerFile.engine.allowRamDisk),
          environment.namesFor(ControllerFile.class));
    } catch (IllegalArgumentException e) {
      throw ConfigException.in(file, controllerFile.cluster + ": " + e.getMessage());
    }
  }
}
