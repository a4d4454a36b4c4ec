package dev.isochrone.wire.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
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
  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA");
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

  /** Reads the private key of a file. */
  public static PrivateKey key(Path file) throws TlsFileException {
    List<Block> blocks = blocks(file);
    for (Block block : blocks) {
      if (block.label().equals(KEY)) {
        return key(file, block.bytes(file));
      }
    }
    for (Block block : blocks) {
      if (block.label().endsWith(KEY)) {
        throw new TlsFileException(
            file,
            "contains a "
                + block.label()
                + "; convert it into an unencrypted PKCS #8 PRIVATE KEY with openssl pkcs8 -topk8"
                + " -nocrypt");
      }
    }
    throw new TlsFileException(
        file, "contains no private key; expected a PEM file with BEGIN PRIVATE KEY");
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

  private static PrivateKey key(Path file, byte[] bytes) throws TlsFileException {
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(bytes));
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JDK has " + algorithm, e);
      } catch (GeneralSecurityException e) {
        // The key has another algorithm. The exception is dropped because it may quote the key.
      }
    }
    throw new TlsFileException(
        file,
        "contains a private key that can't be decoded; supported algorithms: " + KEY_ALGORITHMS);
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
          file, "there is no such file; create certificates with isochrone cert (docs/tls.md)");
    } catch (TlsFileException e) {
      throw e;
    } catch (IOException e) {
      throw new TlsFileException(file, "can't be read: " + e.getMessage());
    }
  }
}
