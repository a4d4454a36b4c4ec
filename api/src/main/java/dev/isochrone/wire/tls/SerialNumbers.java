package dev.isochrone.wire.tls;

import com.google.common.hash.Hashing;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;

/**
 * Derives the serial numbers of the certificates that {@code isochrone cert} issues: each is a hash
 * of the certified key, in every release. Other authorities draw random numbers, and don't let the
 * applicant choose. So the number tells whether {@code isochrone cert} has issued a certificate,
 * even if the authority's key was also given to another program.
 */
public final class SerialNumbers {
  private static final int BYTES = 16;

  private SerialNumbers() {}

  /** Positive and unique, as RFC 5280 requires, because the key is unique. */
  public static BigInteger of(PublicKey key) {
    byte[] hash = Hashing.sha256().hashBytes(key.getEncoded()).asBytes();
    return new BigInteger(/* signum= */ 1, Arrays.copyOf(hash, BYTES)).shiftRight(1);
  }

  /** Whether {@code isochrone cert} has issued the certificate. */
  static boolean isOwn(X509Certificate certificate) {
    return certificate.getSerialNumber().equals(of(certificate.getPublicKey()));
  }
}
