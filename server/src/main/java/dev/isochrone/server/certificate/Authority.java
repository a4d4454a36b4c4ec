package dev.isochrone.server.certificate;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import dev.isochrone.wire.tls.Der;
import dev.isochrone.wire.tls.KeyAlgorithm;
import dev.isochrone.wire.tls.SerialNumbers;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate authority whose new keys are for ECDSA over P-256. Certificates follow RFC 5280.
 *
 * @param certificate the authority's own certificate
 * @param key its private key
 */
public record Authority(X509Certificate certificate, PrivateKey key) {
  private static final String CURVE = "secp256r1";
  private static final String SUBJECT_KEY_ID = "2.5.29.14";
  private static final int VERSION_3 = 2;
  private static final int LIST_VERSION_2 = 1;
  private static final int KEY_ID_BYTES = 20;

  /** The tags and lengths of the two octet strings around a key id. */
  private static final int KEY_ID_HEADER_BYTES = 4;

  /** Certificates are valid from this long before issue, for peers whose clocks are slow. */
  private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(5);

  /** A certificate and its key. */
  public record Issued(X509Certificate certificate, PrivateKey key) {
    /** Omits the key. */
    @Override
    public String toString() {
      return "Issued[" + certificate.getSubjectX500Principal() + "]";
    }
  }

  /**
   * The validity period of a certificate.
   *
   * @param from time of issue; the certificate is valid from five minutes before
   */
  public record Validity(Instant from, Duration length) {
    public Validity {
      if (length.isNegative() || length.isZero()) {
        throw new IllegalArgumentException("the validity must be positive: " + length);
      }
    }

    Instant end() {
      return from.plus(length);
    }
  }

  /**
   * The signer of a certificate or of a revocation list. Unlike an {@link Authority}, it needs no
   * certificate, so it can sign an authority's own.
   */
  private record Issuer(X500Principal name, HashCode keyId, PrivateKey key) {
    byte[] signatureId() {
      return KeyAlgorithm.of(key).signatureId();
    }

    byte[] keyIdExtension() {
      return extension("2.5.29.35", Der.sequence(Der.implicit(0, keyId.asBytes())));
    }

    byte[] sign(byte[] content) {
      try {
        byte[] signature = KeyAlgorithm.of(key).sign(key, content);
        return Der.sequence(content, signatureId(), Der.bits(signature));
      } catch (GeneralSecurityException e) {
        throw new IllegalArgumentException(
            "can't sign with the authority's key: " + e.getMessage());
      }
    }
  }

  /** Creates a self-signed authority. */
  public static Authority create(String name, Validity validity) {
    KeyPair keys = keys();
    Issuer self = new Issuer(principal(name), keyId(keys.getPublic()), keys.getPrivate());
    return new Authority(
        certificate(Subject.authority(name), keys.getPublic(), self, validity), keys.getPrivate());
  }

  /** Issues a certificate with a new key. It expires no later than the authority's certificate. */
  public Issued issue(Subject subject, Validity validity) {
    Instant end = certificate.getNotAfter().toInstant();
    Validity bounded =
        validity.end().isAfter(end)
            ? new Validity(validity.from(), Duration.between(validity.from(), end))
            : validity;
    KeyPair keys = keys();
    return new Issued(certificate(subject, keys.getPublic(), issuer(), bounded), keys.getPrivate());
  }

  /** Whether this authority has signed the certificate. */
  public boolean hasIssued(X509Certificate other) {
    try {
      other.verify(certificate.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /**
   * Signs a revocation list, in DER. It expires with the authority, so nothing has to renew it.
   *
   * @param revoked the times of revocation by serial number
   */
  public byte[] revocationList(SortedMap<BigInteger, Instant> revoked, Instant now) {
    byte[][] entries =
        revoked.entrySet().stream()
            .map(entry -> Der.sequence(Der.integer(entry.getKey()), Der.time(entry.getValue())))
            .toArray(byte[][]::new);
    byte[] number = extension("2.5.29.20", Der.integer(BigInteger.valueOf(now.toEpochMilli())));
    Issuer issuer = issuer();
    return issuer.sign(
        Der.sequence(
            Der.integer(BigInteger.valueOf(LIST_VERSION_2)),
            issuer.signatureId(),
            certificate.getSubjectX500Principal().getEncoded(),
            Der.time(now),
            Der.time(certificate.getNotAfter().toInstant()),
            entries.length == 0 ? new byte[0] : Der.sequence(entries),
            Der.explicit(0, Der.sequence(issuer.keyIdExtension(), number))));
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return "Authority[" + certificate.getSubjectX500Principal() + "]";
  }

  /**
   * Returns this authority as a signer. It uses the key id that its certificate states, because
   * verifiers find an authority by that id, whichever tool computed it.
   */
  private Issuer issuer() {
    byte[] stated = certificate.getExtensionValue(SUBJECT_KEY_ID);
    return new Issuer(
        certificate.getSubjectX500Principal(),
        stated == null
            ? keyId(certificate.getPublicKey())
            : HashCode.fromBytes(Arrays.copyOfRange(stated, KEY_ID_HEADER_BYTES, stated.length)),
        key);
  }

  private static KeyPair keys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(CURVE));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not support " + CURVE, e);
    }
  }

