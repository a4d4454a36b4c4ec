package dev.isochrone.chaos.drill;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** Finds the leaders in a cluster of processes. */
final class Leaders {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Leaders() {}

  /** Waits until a partition of the region has a leader, and returns the nodes that lead any. */
  static List<String> await(LocalDeployment cluster, Region region) throws Exception {
    try (IsochroneClient client = IsochroneClient.connect(cluster.clientConfig())) {
      return Awaitility.await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .until(() -> find(client, region), nodes -> !nodes.isEmpty());
    }
  }

  private static List<String> find(IsochroneClient client, Region region) {
    return client.status().values().stream()
        .flatMap(response -> response.toOptional().stream())
        .filter(node -> node.region().equals(region))
        .filter(node -> node.replicas().stream().anyMatch(replica -> replica.leadership().leads()))
        .map(node -> node.node().name())
        .toList();
  }
}
