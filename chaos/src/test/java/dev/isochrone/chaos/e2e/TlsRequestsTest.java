package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.testing.OpenSsl;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three regions that use TLS on every port: clients with a valid certificate are served, all others
 * are rejected.
 */
@Tag("ci")
class TlsRequestsTest {
  private static final Document CITY = Document.of(Map.of("name", new Value.Text("Lyon")));

  /** First byte of a TLS alert, which a server sends in response to plaintext. */
  private static final int TLS_ALERT = 21;

  /** The first bytes that an HTTP/2 client sends. A gRPC server without TLS would answer them. */
  private static final byte[] HTTP2_PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.ISO_8859_1);

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Path dir;

  TlsRequestsTest(@TempDir Path dir) {
    this.dir = dir;
  }

  @Test
  void cluster_withTls_servesOnlyTrustedClients() throws Exception {
    try (InProcessCluster cluster = start(dir.resolve("ours"))) {
      TlsConfig tls = cluster.certificates().orElseThrow().ofClient();
      String endpoint = cluster.clientConfig().endpoints().get(0).toString();

      writeAndReadInAnotherRegion(endpoint, tls);
      assertThat(runWithTls(tls, "get", "cities", "FR/1", "--endpoints", endpoint))
          .contains("Lyon");
      checkPlaintextIsRefused(cluster, endpoint);
      checkForeignCertificateIsRefused(endpoint, tls);
      writeAndReadInAnotherRegion(endpoint, tls);
    }
    assertThat(failures).isEmpty();
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource(names = {"RSA_PKCS1", "P384_SEC1", "ED25519"})
  void cluster_keysOfOpenSsl_workOnAllPorts(OpenSsl.Key key) throws Exception {
    OpenSsl openssl = new OpenSsl(dir.resolve("tls"));
    openssl.authority("ca", key);
    openssl.authority("client-ca", key);
    openssl.issue("local", key, "client-ca");
    for (String node : List.of("eu-west-a", "eu-west-b", "eu-west-c", "us-east-a", "ap-south-a")) {
      openssl.issue(node, key, "ca");
    }
    for (Region region : DemoTable.regions().keySet()) {
      openssl.issue(region + "-controller", key, "ca");
    }
    try (InProcessCluster cluster = start(dir)) {
      TlsConfig tls = cluster.certificates().orElseThrow().ofClient();
      String endpoint = cluster.clientConfig().endpoints().get(0).toString();

      writeAndReadInAnotherRegion(endpoint, tls);
      assertThat(runWithTls(tls, "get", "cities", "FR/1", "--endpoints", endpoint))
          .contains("Lyon");
    }
    assertThat(failures).isEmpty();
  }

  private static void writeAndReadInAnotherRegion(String endpoint, TlsConfig tls)
      throws RefusedException {
    ClientConfig clientConfig =
        ClientConfig.forEndpoints(endpoint).withRegion(DemoTable.EU_WEST).withTls(tls);
    try (IsochroneClient client = IsochroneClient.connect(clientConfig);
        IsochroneClient remoteClient =
            IsochroneClient.connect(clientConfig.withRegion(DemoTable.AP_SOUTH))) {
      Table cities = client.table("cities");
      cities.put("FR/1", CITY);
      cities.put("IN/1", CITY); // This row has its home in the other region.
      assertThat(cities.get("FR/1", Consistency.STRONG).isFound()).isTrue();
      RunningCluster.await()
          .until(() -> remoteClient.table("cities").get("FR/1", Consistency.EVENTUAL).isFound());
      RunningCluster.await().until(() -> cities.get("IN/1", Consistency.EVENTUAL).isFound());
    }
  }

  private void checkPlaintextIsRefused(InProcessCluster cluster, String endpoint)
      throws IOException {
    Refusal refusal = refusal(ClientConfig.forEndpoints(endpoint));
    assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_TRUSTED);
    assertThat(refusal.message()).contains("requires TLS", "--tls-ca");
    for (Endpoint port : ports(cluster)) {
      assertThat(firstByteInPlaintext(port)).as("%s", port).isIn(List.of(TLS_ALERT, -1));
    }
  }

  private void checkForeignCertificateIsRefused(String endpoint, TlsConfig tlsConfig) {
    String ca = dir.resolve("other").toString();
    String out = dir.resolve("mallory").toString();
    run("cert", "ca", "--out", ca);
    run("cert", "client", "--ca", ca, "--name", "mallory", "--out", out);
    TlsConfig foreignTls =
        TlsConfig.ofClient(
            Path.of(out, "ca.crt"), Path.of(out, "mallory.crt"), Path.of(out, "mallory.key"));
    assertThat(refusal(ClientConfig.forEndpoints(endpoint).withTls(foreignTls)).message())
        .contains("an authority that is not trusted here");
    TlsConfig foreignCertificate =
        TlsConfig.ofClient(tlsConfig.ca(), foreignTls.cert(), foreignTls.key());
    assertThat(refusal(ClientConfig.forEndpoints(endpoint).withTls(foreignCertificate)).message())
        .contains("this side's certificate");
  }

  private static Refusal refusal(ClientConfig config) {
    RefusedException exception =
        catchThrowableOfType(
            RefusedException.class,
            () -> IsochroneClient.connect(config.withTimeout(Duration.ofSeconds(30))).close());
    assertThat(exception).isNotNull();
    return exception.refusal();
  }

  private static List<Endpoint> ports(InProcessCluster cluster) {
    List<Endpoint> ports = new ArrayList<>();
    cluster.directory().regions().values().stream()
        .flatMap(region -> region.nodes().values().stream())
        .forEach(node -> ports.addAll(ports(node)));
    return ports;
  }

  private static List<Endpoint> ports(NodeEntry node) {
    return List.of(node.client(), node.internal(), node.raft().orElseThrow());
  }

  /**
   * Returns the first byte that the port sends to a client without TLS, or -1 if it closes the
   * connection.
   */
  private static int firstByteInPlaintext(Endpoint port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getByName(port.host()), port.port())) {
      socket.setSoTimeout((int) Duration.ofSeconds(60).toMillis());
      socket.getOutputStream().write(HTTP2_PREFACE);
      return socket.getInputStream().read();
    } catch (SocketException e) {
      return -1;
    }
  }

  private InProcessCluster start(Path files) throws Exception {
    return ClusterBuilder.in(files)
        .region(DemoTable.EU_WEST, 3)
        .region(DemoTable.US_EAST, 1)
        .region(DemoTable.AP_SOUTH, 1)
        .tables(DemoTable.cities())
        .tls()
        .start((id, fault) -> failures.add(fault));
  }

  private static String runWithTls(TlsConfig tls, String... args) {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--tls-ca", tls.ca().toString()));
    all.addAll(List.of("--tls-cert", tls.cert().toString()));
    all.addAll(List.of("--tls-key", tls.key().toString()));
    return run(all.toArray(String[]::new));
  }

  private static String run(String... args) {
    StringWriter out = new StringWriter();
    PrintWriter printer = new PrintWriter(out, true);
    int exitCode = Main.run(printer, printer, args);
    assertThat(exitCode).as(out.toString()).isZero();
    return out.toString();
  }
}
