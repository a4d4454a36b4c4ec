package dev.isochrone.server;

import static dev.isochrone.server.VaultAuthority.BOTH_PURPOSES;
import static dev.isochrone.server.VaultAuthority.NO_PURPOSES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.ListenConfig.Callers;
import dev.isochrone.server.certificate.Authority;
import dev.isochrone.server.certificate.Authority.Validity;
import dev.isochrone.server.http.HttpEndpoint;
import dev.isochrone.server.http.HttpPage;
import dev.isochrone.testing.VaultServer;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.Pem;
import dev.isochrone.wire.tls.TlsConfig;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which callers a TLS port accepts and what rejected callers learn. */
class SecuredServerTest {
  private final Path dir;
  private final Certificates certificates;
  private final Certificates foreign;

  SecuredServerTest(@TempDir Path dir) throws IOException {
    this.dir = dir;
    this.certificates = Certificates.in(dir.resolve("ours"));
    this.foreign = Certificates.in(dir.resolve("foreign"));
  }

  @Test
  void client_withValidCertificate_isServed() throws Exception {
    try (RpcServer server = server(certificates.node("n1", "127.0.0.1"), Callers.CLIENTS)) {
      assertThat(ask(server, certificates.client("alice"))).isEqualTo(ServingStatus.NOT_SERVING);
    }
  }

  @Test
  void nodePort_rejectsClientCertificates() throws Exception {
    try (RpcServer server = server(certificates.node("n1", "127.0.0.1"), Callers.NODES)) {
      TlsConfig node = certificates.node("n2", "127.0.0.1");

      assertThat(ask(server, node)).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(refused(server, certificates.client("alice"))).contains("certificate");
      assertThat(refused(server, certificates.clientOfNodes("bob"))).contains("certificate");
      assertThat(ask(server, node)).isEqualTo(ServingStatus.NOT_SERVING);
    }
  }

  @Test
  void nodePort_withOneAuthority_acceptsOwnNodeCertificatesWithoutSettings() throws Exception {
    TlsConfig node = certificates.node("n1", "127.0.0.1");
    TlsConfig alone = TlsConfig.ofClient(node.ca(), node.cert(), node.key());
    Credentials.checkServer(alone);
    try (RpcServer server = server(alone, Callers.NODES)) {
      assertThat(ask(server, certificates.node("n2", "n2.example")))
          .isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(refused(server, certificates.clientOfNodes("bob"))).contains("certificate");
    }
  }

  @Tag("ci")
  @Test
  void nodePort_certificatesOfVault_passOnlyAsServersAndUntilRevoked() throws Exception {
    try (VaultServer running = VaultServer.start(dir)) {
      VaultAuthority vault = VaultAuthority.create(running, dir);
      TlsConfig own = vault.issue(BOTH_PURPOSES, "a.isochrone-eu.example");
      TlsConfig other = vault.issue(BOTH_PURPOSES, "*.isochrone-us.example");
      TlsConfig withoutPurposes = vault.issue(NO_PURPOSES, "b.isochrone-eu.example");
      TlsConfig shop = vault.issue(BOTH_PURPOSES, "shop.isochrone-eu.apps.example");

      assertThatThrownBy(() -> Credentials.checkServer(own))
          .hasMessageContaining("tls.server-names must list");
      try (RpcServer server = server(own, Callers.NODES)) {
        assertThat(refused(server, shop)).contains("certificate");
      }

      Optional<Path> otherRoot = Optional.of(dir.resolve("ours/client-ca.crt"));
      try (RpcServer server =
          server(new TlsConfig(own.ca(), own.cert(), own.key(), otherRoot), Callers.NODES)) {
        assertThat(ask(server, other)).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(refused(server, withoutPurposes)).contains("certificate");
      }

      TlsConfig named =
          new TlsConfig(
              own.ca(),
              own.cert(),
              own.key(),
              Optional.empty(),
              List.of("*.isochrone-*.example"),
              Optional.of(vault.fetchList()));
      Credentials.checkServer(named);
      X509Certificate[] chainOfShop = Pem.certificates(shop.cert()).toArray(X509Certificate[]::new);
      assertThatThrownBy(() ->
              CallerCertificatePolicy.forRaft(Certificates.open(named))
                  .checkClientTrusted(chainOfShop, "EC"))
          .hasMessageContaining("does not count as a server");
      try (RpcServer forNodes = server(named, Callers.NODES);
          RpcServer forClients = server(named, Callers.CLIENTS)) {
        assertThat(ask(forNodes, other)).isEqualTo(ServingStatus.NOT_SERVING);
        for (TlsConfig client : List.of(shop, withoutPurposes)) {
          assertThat(refused(forNodes, client)).contains("certificate");
          assertThat(ask(forClients, client)).isEqualTo(ServingStatus.NOT_SERVING);
        }

        vault.revoke(other);
        vault.fetchList();
        assertThat(refused(forNodes, other)).contains("revoked");
        assertThat(ask(forNodes, own)).isEqualTo(ServingStatus.NOT_SERVING);
      }
    }
  }

