package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RecordCodec;

/**
 * Which stored versions a read sees.
 *
 * @param at it sees no later versions; MAX for the present
 * @param patchesAt it sees no later versions of patches; MAX if it treats them like others
 */
public record ReadTime(HlcTimestamp at, HlcTimestamp patchesAt) {
  public static final ReadTime NEWEST = of(HlcTimestamp.MAX);

  public static ReadTime of(HlcTimestamp at) {
    return new ReadTime(at, HlcTimestamp.MAX);
  }

  /** The read sees all versions up to this time, and needs history from there on. */
  public HlcTimestamp earliest() {
    return at.min(patchesAt);
  }

  /** Whether it must not see a verified record with this time, because that belongs to a patch. */
  public boolean hidesPatch(HlcTimestamp time, Bytes record) {
    return time.isAfter(patchesAt) && RecordCodec.patchedAt(record).isAfter(patchesAt);
  }
}