  private static X500Principal principal(String name) {
    return new X500Principal("CN=" + name);
  }

  private static X509Certificate certificate(
      Subject subject, PublicKey key, Issuer issuer, Validity validity) {
    byte[] content =
        Der.sequence(
            Der.explicit(0, Der.integer(BigInteger.valueOf(VERSION_3))),
            Der.integer(SerialNumbers.of(key)),
            issuer.signatureId(),
            issuer.name().getEncoded(),
            Der.sequence(Der.time(validity.from().minus(CLOCKS_DIFFER)), Der.time(validity.end())),
            principal(subject.name()).getEncoded(),
            key.getEncoded(),
            Der.explicit(3, Der.sequence(extensions(subject, key, issuer))));
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(issuer.sign(content)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK can't read the new certificate", e);
    }
  }

  /**
   * Encodes the extensions of a certificate: basic constraints (2.5.29.19), key usage (.15), the
   * ids of the subject's and the issuer's key, extended key usage (.37) and alternative names
   * (.17).
   */
  private static byte[] extensions(Subject subject, PublicKey key, Issuer issuer) {
    List<byte[]> all = new ArrayList<>();
    boolean signs = subject.purpose() == Purpose.AUTHORITY;
    // An authority is marked as such, with a path length of 0: it signs no further authorities.
    all.add(
        critical(
            "2.5.29.19",
            signs ? Der.sequence(Der.trueValue(), Der.integer(BigInteger.ZERO)) : Der.sequence()));
    all.add(critical("2.5.29.15", Der.bits(subject.purpose().keyUsage())));
    all.add(extension(SUBJECT_KEY_ID, Der.octets(keyId(key).asBytes())));
    all.add(issuer.keyIdExtension());
    if (!signs) {
      all.add(
          extension(
              "2.5.29.37",
              Der.sequence(
                  subject.purpose().extendedKeyUsage().stream()
                      .map(Der::objectId)
                      .toArray(byte[][]::new))));
    }
    byte[] names = alternativeNames(subject);
    if (names.length > 0) {
      all.add(extension("2.5.29.17", Der.sequence(names)));
    }
    return Bytes.concat(all.toArray(byte[][]::new));
  }

  private static byte[] critical(String id, byte[] value) {
    return Der.sequence(Der.objectId(id), Der.trueValue(), Der.octets(value));
  }

  private static byte[] extension(String id, byte[] value) {
    return Der.sequence(Der.objectId(id), Der.octets(value));
  }

  /** Hosts by name (tag 2) or address (tag 7), and the region as a URI (tag 6). */
  private static byte[] alternativeNames(Subject subject) {
    List<byte[]> names = new ArrayList<>();
    for (String host : subject.hosts()) {
      names.add(
          Subject.addressOf(host)
              .map(address -> Der.implicit(7, address))
              .orElseGet(() -> Der.implicit(2, ascii(host))));
    }
    subject
        .region()
        .ifPresent(region -> names.add(Der.implicit(6, ascii(Subject.REGION_URI + region.name()))));
    return Bytes.concat(names.toArray(byte[][]::new));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Identifies the key, as described in RFC 7093. */
  private static HashCode keyId(PublicKey key) {
    return HashCode.fromBytes(
        Arrays.copyOf(Hashing.sha256().hashBytes(key.getEncoded()).asBytes(), KEY_ID_BYTES));
  }
}
