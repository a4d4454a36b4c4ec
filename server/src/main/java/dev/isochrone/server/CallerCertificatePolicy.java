package dev.isochrone.server;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsFailureMessage;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which caller certificates a port accepts. */
public final class CallerCertificatePolicy {
  private static final Logger LOG = LoggerFactory.getLogger(CallerCertificatePolicy.class);

  private CallerCertificatePolicy() {}

  /** The policy of a gRPC or HTTP port. */
  static X509ExtendedTrustManager forPort(ListenConfig.Tls tls) {
    return switch (tls.callers()) {
      case CLIENTS -> tls.credentials().clientTrust();
      case NODES ->
          tls.credentials().nodeTrust(rejected -> {}); // Logged at the end of the handshake.
    };
  }

  /**
   * The policy of the Raft port: only node certificates are accepted. Rejected callers are logged
   * at most once a minute for each reason, because Ratis does not reveal their address.
   */
  public static X509ExtendedTrustManager forRaft(Credentials credentials) {
    RejectedCallerLog rejectedCallers = new RejectedCallerLog(Ticker.system());
    return credentials.nodeTrust(exception -> {
      String reason = TlsFailureMessage.ofCaller(exception);
      if (rejectedCallers.shouldLog(reason)) {
        LOG.warn("Raft port rejected a connection: {}", reason);
      }
    });
  }

  /** The port's TLS context for the JDK's TLS engine. Allows only TLS 1.3. */
  public static SSLContext createContext(ListenConfig.Tls tls) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          new KeyManager[] {tls.credentials().keyManager()},
          new TrustManager[] {forPort(tls)},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not support TLS 1.3", e);
    }
  }
}
