package dev.isochrone.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.server.Threads;
import dev.isochrone.server.disk.DurableFile;
import dev.isochrone.wire.access.SecretFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an OpenID provider. A thread reads them every five minutes, and sooner if a
 * token names an unknown one. Keys from an address are saved, so that a node of a region that is
 * cut off accepts tokens after a restart, too. Thread-safe.
 */
final class ProviderKeys implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

  /** Any caller can name an unknown key, and must not flood the provider through this node. */
  private static final Duration REFRESH_INTERVAL_MIN = Duration.ofSeconds(5);

  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int BYTES_MAX = 1 << 20;

  private final URI source;
  private final Path saved;
  private final Ticker ticker;
  private final ScheduledExecutorService thread = Threads.scheduler("oidc-keys");
  private volatile Optional<JWKSet> current = Optional.empty();

  @GuardedBy("this") private TimeLimit nextRefresh;

  private ProviderKeys(URI source, Path saved, Ticker ticker) {
    this.source = source;
    this.saved = saved;
    this.ticker = ticker;
    this.nextRefresh = TimeLimit.in(Duration.ZERO, ticker);
  }

  /**
   * Starts to read the keys.
   *
   * @param saved where to keep the keys from an address
   * @throws IOException the source is a file, and it can't be used
   */
  static ProviderKeys open(URI source, Path saved, Ticker ticker) throws IOException {
    ProviderKeys keys = new ProviderKeys(source, saved, ticker);
    keys.current = keys.isFile() ? Optional.of(keys.read()) : keys.loadSaved();
    Threads.every(keys.thread, Duration.ZERO, REFRESH_INTERVAL, keys::refresh);
    return keys;
  }

  /** The last keys that could be read; empty if there never were any. */
  Optional<JWKSet> current() {
    return current;
  }

  /** Reads the keys again in the background, unless that has just been asked for. */
  synchronized void refreshSoon() {
    if (nextRefresh.isExpired() && !thread.isShutdown()) {
      // Allows no further request while this one runs, which can take two timeouts.
      nextRefresh = TimeLimit.in(REFRESH_INTERVAL_MIN.plusMillis(2L * TIMEOUT_MILLIS), ticker);
      thread.execute(() -> {
        refresh();
        synchronized (this) {
          nextRefresh = TimeLimit.in(REFRESH_INTERVAL_MIN, ticker);
        }
      });
    }
  }

  private void refresh() {
    try {
      Optional<JWKSet> before = current;
      JWKSet keys = read();
      current = Optional.of(keys);
      if (!isFile() && !current.equals(before)) {
        DurableFile.replace(saved, (source + "\n" + keys + "\n").getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("keys of the OpenID provider at {} were not renewed: {}", source, e.toString());
    }
  }

  private boolean isFile() {
    return "file".equals(source.getScheme());
  }

  private JWKSet read() throws IOException {
    if (!isFile()) {
      return parse(
          new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, BYTES_MAX)
              .retrieveResource(source.toURL())
              .getContent());
    }
    try (InputStream in = Files.newInputStream(Path.of(source))) {
      return parse(SecretFile.decode(in.readNBytes(BYTES_MAX)));
    }
  }

  private JWKSet parse(String json) throws IOException {
    try {
      JWKSet keys = JWKSet.parse(json).toPublicJWKSet();
      if (keys.isEmpty()) {
        throw new IOException(source + " has no public keys");
      }
      return keys;
    } catch (ParseException e) {
      // Without the cause, which may quote the file.
      throw new IOException(
          source
              + " is not a JSON Web Key Set; use the jwks_uri of the provider, or a copy of its content");
    }
  }

  /** Ignores keys from another address, because the provider may have been replaced. */
  private Optional<JWKSet> loadSaved() {
    try {
      List<String> lines = Files.exists(saved) ? Files.readAllLines(saved) : List.of();
      return lines.size() == 2 && lines.get(0).equals(source.toString())
          ? Optional.of(parse(lines.get(1)))
          : Optional.empty();
    } catch (IOException e) {
      LOG.warn("{} is damaged; waiting for the OpenID provider's keys", saved);
      return Optional.empty();
    }
  }

  @Override
  public synchronized void close() {
    thread.shutdownNow();
  }
}
