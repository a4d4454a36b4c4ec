package dev.isochrone.zone.disk;

import dev.isochrone.hlc.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how full the node's disk is and whether writes must be refused. One thread calls {@link
 * #check}; all other methods are thread-safe and cost one volatile read.
 */
public final class DiskUsageMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(DiskUsageMonitor.class);

  /**
   * From this usage on, deletions are refused too. The rest of the disk is for the flushes and
   * checkpoints that free the space of deleted rows.
   */
  private static final double EXHAUSTED_FRACTION = 0.99;

  private final DiskSpace disk;
  private final DiskWatermarks watermarks;
  private final Ticker ticker;

  // Accessed by the checking thread only.
  private boolean isWarned;
  private boolean isUnreadable;

  private volatile double usedFraction;
  private volatile double mergeFraction;
  private volatile boolean isFull;
  private volatile long fullSinceNanos;

  /** Reports an empty disk until the first {@link #check}. */
  public DiskUsageMonitor(DiskSpace disk, DiskWatermarks watermarks, Ticker ticker) {
    this.disk = disk;
    this.watermarks = watermarks;
    this.ticker = ticker;
  }

  /**
   * Reads the disk usage; called about once a second. If that fails, the last known value remains.
   */
  public void check() {
    try {
      usedFraction = disk.usedFraction();
      isUnreadable = false;
    } catch (IOException e) {
      if (!isUnreadable) {
        LOG.warn("could not read the disk usage", e);
      }
      isUnreadable = true;
      return;
    }
    update(usedFraction + Math.max(0, mergeFraction - (1 - watermarks.refuse()) / 2));
  }

  /**
   * Sets the fraction of the disk that the largest merge of a store's runs needs. Without that
   * room, deletions could free nothing.
   *
   * <p>Half of the space above the {@code refuse} watermark is set aside for merges, and what a
   * merge needs beyond that counts as used. For example, with {@code refuse} at 92 %, 4 % are set
   * aside. If a merge needs 10 %, the disk counts as 6 % fuller than it is.
   */
  public void reserveForMerge(double fraction) {
    mergeFraction = fraction;
  }

  private void update(double fraction) {
    if (fraction >= watermarks.warn() && !isWarned) {
      LOG.warn(
          "disk is {} full; writes will be rejected at {}",
          percent(fraction),
          percent(watermarks.refuse()));
    }
    isWarned = fraction >= watermarks.warn();
    if (!isFull && fraction >= watermarks.refuse()) {
      fullSinceNanos = ticker.nanos();
      isFull = true;
      LOG.error(
          "disk is {} full: rejecting writes except deletions, and handing leadership over",
          percent(fraction));
    } else if (isFull && fraction < watermarks.resume()) {
      isFull = false;
      LOG.info("disk is {} full: accepting writes again", percent(fraction));
    }
  }

  /** Whether writes must be refused. */
  public boolean isFull() {
    return isFull;
  }

  /** Whether deletions must be refused, too. */
  public boolean isExhausted() {
    return isFull && usedFraction >= EXHAUSTED_FRACTION;
  }

  /** For how long writes have been refused; empty if they are accepted. */
  public Optional<Duration> fullFor() {
    return isFull
        ? Optional.of(Duration.ofNanos(Math.max(0, ticker.nanos() - fullSinceNanos)))
        : Optional.empty();
  }

  /** The result of the last check, from 0 to 1. */
  public double usedFraction() {
    return usedFraction;
  }

  /** The fraction of the disk that can be filled before writes are at risk. */
  public double roomFraction() {
    return Math.max(0, watermarks.resume() - usedFraction);
  }

  private static String percent(double fraction) {
    return String.format(Locale.ROOT, "%.1f %%", 100 * fraction);
  }
}
