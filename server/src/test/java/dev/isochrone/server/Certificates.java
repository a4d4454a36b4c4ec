package dev.isochrone.server;

import dev.isochrone.model.Region;
import dev.isochrone.server.certificate.Authority;
import dev.isochrone.server.certificate.Authority.Validity;
import dev.isochrone.server.certificate.CertificateFiles;
import dev.isochrone.server.certificate.Subject;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.Pem;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Valid and invalid certificates of a cluster, in a directory. */
final class Certificates {
  /** A period that ended in 2021. */
  private static final Validity OVER =
      new Validity(Instant.parse("2021-01-01T00:00:00Z"), Duration.ofDays(30));

  private final Path dir;
  private final CertificateFiles files;

  private Certificates(Path dir) {
    this.dir = dir;
    this.files = CertificateFiles.of(dir);
  }

  static Certificates in(Path dir) throws IOException {
    Certificates certificates = new Certificates(dir);
    Validity validity = new Validity(OVER.from(), Duration.ofDays(100 * 365));
    if (!certificates.files.has(CertificateFiles.NODES)) {
      var _ = certificates.files.createAuthorities("test", validity);
    }
    return certificates;
  }

  /** A node with this host name. */
  TlsConfig node(String name, String host) throws IOException {
    return config(name, CertificateFiles.NODES, subject(name, host), valid());
  }

  TlsConfig nodeOfThePast(String name) throws IOException {
    return config(name, CertificateFiles.NODES, subject(name, "127.0.0.1"), OVER);
  }

  TlsConfig client(String name) throws IOException {
    return config(name, CertificateFiles.CLIENTS, Subject.client(name), valid());
  }

  TlsConfig clientOfThePast(String name) throws IOException {
    return config(name, CertificateFiles.CLIENTS, Subject.client(name), OVER);
  }

  /** A client whose certificate is signed by the authority for nodes. */
  TlsConfig clientOfNodes(String name) throws IOException {
    return config(name, CertificateFiles.NODES, Subject.client(name), valid());
  }

  /** A caller that trusts this cluster but presents a certificate of another one. */
  TlsConfig showing(TlsConfig other) {
    return new TlsConfig(
        file("ca.crt"), other.cert(), other.key(), Optional.of(file("client-ca.crt")));
  }

  /** Replaces a certificate and its key. */
  void renew(String name, String host) throws IOException {
    Files.delete(file(name + ".crt"));
    Files.delete(file(name + ".key"));
    var _ = node(name, host);
  }

  /** Adds these certificates to the list of revoked ones, and returns its file. */
  Path revoke(TlsConfig... revoked) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    for (TlsConfig each : revoked) {
      all.addAll(Pem.certificates(each.cert()));
    }
    return files.revoke(all, OVER.from());
  }

  /** The same side with the list of revoked certificates. */
  TlsConfig checkingRevocation(TlsConfig side) throws IOException {
    return new TlsConfig(
        side.ca(), side.cert(), side.key(), side.clientCa(), List.of(), Optional.of(revoke()));
  }

  static Credentials open(TlsConfig config) throws IOException {
    return Credentials.open(config);
  }

  private static Validity valid() {
    return new Validity(Instant.parse("2022-01-01T00:00:00Z"), Duration.ofDays(90 * 365));
  }

  private static Subject subject(String name, String host) {
    return Subject.node(name, List.of(host), Optional.of(new Region("eu-west")));
  }

  private TlsConfig config(String name, String authority, Subject subject, Validity validity)
      throws IOException {
    Authority signer = files.authority(authority);
    var _ = files.add(name, signer.issue(subject, validity), Map.of());
    return new TlsConfig(
        file("ca.crt"),
        file(name + ".crt"),
        file(name + ".key"),
        Optional.of(file("client-ca.crt")));
  }

  private Path file(String name) {
    return dir.resolve(name);
  }
}
