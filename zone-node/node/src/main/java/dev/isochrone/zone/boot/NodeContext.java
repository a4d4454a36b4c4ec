package dev.isochrone.zone.boot;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.zone.config.ListenAddresses;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.encryption.NodeKeys;
import dev.isochrone.zone.grpc.ControllerLink;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's data directory, addresses and current cluster directory.
 *
 * @param self the node as configured at its start, with the addresses it advertises
 * @param listenAt the addresses it binds
 * @param directory supplies the current directory; called often, so it must not block
 */
public record NodeContext(
    DataDirectory data,
    NodeEntry self,
    ListenAddresses listenAt,
    Supplier<Directory> directory,
    ControllerLink controllers) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeContext.class);

  public NodeContext {
    if (self.raft().isEmpty()) {
      throw new IllegalArgumentException(self.id() + " has no endpoint for Raft");
    }
  }

  /** The context of a node that binds the addresses it advertises. */
  public NodeContext(
      DataDirectory data,
      NodeEntry self,
      Supplier<Directory> directory,
      ControllerLink controllers) {
    this(data, self, ListenAddresses.advertisedBy(self), directory, controllers);
  }

  /**
   * Decrypts the region's data keys for encryption at rest. With controllers, the keys come from
   * the directory and follow its changes; otherwise they never change. Blocks.
   */
  NodeKeys openKeys(EncryptionConfig config) throws IOException {
    return controllers.hasControllers()
        ? NodeKeys.follow(
            data,
            config,
            () -> controllers.newestCopy().flatMap(FetchedDirectory::keys),
            controllers::onChange)
        : NodeKeys.fixed(data, config);
  }

  /** The same context with other addresses to bind. */
  public NodeContext withListenAddresses(ListenAddresses addresses) {
    return new NodeContext(data, self, addresses, directory, controllers);
  }

  /**
   * The context of a node whose directory never changes.
   *
   * @throws IllegalArgumentException the node is not in the directory
   * @throws IOException the data directory belongs to another node, can't be written or is in
   *     memory, or a new cluster has a table that this release does not support
   */
  public static NodeContext fixed(ZoneNodeConfig config, Directory directory) throws IOException {
    NodeEntry self =
        directory
            .region(config.region())
            .map(RegionEntry::nodes)
            .flatMap(nodes -> Optional.ofNullable(nodes.get(config.node())))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the directory has no node "
                        + config.node()
                        + " in region "
                        + config.region()));
    config.refuseRamDisk();
    DataDirectory data = DataDirectory.open(config.dataDir(), config.node(), config.region());
    checkTables(directory, /* isNewCluster= */ data.cluster().isEmpty());
    if (data.isOfOlderRelease()) {
      // The data directory has logs, but no note that the cluster has accepted it for this node.
      // With the note, the node joins its Raft groups without asking.
      data.accept(directory.cluster().id());
    }
    if (data.cluster().isEmpty() || config.engine().converts()) {
      // A node that is new, or is configured to convert its stores, keeps its rows in runs. That
      // raises only the format level of its own data directory, not the cluster's.
      data.raiseFormatLevel(FormatFeature.RUNS.level()); // Runs concern no other node.
    }
    data.bind(directory.cluster().id());
    return new NodeContext(data, self, () -> directory, ControllerLink.NONE);
  }

  /** Refuses tables that this release does not create. An existing cluster keeps them. */
  private static void checkTables(Directory directory, boolean isNewCluster) throws IOException {
    for (TableSpec table : directory.tables().values()) {
      Optional<Refusal> refusal = table.checkCreatable();
      if (refusal.isPresent() && isNewCluster) {
        throw new IOException("this new cluster has the table " + refusal.get().message());
      }
      refusal.ifPresent(reason -> LOG.warn("table {}", reason.message()));
    }
  }

  /**
   * The node's region as of the node's start. Its origin does not change while the node runs.
   *
   * @throws IOException the region was removed
   */
  RegionEntry region(ZoneNodeConfig config) throws IOException {
    Directory current = directory.get();
    // A departure is pending while the region is still being removed. Its nodes may start until
    // then.
    if (current
        .departure(config.region())
        .filter(departure -> !departure.isPending())
        .isPresent()) {
      throw new IOException(
          "region %s was removed from the cluster, so node %s does not start. Stop the region's other servers, too"
              .formatted(config.region(), config.node()));
    }
    return current.region(config.region()).stream()
        .filter(
            region -> region.nodes().values().stream().allMatch(node -> node.raft().isPresent()))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the directory has no region "
                    + config.region()
                    + " in which every node has an endpoint for Raft"));
  }
}
