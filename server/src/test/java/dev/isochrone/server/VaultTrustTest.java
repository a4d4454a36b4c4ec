package dev.isochrone.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which certificates of Vault a server trusts. */
@Timeout(60)
class VaultTrustTest {
  private static final byte[] ANY = {1};

  @TempDir Path dir;

  @Test
  void unwrap_authorityWasRenewed_trustsItAtOnce() throws Exception {
    Path trusted = Certificates.in(dir.resolve("old")).node("vault", "127.0.0.1").ca();
    TlsConfig renewed = Certificates.in(dir.resolve("new")).node("vault", "127.0.0.1");
    HttpsServer vault = startFakeVault(renewed);
    try {
      WrappingKey key = key(vault, trusted);
      assertThatThrownBy(() -> key.unwrap(ANY, ANY))
          .isInstanceOf(WrappingKeyException.class)
          .hasMessageContaining("SSLHandshakeException");

      Files.move(
          Files.copy(renewed.ca(), dir.resolve("next.crt")),
          trusted,
          StandardCopyOption.ATOMIC_MOVE);

      assertThat(key.unwrap(ANY, ANY)).containsExactly(7);
    } finally {
      vault.stop(0);
    }
  }

  @Test
  void unwrap_certificateOfAnotherHost_isRefused() throws Exception {
    TlsConfig other = Certificates.in(dir).node("vault", "other.example");
    HttpsServer vault = startFakeVault(other);
    try {
      WrappingKey key = key(vault, other.ca());

      assertThatThrownBy(() -> key.unwrap(ANY, ANY)).hasMessageContaining("SSLHandshakeException");
    } finally {
      vault.stop(0);
    }
  }

  private WrappingKey key(HttpsServer vault, Path authorities) throws Exception {
    var config =
        new KeyServiceConfig.Vault(
            URI.create("https://127.0.0.1:" + vault.getAddress().getPort()),
            Files.writeString(dir.resolve("token"), "token"),
            Optional.of(authorities));
    return WrappingKeys.open(
        WrappingKeyUri.parse("vault:transit/a"),
        new KeyServiceConfig(Optional.of(config), Optional.empty()));
  }

  /** Decrypts everything to the byte 7. */
  private static HttpsServer startFakeVault(TlsConfig tls) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {Credentials.open(tls).keyManager()}, null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] answer = "{\"data\": {\"plaintext\": \"Bw==\"}}".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
          }
        });
    server.start();
    return server;
  }
}
