package dev.isochrone.wire.tls;

import com.google.common.primitives.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes certificates and keys in the text form of RFC 7468. */
public final class Pem {
  /** Far above the size of any real certificate chain or key. */
  private static final long FILE_BYTES_MAX = 1 << 20;

  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String KEY = "PRIVATE KEY";
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");
  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "Ed25519");
  private static final String RSA_KEY = "1.2.840.113549.1.1.1";
  private static final String EC_KEY = "1.2.840.10045.2.1";

  /** P-256, P-384 and P-521: the curves of ECDSA in TLS 1.3. */
  private static final List<String> CURVES =
      List.of("1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35");

  private static final int LINE = 64;

  private Pem() {}

  /** The content between the BEGIN and END lines of a label. */
  private record Block(String label, String base64) {
    byte[] bytes(Path file) throws TlsFileException {
      try {
        return Base64.getMimeDecoder().decode(base64);
      } catch (IllegalArgumentException e) {
        throw new TlsFileException(file, "is damaged: its " + label + " is not valid base64");
      }
    }
  }

  /** Reads the certificates of a file in their order; at least one. */
  public static List<X509Certificate> certificates(Path file) throws TlsFileException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(file)) {
      if (block.label().equals(CERTIFICATE)) {
        certificates.add(certificate(file, block.bytes(file)));
      }
    }
    if (certificates.isEmpty()) {
      throw new TlsFileException(
          file, "contains no certificate; expected a PEM file with BEGIN CERTIFICATE");
    }
    return certificates;
  }

  /** Reads the first private key of a file: PKCS #8, PKCS #1 or SEC 1, not encrypted. */
  public static PrivateKey key(Path file) throws TlsFileException {
    for (Block block : blocks(file)) {
      if (block.label().equals(KEY)) {
        return key(file, block.bytes(file));
      } else if (block.label().equals("RSA " + KEY)) {
        return key(file, pkcs8(RSA_KEY, Der.nullValue(), block.bytes(file)));
      } else if (block.label().equals("EC " + KEY)) {
        byte[] sec1 = block.bytes(file);
        return key(file, pkcs8(EC_KEY, curve(file, sec1), sec1));
      }
    }
    throw new TlsFileException(
        file,
        text(file).contains("ENCRYPTED")
            ? "is encrypted; decrypt it with openssl pkey -in FILE -out NEW"
            : "contains no private key; expected a PEM file with BEGIN PRIVATE KEY, RSA PRIVATE KEY"
                + " or EC PRIVATE KEY");
  }

  /** Whether a file ends within a block. */
  static boolean isCutOff(byte[] content) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    int last = text.lastIndexOf("-----BEGIN ");
    return last >= 0 && !BLOCK.matcher(text).find(last);
  }

  /** Converts a certificate to text. */
  public static String encode(X509Certificate certificate) {
    try {
      return text(CERTIFICATE, certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException("the certificate can't be encoded", e);
    }
  }

  /** Converts a private key to text. Write it only to files that other users can't read. */
  public static String encode(PrivateKey key) {
    return text(KEY, key.getEncoded());
  }

  /** Converts a revocation list from DER to text. */
  public static String encodeRevocationList(byte[] list) {
    return text("X509 CRL", list);
  }

  private static String text(String label, byte[] bytes) {
    byte[] newline = {'\n'};
    return "-----BEGIN "
        + label
        + "-----\n"
        + Base64.getMimeEncoder(LINE, newline).encodeToString(bytes)
        + "\n-----END "
        + label
        + "-----\n";
  }

  private static X509Certificate certificate(Path file, byte[] bytes) throws TlsFileException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(bytes));
    } catch (CertificateException e) {
      throw new TlsFileException(file, "contains a certificate that can't be decoded");
    }
  }

  /** Wraps a key of an older format in PKCS #8 (RFC 5208), the only one that the JDK reads. */
  private static byte[] pkcs8(String algorithm, byte[] parameters, byte[] key) {
    return Der.sequence(
        Der.integer(BigInteger.ZERO),
        Der.sequence(Der.objectId(algorithm), parameters),
        Der.octets(key));
  }

  /** Returns the name of the curve, which a SEC 1 key has under the tag 0 (RFC 5915). */
  private static byte[] curve(Path file, byte[] sec1) throws TlsFileException {
    return CURVES.stream()
        .map(Der::objectId)
        .filter(curve -> Bytes.indexOf(sec1, Der.explicit(0, curve)) >= 0)
        .findFirst()
        .orElseThrow(() -> unsupported(file));
  }

  private static PrivateKey key(Path file, byte[] pkcs8) throws TlsFileException {
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JDK has " + algorithm, e);
      } catch (GeneralSecurityException e) {
        // The key has another algorithm. The exception is dropped because it may quote the key.
      }
    }
    throw unsupported(file);
  }

  private static TlsFileException unsupported(Path file) {
    return new TlsFileException(
        file,
        "contains a private key that is damaged or not supported; use RSA, Ed25519, or ECDSA with"
            + " P-256 or P-384");
  }

  private static List<Block> blocks(Path file) throws TlsFileException {
    List<Block> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(text(file));
    while (matcher.find()) {
      blocks.add(new Block(matcher.group(1), matcher.group(2)));
    }
    return blocks;
  }

  private static String text(Path file) throws TlsFileException {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new TlsFileException(file, "is too large for a certificate or a key");
      }
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw new TlsFileException(
          file,
          "there is no such file; create certificates with isochrone cert (docs/setup/tls.md)");
    } catch (TlsFileException e) {
      throw e;
    } catch (IOException e) {
      throw new TlsFileException(file, "can't be read: " + e.getMessage());
    }
  }
}
