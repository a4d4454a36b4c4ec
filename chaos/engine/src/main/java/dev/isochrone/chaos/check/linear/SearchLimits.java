package dev.isochrone.chaos.check.linear;

import dev.isochrone.chaos.history.Level;
import java.util.EnumSet;
import java.util.Set;

/**
 * The read levels to check, and the limits of the search for a linearizable order of one key's
 * operations.
 *
 * <p>The search is limited by configurations and not by time, so that a verdict does not depend on
 * the machine. A <b>configuration</b> is a state of the search: the operations that it has put in
 * order so far, and the value that they lead to. It takes about 200 bytes and one or two
 * microseconds.
 *
 * @param levels the read levels that must be linearizable; other reads are ignored
 * @param configurationsMax maximum number of configurations for a key; a key that needs more is
 *     undecided
 * @param shrinkConfigurationsMax maximum number of configurations spent on shrinking the finding of
 *     a failed key
 */
public record SearchLimits(Set<Level> levels, int configurationsMax, long shrinkConfigurationsMax) {
  /** Checks strong and leased reads; uses up to half a gigabyte. */
  public static final SearchLimits DEFAULT =
      new SearchLimits(EnumSet.of(Level.STRONG, Level.LEASED), 2_000_000, 1_000_000);

  public SearchLimits {
    levels = Set.copyOf(levels);
    if (configurationsMax < 1 || shrinkConfigurationsMax < 0) {
      throw new IllegalArgumentException(
          "invalid limits: " + configurationsMax + ", " + shrinkConfigurationsMax);
    }
  }
}
