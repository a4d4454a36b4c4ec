package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;

/**
 * A partition's promise to take no more writes that were routed by an older home version:
 * docs/adr/0035.
 *
 * @param at a closed timestamp that covers all such writes that it took
 * @param hasFailovers whether the directory of this version marks a region as failed over
 */
public record Freeze(int homeVersion, HlcTimestamp at, boolean hasFailovers) {
  /** No home has moved yet. */
  public static final Freeze NONE = new Freeze(0, HlcTimestamp.MIN);

  private static final int HAS_FAILOVERS = 1 << 31;

  /** The freeze of a version that marks no failover. */
  public Freeze(int homeVersion, HlcTimestamp at) {
    this(homeVersion, at, /* hasFailovers= */ false);
  }

  public Freeze {
    if (homeVersion < 0) {
      throw new IllegalArgumentException("negative home version " + homeVersion);
    }
  }

  /** The freeze with the greater version. */
  public Freeze later(Freeze other) {
    return other.homeVersion > homeVersion ? other : this;
  }

  public ByteWriter write(ByteWriter out) {
    return out.u32(homeVersion | (hasFailovers ? HAS_FAILOVERS : 0)).hlc(at);
  }

  public static Freeze read(ByteReader in) throws FormatException {
    int word = in.u32();
    return new Freeze(word & ~HAS_FAILOVERS, in.hlc(), (word & HAS_FAILOVERS) != 0);
  }
}
