package dev.isochrone.server.metrics;

import dev.isochrone.wire.tls.Credentials;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** The metrics that show when a server's certificate and its revocation lists expire. */
public final class CertificateMeter {
  private CertificateMeter() {}

  /** Registers the metrics; they follow the files when these are replaced. */
  public static void bind(MeterRegistry registry, Credentials credentials) {
    Gauge.builder(
            "isochrone_certificate_expiry_timestamp_seconds",
            credentials,
            current -> current.expires().getEpochSecond())
        .description("When the server's certificate expires, in seconds since 1970")
        .register(registry);
    if (credentials.revocations().isConfigured()) {
      Gauge.builder(
              "isochrone_crl_expiry_timestamp_seconds",
              credentials,
              current -> current.revocations().expires().getEpochSecond())
          .description(
              "When newer revocation lists are due, in seconds since 1970; 0: the file is unusable")
          .register(registry);
    }
  }
}
