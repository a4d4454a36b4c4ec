package dev.isochrone.console;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.isochrone.server.http.HttpSite;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * Keeps other sites from using a visitor's browser, which can reach loopback and shows its
 * certificate by itself.
 */
final class SameSite {
  private static final int DNS_NAME = 2;

  private SameSite() {}

  /**
   * Whether the request names this node. A site can point its own name at the node's address (DNS
   * rebinding), but its pages can't have an address or {@code localhost} as their origin.
   */
  static boolean isOwnHost(HttpSite.Request request) {
    String host;
    try {
      host = HostAndPort.fromString(request.header("host")).getHost().toLowerCase(Locale.ROOT);
    } catch (IllegalArgumentException e) {
      return false;
    }
    return host.equals("localhost")
        || InetAddresses.isInetAddress(host)
        || request.tls().stream()
            .flatMap(SameSite::certifiedNames)
            .anyMatch(name -> matches(name, host));
  }

  /**
   * Whether a script of the console has sent the request. Browsers name the origin of every POST.
   */
  static boolean isFromOwnPage(HttpSite.Request request) {
    String origin = (request.tls().isPresent() ? "https://" : "http://") + request.header("host");
    return request.method().equals("POST")
        && request.header("content-type").equals("application/json")
        && request.header("origin").equalsIgnoreCase(origin);
  }

  private static boolean matches(String certified, String host) {
    return certified.equalsIgnoreCase(host)
        || certified.equalsIgnoreCase(host.replaceFirst("^[^.]+", "*"));
  }

  private static Stream<String> certifiedNames(SSLSession session) {
    try {
      return Stream.ofNullable(
              ((X509Certificate) session.getLocalCertificates()[0]).getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .filter(name -> name.get(0).equals(DNS_NAME))
          .map(name -> name.get(1).toString());
    } catch (CertificateParsingException e) {
      return Stream.of();
    }
  }
}
