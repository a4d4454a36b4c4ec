package dev.isochrone.wire.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Decides whether a certificate of a trusted authority belongs to a server of the cluster. Its
 * purposes (extended key usages) alone don't tell. The tool cert-manager by default gives a
 * client's certificate no purposes, which allows all, and Vault gives it the purposes of a server.
 * Thread-safe.
 *
 * <p>So a server's certificate needs the purpose serverAuth, and one more proof: a serial number
 * from {@code isochrone cert} ({@link SerialNumbers}), or one of the configured names of servers,
 * or, if no names are configured, authorities that sign for no client.
 */
final class ServerRecognition {
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

  /** The types of alternative names that count: DNS name, URI and IP address. */
  private static final Set<Integer> NAME_TYPES = Set.of(2, 6, 7);

  private final List<Pattern> names;
  private final BooleanSupplier areAuthoritiesSeparate;

  /**
   * Creates the rule.
   *
   * @param names as in {@link TlsConfig#serverNames}
   * @param areAuthoritiesSeparate see {@link #areSeparate}; matters only without names
   */
  ServerRecognition(List<String> names, BooleanSupplier areAuthoritiesSeparate) {
    this.names = names.stream().map(ServerRecognition::pattern).toList();
    this.areAuthoritiesSeparate = areAuthoritiesSeparate;
  }

  /**
   * The pattern for a configured name, in which {@code *} stands for any text without a dot or
   * slash.
   */
  private static Pattern pattern(String name) {
    return Pattern.compile(
        Arrays.stream(name.split("\\*", -1))
            .map(Pattern::quote)
            .collect(Collectors.joining("[^./]*")),
        Pattern.CASE_INSENSITIVE);
  }

  /** Throws with the reason unless the certificate is a server's. */
  void check(X509Certificate certificate) throws CertificateException {
    List<String> purposes = certificate.getExtendedKeyUsage();
    if (purposes == null || !purposes.contains(SERVER_AUTH)) {
      throw notAServer(certificate, "it lacks the purpose serverAuth");
    } else if (SerialNumbers.isOwn(certificate)) {
      return;
    } else if (names.isEmpty() && !areAuthoritiesSeparate.getAsBoolean()) {
      throw notAServer(
          certificate,
          "its authority may also sign for clients, so tls.server-names must list the names of servers");
    } else if (!names.isEmpty() && !hasServerName(certificate)) {
      throw notAServer(certificate, "none of its alternative names is in tls.server-names");
    }
  }

  private boolean hasServerName(X509Certificate certificate) throws CertificateException {
    return Stream.ofNullable(certificate.getSubjectAlternativeNames())
        .flatMap(Collection::stream)
        .filter(entry -> NAME_TYPES.contains(entry.get(0)))
        .map(entry -> entry.get(1).toString())
        .anyMatch(name -> names.stream().anyMatch(pattern -> pattern.matcher(name).matches()));
  }

  /**
   * Whether no certificate can descend from both lists of authorities. That is only known if each
   * list goes up to its roots.
   */
  static boolean areSeparate(X509Certificate[] ofServers, X509Certificate[] ofClients) {
    return hasItsRoots(ofServers)
        && hasItsRoots(ofClients)
        && Collections.disjoint(subjects(ofServers), subjects(ofClients));
  }

  private static boolean hasItsRoots(X509Certificate[] authorities) {
    return Arrays.stream(authorities)
        .map(X509Certificate::getIssuerX500Principal)
        .allMatch(subjects(authorities)::contains);
  }

  private static List<X500Principal> subjects(X509Certificate[] authorities) {
    return Arrays.stream(authorities).map(X509Certificate::getSubjectX500Principal).toList();
  }

  private static CertificateException notAServer(X509Certificate certificate, String reason) {
    return new CertificateException(
        certificate.getSubjectX500Principal()
            + " does not count as a server: "
            + reason
            + " (docs/setup/tls.md)");
  }
}
