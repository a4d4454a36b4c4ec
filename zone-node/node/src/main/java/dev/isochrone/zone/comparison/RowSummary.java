package dev.isochrone.zone.comparison;

import com.google.common.hash.Hashing;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;

/**
 * The version that a region has of a row, without its content, for a comparison of two regions'
 * rows. Home epoch and time order the versions, because a new home writes later times than the
 * former one.
 *
 * @param homeEpoch 0 for a multi-master row, and for a row that the region lacks
 * @param hash a hash of the record; equal versions have equal records
 * @param siblings the versions of a multi-master row, which have no such order
 * @param otherHome the writer of the version, if the row has moved and that is not the compared
 *     region
 */
public record RowSummary(
    StoredKey key,
    int homeEpoch,
    HlcTimestamp at,
    boolean isDeleted,
    long hash,
    SiblingSummary siblings,
    Optional<Origin> otherHome) {
  static RowSummary of(KeyedRow row, Optional<ConflictPolicy> policy, boolean isOfOtherHome) {
    StoredRow stored = row.row();
    Version version = stored.version();
    return new RowSummary(
        row.key(),
        version.homeEpoch(),
        version.stamp().at(),
        RecordCodec.isTombstone(stored.record()),
        hashOf(stored.record()),
        policy.map(merging -> SiblingSummary.of(row, merging)).orElse(SiblingSummary.NONE),
        isOfOtherHome ? Optional.of(version.stamp().origin()) : Optional.empty());
  }

  static long hashOf(Bytes record) {
    return Hashing.murmur3_128().hashBytes(record.shared()).asLong();
  }

  /** A row that the region does not have: older than every version. */
  static RowSummary absent(StoredKey key) {
    return new RowSummary(
        key, 0, HlcTimestamp.MIN, /* isDeleted= */ true, 0, SiblingSummary.NONE, Optional.empty());
  }

  boolean isAbsent() {
    return homeEpoch == 0 && siblings.isEmpty();
  }

  boolean isNewerThan(RowSummary other) {
    return homeEpoch != other.homeEpoch ? homeEpoch > other.homeEpoch : at.isAfter(other.at);
  }
}
