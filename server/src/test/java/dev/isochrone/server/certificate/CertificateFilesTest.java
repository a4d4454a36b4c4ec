package dev.isochrone.server.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.server.certificate.Authority.Validity;
import dev.isochrone.testing.OpenSsl;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.Revocations;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.wire.tls.TlsFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateFilesTest {
  private static final Validity VALID =
      new Validity(Instant.parse("2026-03-01T12:00:00Z"), Duration.ofDays(30));

  private final Path dir;
  private final CertificateFiles files;

  CertificateFilesTest(@TempDir Path dir) {
    this.dir = dir.resolve("certs");
    this.files = CertificateFiles.of(this.dir);
  }

  @Test
  void createAuthorities_writesFilesWithPrivateKeys() throws IOException {
    assertThat(files.createAuthorities("demo", VALID))
        .containsExactly(
            dir.resolve("ca.key"),
            dir.resolve("ca.crt"),
            dir.resolve("client-ca.key"),
            dir.resolve("client-ca.crt"));

    assertThat(mode("ca.key")).isEqualTo("rw-------");
    assertThat(mode("client-ca.key")).isEqualTo("rw-------");
    Authority nodes = files.authority(CertificateFiles.NODES);
    assertThat(nodes.certificate()).isEqualTo(files.certificate("ca"));
    assertThat(nodes.certificate().getSubjectX500Principal().getName()).isEqualTo("CN=demo nodes");
  }

  @Test
  void createAuthorities_fileExists_writesNothing() throws IOException {
    Files.createDirectories(dir);
    Files.writeString(dir.resolve("client-ca.crt"), "mine");

    assertThatThrownBy(() -> files.createAuthorities("demo", VALID))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("client-ca.crt already exists");

    assertThat(dir).isDirectoryContaining("glob:**client-ca.crt");
    assertThat(dir.resolve("ca.key")).doesNotExist();
    assertThat(dir.resolve("client-ca.crt")).hasContent("mine");
  }

  @Test
  void revoke_severalAtOnce_losesNone() throws Exception {
    var _ = files.createAuthorities("demo", VALID);
    Authority clients = files.authority(CertificateFiles.CLIENTS);
    List<X509Certificate> certificates = new ArrayList<>();
    List<Callable<Path>> revocations = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      X509Certificate certificate = clients.issue(Subject.client("c" + i), VALID).certificate();
      certificates.add(certificate);
      revocations.add(() -> CertificateFiles.of(dir).revoke(List.of(certificate), Instant.EPOCH));
    }

    ExecutorService threads = Executors.newFixedThreadPool(revocations.size());
    var done = threads.invokeAll(revocations);
    threads.shutdown();

    List<X509CRL> lists = Revocations.read(done.get(0).get());
    assertThat(certificates)
        .allMatch(each -> lists.stream().anyMatch(list -> list.isRevoked(each)));
  }

  @Test
  void add_writesMissingAuthorities() throws IOException {
    var _ = files.createAuthorities("demo", VALID);
    Authority clients = files.authority(CertificateFiles.CLIENTS);
    CertificateFiles out = CertificateFiles.of(dir.resolve("out"));
    var authorities = Map.of("ca", files.certificate("ca"));

    assertThat(out.add("alice", clients.issue(Subject.client("alice"), VALID), authorities))
        .hasSize(3);
    assertThat(out.add("bob", clients.issue(Subject.client("bob"), VALID), authorities)).hasSize(2);
    assertThatThrownBy(() ->
            out.add(
                "eve",
                clients.issue(Subject.client("eve"), VALID),
                Map.of("ca", clients.certificate())))
        .hasMessageContaining("another authority");
    assertThat(out.has("eve")).isFalse();
  }

  @Test
  void open_invalidFiles_areNamed() throws IOException {
    var _ = files.createAuthorities("demo", VALID);
    TlsConfig good = TlsConfig.ofClient(file("ca.crt"), file("ca.crt"), file("ca.key"));
    Credentials opened = Credentials.open(good);
    assertThat(opened.keyManager()).isNotNull();

    refused(
        TlsConfig.ofClient(file("no.crt"), good.cert(), good.key()), "no.crt", "isochrone cert");
    refused(TlsConfig.ofClient(file("ca.key"), good.cert(), good.key()), "contains no certificate");
    refused(TlsConfig.ofClient(good.ca(), good.cert(), good.ca()), "contains no private key");
    refused(
        TlsConfig.ofClient(good.ca(), good.cert(), file("client-ca.key")),
        "client-ca.key",
        "does not belong to the certificate");
    Path old = file("old.key");
    Files.writeString(
        old,
        "-----BEGIN EC PRIVATE KEY-----\nMHcC\n-----END EC PRIVATE KEY-----\n",
        StandardCharsets.US_ASCII);
    refused(TlsConfig.ofClient(good.ca(), good.cert(), old), "damaged or not supported");
  }

  @Tag("ci")
  @ParameterizedTest
  @CsvSource({
    "genrsa -traditional -aes128 -passout pass:secret, is encrypted",
    "genpkey -algorithm ed25519 -aes128 -pass pass:secret, is encrypted",
    "ecparam -genkey -name secp256k1, not supported",
    "ecparam -genkey -name prime256v1 -param_enc explicit, not supported",
    "genpkey -algorithm ed448, not supported",
    "genrsa -traditional, does not belong to the certificate"
  })
  void open_unusableKeyOfOpenSsl_saysWhy(String command, String reason) throws Exception {
    var _ = files.createAuthorities("demo", VALID);
    new OpenSsl(dir).run(command + " -out other.key");

    refused(TlsConfig.ofClient(file("ca.crt"), file("ca.crt"), file("other.key")), reason);
  }

  private static void refused(TlsConfig config, String... parts) {
    assertThatThrownBy(() -> Credentials.open(config))
        .isInstanceOf(TlsFileException.class)
        .message()
        .contains(parts)
        .doesNotContain("MHcC");
  }

  private Path file(String name) {
    return dir.resolve(name);
  }

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file(name)));
  }
}
