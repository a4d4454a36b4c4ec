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
 * Keeps other web sites from calling the console through a visitor's browser. That would be
 * dangerous, because the browser can reach the loopback interface, and presents the visitor's
 * client certificate without being asked.
 */
final class SameSite {
  private static final int DNS_NAME = 2;

  private SameSite() {}

  /**
   * Whether the request's Host header names this node. A foreign site can point its own name at the
   * node's address (DNS rebinding), so a name must be in the node's certificate. An IP address and
   * {@code localhost} are always accepted, because a foreign site's pages can't have them as their
   * origin.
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

  /** Whether a name of the certificate is the host, or a wildcard for the host's first label. */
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
