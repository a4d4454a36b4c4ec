package dev.isochrone.conflict;

import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.SiblingSet;

/**
 * Limits how many siblings, and how many bytes of them, one region may add to a multi-master row
 * under the conflict policy VECTOR. That policy keeps all concurrent versions of a row, and stores
 * them in one record.
 *
 * <p>The limits of all regions together fit into one record, so an arriving version need not be
 * refused while the regions stay the same. A region checks only its own writes against its own copy
 * of the row. That suffices, because the versions of one region in any copy were all in that
 * region's own copy at the same time.
 *
 * @param versionsMax maximum number of siblings per region, at least 1
 * @param bytesMax maximum size of the region's records in bytes, at least 1
 */
public record SiblingLimits(int versionsMax, long bytesMax) {
  /** Maximum number of siblings per region, even if there are few regions. */
  public static final int VERSIONS_MAX = 16;

  public SiblingLimits {
    if (versionsMax < 1 || bytesMax < 1) {
      throw new IllegalArgumentException(
          "limits must be positive: versionsMax " + versionsMax + ", bytesMax " + bytesMax);
    }
  }

  /**
   * Whether the row fits into a record. It may not if regions have joined since its older siblings
   * were written, because the shares were greater then.
   */
  public static boolean fitsInRecord(SiblingSet row) {
    return row.isSingle()
        || row.versions().values().stream().mapToLong(RecordCodec::encodedBytes).sum()
            <= DocumentCodec.BYTES_MAX;
  }

  /** Divides the capacity of a record evenly among the regions. */
  public static SiblingLimits forRegions(int regions) {
    return new SiblingLimits(
        Math.max(1, Math.min(VERSIONS_MAX, SiblingSet.SIBLINGS_MAX / regions)),
        DocumentCodec.BYTES_MAX / regions);
  }
}
