package dev.isochrone.zone.config;

import dev.isochrone.server.audit.AuditConfig;
import dev.isochrone.server.config.AuditPart;
import dev.isochrone.server.config.EncryptionPart;
import dev.isochrone.server.config.OidcPart;
import dev.isochrone.server.encryption.EncryptionConfig;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The security settings in a node's configuration file; see {@link SecurityConfig}. */
public record Security(
    @Nullable OidcPart oidc, @Nullable AuditPart audit, @Nullable EncryptionPart encryption) {
  /**
   * The settings of the file's security section. Absent values get defaults, and so does an absent
   * section, for which {@code part} is null.
   */
  static SecurityConfig config(@Nullable Security part, Path file) {
    return part == null
        ? SecurityConfig.DEFAULT
        : new SecurityConfig(
            Optional.ofNullable(part.oidc).map(oidc -> oidc.config(file)),
            part.audit == null ? AuditConfig.DEFAULT : part.audit.config(file),
            part.encryption == null ? EncryptionConfig.DEFAULT : part.encryption.config(file));
  }
}
