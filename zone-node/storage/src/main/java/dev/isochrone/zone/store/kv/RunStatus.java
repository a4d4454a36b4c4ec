package dev.isochrone.zone.store.kv;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a storage engine's runs, and of its three kinds of background work on them. A
 * <b>merge</b> combines several runs. A <b>scrub</b> reads all runs to find damage. The
 * <b>conversion</b> moves the rows of a store of an earlier release from Xodus into runs.
 *
 * @param unconvertedBytes an estimate of what has yet to move into runs; 0 once they have all rows
 * @param recordBytes the size of all that is not in runs, which each checkpoint reads
 * @param mergeBytesMax the free space that the largest merge needs
 * @param scrubbedMillis Unix time at which the last scrub ended, or the store got its first runs
 * @param obstacle why a merge, the scrub or the conversion does not advance
 */
public record RunStatus(
    long unconvertedBytes,
    long recordBytes,
    long mergeBytesMax,
    OptionalLong scrubbedMillis,
    Optional<String> obstacle) {
  public boolean isConverted() {
    return unconvertedBytes == 0;
  }
}
