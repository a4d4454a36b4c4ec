package dev.isochrone.server.audit;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of a node's audit log.
 *
 * @param bytesMax the oldest files are removed when all together are larger
 * @param secretFile the audit log shows row keys only as keyed hashes, and this file has the secret
 *     of these hashes. If empty, the node creates its own
 */
public record AuditConfig(AuditLevel level, long bytesMax, Optional<Path> secretFile) {
  public static final AuditConfig DEFAULT =
      new AuditConfig(AuditLevel.ADMIN, 1L << 30, Optional.empty());

  private static final long BYTES_MIN = 64 << 10;
  private static final long FILE_BYTES_MAX = 16 << 20;

  public AuditConfig {
    if (bytesMax < BYTES_MIN) {
      throw new IllegalArgumentException("'security.audit.size-max' must be 64KiB or more");
    }
  }

  /** A file of this size takes no more records. */
  long fileBytes() {
    return Math.min(FILE_BYTES_MAX, bytesMax / 8);
  }
}
