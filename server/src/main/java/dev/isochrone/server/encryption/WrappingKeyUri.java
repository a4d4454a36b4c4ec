package dev.isochrone.server.encryption;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Names a <b>wrapping key</b>: a key outside the cluster that encrypts the cluster's own encryption
 * keys. The text has no secret, and no address to which a server would send its credentials: those
 * are in each server's {@link KeyServiceConfig}. {@code toString} gives the text that {@link
 * #parse} accepts.
 */
public sealed interface WrappingKeyUri {

  /**
   * Parses {@code file:/PATH}, {@code vault:MOUNT/KEY} or {@code aws-kms://ARN}.
   *
   * @throws IllegalArgumentException if the text is none of them; the message does not repeat it
   */
  static WrappingKeyUri parse(String text) {
    if (text.length() <= 1024) {
      if (text.startsWith(File.SCHEME)) {
        return new File(Path.of(text.substring(File.SCHEME.length())));
      }
      if (text.startsWith(AwsKms.SCHEME)) {
        return new AwsKms(text.substring(AwsKms.SCHEME.length()));
      }
      int slash = text.lastIndexOf('/');
      if (text.startsWith(Vault.SCHEME) && slash > 0) {
        return new Vault(text.substring(Vault.SCHEME.length(), slash), text.substring(slash + 1));
      }
    }
    throw new IllegalArgumentException(
        "a wrapping key is file:/PATH, vault:MOUNT/KEY or aws-kms://ARN");
  }

  /** A file with 32 random bytes in base64, at the same path on each server. */
  record File(Path path) implements WrappingKeyUri {
    private static final String SCHEME = "file:";

    public File {
      if (!path.isAbsolute()) {
        throw new IllegalArgumentException("the path of a key file must be absolute: file:/PATH");
      }
      path = path.normalize();
    }

    @Override
    public String toString() {
      return SCHEME + path;
    }
  }

  /** A key of Vault's transit engine. */
  record Vault(String mount, String key) implements WrappingKeyUri {
    private static final String SCHEME = "vault:";
    private static final Pattern NAMES = Pattern.compile("\\w[\\w.-]*(/\\w[\\w.-]*){1,8}");

    public Vault {
      if (key.contains("/") || !NAMES.matcher(mount + "/" + key).matches()) {
        throw new IllegalArgumentException(
            "a key in Vault is vault:MOUNT/KEY, such as vault:transit/isochrone");
      }
    }

    @Override
    public String toString() {
      return SCHEME + mount + "/" + key;
    }
  }

  /** A symmetric key of AWS KMS. An alias is not accepted, because it can be pointed elsewhere. */
  record AwsKms(String arn) implements WrappingKeyUri {
    private static final String SCHEME = "aws-kms://";
    private static final Pattern ARN =
        Pattern.compile("arn:aws[a-z-]*:kms:[a-z0-9-]+:\\d{12}:key/[\\w-]+");

    public AwsKms {
      if (!ARN.matcher(arn).matches()) {
        throw new IllegalArgumentException(
            "a key in AWS KMS is aws-kms://arn:aws:kms:REGION:ACCOUNT:key/ID");
      }
    }

    /** Returns the AWS region that has the key. */
    public String region() {
      return arn.split(":", -1)[3];
    }

    @Override
    public String toString() {
      return SCHEME + arn;
    }
  }
}
