package dev.isochrone.local.deployment;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** Asks the nodes of a cluster whether they serve. */
final class ClusterHealth {
  private ClusterHealth() {}

  /**
   * Returns what the cluster is waiting for; an empty text if it is healthy.
   *
   * @param servers the nodes' servers, which must answer, by their address for clients
   * @return empty if access control hides the status from this client
   */
  static Optional<String> awaited(ClientConfig config, Map<Address, String> servers) {
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      Directory directory = client.directory();
      Map<NodeId, Outcome<NodeStatus>> responses = client.status();
      if (responses.values().stream()
          .anyMatch(response -> response.fold(status -> false, ClusterHealth::isDenied))) {
        return Optional.empty();
      }
      NavigableSet<String> silent = silent(servers, directory, responses);
      if (!silent.isEmpty()) {
        return Optional.of("nodes " + silent);
      }
      // A leader refuses writes for seconds after its start.
      long leaders =
          responses.values().stream()
              .flatMap(response -> response.toOptional().stream())
              .flatMap(ClusterHealth::writablePartitions)
              .distinct()
              .count();
      long partitions = partitions(directory);
      return Optional.of(
          leaders < partitions
              ? "leaders that accept writes, " + leaders + " of " + partitions
              : "");
    } catch (RefusedException e) {
      return isDenied(e.refusal()) ? Optional.empty() : Optional.of("the first node");
    }
  }

  /** Returns the partitions whose writes a node accepts. */
  private static Stream<Map.Entry<Region, Integer>> writablePartitions(NodeStatus node) {
    return node.replicas().stream()
        .filter(replica ->
            replica.leadership().leads() && replica.leadership().writesRefused().isEmpty())
        .map(replica -> Map.entry(node.region(), replica.partition()));
  }

  private static long partitions(Directory directory) {
    return directory.regions().values().stream()
        .mapToLong(region -> region.layout().partitions().size())
        .sum();
  }

  private static boolean isDenied(Refusal refusal) {
    return refusal.code() == RefusalCode.NOT_AUTHENTICATED
        || refusal.code() == RefusalCode.NOT_PERMITTED;
  }

  /**
   * Returns what the cluster is waiting for, like {@code awaited}, but asks the nodes' page {@code
   * /readyz}, which needs no grant.
   */
  static String awaitedByPages(LocalDeploymentFile file, Optional<TlsConfig> tls, Duration timeout)
      throws IOException {
    Optional<SSLSocketFactory> sockets =
        Credentials.openIfAny(tls).map(ClusterHealth::trustingServers);
    NavigableSet<String> unready = new TreeSet<>();
    for (LocalDeploymentFile.RegionPart region : file.regions().values()) {
      region
          .nodes()
          .forEach((name, node) -> {
            if (!region.hasLeft() && !isReady(node.http(), sockets, timeout)) {
              unready.add(name);
            }
          });
    }
    return unready.isEmpty() ? "" : "nodes " + unready;
  }

  private static boolean isReady(
      Address http, Optional<SSLSocketFactory> sockets, Duration timeout) {
    URI page = URI.create((sockets.isPresent() ? "https://" : "http://") + http + "/readyz");
    try {
      HttpURLConnection call = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
      try {
        if (call instanceof HttpsURLConnection secured) {
          secured.setSSLSocketFactory(sockets.orElseThrow());
        }
        call.setConnectTimeout((int) timeout.toMillis());
        call.setReadTimeout((int) timeout.toMillis());
        return call.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        call.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  private static SSLSocketFactory trustingServers(Credentials credentials) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(null, new TrustManager[] {credentials.serverTrust()}, null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not support TLS 1.3", e);
    }
  }

  /**
   * Returns the names of the servers whose node has not answered. A node is matched by its name and
   * by its address, because after a server has lost its disk, its node has another name than the
   * server.
   */
  static NavigableSet<String> silent(
      Map<Address, String> servers,
      Directory directory,
      Map<NodeId, ? extends Outcome<?>> responses) {
    NavigableSet<String> silent = new TreeSet<>(servers.values());
    for (RegionEntry region : directory.regions().values()) {
      for (NodeEntry node : region.nodes().values()) {
        if (responses.get(node.id()) instanceof Outcome.Done<?>) {
          silent.remove(node.id().name());
          Optional.ofNullable(servers.get(Address.of(node.client()))).ifPresent(silent::remove);
        }
      }
    }
    return silent;
  }
}
