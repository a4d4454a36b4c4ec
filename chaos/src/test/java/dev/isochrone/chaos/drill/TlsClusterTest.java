package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a controller and a node with TLS. The cluster must work, and no port may answer in
 * plaintext.
 */
@Tag("ci")
@Tag("processes")
class TlsClusterTest {
  private static final Region EU = new Region("eu-west");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** First byte of a TLS alert, which a server sends in response to plaintext. */
  private static final int TLS_ALERT = 21;

  /** The first bytes that an HTTP/2 client sends. */
  private static final byte[] HTTP2_PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.ISO_8859_1);

  @Test
  @Timeout(300)
  void cluster_withTls_servesAndRejectsPlaintext(@TempDir Path dir) throws Exception {
    LocalDeployment deployment = createDeployment(dir);
    List<String> servers = deployment.servers().stream().map(LocalDeployment.Server::name).toList();
    try {
      deployment.up(TIMEOUT, waitedFor -> {});

      try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
        assertThat(client.status()).hasSize(1);
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() ->
                assertThat(client.status().values())
                    .allSatisfy(node ->
                        assertThat(node.orThrow().around().controllers().get(0))
                            .extracting(NodeStatus.Controller::certificateExpires)
                            .isNotEqualTo(Optional.empty())));
      }
      assertThat(metrics(deployment, nodes(deployment.file()).get(0).http()))
          .contains(
              "isochrone_requests_total",
              "isochrone_certificate_expiry_timestamp_seconds 1.",
              "jvm_gc_memory_allocated_bytes_total",
              "jvm_memory_used_bytes");
      assertThat(
              metrics(
                  deployment, Objects.requireNonNull(controllers(deployment.file()).get(0).http())))
          .contains(
              "isochrone_controller_leads{directory=\"region\"} 1.0",
              "isochrone_certificate_expiry_timestamp_seconds 1.");
      for (Address port : ports(deployment.file())) {
        assertThat(firstByteInPlaintext(port)).as("%s", port).isIn(List.of(TLS_ALERT, -1));
      }
      assertThat(refusalInPlaintext(deployment)).isEqualTo(RefusalCode.NOT_TRUSTED);
    } finally {
      deployment.kill(servers);
    }
  }

  private static LocalDeployment createDeployment(Path dir) throws Exception {
    LocalDeploymentFile planned =
        LocalDeploymentFile.plan(
            "secured",
            new TreeMap<>(Map.of(EU, List.of(new Zone("a")))),
            /* partitions= */ 1,
            FreeLoopbackRange.find(RandomGenerator.getDefault()));
    return LocalDeployment.create(dir, planned.withTls(), InstalledServers.program());
  }

  private static RefusalCode refusalInPlaintext(LocalDeployment deployment) {
    ClientConfig plain =
        ClientConfig.forEndpoints(deployment.file().clientAddresses().get(0).toString())
            .withTimeout(Duration.ofSeconds(30));
    RefusedException exception =
        catchThrowableOfType(RefusedException.class, () -> IsochroneClient.connect(plain).close());
    assertThat(exception).isNotNull();
    return exception.refusal().code();
  }

  private static String metrics(LocalDeployment deployment, Address http) throws Exception {
    TlsConfig files = deployment.clientTls().orElseThrow();
    Credentials credentials = Credentials.open(files);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {credentials.keyManager()},
        new TrustManager[] {credentials.serverTrust()},
        null);
    return HttpClient.newBuilder()
        .sslContext(context)
        .build()
        .send(
            HttpRequest.newBuilder(URI.create("https://" + http + "/metrics")).GET().build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private static List<LocalDeploymentFile.ControllerPart> controllers(LocalDeploymentFile file) {
    return file.regions().values().stream()
        .flatMap(region -> region.controllers().values().stream())
        .toList();
  }

  private static List<LocalDeploymentFile.NodePart> nodes(LocalDeploymentFile file) {
    return file.regions().values().stream()
        .flatMap(region -> region.nodes().values().stream())
        .toList();
  }

  private static List<Address> ports(LocalDeploymentFile file) {
    List<Address> ports = new ArrayList<>();
    for (LocalDeploymentFile.NodePart node : nodes(file)) {
      ports.addAll(List.of(node.client(), node.internal(), node.raft(), node.http()));
    }
    file.regions().values().stream()
        .flatMap(region -> region.controllers().values().stream())
        .forEach(controller ->
            ports.addAll(List.of(controller.internal(), controller.raft(), controller.http())));
    return ports;
  }

  /**
   * Returns the first byte that the port sends to a client without TLS, or -1 if it closes the
   * connection.
   */
  private static int firstByteInPlaintext(Address port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getByName(port.host()), port.port())) {
      socket.setSoTimeout((int) Duration.ofSeconds(60).toMillis());
      socket.getOutputStream().write(HTTP2_PREFACE);
      return socket.getInputStream().read();
    } catch (SocketException e) {
      return -1;
    }
  }
}
