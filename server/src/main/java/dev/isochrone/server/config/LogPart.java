package dev.isochrone.server.config;

import dev.isochrone.server.diagnostics.LogConfig;
import dev.isochrone.wire.inside.LogLevel;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The log settings in a server's configuration file.
 *
 * @param format {@code text} or {@code json}; absent: text
 * @param level {@code error}, {@code warn}, {@code info}, {@code debug} or {@code trace}; absent:
 *     warn
 */
public record LogPart(@Nullable String format, @Nullable String level) {
  public LogPart {
    if (format != null && !format.equals("text") && !format.equals("json")) {
      throw new IllegalArgumentException("'format' must be text or json");
    }
    if (level != null && LogLevel.of(level).isEmpty()) {
      throw new IllegalArgumentException("'level' must be error, warn, info, debug or trace");
    }
  }

  /** The settings of the file, with defaults for absent values. */
  public static LogConfig config(@Nullable LogPart part) {
    if (part == null) {
      return LogConfig.DEFAULT;
    }
    LogConfig.Format format =
        part.format == null
            ? LogConfig.DEFAULT.format()
            : LogConfig.Format.valueOf(part.format.toUpperCase(Locale.ROOT));
    return new LogConfig(
        format,
        Optional.ofNullable(part.level).flatMap(LogLevel::of).orElse(LogConfig.DEFAULT.level()));
  }
}
