package dev.isochrone.wire.tls;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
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

  private Credentials(
      ReloadingKeyManager keys, ReloadingTrustManager servers, ReloadingTrustManager clients) {
    this.keyManager = keys;
    this.serverTrust = servers;
    this.clientTrust = clients;
  }

  /**
   * Reads the files.
   *
   * @throws TlsFileException a file can't be used, or the key does not belong to the certificate
   */
  public static Credentials open(TlsConfig files) throws TlsFileException {
    ReloadingKeyManager keys =
        new ReloadingKeyManager(
            ReloadedFiles.open(List.of(files.cert(), files.key()), () -> TlsIdentity.read(files)));
    return new Credentials(
        keys,
        ReloadingTrustManager.open(files.ca()),
        ReloadingTrustManager.open(files.clientCa().orElse(files.ca())));
  }

  /** Reads the files if TLS is configured. */
  public static Optional<Credentials> openIfAny(Optional<TlsConfig> files) throws TlsFileException {
    return files.isPresent() ? Optional.of(open(files.get())) : Optional.empty();
  }

  /** Decides which servers a caller without a certificate trusts. */
  public static X509ExtendedTrustManager trustIn(Path authorities) throws TlsFileException {
    return ReloadingTrustManager.open(authorities);
  }

  /** Presents this side's certificate. */
  public X509ExtendedKeyManager keyManager() {
    return keyManager;
  }

  /** When this side's certificate, or one that signed it, expires. */
  public Instant expires() {
    return keyManager.expires();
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
    return serverTrust.nodesOnly(onRejected);
  }
}
