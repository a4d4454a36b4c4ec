package dev.isochrone.cli.server;

import dev.isochrone.console.Console;
import dev.isochrone.model.NodeId;
import dev.isochrone.server.CannotListenException;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.http.HttpEndpoint;
import dev.isochrone.server.http.HttpPage;
import dev.isochrone.server.http.HttpSite;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.wire.tls.TlsFileException;
import dev.isochrone.zone.boot.ZoneNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The HTTP port of a server: metrics, health checks and, on a node, the console. */
public record HttpPages(HttpEndpoint endpoint, Optional<Console> console) implements AutoCloseable {
  /** By convention, the port is this far above the one for clients: 7403 for 7400. */
  public static final int PORT_OFFSET = 3;

  /** The pages that need no certificate. */
  private static final Set<String> OPEN =
      Set.of("/healthz", "/readyz", "/balancer", "/balancer/grpc");

  /** Serves the pages of a node. Close them before the node. */
  public static HttpPages ofNode(
      Address address, Optional<TlsConfig> tls, ZoneNode node, Optional<Console> console)
      throws CannotListenException, TlsFileException {
    Map<String, HttpPage> pages =
        new HashMap<>(pages(node.metrics()::metrics, node.metrics()::ready));
    NodeId self = node.frontEnd().self().id();
    // Load balancers ask these two pages whether to send clients to this node. The page for gRPC
    // does not ask whether the node has its region lease: clients of gRPC find the heirs by
    // themselves, and commands must work without leases.
    pages.put("/balancer/grpc", () -> node.metrics().balancer(self));
    pages.put(
        "/balancer",
        () ->
            node.checkInService()
                .map(why -> HttpPage.Content.unavailable(why.message()))
                .orElseGet(() -> node.metrics().balancer(self)));
    return new HttpPages(
        HttpEndpoint.listen(
            config(address, tls),
            pages,
            OPEN,
            Optional.of(node.access()),
            console.map(HttpSite.class::cast)),
        console);
  }

  /** Serves the pages of a controller. Any client certificate may read its metrics. */
  static HttpPages ofController(
      Address address, Optional<TlsConfig> tls, HttpPage metrics, HttpPage ready)
      throws CannotListenException, TlsFileException {
    return new HttpPages(
        HttpEndpoint.listen(config(address, tls), pages(metrics, ready), OPEN, Optional.empty()),
        Optional.empty());
  }

  /** The address that a browser opens. */
  public static String url(Address address, boolean hasTls) {
    return (hasTls ? "https://" : "http://") + address + "/";
  }

  /** The part of a server's start message that names the metrics; empty if there are none. */
  static String describe(Optional<Address> http, Optional<TlsConfig> tls) {
    return http.map(address -> ", metrics at " + url(address, tls.isPresent()) + "metrics")
        .orElse("");
  }

  private static ListenConfig config(Address address, Optional<TlsConfig> tls)
      throws TlsFileException {
    return ListenConfig.at(address)
        .withTls(Credentials.openIfAny(tls), ListenConfig.Callers.CLIENTS);
  }

  private static Map<String, HttpPage> pages(HttpPage metrics, HttpPage ready) {
    return Map.of(
        "/metrics", metrics, "/readyz", ready, "/healthz", () -> HttpPage.Content.ok("alive"));
  }

  @Override
  public void close() {
    endpoint.close();
    console.ifPresent(Console::close);
  }
}
