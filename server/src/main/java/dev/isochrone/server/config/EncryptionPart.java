package dev.isochrone.server.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.KeyServiceConfig;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encryption at rest in a node's configuration file; see {@link EncryptionConfig}. A component is
 * null if the file leaves it out.
 *
 * @param kmsEndpoint replaces the regional endpoint of AWS KMS
 * @param regionKeys the file with the region's encrypted data keys, in a cluster without
 *     controllers
 * @param rewriteAtStart whether a start first encrypts the whole disk with the current data key
 */
public record EncryptionPart(
    @Nullable Vault vault,
    @Nullable String kmsEndpoint,
    @Nullable String regionKeys,
    @Nullable Boolean rewriteAtStart) {

  /** See {@link KeyServiceConfig.Vault}. */
  public record Vault(String address, String tokenFile, @Nullable String ca) {
    public Vault {
      required(address, "address");
      required(tokenFile, "token-file");
    }

    KeyServiceConfig.Vault config(Path file) {
      return new KeyServiceConfig.Vault(
          uri(address, "vault.address"),
          file.resolveSibling(tokenFile),
          Optional.ofNullable(ca).map(file::resolveSibling));
    }
  }

  /** Resolves the paths relative to this configuration file. */
  public EncryptionConfig config(Path file) {
    return new EncryptionConfig(
        new KeyServiceConfig(
            Optional.ofNullable(vault).map(part -> part.config(file)),
            Optional.ofNullable(kmsEndpoint).map(text -> uri(text, "kms-endpoint"))),
        Optional.ofNullable(regionKeys).map(file::resolveSibling),
        Boolean.TRUE.equals(rewriteAtStart));
  }

  /** Parses an address. The message of a failure omits the text, which may have a password. */
  private static URI uri(String text, String key) {
    try {
      return URI.create(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'security.encryption." + key + "' is not an address");
    }
  }
}
