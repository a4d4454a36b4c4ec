package dev.isochrone.server.encryption;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens wrapping keys by their URIs. A wrapping key lives outside the cluster, in a file, in Vault
 * or in AWS KMS, and encrypts the cluster's own keys.
 */
public final class WrappingKeys {

  private WrappingKeys() {}

  /** Returns the key without reading or asking anything. It needs no closing. */
  public static WrappingKey open(WrappingKeyUri uri, KeyServiceConfig services) {
    if (uri instanceof WrappingKeyUri.File file) {
      return new FileWrappingKey(file);
    }
    if (uri instanceof WrappingKeyUri.Vault vault) {
      return new VaultWrappingKey(vault, services.vault());
    }
    return new AwsKmsWrappingKey((WrappingKeyUri.AwsKms) uri, services.kmsEndpoint());
  }

  /**
   * Writes a new random key to a file that only its owner can read, and syncs it.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the file exists; it is never replaced
   */
  public static WrappingKeyUri createFile(Path file) throws IOException {
    WrappingKeyUri.File uri = new WrappingKeyUri.File(file.toAbsolutePath());
    FileWrappingKey.create(uri.path());
    return uri;
  }
}
