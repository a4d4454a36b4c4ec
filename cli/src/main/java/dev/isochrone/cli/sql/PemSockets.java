package dev.isochrone.cli.sql;

import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.postgresql.ssl.WrappedFactory;

/** Gives pgJDBC the TLS files of the other commands. The driver creates it by its name. */
public final class PemSockets extends WrappedFactory {
  public PemSockets(Properties properties) throws IOException, GeneralSecurityException {
    Path authority = Path.of(properties.getProperty("sslrootcert"));
    KeyManager[] keys = {};
    if (properties.containsKey("sslcert")) {
      Path certificate = Path.of(properties.getProperty("sslcert"));
      Path key = Path.of(properties.getProperty("sslkey"));
      keys =
          new KeyManager[] {
            Credentials.open(TlsConfig.ofClient(authority, certificate, key)).keyManager()
          };
    }
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys, new TrustManager[] {Credentials.trustIn(authority)}, null);
    factory = context.getSocketFactory();
  }

  /** Makes the driver verify the server, and show the certificate if there is one. */
  static void configure(Properties properties, Path authority, Optional<TlsConfig> certificate) {
    properties.setProperty("sslmode", "verify-full");
    properties.setProperty("sslfactory", PemSockets.class.getName());
    properties.setProperty("sslrootcert", authority.toString());
    certificate.ifPresent(files -> {
      properties.setProperty("sslcert", files.cert().toString());
      properties.setProperty("sslkey", files.key().toString());
    });
  }
}
