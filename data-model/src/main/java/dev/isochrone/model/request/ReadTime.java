package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RecordCodec;

/**
 * Which stored versions a read sees. Usually that is one moment. But a staged commit writes its
 * patch row by row, and no read may see a part of it. If other transactions write the table
 * meanwhile, a read has a second, earlier limit for the versions of patches.
 *
 * @param at the read sees no later versions; MAX for the present
 * @param patchesAt the read sees no later versions that a patch has written; MAX if it treats them
 *     like other versions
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

  /**
   * Whether the read must not see a record with this time, because it belongs to a later patch. The
   * record's checksum must have been verified.
   */
  public boolean hidesPatch(HlcTimestamp time, Bytes record) {
    return time.isAfter(patchesAt) && RecordCodec.patchedAt(record).isAfter(patchesAt);
  }
}
