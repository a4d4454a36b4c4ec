package dev.isochrone.zone.scan;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;

/**
 * Limits the resources that the scans of a node may use.
 *
 * @param openMax maximum number of open scans, each of which holds a snapshot; further ones are
 *     refused with {@code OVERLOADED}
 * @param threads number of threads that read pages for all scans
 * @param ageMax maximum duration of a scan, because its snapshot keeps replaced row versions; the
 *     client continues with the last page's token
 * @param pageRowsMax maximum number of rows in a page
 * @param pageBytesMax maximum size of the keys and documents in a page; a single larger row is
 *     returned alone
 * @param examinedRowsMax maximum number of rows examined for one page, so that other scans get
 *     their turn
 */
public record ScanLimits(
    int openMax,
    int threads,
    Duration ageMax,
    int pageRowsMax,
    int pageBytesMax,
    int examinedRowsMax) {

  public static final ScanLimits DEFAULT =
      new ScanLimits(64, 4, Duration.ofMinutes(1), 1_000, 1 << 20, 20_000);

  public ScanLimits {
    if (openMax < 1
        || threads < 1
        || ageMax.isNegative()
        || pageRowsMax < 1
        || pageBytesMax < 1
        || examinedRowsMax < 1) {
      throw new IllegalArgumentException("scan limits must be at least 1");
    }
  }

  /** The same limits with the page size that the client requested; 0 keeps the default. */
  public ScanLimits withPageRows(int requested) {
    int rows = requested == 0 ? pageRowsMax : Math.min(requested, pageRowsMax);
    return new ScanLimits(openMax, threads, ageMax, rows, pageBytesMax, examinedRowsMax);
  }

  /** The limits for each of several pages that a node keeps in memory together. */
  ScanLimits sharedBy(int pages) {
    return new ScanLimits(
        openMax, threads, ageMax, pageRowsMax, Math.max(1, pageBytesMax / pages), examinedRowsMax);
  }

  public Refusal tooMany() {
    return Refusal.later(
        RefusalCode.OVERLOADED,
        "this node already has " + openMax + " open scans, its maximum; retry later",
        Duration.ofMillis(200));
  }

  public Refusal tooOld() {
    return Refusal.later(
        RefusalCode.OVERLOADED,
        "the scan was open for "
            + ageMax.toSeconds()
            + " s, which is the maximum; continue with the last page's token",
        Duration.ZERO);
  }
}