  @Test
  void revokedCaller_losesItsOpenConnections_andReturnsWithANewCertificate() throws Exception {
    Credentials node =
        Certificates.open(certificates.checkingRevocation(certificates.node("n1", "127.0.0.1")));
    TlsConfig caller = certificates.node("n2", "127.0.0.1");
    ListenConfig listen = ListenConfig.loopback(0).withTls(Optional.of(node), Callers.NODES);
    try (RpcServer server = RpcServer.listen(listen, List.of());
        HttpEndpoint pages =
            HttpEndpoint.listen(
                listen,
                Map.of("/page", () -> HttpPage.Content.ok("a page")),
                Set.of(),
                Optional.empty());
        Channels open = channels(caller)) {
      HttpClient browser = shows(caller);
      assertThat(ask(server, open)).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(page("https", pages, "/page", browser)).isEqualTo("a page\n");

      certificates.revoke(caller);

      assertThat(refused(server, caller)).contains("this side's certificate", told("revoked"));
      eventually().until(() -> !isAnswered(server, open));
      assertThat(page("https", pages, "/page", browser)).isEmpty();

      certificates.renew("n2", "127.0.0.1");
      eventually().until(() -> isAnswered(server, open));
    }
  }

  @Test
  void revokedServer_isNoLongerCalledOnAnOpenConnection() throws Exception {
    TlsConfig node = certificates.node("n1", "127.0.0.1");
    TlsConfig caller = certificates.checkingRevocation(certificates.node("n2", "127.0.0.1"));
    try (RpcServer server = server(node, Callers.NODES);
        Channels open = channels(caller)) {
      assertThat(ask(server, open)).isEqualTo(ServingStatus.NOT_SERVING);

      certificates.revoke(node);

      eventually().until(() -> !isAnswered(server, open));
      assertThat(refused(server, caller)).contains("the server's certificate is revoked");
    }
  }

  @Test
  void revocationList_damagedOrExpired_rejectsOnlyWhatItNamed() throws Exception {
    TlsConfig node = certificates.checkingRevocation(certificates.node("n1", "127.0.0.1"));
    TlsConfig alice = certificates.client("alice");
    TlsConfig bob = certificates.client("bob");
    Path list = certificates.revoke(bob);
    Credentials credentials = Certificates.open(node);
    try (RpcServer server =
        RpcServer.listen(
            ListenConfig.loopback(0).withTls(Optional.of(credentials), Callers.CLIENTS),
            List.of())) {
      String whole = Files.readString(list);
      for (String damaged : List.of("", whole.substring(0, whole.length() - 60))) {
        Files.writeString(list, damaged);

        assertThat(ask(server, alice)).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(refused(server, bob)).contains(told("revoked"));
        assertThat(credentials.revocations().expires()).isEqualTo(Instant.EPOCH);
        assertThatThrownBy(() -> Credentials.checkServer(node)).hasMessageContaining("revoked.crl");
      }

      // A list ends with its signer. This one has the name of the clients' authority.
      Validity past = new Validity(Instant.parse("2021-01-01T00:00:00Z"), Duration.ofDays(1));
      var named =
          new TreeMap<>(
              Map.of(Pem.certificates(alice.cert()).get(0).getSerialNumber(), past.from()));
      String signer = Pem.certificates(alice.cert()).get(0).getIssuerX500Principal().getName();
      Files.write(
          list,
          Authority.create(signer.replace("CN=", ""), past).revocationList(named, past.from()));

      assertThat(credentials.revocations().expires()).isEqualTo("2021-01-02T00:00:00Z");
      assertThat(refused(server, alice)).contains(told("revoked"));
      assertThat(ask(server, bob)).isEqualTo(ServingStatus.NOT_SERVING);
    }
  }

