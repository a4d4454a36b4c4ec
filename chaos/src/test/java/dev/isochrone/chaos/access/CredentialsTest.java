package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static dev.isochrone.chaos.access.SecuredCluster.refusalOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.access.OidcConfig;
import dev.isochrone.server.certificate.Authority;
import dev.isochrone.server.certificate.CertificateFiles;
import dev.isochrone.server.certificate.Subject;
import dev.isochrone.server.http.HttpEndpoint;
import dev.isochrone.server.http.HttpPage;
import dev.isochrone.testing.VaultServer;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.SecurityConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Valid and invalid credentials on all four ports of a node. Vault is the OpenID provider: it signs
 * the tokens and publishes its keys.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class CredentialsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PASSWORD = "correct horse battery";

  /** What an HTTP/2 client sends first. A gRPC server answers it with its settings. */
  private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private Path dir;
  private VaultServer vault;
  private SecuredCluster cluster;
  private HttpEndpoint http;
  private String vaultLogin;

  @BeforeAll
  void start(@TempDir Path scratch) throws Exception {
    dir = scratch;
    vault = VaultServer.start(dir);
    opened.push(vault);
    setUpProvider();
    String issuer = vault.address() + "/v1/identity/oidc";
    OidcConfig oidc =
        new OidcConfig(
            issuer,
            "isochrone",
            URI.create(issuer + "/.well-known/keys"),
            "name",
            "groups",
            Optional.empty());
    cluster =
        new SecuredCluster(
            dir.resolve("cluster"),
            security ->
                new SecurityConfig(Optional.of(oidc), security.audit(), security.encryption()));
    opened.push(cluster);
    cluster.createOrders();
    cluster.administer(
        "user create alice --password-file " + Files.writeString(dir.resolve("password"), PASSWORD),
        "grant writer to alice",
        "grant admin to cert:local",
        "grant operator to group:platform",
        "grant reader on orders to oidc:ann",
        "auth enable");
    Credentials node =
        Credentials.open(cluster.servers().certificates().orElseThrow().ofServer("eu-west-a"));
    http =
        HttpEndpoint.listen(
            ListenConfig.loopback(0).withTls(Optional.of(node), ListenConfig.Callers.CLIENTS),
            Map.of("/metrics", () -> HttpPage.Content.ok("metrics")),
            Set.of(),
            cluster.servers().node(cluster.node(EU).id()).map(ZoneNode::access));
    opened.push(http);
  }

  /** The user ann in the group platform, and roles that issue tokens for her. */
  private void setUpProvider() throws Exception {
    vault.call("POST", "identity/oidc/config", "{\"issuer\":\"" + vault.address() + "\"}");
    vault.call("POST", "identity/oidc/key/main", "{\"allowed_client_ids\":[\"*\"]}");
    String template =
        Base64.getEncoder()
            .encodeToString(
                "{\"name\":{{identity.entity.name}},\"groups\":{{identity.entity.groups.names}}}"
                    .getBytes(StandardCharsets.UTF_8));
    for (List<String> role :
        List.of(
            List.of("valid", "isochrone", "1h"),
            List.of("brief", "isochrone", "1s"),
            List.of("foreign", "wiki", "1h"))) {
      vault.call(
          "POST",
          "identity/oidc/role/" + role.get(0),
          "{\"key\":\"main\",\"client_id\":\"%s\",\"ttl\":\"%s\",\"template\":\"%s\"}"
              .formatted(role.get(1), role.get(2), template));
    }
    vault.call(
        "POST",
        "sys/policies/acl/tokens",
        "{\"policy\":\"path \\\"identity/oidc/token/*\\\" {capabilities=[\\\"read\\\"]}\"}");
    vault.call("POST", "auth/token/roles/people", "{\"allowed_entity_aliases\":[\"ann\"]}");
    JsonNode login =
        JSON.readTree(
                vault.call(
                    "POST",
                    "auth/token/create/people",
                    "{\"entity_alias\":\"ann\",\"policies\":[\"tokens\"]}"))
            .get("auth");
    String entity = login.get("entity_id").asText();
    vault.call("POST", "identity/entity/id/" + entity, "{\"name\":\"ann\"}");
    vault.call(
        "POST",
        "identity/group",
        "{\"name\":\"platform\",\"member_entity_ids\":[\"" + entity + "\"]}");
    vaultLogin = login.get("client_token").asText();
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  @Test
  void providerToken_hasTheRightsOfItsUserAndGroups_alsoAfterTheProviderChangesItsKey()
      throws Exception {
    for (int round = 0; round < 2; round++) {
      String token =
          " --token-file " + Files.writeString(dir.resolve("token"), providerToken("valid"));

      await().atMost(DEADLINE).until(() -> cluster.run("scan orders FR" + token).exit() == 0);
      assertThat(cluster.run("node list" + token).exit()).isZero();
      assertThat(cluster.run("put orders FR/1 {}" + token).output()).contains("NOT_PERMITTED");
      assertThat(metrics(Optional.empty(), providerToken("valid"))).isTrue();
      vault.call("POST", "identity/oidc/key/main/rotate", "{}");
    }
  }

  @Test
  void invalidTokens_areRefused_evenWithAnAdministratorsCertificate() throws Exception {
    String valid = providerToken("valid");
    await().atMost(DEADLINE).until(() -> describes(Optional.empty(), valid));
    String brief = providerToken("brief");
    await().atMost(DEADLINE).until(() -> !describes(Optional.empty(), brief));
    String[] parts = valid.split("\\.", -1);
    String[] ofUser = Access.login(cluster.config(EU), "alice", PASSWORD).text().split("\\.", -1);
    String unsigned =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8));

    for (String token :
        List.of(
            brief,
            providerToken("foreign"),
            unsigned + "." + parts[1] + ".",
            parts[0] + "." + brief.split("\\.", -1)[1] + "." + parts[2],
            parts[0] + "." + ofUser[1] + "." + parts[2],
            ofUser[0] + "." + parts[1] + "." + ofUser[2])) {
      for (Optional<TlsConfig> certificate :
          List.of(Optional.<TlsConfig>empty(), Optional.of(cluster.certificate(LOCAL)))) {
        assertThat(describes(certificate, token)).isFalse();
        assertThat(metrics(certificate, token)).isFalse();
      }
    }
  }

  @Test
  void invalidCertificates_areRefusedOnAllFourPorts() throws Exception {
    NodeEntry node = cluster.node(EU);
    List<Endpoint> serverPorts = List.of(node.internal(), node.raft().orElseThrow());
    List<Optional<TlsConfig>> invalid = new ArrayList<>(List.of(Optional.empty()));
    for (Subject subject :
        List.of(
            Subject.client(LOCAL), Subject.node(LOCAL, List.of("127.0.0.1"), Optional.of(EU)))) {
      String authority =
          subject.hosts().isEmpty() ? CertificateFiles.CLIENTS : CertificateFiles.NODES;
      Authority ours = CertificateFiles.of(cluster.tlsFile("")).authority(authority);
      String name =
          ours.certificate().getSubjectX500Principal().getName().substring("CN=".length());
      Authority.Validity today = new Authority.Validity(Instant.now(), Duration.ofDays(1));
      invalid.add(
          save(
              ours.issue(
                  subject,
                  new Authority.Validity(
                      Instant.now().minus(Duration.ofDays(2)), Duration.ofDays(1)))));
      invalid.add(save(Authority.create("foreign", today).issue(subject, today)));
      invalid.add(save(Authority.create(name, today).issue(subject, today)));
    }
    Optional<TlsConfig> client = Optional.of(cluster.certificate(LOCAL));

    assertThat(describes(client, "")).isTrue();
    assertThat(metrics(client, "")).isTrue();
    assertThat(metrics(Optional.of(cluster.issue("no-grants", Optional.empty())), "")).isFalse();
    for (Endpoint port : serverPorts) {
      assertThat(
              exchange(port.port(), Optional.of(cluster.certificate("us-east-a")), HTTP2_PREFACE))
          .isNotEmpty();
      assertThat(exchange(port.port(), client, HTTP2_PREFACE)).isEmpty();
    }
    for (Optional<TlsConfig> certificate : invalid) {
      assertThat(describes(certificate, "")).as("%s", certificate).isFalse();
      assertThat(metrics(certificate, "")).as("%s", certificate).isFalse();
      for (Endpoint port : serverPorts) {
        assertThat(exchange(port.port(), certificate, HTTP2_PREFACE))
            .as("%s at %s", certificate, port)
            .isEmpty();
      }
    }
  }

  /**
   * Stops the provider and all servers, so it comes last. The restarted region has no majority of
   * voters.
   */
  @Test
  @Order(Integer.MAX_VALUE)
  void regionThatIsCutOff_checksPasswordsTokensAndGrants_afterARestart() throws Exception {
    String token = providerToken("valid");
    await().atMost(DEADLINE).until(() -> describes(Optional.empty(), token));
    vault.close();
    cluster.servers().kill(US);
    cluster.servers().kill(EU);

    cluster.servers().restart(EU);

    assertThat(describes(Optional.empty(), token)).isTrue();
    assertThat(describes(Optional.empty(), "")).isFalse();
    try (IsochroneClient alice =
        IsochroneClient.connect(cluster.config(EU).withPassword("alice", PASSWORD))) {
      alice.table("orders").put("FR/1", Document.of(Map.of()));
      assertThat(refusalOf(() -> alice.access().policy())).contains(RefusalCode.NOT_PERMITTED);
    }
  }

  private String providerToken(String role) throws Exception {
    return JSON.readTree(vault.callAs(vaultLogin, "GET", "identity/oidc/token/" + role, ""))
        .at("/data/token")
        .asText();
  }

  private Optional<TlsConfig> save(Authority.Issued issued) throws IOException {
    Path files = Files.createTempDirectory(dir, "invalid");
    var _ = CertificateFiles.of(files).add("caller", issued, Map.of());
    return Optional.of(
        TlsConfig.ofClient(
            cluster.tlsFile("ca.crt"), files.resolve("caller.crt"), files.resolve("caller.key")));
  }

  private boolean describes(Optional<TlsConfig> certificate, String token) throws Exception {
    try (Channels channels = cluster.channels(certificate, token)) {
      return Rpcs.call(channels.to(cluster.node(EU).client()), ClusterGrpc.getDescribeMethod(), "")
          .isEmpty();
    }
  }

  private boolean metrics(Optional<TlsConfig> certificate, String token) throws Exception {
    String authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
    return exchange(
            http.port(),
            certificate,
            "GET /metrics HTTP/1.1\r\nHost: localhost\r\n" + authorization + "\r\n")
        .startsWith("HTTP/1.1 200");
  }

  /** Returns the first bytes of the answer; none if the server ends the connection. */
  private String exchange(int port, Optional<TlsConfig> certificate, String request)
      throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(
        certificate.isPresent()
            ? new KeyManager[] {Credentials.open(certificate.get()).keyManager()}
            : new KeyManager[0],
        new TrustManager[] {Credentials.trustIn(cluster.tlsFile("ca.crt"))},
        null);
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(
          request.equals(HTTP2_PREFACE) ? new String[] {"h2"} : new String[0]);
      socket.setSSLParameters(parameters);
      socket.setSoTimeout((int) DEADLINE.toMillis());
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      return new String(
          socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.ISO_8859_1);
    } catch (SSLException | SocketException e) {
      return "";
    }
  }
}
