package dev.isochrone.server.encryption;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A node's settings for encryption at rest.
 *
 * @param services how the node reaches the services that hold wrapping keys: keys outside the
 *     cluster that encrypt the region's own encryption keys
 * @param keysFile the region's wrapped keys, in a cluster without controllers
 * @param rewritesAtStart whether a start first encrypts the whole disk with the primary encryption
 *     key, the one that encrypts new bytes
 */
public record EncryptionConfig(
    KeyServiceConfig services, Optional<Path> keysFile, boolean rewritesAtStart) {
  public static final EncryptionConfig DEFAULT =
      new EncryptionConfig(KeyServiceConfig.DEFAULT, Optional.empty(), false);
}
