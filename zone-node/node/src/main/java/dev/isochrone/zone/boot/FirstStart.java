package dev.isochrone.zone.boot;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.CloseOnFailure;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.disk.DiskAcceptance;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.zone.boot.grpc.CloneCheck;
import dev.isochrone.zone.boot.grpc.MemberRegistryService;
import dev.isochrone.zone.boot.grpc.NodeRegistrar;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.encryption.NodeKeys;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first start of a node in a cluster without controllers. The node joins no Raft group until
 * the other members have confirmed that its disk is new ({@link DiskAcceptance}), because an empty
 * disk under a known name has lost votes. Meanwhile it notes the disks of the others, which may be
 * new as well.
 *
 * <p>All members must also have the same region key for encryption. So the check is repeated at the
 * first start with a key, before anything is encrypted with that key.
 *
 * <p>Thread-safe; only {@link #await} blocks.
 */
public final class FirstStart implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

  private final Channels channels;
  private final RpcServer server;
  private final DiskAcceptance acceptance;

  private FirstStart(Channels channels, RpcServer server, DiskAcceptance acceptance) {
    this.channels = channels;
    this.server = server;
    this.acceptance = acceptance;
  }

  /**
   * Returns once this node may join its groups; at once if its disk was accepted before, and its
   * key is not new.
   *
   * @param onStarted receives the running check, so that another thread can close it
   * @throws RefusedException the node runs elsewhere, another member knows this node with another
   *     disk or has another key, or the check was closed
   */
  public static void await(
      ZoneNodeConfig config, NodeContext context, Ticker ticker, Consumer<FirstStart> onStarted)
      throws IOException, InterruptedException, RefusedException {
    refuseClone(config, context, ticker);
    if (context.data().isAccepted()
        && !NodeKeys.hasNewKey(context.data(), config.security().encryption())) {
      return;
    }
    try (FirstStart check = start(config, context, ticker)) {
      onStarted.accept(check);
      check.acceptance.await();
      if (!context.data().isAccepted()) {
        context.data().accept(context.directory().get().cluster().id());
      }
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.WRONG_CLUSTER) {
        throw e;
      }
      Refusal explained = DiskRefusal.withAdvice(config.node(), e.refusal());
      LOG.error("{}", explained.message());
      throw explained.asException();
    }
  }

  /**
   * Refuses if this node already runs from a copy of its data directory, and so would vote twice.
   */
  private static void refuseClone(ZoneNodeConfig config, NodeContext context, Ticker ticker)
      throws IOException, RefusedException {
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, ticker, Credentials.openIfAny(config.tls()))) {
      Checks.require(
          new CloneCheck(context.data(), channels).run(context.directory().get()).join());
    }
  }

  private static FirstStart start(ZoneNodeConfig config, NodeContext context, Ticker ticker)
      throws IOException {
    RegionEntry region = context.region(config);
    ClusterId cluster = context.directory().get().cluster().id();
    DataDirectory data = context.data();
    String key = NodeKeys.fingerprint(config.security().encryption());
    boolean isAccepted = data.isAccepted();
    if (!isAccepted) {
      data.members().create();
    }
    try (CloseOnFailure cleanup = new CloseOnFailure()) {
      Optional<Credentials> tls = Credentials.openIfAny(config.tls());
      Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, tls);
      cleanup.add(channels);
      RpcServer server =
          RpcServer.listen(
              ListenConfig.at(context.listenAt().internal())
                  .withTls(tls, ListenConfig.Callers.NODES),
              List.of(
                  new MemberRegistryService(cluster, region, config.node(), data.members(), key)));
      cleanup.add(server);
      NodeRegistrar.Report report =
          new NodeRegistrar.Report(
              config.region(), context.self(), data.instanceId(), Optional.of(cluster));
      FirstStart check =
          new FirstStart(
              channels,
              server,
              DiskAcceptance.start(
                  new DiskAcceptance.Server(config.node(), waiting(config.node(), isAccepted)),
                  groups(region, config.node()),
                  member -> registrar(region, member, channels).register(report, key, isAccepted)));
      cleanup.release();
      return check;
    }
  }

  private static String waiting(NodeId node, boolean isAccepted) {
    if (isAccepted) {
      return "node "
          + node
          + " has a new region key and joins no partition until most of the other nodes confirm that they have the same. Start them";
    }
    return "node "
        + node
        + " has an empty disk and joins no partition until most of the other nodes confirm that it"
        + " is new. Start them, or start this node with its old disk";
  }

  private static List<Set<NodeId>> groups(RegionEntry region, NodeId self) {
    return region.layout().partitions().stream()
        .filter(partition -> partition.replicas().contains(self))
        .map(partition -> Set.copyOf(partition.replicas()))
        .toList();
  }

  private static NodeRegistrar registrar(RegionEntry region, NodeId member, Channels channels) {
    NodeEntry entry = Objects.requireNonNull(region.nodes().get(member), member.name());
    ControllerClient client = new ControllerClient(channels, List.of(Address.of(entry.internal())));
    return new NodeRegistrar(client);
  }

  /** Stops asking, and frees the port for the node. */
  @Override
  public void close() {
    acceptance.close();
    server.close();
    channels.close();
  }
}
