package dev.isochrone.zone.comparison;

import com.google.common.hash.Hashing;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;

/**
 * The version that a region has of a row. Home epoch and time order the versions, because a new
 * home writes later times than the former one.
 *
 * @param hash a hash of the record; equal versions have equal records
 */
public record RowSummary(
    StoredKey key, int homeEpoch, HlcTimestamp at, boolean isDeleted, long hash) {
  static RowSummary of(KeyedRow row) {
    StoredRow stored = row.row();
    Version version = stored.version();
    return new RowSummary(
        row.key(),
        version.homeEpoch(),
        version.stamp().at(),
        RecordCodec.isTombstone(stored.record()),
        Hashing.murmur3_128().hashBytes(stored.record().shared()).asLong());
  }

  /** A row that the region does not have: older than every version. */
  static RowSummary absent(StoredKey key) {
    return new RowSummary(key, 0, HlcTimestamp.MIN, /* isDeleted= */ true, 0);
  }

  boolean isAbsent() {
    return homeEpoch == 0;
  }

  boolean isNewerThan(RowSummary other) {
    return homeEpoch != other.homeEpoch ? homeEpoch > other.homeEpoch : at.isAfter(other.at);
  }
}
