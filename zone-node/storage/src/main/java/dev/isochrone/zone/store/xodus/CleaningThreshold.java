package dev.isochrone.zone.store.xodus;

/**
 * Decides when the cleaner of Xodus, the storage engine, works. Xodus only appends to its files,
 * and its cleaner frees a file by copying the live rows out of it. The cleaner works while the
 * share of the files' bytes that is live, or <b>used</b>, is below a threshold.
 *
 * <p>To clean one file, Xodus rewrites all live rows of every flush that touches the file. A store
 * of a few files could never reach a high share, and would be rewritten again and again. So a small
 * store may have more free space, and its oldest files hold no live rows when they are cleaned.
 */
final class CleaningThreshold {
  /** With Xodus' default of 50 %, small rows would take more than three times their size. */
  private static final int USED_PERCENT_LARGE = 70;

  private static final int USED_PERCENT_SMALL = 25;
  private static final long FREE_BYTES_ALLOWED = 64L << 20;

  private static final long BACKLOG_BYTES_MAX = 64L << 20;

  private CleaningThreshold() {}

  /** Whether the files exceed their allowed size by so much that the cleaner must not rest. */
  static boolean isFarBehind(long usedBytes, long fileBytes) {
    return fileBytes - usedBytes * 100 / usedPercent(usedBytes) > BACKLOG_BYTES_MAX;
  }

  /**
   * The threshold for a store with this much live content: the share that leaves it {@code
   * FREE_BYTES_ALLOWED} of dead bytes, but between the percentages for small and large stores.
   */
  static int usedPercent(long usedBytes) {
    int percent = (int) (100.0 * usedBytes / ((double) usedBytes + FREE_BYTES_ALLOWED));
    return Math.max(USED_PERCENT_SMALL, Math.min(USED_PERCENT_LARGE, percent));
  }
}
