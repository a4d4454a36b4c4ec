package dev.isochrone.wire.tls;

import dev.isochrone.wire.file.ReloadedFiles;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificate and key of one side, and the authorities that it trusts. Changed files are
 * reloaded for new connections; if the new files are invalid, the previous content stays active.
 * Thread-safe.
 */
public final class Credentials {
  private final ReloadingKeyManager keyManager;
  private final ReloadingTrustManager serverTrust;
  private final ReloadingTrustManager clientTrust;
  private final Revocations revocations;
  private final ServerRecognition servers;
  private final boolean usesEd25519;

  private Credentials(TlsConfig files) throws TlsFileException {
    revocations = Revocations.open(files.crl());
    serverTrust = ReloadingTrustManager.open(files.ca(), revocations);
    clientTrust = ReloadingTrustManager.open(files.clientCa().orElse(files.ca()), revocations);
    servers = new ServerRecognition(files.serverNames(), this::areAuthoritiesSeparate);
    usesEd25519 =
        TlsIdentity.read(files).usesEd25519()
            || trustsEd25519(serverTrust)
            || trustsEd25519(clientTrust);
    keyManager =
        new ReloadingKeyManager(
            ReloadedFiles.open(List.of(files.cert(), files.key()), () -> readIdentity(files)));
  }

  private TlsIdentity readIdentity(TlsConfig files) throws TlsFileException {
    TlsIdentity identity = TlsIdentity.read(files);
    if (identity.usesEd25519() && !usesEd25519) {
      throw new TlsFileException(
          files.cert(), "a change to Ed25519 needs a restart (docs/setup/tls.md)");
    }
    return identity;
  }

  private boolean areAuthoritiesSeparate() {
    return ServerRecognition.areSeparate(
        serverTrust.getAcceptedIssuers(), clientTrust.getAcceptedIssuers());
  }

  /**
   * Reads the files.
   *
   * @throws TlsFileException a file can't be used, or the key does not belong to the certificate
   */
  public static Credentials open(TlsConfig files) throws TlsFileException {
    return new Credentials(files);
  }

  /**
   * Checks the files of a server.
   *
   * @throws TlsFileException as in {@link #open}, or other servers with these settings would not
   *     take its certificate for a server's
   */
  public static void checkServer(TlsConfig files) throws TlsFileException {
    try {
      open(files).servers.check(Pem.certificates(files.cert()).get(0));
    } catch (CertificateException e) {
      throw new TlsFileException(files.cert(), String.valueOf(e.getMessage()));
    }
  }

  /** Reads the files if TLS is configured. */
  public static Optional<Credentials> openIfAny(Optional<TlsConfig> files) throws TlsFileException {
    return files.isPresent() ? Optional.of(open(files.get())) : Optional.empty();
  }

  /** Decides which servers a caller without a certificate trusts. */
  public static X509ExtendedTrustManager trustIn(Path authorities) throws TlsFileException {
    return ReloadingTrustManager.open(authorities, Revocations.NONE);
  }

  /** Whether one of the authorities has an Ed25519 key. */
  public static boolean trustsEd25519(X509ExtendedTrustManager trust) {
    return Arrays.stream(trust.getAcceptedIssuers()).anyMatch(KeyAlgorithm.ED25519::isUsedBy);
  }

  /**
   * Whether a certificate of this side or an authority had an Ed25519 key at the start. Connections
   * then need the JDK's TLS engine, because BoringSSL does not offer that algorithm in handshakes.
   */
  public boolean usesEd25519() {
    return usesEd25519;
  }

  /** Presents this side's certificate. */
  public X509ExtendedKeyManager keyManager() {
    return keyManager;
  }

  /** When this side's certificate, or one that signed it, expires. */
  public Instant expires() {
    return keyManager.expires();
  }

  /** The revoked certificates, which the trust managers reject. */
  public Revocations revocations() {
    return revocations;
  }

  /** Decides which servers this side trusts. */
  public X509ExtendedTrustManager serverTrust() {
    return serverTrust;
  }

  /** Decides which clients may call this side. */
  public X509ExtendedTrustManager clientTrust() {
    return clientTrust;
  }

  /**
   * Decides which nodes may call this side, and which nodes it trusts. Client certificates are
   * rejected, whichever authority signed them.
   *
   * @param onRejected receives the reason why a caller's certificate was rejected; called on any
   *     thread
   */
  public X509ExtendedTrustManager nodeTrust(Consumer<CertificateException> onRejected) {
    return serverTrust.only(servers, onRejected);
  }
}