  /** The message for a caller whose certificate the server rejects for this reason. */
  String told(String reason) {
    return reason;
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }

  private static Channels channels(TlsConfig config) throws IOException {
    return Channels.open(
        ChannelConfig.DEFAULT, Ticker.system(), Optional.of(Certificates.open(config)));
  }

  private static boolean isAnswered(RpcServer server, Channels channels) {
    return catchThrowableOfType(StatusRuntimeException.class, () -> ask(server, channels)) == null;
  }

  @Test
  void plaintextClient_learnsThatServerUsesTls() throws Exception {
    try (RpcServer server = server(certificates.node("n1", "127.0.0.1"), Callers.CLIENTS)) {
      TlsConfig alice = certificates.client("alice");

      assertThat(refusedInPlaintext(server)).contains("the server requires TLS", "--tls-ca");
      assertThat(ask(server, alice)).isEqualTo(ServingStatus.NOT_SERVING);
    }
  }

  @Test
  void tlsClient_learnsThatServerUsesPlaintext() throws Exception {
    try (RpcServer server = RpcServer.listen(ListenConfig.loopback(0), List.of())) {
      assertThat(refused(server, certificates.client("alice"))).contains("does not use TLS");
    }
  }

  @Test
  void foreignAuthority_isRejectedByBothSides() throws Exception {
    try (RpcServer server = server(certificates.node("n1", "127.0.0.1"), Callers.CLIENTS)) {
      TlsConfig mallory = foreign.client("mallory");

      assertThat(refused(server, mallory)).contains("authority that is not trusted here");
      assertThat(refused(server, certificates.showing(mallory)))
          .contains("this side's certificate", "client-ca");
    }
  }

  @Test
  void expiredCertificate_isRejectedByBothSides() throws Exception {
    TlsConfig alice = certificates.client("alice");
    try (RpcServer server = server(certificates.nodeOfThePast("old"), Callers.CLIENTS)) {
      assertThat(refused(server, alice)).contains("the server's certificate has expired");
    }
    try (RpcServer server = server(certificates.node("n1", "127.0.0.1"), Callers.CLIENTS)) {
      assertThat(refused(server, certificates.clientOfThePast("late"))).contains(told("expired"));
    }
  }

  @Test
  void serverCertificateForAnotherName_isRejected() throws Exception {
    try (RpcServer server = server(certificates.node("n1", "n1.example"), Callers.CLIENTS)) {
      assertThat(refused(server, certificates.client("alice"))).contains("another name", "--host");
    }
  }

  @Test
  void changedCertificate_isUsedForNewConnections() throws Exception {
    TlsConfig node = certificates.node("n1", "elsewhere.example");
    TlsConfig alice = certificates.client("alice");
    try (RpcServer server = server(node, Callers.CLIENTS)) {
      assertThat(refused(server, alice)).contains("another name");

      certificates.renew("n1", "127.0.0.1");
      assertThat(ask(server, alice)).isEqualTo(ServingStatus.NOT_SERVING);

      Files.writeString(node.cert(), "half a certif", StandardCharsets.US_ASCII);
      assertThat(ask(server, alice)).isEqualTo(ServingStatus.NOT_SERVING);
    }
  }

  @Test
  void changedAuthorities_applyToNewConnections() throws Exception {
    TlsConfig node = certificates.node("n1", "127.0.0.1");
    TlsConfig mallory = certificates.showing(foreign.client("mallory"));
    try (RpcServer server = server(node, Callers.CLIENTS)) {
      assertThat(refused(server, mallory)).contains("certificate");

      Path trusted = node.clientCa().orElseThrow();
      Files.writeString(
          trusted,
          Files.readString(trusted) + Files.readString(dir.resolve("foreign/client-ca.crt")));

      assertThat(ask(server, mallory)).isEqualTo(ServingStatus.NOT_SERVING);
    }
  }

