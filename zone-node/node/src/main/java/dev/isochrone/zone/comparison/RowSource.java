package dev.isochrone.zone.comparison;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.CausalContext;
import java.util.List;

/**
 * The rows of one home partition, as their home region or another region has them. A comparison of
 * rows with their copies reads one such source for each side. It first compares digests of ranges
 * of keys, and lists rows only where these differ. Methods may block on disk or network.
 */
public interface RowSource {
  /** Maximum number of ranges in one call. */
  int RANGES_MAX = 64;

  /**
   * Digests of consecutive ranges.
   *
   * @param frontier the region has all versions up to this time; it may have newer ones
   * @param ranges the digests of the first ranges, at least one; the others would take too long
   */
  record Digests(HlcTimestamp frontier, List<RangeDigest> ranges) {
    public Digests {
      ranges = List.copyOf(ranges);
    }
  }

  /**
   * The first rows of a range, including deleted ones.
   *
   * @param frontier as in {@link Digests}
   * @param frontiers such a frontier for each origin, for multi-master rows
   * @param rows ascending by key; not empty if {@code hasMore}
   */
  record RowList(
      HlcTimestamp frontier, CausalContext frontiers, List<RowSummary> rows, boolean hasMore) {
    public RowList {
      rows = List.copyOf(rows);
      if (hasMore && rows.isEmpty()) {
        throw new IllegalArgumentException("an empty list with more rows");
      }
    }
  }

  /**
   * Computes the digests of rows whose version is not newer than {@code cut}, and not newer than
   * the frontier.
   *
   * @param ranges ascending; 1 to {@link #RANGES_MAX}
   * @param cut a time that lets both sides cover the same versions; unrelated to the cut of a
   *     failover
   */
  Outcome<Digests> digests(List<StoredKeyRange> ranges, HlcTimestamp cut);

  /** Lists the rows of a range. */
  Outcome<RowList> list(StoredKeyRange range);
}
