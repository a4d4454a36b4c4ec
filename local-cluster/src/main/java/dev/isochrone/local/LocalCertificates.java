package dev.isochrone.local;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.Region;
import dev.isochrone.server.certificate.Authority;
import dev.isochrone.server.certificate.CertificateFiles;
import dev.isochrone.server.certificate.Subject;
import dev.isochrone.server.config.TlsPart;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificates of a cluster on one machine, in the subdirectory {@code tls} of its directory.
 * There is one for each server and one for clients, called {@code local}. Missing certificates are
 * created; existing ones are reused.
 */
public final class LocalCertificates {
  private static final Duration VALID = Duration.ofDays(365);
  public static final String CLIENT = "local";
  private static final String CERTIFICATE = ".crt";
  private static final String KEY = ".key";

  private final Path dir;

  private LocalCertificates(Path dir) {
    this.dir = dir;
  }

  /**
   * The holder of a server certificate.
   *
   * @param hosts host names and addresses by which the server is called
   */
  public record Holder(String name, Region region, List<String> hosts) {
    private Subject subject() {
      List<String> all = Stream.concat(hosts.stream(), Stream.of("localhost")).distinct().toList();
      return Subject.node(name, all, Optional.of(region));
    }
  }

  /**
   * Returns the certificates of a cluster and creates the missing ones.
   *
   * @param cluster directory of the cluster
   * @param name name of the cluster, for the certificates' subject
   */
  public static LocalCertificates in(
      Path cluster, String name, List<Holder> holders, PhysicalClock clock) throws IOException {
    Path dir = cluster.resolve("tls");
    CertificateFiles files = CertificateFiles.of(dir);
    Authority.Validity validity =
        new Authority.Validity(Instant.ofEpochMilli(clock.millis()), VALID);
    if (!files.has(CertificateFiles.NODES)) {
      var _ = files.createAuthorities(name, validity);
    }
    for (Holder holder : holders) {
      add(files, CertificateFiles.NODES, holder.subject(), validity);
    }
    add(files, CertificateFiles.CLIENTS, Subject.client(CLIENT), validity);
    return new LocalCertificates(dir);
  }

  private static void add(
      CertificateFiles files, String authority, Subject subject, Authority.Validity validity)
      throws IOException {
    if (!files.has(subject.name())) {
      var _ =
          files.add(subject.name(), files.authority(authority).issue(subject, validity), Map.of());
    }
  }

  /** Returns the TLS files of a server. */
  public TlsConfig ofServer(String name) {
    return new TlsConfig(
        file(CertificateFiles.NODES, CERTIFICATE),
        file(name, CERTIFICATE),
        file(name, KEY),
        Optional.of(file(CertificateFiles.CLIENTS, CERTIFICATE)));
  }

  /**
   * Returns the TLS files of a server as a section of its configuration file, relative to the
   * server's directory.
   */
  public TlsPart part(String name) {
    String above = "../tls/";
    return new TlsPart(
        above + CertificateFiles.NODES + CERTIFICATE,
        above + name + CERTIFICATE,
        above + name + KEY,
        above + CertificateFiles.CLIENTS + CERTIFICATE,
        /* serverNames= */ null,
        /* crl= */ null);
  }

  /** Returns the TLS files of a client. */
  public TlsConfig ofClient() {
    return TlsConfig.ofClient(
        file(CertificateFiles.NODES, CERTIFICATE), file(CLIENT, CERTIFICATE), file(CLIENT, KEY));
  }

  private Path file(String name, String suffix) {
    return dir.resolve(name + suffix);
  }
}
