package dev.isochrone.region.directory;

import dev.isochrone.model.FormatFeature;

/**
 * How much users can add to the global directory. Apply checks these limits, so those of a format
 * level never change.
 *
 * @param names the columns and mapped values of all tables
 * @param scopes the keys and values that single moves may add. Failovers are exempt
 * @param bytes of the encoded state, which must fit into one log entry and twice into one message,
 *     with room for failovers
 */
public record DirectoryLimits(int tables, int names, int scopes, int bytes) {
  /** Servers and clients of 0.2.0 take messages of 4 MiB. */
  public static final DirectoryLimits FIRST = new DirectoryLimits(1_000, 20_000, 4_096, 3 << 20);

  public static final DirectoryLimits LARGE =
      new DirectoryLimits(10_000, 200_000, 100_000, 12 << 20);

  public static DirectoryLimits of(GlobalDirectoryState state) {
    return FormatFeature.LARGE_DIRECTORIES.isOn(state.formatLevel()) ? LARGE : FIRST;
  }
}
