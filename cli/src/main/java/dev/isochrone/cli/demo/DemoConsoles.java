package dev.isochrone.cli.demo;

import dev.isochrone.cli.server.HttpPages;
import dev.isochrone.console.Console;
import dev.isochrone.console.DemoControls;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.util.Optional;

/**
 * Gives each node of a cluster in this process its HTTP port, and a console with the demo's
 * buttons.
 */
public final class DemoConsoles implements DemoControls {
  private final InProcessCluster cluster;

  private DemoConsoles(InProcessCluster cluster) {
    this.cluster = cluster;
  }

  /** Opens the ports. A cluster without controllers gets no buttons. */
  public static void serve(InProcessCluster cluster, boolean hasControllers) throws IOException {
    Optional<DemoControls> controls =
        hasControllers ? Optional.of(new DemoConsoles(cluster)) : Optional.empty();
    cluster.attach(node -> {
      Endpoint client = node.frontEnd().self().client();
      Optional<TlsConfig> tls =
          cluster.certificates().map(files -> files.ofServer(client.node().name()));
      return HttpPages.ofNode(
              new Address(client.host(), client.port() + HttpPages.PORT_OFFSET),
              tls,
              node,
              Optional.of(new Console(node.frontEnd(), controls)))
          ::close;
    });
  }

  @Override
  public synchronized void stop(Region region) {
    if (isRunning(region)) {
      cluster.kill(region);
    }
  }

  @Override
  public synchronized void start(Region region) throws IOException, InterruptedException {
    if (!isRunning(region)) {
      cluster.restart(region);
    }
  }

  private boolean isRunning(Region region) {
    return cluster.directory().region(region).orElseThrow().nodes().keySet().stream()
        .anyMatch(node -> cluster.node(node).isPresent());
  }
}
