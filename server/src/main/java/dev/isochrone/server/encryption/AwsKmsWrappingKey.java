package dev.isochrone.server.encryption;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import dev.isochrone.server.encryption.WrappingKeyException.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.KmsClientBuilder;
import software.amazon.awssdk.services.kms.model.IncorrectKeyException;
import software.amazon.awssdk.services.kms.model.InvalidCiphertextException;
import software.amazon.awssdk.services.kms.model.NotFoundException;

/**
 * A key of AWS KMS. Credentials come from the SDK's default chain. The SDK's classes load with this
 * class, so servers with other keys don't pay for them.
 */
final class AwsKmsWrappingKey implements WrappingKey {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int CLIENTS_MAX = 64;

  /** A client has threads that only closing ends, so all keys of one service share it. */
  private static final LoadingCache<Service, KmsClient> CLIENTS =
      Caffeine.newBuilder()
          .maximumSize(CLIENTS_MAX)
          .executor(Runnable::run)
          .<Service, KmsClient>removalListener(
              (service, client, cause) -> Objects.requireNonNull(client).close())
          .build(AwsKmsWrappingKey::connect);

  private record Service(String region, Optional<URI> endpoint) {}

  private final WrappingKeyUri.AwsKms uri;
  private final Service service;

  AwsKmsWrappingKey(WrappingKeyUri.AwsKms uri, Optional<URI> endpoint) {
    this.uri = uri;
    this.service = new Service(uri.region(), endpoint);
  }

  @Override
  public byte[] wrap(byte[] secret, byte[] associatedData) throws WrappingKeyException {
    try {
      return CLIENTS
          .get(service)
          .encrypt(request ->
              request
                  .keyId(uri.arn())
                  .plaintext(SdkBytes.fromByteArray(secret))
                  .encryptionContext(context(associatedData)))
          .ciphertextBlob()
          .asByteArray();
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  @Override
  public byte[] unwrap(byte[] wrapped, byte[] associatedData) throws WrappingKeyException {
    try {
      return CLIENTS
          .get(service)
          .decrypt(request ->
              request
                  .keyId(uri.arn())
                  .ciphertextBlob(SdkBytes.fromByteArray(wrapped))
                  .encryptionContext(context(associatedData)))
          .plaintext()
          .asByteArray();
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  /** The same context as in Tink's own KMS client. */
  private static Map<String, String> context(byte[] associatedData) {
    return associatedData.length == 0
        ? Map.of()
        : Map.of("associatedData", HexFormat.of().formatHex(associatedData));
  }

  /**
   * Translates an error of KMS. A key that is disabled, or waits for its deletion, can come back,
   * so it counts as unavailable and not as missing.
   */
  private WrappingKeyException failure(SdkException e) {
    Kind kind = Kind.UNAVAILABLE;
    if (e instanceof NotFoundException) {
      kind = Kind.MISSING;
    } else if (e instanceof InvalidCiphertextException || e instanceof IncorrectKeyException) {
      kind = Kind.WRONG;
    }
    return new WrappingKeyException(
        kind, uri, e.getClass().getSimpleName() + ": " + e.getMessage());
  }

  private static KmsClient connect(Service service) {
    KmsClientBuilder builder =
        KmsClient.builder()
            .region(Region.of(service.region()))
            .httpClientBuilder(
                UrlConnectionHttpClient.builder().connectionTimeout(TIMEOUT).socketTimeout(TIMEOUT))
            .overrideConfiguration(settings -> settings.apiCallTimeout(TIMEOUT));
    service.endpoint().ifPresent(builder::endpointOverride);
    return builder.build();
  }
}
