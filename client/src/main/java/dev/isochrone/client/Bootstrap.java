package dev.isochrone.client;

import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.cluster.ClusterDescription;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster when a client connects: through the configured endpoints and, if none of them
 * answers, through the nodes in the saved directory. Blocks; not thread-safe.
 */
record Bootstrap(ClientConfig config, Channels channels, Ticker ticker) {
  private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

  /**
   * Returns the cluster as the first server that answered described it.
   *
   * @throws RefusedException no server answered within the configured timeout, or the saved nodes
   *     now belong to another cluster
   */
  ClientDirectoryCache findCluster() throws RefusedException {
    Optional<PersistentDirectoryCache> directoryFile =
        config.memory().map(PersistentDirectoryCache::new);
    Optional<Directory> directory = directoryFile.flatMap(PersistentDirectoryCache::load);
    TimeLimit deadline = TimeLimit.in(config.timeout(), ticker);
    ClusterDescription cluster;
    try {
      cluster =
          describeByEndpoints(
              directory.isPresent() ? config.timeout().dividedBy(2) : config.timeout());
    } catch (RefusedException e) {
      if (directory.isEmpty() || e.refusal().kind() != RefusalKind.LATER) {
        throw e;
      }
      cluster = describeBySavedNodes(directory.get(), deadline);
      LOG.info(
          "none of the endpoints {} answered; found the cluster through a saved node in {}",
          config.endpoints(),
          cluster.region());
    }
    Directory described = cluster.directory().orElseThrow(Bootstrap::missingDirectory);
    Region region = config.region().orElse(cluster.region());
    ClientDirectoryCache directories =
        new ClientDirectoryCache(channels, config.endpoints(), described, region, directoryFile);
    directory.ifPresent(saved -> useIfNewer(saved, directories));
    directories.onDescribed(cluster);
    directoryFile.ifPresent(file -> file.save(directories.directory()));
    return directories;
  }

  private ClusterDescription describeByEndpoints(Duration timeout) throws RefusedException {
    return IsochroneClient.join(
        ClientDirectoryCache.describe(
            channels, config.endpoints(), /* knownVersion= */ 0, TimeLimit.in(timeout, ticker)));
  }

  private ClusterDescription describeBySavedNodes(Directory directory, TimeLimit deadline)
      throws RefusedException {
    Region region = config.region().orElse(directory.regions().firstKey());
    List<Address> nodes =
        new RoutingTable(directory, region)
            .allNodes(/* rotation= */ 0).stream().map(Address::of).toList();
    ClusterDescription cluster =
        IsochroneClient.join(
            ClientDirectoryCache.describe(channels, nodes, /* knownVersion= */ 0, deadline));
    Directory described = cluster.directory().orElseThrow(Bootstrap::missingDirectory);
    if (!described.cluster().id().equals(directory.cluster().id())) {
      throw Refusal.of(
              RefusalCode.WRONG_CLUSTER,
              cluster.node().address()
                  + " was saved as a node of cluster "
                  + directory.cluster().name()
                  + " and now belongs to cluster "
                  + described.cluster().name())
          .asException();
    }
    return cluster;
  }

  /**
   * Uses the saved directory if it is newer than the one that the node returned: a node can be
   * behind.
   */
  private static void useIfNewer(Directory saved, ClientDirectoryCache directories) {
    if (saved.cluster().id().equals(directories.directory().cluster().id())) {
      directories.updateIfNewer(saved);
    } else {
      LOG.warn(
          "ignoring the saved directory, which describes another cluster: {}",
          saved.cluster().name());
    }
  }

  private static RefusedException missingDirectory() {
    return Refusal.of(
            RefusalCode.INVALID_REQUEST, "the server's description of the cluster has no directory")
        .asException();
  }
}
