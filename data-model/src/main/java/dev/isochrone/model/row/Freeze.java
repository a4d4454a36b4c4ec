package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import java.util.ArrayList;
import java.util.List;

/**
 * A partition's promise to take no more writes that were routed by an older home version. The new
 * home serves the moved rows once it has the freeze of every partition of their former homes, and
 * all changes up to it.
 *
 * <p>A partition that may have started from older disks <i>withholds</i> its freeze, because it may
 * lack some of its own writes. A move then waits for it.
 *
 * @param at a closed timestamp that covers all writes that the partition took under older home
 *     versions; MAX if the freeze is withheld
 * @param hasFailovers whether the directory of this version marks a region as failed over
 * @param failed the marked regions; empty below format level 3
 */
public record Freeze(int homeVersion, HlcTimestamp at, boolean hasFailovers, List<Origin> failed) {
  /** No home has moved yet. */
  public static final Freeze NONE =
      new Freeze(0, HlcTimestamp.MIN, /* hasFailovers= */ false, List.of());

  private static final int HAS_FAILOVERS = 1 << 31;
  private static final int NAMES_FAILED = 1 << 30;

  public Freeze {
    failed = List.copyOf(failed);
    if (homeVersion < 0 || homeVersion >= NAMES_FAILED) {
      throw new IllegalArgumentException("invalid home version " + homeVersion);
    }
  }

  /** Whether the version marks this region as failed over, or marks regions without naming them. */
  public boolean mayMark(Origin region) {
    return hasFailovers && (failed.isEmpty() || failed.contains(region));
  }

  /**
   * This freeze as a partition sends it while its disks may be older ones. No frontier reaches its
   * time. It also tells the receiver that the batch's closed timestamp says nothing about writes
   * that the sender may have lost.
   */
  public Freeze withheld() {
    return new Freeze(homeVersion, HlcTimestamp.MAX, hasFailovers, failed);
  }

  public boolean isWithheld() {
    return at.equals(HlcTimestamp.MAX);
  }

  /** The freeze with the greater version. */
  public Freeze later(Freeze other) {
    return other.homeVersion > homeVersion ? other : this;
  }

  public ByteWriter write(ByteWriter out) {
    int flags = (hasFailovers ? HAS_FAILOVERS : 0) | (failed.isEmpty() ? 0 : NAMES_FAILED);
    out.u32(homeVersion | flags).hlc(at);
    if (!failed.isEmpty()) {
      out.varint(failed.size());
      failed.forEach(out::origin);
    }
    return out;
  }

  public static Freeze read(ByteReader in) throws FormatException {
    int word = in.u32();
    HlcTimestamp at = in.hlc();
    List<Origin> failed = new ArrayList<>();
    for (int left = (word & NAMES_FAILED) == 0 ? 0 : in.count(4); left > 0; left--) {
      failed.add(in.origin());
    }
    return new Freeze(
        word & ~(HAS_FAILOVERS | NAMES_FAILED), at, (word & HAS_FAILOVERS) != 0, failed);
  }
}