  @Test
  void page_withoutCertificate_isForbiddenUnlessOpen() throws Exception {
    ListenConfig listen =
        ListenConfig.loopback(0)
            .withTls(
                Optional.of(Certificates.open(certificates.node("n1", "127.0.0.1"))),
                Callers.CLIENTS);
    TlsConfig alice = certificates.client("alice");
    try (HttpEndpoint pages =
        HttpEndpoint.listen(
            listen,
            Map.of(
                "/page",
                () -> HttpPage.Content.ok("a page"),
                "/open",
                () -> HttpPage.Content.ok("for all")),
            Set.of("/open"),
            Optional.empty())) {
      assertThat(page("https", pages, "/page", shows(alice))).isEqualTo("a page\n");
      assertThatThrownBy(() ->
              page("https", pages, "/page", shows(certificates.showing(foreign.client("mallory")))))
          .isInstanceOf(IOException.class);
      assertThat(page("https", pages, "/page", showsNothing(alice))).isEmpty();
      assertThat(page("https", pages, "/open", showsNothing(alice))).isEqualTo("for all\n");
      assertThatThrownBy(() -> page("http", pages, "/page", shows(alice)))
          .isInstanceOf(IOException.class);
      assertThat(page("https", pages, "/page", shows(alice))).isEqualTo("a page\n");
    }
  }

  @Tag("ci")
  @Test
  void page_silentConnections_doNotBlockOthers() throws Exception {
    ListenConfig listen =
        ListenConfig.loopback(0)
            .withTls(
                Optional.of(Certificates.open(certificates.node("n1", "127.0.0.1"))),
                Callers.CLIENTS);
    try (HttpEndpoint pages =
            HttpEndpoint.listen(
                listen,
                Map.of("/page", () -> HttpPage.Content.ok("a page")),
                Set.of(),
                Optional.empty());
        Socket silent = startHandshake(pages);
        Socket another = startHandshake(pages)) {
      HttpClient alice = shows(certificates.client("alice"));
      assertThat(page("https", pages, "/page", alice)).isEqualTo("a page\n");
      assertThat(List.of(silent, another)).noneMatch(Socket::isClosed);
    }
  }

  /** Starts a handshake and sends nothing more. */
  private static Socket startHandshake(HttpEndpoint pages) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), pages.port());
    socket.getOutputStream().write(new byte[] {22, 3, 1}); // the first bytes of a TLS record
    return socket;
  }

  static HttpClient shows(TlsConfig config) throws Exception {
    return client(config, new KeyManager[] {Certificates.open(config).keyManager()});
  }

  private static HttpClient showsNothing(TlsConfig config) throws Exception {
    return client(config, new KeyManager[0]);
  }

  private static HttpClient client(TlsConfig config, KeyManager[] keys) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, new TrustManager[] {Certificates.open(config).serverTrust()}, null);
    return HttpClient.newBuilder().sslContext(context).build();
  }

  static String page(String scheme, HttpEndpoint pages, String path, HttpClient client)
      throws IOException, InterruptedException {
    URI page = URI.create(scheme + "://127.0.0.1:" + pages.port() + path);
    HttpRequest request =
        HttpRequest.newBuilder(page).timeout(Duration.ofSeconds(60)).GET().build();
    return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  static RpcServer server(TlsConfig config, Callers callers) throws IOException {
    return RpcServer.listen(
        ListenConfig.loopback(0).withTls(Optional.of(Certificates.open(config)), callers),
        List.of());
  }

  static ServingStatus ask(RpcServer server, TlsConfig config) throws IOException {
    try (Channels channels = channels(config)) {
      return ask(server, channels);
    }
  }

  static ServingStatus ask(RpcServer server, Channels channels) {
    return HealthGrpc.newBlockingStub(channels.to(new Address("127.0.0.1", server.port())))
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .check(HealthCheckRequest.getDefaultInstance())
        .getStatus();
  }

  /** The error message for a caller with these certificates. */
  private static String refused(RpcServer server, TlsConfig config) throws IOException {
    try (Channels channels = channels(config)) {
      return refused(server, channels);
    }
  }

  private static String refusedInPlaintext(RpcServer server) {
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      return refused(server, channels);
    }
  }

  private static String refused(RpcServer server, Channels channels) {
    StatusRuntimeException failure =
        catchThrowableOfType(StatusRuntimeException.class, () -> ask(server, channels));
    assertThat(failure).isNotNull();
    Refusal refusal = GrpcRefusals.ofRead(failure);
    assertThat(refusal.code())
        .as("%s, by %s", refusal, failure.getCause())
        .isEqualTo(RefusalCode.NOT_TRUSTED);
    return refusal.message();
  }
}
