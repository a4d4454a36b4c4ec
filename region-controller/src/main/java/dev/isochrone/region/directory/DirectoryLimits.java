package dev.isochrone.region.directory;

import dev.isochrone.model.FormatFeature;

/**
 * How much users can add to the global directory. Every controller checks these limits when it
 * applies a command, and all must get the same result, so the limits of a format level never
 * change.
 *
 * @param names the columns of all tables, plus the values that their home rules map to regions
 * @param scopes the keys and values that have been moved one by one to another home, each of which
 *     needs an entry. Failovers are exempt
 * @param bytes of the encoded state, which must fit into one log entry and twice into one message,
 *     with room for failovers
 */
public record DirectoryLimits(int tables, int names, int scopes, int bytes) {
  /**
   * The limits before the format feature {@code LARGE_DIRECTORIES}. Servers and clients of 0.2.0
   * take messages of 4 MiB.
   */
  public static final DirectoryLimits FIRST = new DirectoryLimits(1_000, 20_000, 4_096, 3 << 20);

  public static final DirectoryLimits LARGE =
      new DirectoryLimits(10_000, 200_000, 100_000, 12 << 20);

  public static DirectoryLimits of(GlobalDirectoryState state) {
    return FormatFeature.LARGE_DIRECTORIES.isOn(state.formatLevel()) ? LARGE : FIRST;
  }
}
