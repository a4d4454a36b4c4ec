package dev.isochrone.server.access;

import dev.isochrone.model.Region;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.server.certificate.Subject;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads the identity in a client certificate that the TLS handshake has verified. */
final class CertificateIdentity {
  /** The numbers by which X.509 tags the kinds of alternative names, here and in {@code URI}. */
  private static final int DNS_NAME = 2;

  private static final int URI = 6;

  private CertificateIdentity() {}

  /**
   * Returns the certificate's name and region. The name is the common name. Without one it is the
   * first URI or DNS name, as in certificates of SPIFFE, or else the serial number.
   *
   * <p>A URI of the form {@code isochrone://region/NAME} gives the region, and never the name.
   */
  static Identity of(X509Certificate certificate) {
    List<String> uris = alternativeNames(certificate, URI);
    Principal principal =
        Stream.of(
                commonNames(certificate),
                uris.stream().filter(uri -> !uri.startsWith(Subject.REGION_URI)).toList(),
                alternativeNames(certificate, DNS_NAME))
            .flatMap(List::stream)
            .findFirst()
            .flatMap(name -> Principal.ifValid(Principal.Kind.CERTIFICATE, name))
            .orElseGet(() ->
                new Principal(
                    Principal.Kind.CERTIFICATE,
                    "serial " + certificate.getSerialNumber().toString(16)));
    Optional<Region> region =
        uris.stream()
            .filter(uri -> uri.startsWith(Subject.REGION_URI))
            .map(uri -> uri.substring(Subject.REGION_URI.length()))
            .filter(Region::isName)
            .findFirst()
            .map(Region::new);
    return new Identity(principal, Set.of(), region);
  }

  /** The common names of the certificate's subject, the most specific one first. */
  private static List<String> commonNames(X509Certificate certificate) {
    List<String> names = new ArrayList<>();
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String name) {
          names.add(0, name);
        }
      }
      return names;
    } catch (InvalidNameException e) {
      return List.of();
    }
  }

  private static List<String> alternativeNames(X509Certificate certificate, int type) {
    try {
      return Stream.ofNullable(certificate.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .filter(entry -> entry.get(0).equals(type))
          .map(entry -> entry.get(1).toString())
          .toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }
}
