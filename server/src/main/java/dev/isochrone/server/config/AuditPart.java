package dev.isochrone.server.config;

import dev.isochrone.server.audit.AuditConfig;
import dev.isochrone.server.audit.AuditLevel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The audit log in a node's configuration file; see {@link AuditConfig}. */
public record AuditPart(
    @Nullable String level, @Nullable ByteSize sizeMax, @Nullable String secretFile) {

  /** Resolves the secret's file relative to this configuration file. */
  public AuditConfig config(Path file) {
    return new AuditConfig(
        level == null ? AuditConfig.DEFAULT.level() : level(level),
        sizeMax == null ? AuditConfig.DEFAULT.bytesMax() : sizeMax.bytes(),
        Optional.ofNullable(secretFile).map(file::resolveSibling));
  }

  private static AuditLevel level(String text) {
    return Arrays.stream(AuditLevel.values())
        .filter(level -> level.name().equalsIgnoreCase(text))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException("'security.audit.level' must be admin, writes or all"));
  }
}
