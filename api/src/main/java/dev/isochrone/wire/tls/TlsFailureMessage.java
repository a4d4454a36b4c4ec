package dev.isochrone.wire.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Explains a failed TLS handshake to an operator. The TLS libraries report failures through
 * different exception classes and texts; only this class interprets them.
 */
public final class TlsFailureMessage {
  /** A TLS alert from the other side, by the name that both libraries use, and its explanation. */
  private record Alert(String name, String meaning) {}

  private static final List<Alert> ALERTS =
      List.of(
          new Alert(
              "certificate_required",
              "the server requires a client certificate; configure one signed by its client-ca"),
          new Alert(
              "certificate_expired",
              "the server rejected this side's certificate because it has expired; create a new one"
                  + " with isochrone cert"),
          new Alert(
              "certificate_revoked",
              "the server rejected this side's certificate because it is revoked; create a new one"
                  + " with isochrone cert"),
          new Alert(
              "unknown_ca",
              "the server does not trust the authority of this side's certificate; use one signed"
                  + " by its client-ca"),
          new Alert(
              "bad_certificate",
              "the server rejected this side's certificate; use one signed by its client-ca"),
          new Alert(
              "certificate_unknown",
              "the server rejected this side's certificate; use a valid one signed by its"
                  + " client-ca"),
          // OpenSSL reports an unknown authority with this alert.
          new Alert(
              "internal_error",
              "the server rejected this side's certificate; use one signed by its client-ca"),
          new Alert(
              "protocol_version",
              "the server does not support TLS 1.3, the only version that Isochrone uses"));

  private static final int CAUSES_MAX = 16;

  private TlsFailureMessage() {}

  /** Returns the cause and the next step; empty if the failure is not about TLS. */
  public static Optional<String> ofServer(Throwable failure) {
    List<Throwable> causes = causes(failure);
    Optional<String> certificateFailure =
        causes.stream().flatMap(c -> explainCertificate(c, causes).stream()).findFirst();
    if (certificateFailure.isPresent()) {
      return certificateFailure;
    }
    for (Throwable cause : causes) {
      String text = text(cause);
      if (cause.getClass().getSimpleName().equals("NotSslRecordException")) {
        return Optional.of(
            "the server does not use TLS; remove the certificates here, or configure tls on the"
                + " server");
      } else if (text.contains("not settings") && text.contains("bytes: 1503")) {
        return Optional.of(
            "the server requires TLS; configure a certificate (--tls-ca, --tls-cert, --tls-key)");
      }
    }
    return causes.stream()
        .filter(SSLException.class::isInstance)
        .findFirst()
        .map(TlsFailureMessage::explainAlert);
  }

  /** Explains why this side rejected the server's certificate. */
  private static Optional<String> explainCertificate(Throwable cause, List<Throwable> all) {
    if (!(cause instanceof CertificateException)) {
      return Optional.empty();
    }
    if (has(all, CertificateExpiredException.class)) {
      return Optional.of(
          "the server's certificate has expired; create a new one with isochrone cert node");
    }
    if (has(all, CertificateNotYetValidException.class)) {
      return Optional.of(
          "the server's certificate is not valid yet; check the clocks of both machines");
    }
    String text = text(cause);
    if (text.endsWith(" is revoked")) {
      return Optional.of(
          "the server's certificate is revoked; create a new one with isochrone cert node");
    }
    if (text.contains("subject alternative") || text.contains("no name matching")) {
      return Optional.of(
          "the server's certificate is for another name ("
              + cause.getMessage()
              + "); connect to a name in the certificate, or create one with --host");
    }
    return Optional.of(
        "the server's certificate was signed by an authority that is not trusted here; check ca"
            + " (--tls-ca) and the server's address");
  }

  /** Explains to the operator of a server why a caller's handshake failed. */
  public static String ofCaller(Throwable failure) {
    for (Throwable cause : causes(failure)) {
      if (cause instanceof CertificateException) {
        return "its certificate was rejected: " + cause.getMessage();
      } else if (cause.getClass().getSimpleName().equals("NotSslRecordException")) {
        return "the caller does not use TLS"; // The library's message quotes the received bytes.
      }
    }
    String text = text(failure).replace(' ', '_');
    return text.contains("peer_did_not_return_a_certificate")
            || text.contains("empty_client_certificate_chain")
        ? "the caller sent no certificate"
        : String.valueOf(failure.getMessage());
  }

  private static String explainAlert(Throwable cause) {
    String text = text(cause).replace(' ', '_');
    return ALERTS.stream()
        .filter(alert -> text.contains(alert.name()))
        .map(Alert::meaning)
        .findFirst()
        .orElse("the TLS handshake with the server failed: " + cause.getMessage());
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
    return causes.stream().anyMatch(type::isInstance);
  }

  private static String text(Throwable cause) {
    return String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
  }

  private static List<Throwable> causes(Throwable failure) {
    List<Throwable> causes = new ArrayList<>();
    @Nullable Throwable next = failure;
    while (next != null && causes.size() < CAUSES_MAX) {
      causes.add(next);
      next = next.getCause();
    }
    return causes;
  }
}
