package dev.isochrone.server.encryption;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.server.encryption.WrappingKeyException.Kind;
import dev.isochrone.wire.tls.Credentials;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * A key of Vault's transit engine, 1.13 or newer, with which Vault encrypts (<b>wraps</b>) the
 * cluster's data keys. It must be of an AEAD type, as the default is.
 */
final class VaultWrappingKey implements WrappingKey {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Pattern TOKEN = Pattern.compile("\\p{Graph}+");
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * A client has a thread until it is collected, so all keys of one server share it. Each handshake
   * reads a changed file of authorities. The client expires, so that its connections and sessions
   * don't outlive a removed authority for long.
   */
  private static final Cache<KeyServiceConfig.Vault, HttpClient> CLIENTS =
      Caffeine.newBuilder()
          .expireAfterWrite(Duration.ofMinutes(10))
          .executor(Runnable::run)
          .build();

  private final WrappingKeyUri.Vault uri;
  private final Optional<KeyServiceConfig.Vault> server;

  VaultWrappingKey(WrappingKeyUri.Vault uri, Optional<KeyServiceConfig.Vault> server) {
    this.uri = uri;
    this.server = server;
  }

  @Override
  public byte[] wrap(byte[] secret, byte[] associatedData) throws WrappingKeyException {
    requireKey();
    Answer answer =
        call(
            "encrypt",
            Map.of("plaintext", base64(secret), "associated_data", base64(associatedData)));
    return field(answer, "ciphertext").getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public byte[] unwrap(byte[] wrapped, byte[] associatedData) throws WrappingKeyException {
    String ciphertext = new String(wrapped, StandardCharsets.US_ASCII);
    Answer answer =
        call(
            "decrypt", Map.of("ciphertext", ciphertext, "associated_data", base64(associatedData)));
    return Base64.getDecoder().decode(field(answer, "plaintext"));
  }

  /**
   * Checks that the key exists, by asking Vault to decrypt an invalid text. "encrypt" can't serve
   * for that: on a missing key, Vault takes it for the key's creation, and creates the key or
   * denies the call, depending on the token. Only "decrypt" says that the key is missing, and it
   * needs no further right.
   *
   * <p>The call never succeeds. With an existing key, Vault rejects the text with the status 400.
   * So the check passes on any 400 except "key not found".
   */
  private void requireKey() throws WrappingKeyException {
    Answer answer = call("decrypt", Map.of("ciphertext", "not a ciphertext"));
    WrappingKeyException failure = failure(answer);
    if (answer.status() != 400 || failure.kind() == Kind.MISSING) {
      throw failure;
    }
  }

  private record Answer(int status, JsonNode body) {}

  private String field(Answer answer, String name) throws WrappingKeyException {
    JsonNode value = answer.body().path("data").path(name);
    if (answer.status() == 200 && value.isTextual()) {
      return value.asText();
    }
    throw failure(answer);
  }

  private WrappingKeyException failure(Answer answer) {
    String error = answer.body().path("errors").path(0).asText().replaceAll("\\s+", " ").strip();
    Kind kind = Kind.UNAVAILABLE;
    if (answer.status() == 400 && error.contains("key not found")) {
      kind = Kind.MISSING;
    } else if (answer.status() == 400
        && (error.contains("authentication failed") || error.contains("invalid ciphertext"))) {
      kind = Kind.WRONG;
    }
    return new WrappingKeyException(kind, uri, "Vault answers " + answer.status() + " " + error);
  }

  private Answer call(String operation, Map<String, String> fields) throws WrappingKeyException {
    KeyServiceConfig.Vault vault =
        server.orElseThrow(() -> unavailable("security.encryption.vault is not configured"));
    try {
      String token = Files.readString(vault.tokenFile()).strip();
      if (!TOKEN.matcher(token).matches()) {
        throw unavailable(vault.tokenFile() + " does not hold a token");
      }
      HttpRequest request =
          HttpRequest.newBuilder(
                  vault.address().resolve("/v1/" + uri.mount() + "/" + operation + "/" + uri.key()))
              .header("X-Vault-Token", token)
              .timeout(TIMEOUT)
              .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(fields)))
              .build();
      HttpResponse<byte[]> response =
          client(vault).send(request, HttpResponse.BodyHandlers.ofByteArray());
      return new Answer(response.statusCode(), parse(response.body()));
    } catch (IOException | GeneralSecurityException e) {
      throw unavailable("the call to " + vault.address() + " failed: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable("the call was interrupted");
    }
  }

  /** Parses Vault's answer. A failure drops the parser's message, which may quote a key. */
  private JsonNode parse(byte[] body) throws WrappingKeyException {
    try {
      return JSON.readTree(body);
    } catch (IOException e) {
      throw unavailable("the answer is not JSON");
    }
  }

  private static HttpClient client(KeyServiceConfig.Vault vault)
      throws IOException, GeneralSecurityException {
    HttpClient client = CLIENTS.getIfPresent(vault);
    if (client == null) {
      HttpClient.Builder builder =
          HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
      if (vault.caFile().isPresent()) {
        builder.sslContext(trusting(vault.caFile().get()));
      }
      client = builder.build();
      CLIENTS.put(vault, client);
    }
    return client;
  }

  private static SSLContext trusting(Path caFile) throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {Credentials.trustIn(caFile)}, null);
    return context;
  }

  private WrappingKeyException unavailable(String reason) {
    return new WrappingKeyException(Kind.UNAVAILABLE, uri, reason);
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
