package dev.isochrone.local;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.RegionController;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.grpc.ClusterInitializer;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.server.GrowingPause;
import dev.isochrone.server.config.CoordinatesPart;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * One controller for each region of an {@link InProcessCluster}, on the ports after those of the
 * nodes.
 */
final class InProcessControllers {

  /** Short timeouts for elections, because all controllers are on one machine. */
  private static final GroupConfig QUICK_ELECTIONS =
      new GroupConfig(
          Duration.ofMillis(500),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          RegionControllerConfig.GROUP.entryBytesMax(),
          /* keptEntriesMax= */ Long.MAX_VALUE);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
  private static final Duration START_MAX = Duration.ofMinutes(2);

  private final InProcessClusterConfig config;
  private final FoundingFile founding;
  private final BiConsumer<NodeId, Throwable> onFailure;
  private final Map<Region, RegionController> running = new ConcurrentHashMap<>();

  InProcessControllers(
      InProcessClusterConfig config, Directory plan, BiConsumer<NodeId, Throwable> onFailure) {
    this.config = config;
    this.founding = founding(config, plan);
    this.onFailure = onFailure;
  }

  private static FoundingFile founding(InProcessClusterConfig config, Directory plan) {
    int nodes = config.regions().values().stream().mapToInt(List::size).sum();
    int port = config.portBase() + nodes * InProcessClusterConfig.PORT_STRIDE;
    SortedMap<String, FoundingFile.RegionPart> regions = new TreeMap<>();
    for (RegionEntry entry : plan.regions().values()) {
      FoundingFile.ControllerPart controller =
          new FoundingFile.ControllerPart(
              new Address(StaticDirectoryBuilder.LOOPBACK, port),
              new Address(StaticDirectoryBuilder.LOOPBACK, port + 1),
              /* votes= */ null);
      port += InProcessClusterConfig.PORT_STRIDE;
      regions.put(
          entry.region().name(),
          new FoundingFile.RegionPart(
              /* witness= */ null,
              entry.layout().partitions().size(),
              config.regionSettings().replicas().getOrDefault(entry.region(), entry.nodes().size()),
              entry.nodes().size(),
              entry.coordinates().map(CoordinatesPart::of).orElse(null),
              new TreeMap<>(Map.of(controllerOf(entry.region()).name(), controller)),
              /* joinedLater= */ null));
    }
    return new FoundingFile(config.name(), regions, /* failover= */ null);
  }

  static NodeId controllerOf(Region region) {
    return new NodeId(region + "-controller");
  }

  void start(Region region, Optional<TlsConfig> tls) throws IOException {
    NodeId id = controllerOf(region);
    RegionControllerConfig controller =
        new RegionControllerConfig(
            id,
            config.dir().resolve(id.name()),
            config.name(),
            founding.controllerEntries(),
            QUICK_ELECTIONS,
            RETRY_INTERVAL,
            RegionControllerConfig.REPLACE_AFTER,
            BalanceConfig.DEFAULT,
            ScaleConfig.DEFAULT,
            RegionControllerConfig.ListenAddresses.of(id, founding.controllerEntries()),
            tls);
    running.put(
        region,
        RegionController.start(controller, Ticker.system(), fault -> onFailure.accept(id, fault)));
  }

  void stop(Region region) {
    Optional.ofNullable(running.remove(region)).ifPresent(RegionController::close);
  }

  /**
   * Creates the cluster, and retries while the controllers are starting. Does nothing if the
   * cluster exists.
   */
  void createCluster(Optional<TlsConfig> files)
      throws IOException, InterruptedException, RefusedException {
    Optional<Credentials> tls = Credentials.openIfAny(files);
    TimeLimit deadline = TimeLimit.in(START_MAX, Ticker.system());
    GrowingPause pause = new GrowingPause(RETRY_INTERVAL);
    try (Channels channels = Channels.open(ChannelConfig.DEFAULT, Ticker.system(), tls)) {
      ClusterInitializer initializer =
          new ClusterInitializer(
              new ControllerClient(channels, addresses(config.regions().keySet())));
      while (initializer.createCluster(config.name(), founding.specs()).join()
          instanceof Outcome.Refused<?> refused) {
        if (refused.refusal().kind() == RefusalKind.NEVER || deadline.isExpired()) {
          throw refused.refusal().asException();
        }
        var _ = new CountDownLatch(1).await(pause.nextNanos(), TimeUnit.NANOSECONDS);
      }
    }
  }

  List<Address> addresses(Collection<Region> regions) {
    return founding.controllerEntries().stream()
        .filter(controller -> regions.contains(controller.region()))
        .map(controller -> Address.of(controller.internal()))
        .toList();
  }
}
