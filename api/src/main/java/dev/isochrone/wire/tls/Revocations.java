package dev.isochrone.wire.tls;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.wire.file.ReloadedFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CRLException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/**
 * The certificates that a file of revocation lists (RFC 5280) names. The file is reloaded when it
 * changes; if it is unusable then, its previous content stays active. Thread-safe.
 *
 * <p>A list only ever rejects what it names. The JDK's own check also rejects every certificate
 * whose list has expired or is missing, which would stop a cluster. Signatures are not checked: the
 * file is as trusted as that of the authorities.
 */
public final class Revocations {
  /** Revokes nothing. */
  public static final Revocations NONE = new Revocations(Optional.empty());

  /**
   * Open connections ask at every read and write, so they look at the file only this often, and can
   * see a revocation this much later.
   */
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

  /** More than 100,000 certificates. The file is parsed on an event loop. */
  private static final long FILE_BYTES_MAX = 8 << 20;

  private final Optional<ReloadedFiles<Lists>> file;
  private final Ticker ticker = Ticker.system();
  private volatile Look last;

  private record Id(X500Principal issuer, BigInteger serial) {
    static Id of(X509Certificate certificate) {
      return new Id(certificate.getIssuerX500Principal(), certificate.getSerialNumber());
    }
  }

  /** The content of the file, and when the first of its lists is due to be replaced. */
  private record Lists(Set<Id> revoked, Instant expires) {}

  /** The revoked certificates, and when they were last taken from the file. */
  private record Look(long nanos, Set<Id> revoked) {}

  private Revocations(Optional<ReloadedFiles<Lists>> file) {
    this.file = file;
    this.last = look();
  }

  static Revocations open(Optional<Path> file) throws TlsFileException {
    return file.isEmpty()
        ? NONE
        : new Revocations(
            Optional.of(ReloadedFiles.open(List.of(file.get()), () -> index(read(file.get())))));
  }

  /** Reads the lists of a file in PEM or DER; at least one. */
  public static List<X509CRL> read(Path file) throws TlsFileException {
    try {
      if (Files.size(file) <= FILE_BYTES_MAX) {
        byte[] bytes = Files.readAllBytes(file);
        if (Pem.isCutOff(bytes)) { // The JDK would return the earlier lists as if they were all.
          throw new CRLException("the last list is incomplete");
        }
        List<X509CRL> lists =
            CertificateFactory.getInstance("X.509")
                .generateCRLs(new ByteArrayInputStream(bytes))
                .stream()
                .map(X509CRL.class::cast)
                .toList();
        if (!lists.isEmpty()) {
          return lists;
        }
      }
    } catch (NoSuchFileException e) {
      throw new TlsFileException(file, "there is no such file; isochrone cert revoke creates one");
    } catch (IOException | CertificateException | CRLException e) {
      throw new TlsFileException(file, "can't be read as revocation lists: " + e.getMessage());
    }
    throw new TlsFileException(
        file, "must contain revocation lists (BEGIN X509 CRL), of at most 8 MiB");
  }

  private static Lists index(List<X509CRL> lists) {
    Set<Id> revoked = new HashSet<>();
    for (X509CRL list : lists) {
      for (X509CRLEntry entry :
          Objects.requireNonNullElse(list.getRevokedCertificates(), Set.<X509CRLEntry>of())) {
        X500Principal issuer =
            Objects.requireNonNullElse(entry.getCertificateIssuer(), list.getIssuerX500Principal());
        revoked.add(new Id(issuer, entry.getSerialNumber()));
      }
    }
    Instant expires =
        lists.stream()
            .flatMap(list -> Stream.ofNullable(list.getNextUpdate()))
            .map(date -> date.toInstant())
            .min(Comparator.naturalOrder())
            .orElse(Instant.MAX);
    return new Lists(revoked, expires);
  }

  /** Whether there is a file. */
  public boolean isConfigured() {
    return file.isPresent();
  }

  /**
   * When the first of the file's lists is due to be replaced. It is {@code Instant.EPOCH} while the
   * file is unusable, and {@code Instant.MAX} without a file or such a date.
   */
  public Instant expires() {
    return file.map(lists -> lists.isUsable() ? lists.current().expires() : Instant.EPOCH)
        .orElse(Instant.MAX);
  }

  /** Throws if a certificate of a handshake is revoked. */
  void check(X509Certificate[] chain) throws CertificateException {
    Look look = look();
    last = look; // The new connection must not be judged by an older list than its handshake.
    for (X509Certificate certificate : chain) {
      if (look.revoked().contains(Id.of(certificate))) {
        throw new CertificateException(
            certificate.getSubjectX500Principal() + " is revoked",
            // The TLS libraries choose their alert by this cause.
            new CertPathValidatorException("revoked", null, null, -1, BasicReason.REVOKED));
      }
    }
  }

  /**
   * Returns a cheap test of whether the peer of a finished handshake is revoked by now. Servers
   * need it from the first request on, because a resumed session passes no trust manager.
   */
  public BooleanSupplier watch(SSLSession session) {
    List<Id> chain = isConfigured() ? peerChain(session) : List.of();
    return () -> !chain.isEmpty() && !Collections.disjoint(recentlyRevoked(), chain);
  }

  private static List<Id> peerChain(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates())
          .map(X509Certificate.class::cast)
          .map(Id::of)
          .toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of(); // The caller has a token instead.
    }
  }

  private Set<Id> recentlyRevoked() {
    Look look = last;
    if (ticker.nanos() - look.nanos() >= LOOK_INTERVAL.toNanos()) {
      look = look();
      last = look;
    }
    return look.revoked();
  }

  private Look look() {
    return new Look(ticker.nanos(), file.map(lists -> lists.current().revoked()).orElse(Set.of()));
  }
}
