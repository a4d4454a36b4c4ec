package dev.isochrone.backup.store;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A prefix in a bucket of S3, or of a compatible store. Credentials come from the SDK's default
 * chain.
 */
final class S3Store implements ObjectStore {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Long enough to send the largest file over a link of 1 Mbit/s. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

  private static final int CONFLICT = 409;
  private static final int PRECONDITION_FAILED = 412;
  private static final String FORM =
      "write s3://BUCKET/PREFIX?region=REGION, and for another store than AWS ?endpoint=https://HOST:PORT";

  private final S3Client client;
  private final String bucket;
  private final String prefix;

  /**
   * Whether a deletion has shown that the bucket keeps versions. A deleted file then stays in the
   * bucket until {@code purge} destroys it.
   */
  private volatile boolean hasVersions;

  private S3Store(S3Client client, String bucket, String prefix) {
    this.client = client;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  static S3Store at(String location) {
    return at(location, S3Client.builder());
  }

  static S3Store at(String location, S3ClientBuilder builder) {
    URI uri = parse(location);
    Map<String, String> options =
        uri.getQuery() == null
            ? Map.of()
            : Splitter.on('&').withKeyValueSeparator('=').split(uri.getQuery());
    if (uri.getAuthority() == null
        || uri.getAuthority().contains("@")
        || options.isEmpty()
        || !Set.of("region", "endpoint").containsAll(options.keySet())) {
      throw new IllegalArgumentException(FORM);
    }
    builder
        .region(Region.of(options.getOrDefault("region", "us-east-1")))
        .httpClientBuilder(
            UrlConnectionHttpClient.builder().connectionTimeout(TIMEOUT).socketTimeout(TIMEOUT))
        .overrideConfiguration(settings ->
            settings
                .apiCallTimeout(CALL_TIMEOUT)
                // A conflict means that a conditional put has met another request for its file.
                .retryStrategy(retries -> retries.retryOnException(e -> hasStatus(e, CONFLICT))))
        // Not all stores know the newer checksums, and each file has its own.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    String endpoint = options.get("endpoint");
    if (endpoint != null) {
      if (!endpoint.matches("https?://[^@/]+/?")) {
        throw new IllegalArgumentException(FORM);
      }
      builder.endpointOverride(parse(endpoint)).forcePathStyle(true);
    }
    String path = CharMatcher.is('/').trimFrom(uri.getPath());
    return new S3Store(builder.build(), uri.getAuthority(), path.isEmpty() ? "" : path + "/");
  }

  /** Parses a URI. The error message omits the text, because it may have a password. */
  private static URI parse(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(FORM);
    }
  }

  @Override
  public boolean create(String name, byte[] content) throws IOException {
    try {
      client.putObject(
          put -> put.bucket(bucket).key(prefix + name).ifNoneMatch("*").contentMD5(md5(content)),
          RequestBody.fromBytes(content));
      return true;
    } catch (SdkException e) {
      if (hasStatus(e, PRECONDITION_FAILED)) {
        // The file exists. It may be this call's own: the SDK repeats a put whose answer is lost,
        // and the repetition finds the file. So equal content counts as created.
        return read(name).filter(found -> Arrays.equals(found, content)).isPresent();
      }
      throw failure(e);
    }
  }

  /** A bucket with Object Lock takes no file without a checksum. */
  @SuppressWarnings("deprecation") // MD5 is the checksum that all stores know.
  private static String md5(byte[] content) {
    return Base64.getEncoder().encodeToString(Hashing.md5().hashBytes(content).asBytes());
  }

  private static boolean hasStatus(Throwable failure, int status) {
    return failure instanceof S3Exception refused && refused.statusCode() == status;
  }

  @Override
  public Optional<byte[]> read(String name) throws IOException {
    try {
      return Optional.of(
          client
              .getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name))
              .asByteArrayUnsafe());
    } catch (NoSuchKeyException e) {
      return Optional.empty();
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  @Override
  public List<String> list(String folder) throws IOException {
    try {
      return client
          .listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix + folder + "/"))
          .contents()
          .stream()
          .map(object -> object.key().substring(prefix.length()))
          .sorted()
          .toList();
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      var answer = client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
      if (Boolean.TRUE.equals(answer.deleteMarker())) {
        hasVersions = true;
      }
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  @Override
  public Optional<String> purge(String folder, Predicate<String> isObsolete) throws IOException {
    if (!hasVersions) {
      return Optional.empty();
    }
    try {
      return new S3Versions(client, bucket)
          .purge(prefix + folder + "/", key -> isObsolete.test(key.substring(prefix.length())))
          .map(reason -> "%s keeps versions of pruned files: %s".formatted(this, reason));
    } catch (SdkException e) {
      throw failure(e);
    }
  }

  private IOException failure(SdkException e) {
    return new IOException(this + ": " + e.getMessage(), e);
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public String toString() {
    return "s3://" + bucket + "/" + prefix;
  }
}
