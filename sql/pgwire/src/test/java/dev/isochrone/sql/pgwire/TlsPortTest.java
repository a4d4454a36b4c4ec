package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.certificate.Authority;
import dev.isochrone.server.certificate.CertificateFiles;
import dev.isochrone.server.certificate.Subject;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.Pem;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A port with TLS. */
class TlsPortTest {
  private static final int SSL_REQUEST = 80877103;
  private static final Authority.Validity VALID =
      new Authority.Validity(Instant.parse("2022-01-01T00:00:00Z"), Duration.ofDays(90 * 365));

  private final Path dir;
  private final CertificateFiles files;
  private final SSLContext clientTls = SSLContext.getInstance("TLSv1.3");
  private final SqlServer server;

  TlsPortTest(@TempDir Path dir) throws IOException, GeneralSecurityException {
    this.dir = dir;
    this.files = CertificateFiles.of(dir);
    var _ = files.createAuthorities("test", VALID);
    Credentials node =
        issue(CertificateFiles.NODES, Subject.node("node", List.of("127.0.0.1"), Optional.empty()));
    Credentials client = issue(CertificateFiles.CLIENTS, Subject.client("client"));
    clientTls.init(
        new KeyManager[] {client.keyManager()}, new TrustManager[] {client.serverTrust()}, null);
    this.server =
        SqlServer.listen(
            ListenConfig.loopback(TestPorts.free())
                .withTls(Optional.of(node), ListenConfig.Callers.CLIENTS),
            SqlServer.SESSIONS_MAX,
            new Engine(
                PhysicalClock.system(),
                Ticker.system(),
                () -> 1,
                new SpillSpace(Path.of(System.getProperty("java.io.tmpdir")))),
            (user, peer, tls, password) ->
                new Authenticator.Login(user, new MemoryStore(), () -> {}),
            SqlServer.Node.ALONE);
  }

  private Credentials issue(String authority, Subject subject) throws IOException {
    String name = subject.name();
    var _ = files.add(name, files.authority(authority).issue(subject, VALID), Map.of());
    return Credentials.open(
        new TlsConfig(
            dir.resolve("ca.crt"),
            dir.resolve(name + ".crt"),
            dir.resolve(name + ".key"),
            Optional.of(dir.resolve("client-ca.crt")),
            List.of(),
            Optional.of(files.revoke(List.of(), VALID.from()))));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private RawClient logInDirectly() throws IOException {
    RawClient client =
        new RawClient(clientTls.getSocketFactory().createSocket("127.0.0.1", server.port()));
    assertThat(client.untyped(RawClient.VERSION, "user", "u", "").answers()).endsWith("Z(I)");
    return client;
  }

  @Test
  void startup_inClear_isRefused_evenBehindARequestForTls() throws IOException {
    try (RawClient plain = new RawClient(server.port());
        RawClient early = new RawClient(server.port())) {
      assertThat(plain.untyped(RawClient.VERSION, "user", "u", "").answers())
          .isEqualTo("E(28000) closed");
      assertThat(early.untyped(SSL_REQUEST).untyped(RawClient.VERSION, "user", "u", "").readByte())
          .isEqualTo('S');
      assertThat(early.readByte()).as("a TLS alert").isEqualTo(21);
    }
  }

  @Test
  void close_tellsAnIdleSession() throws IOException {
    try (RawClient client = logInDirectly()) {
      server.close();

      assertThat(client.answers()).isEqualTo("E(57P01) closed");
    }
  }

  @Test
  void revocation_endsAnIdleSession() throws IOException {
    try (RawClient client = logInDirectly()) {
      var _ = files.revoke(Pem.certificates(dir.resolve("client.crt")), VALID.from());

      assertThat(client.answers()).isEqualTo("closed");
    }
  }
}
