package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.util.BitSet;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The partitions that have merged into one partition, whose link carries their rows from then on. A
 * peer stops waiting for the merged partitions once that link's frontier has reached the time of
 * the merge.
 *
 * @param at the time of the last merge. The changes of the merged partitions that peers had not
 *     acknowledged are in the remaining partition's outbox, in entries that were closed before this
 *     time
 */
public record MergedPartitions(SortedSet<Integer> ids, HlcTimestamp at) {
  public static final MergedPartitions NONE =
      new MergedPartitions(new TreeSet<>(), HlcTimestamp.MIN);

  /** One bit for each id that a region can have. */
  private static final int BYTES_MAX = 128;

  public MergedPartitions {
    ids = Collections.unmodifiableSortedSet(new TreeSet<>(ids));
  }

  public boolean isEmpty() {
    return ids.isEmpty();
  }

  /** Adds a partition, and those that had merged into it. */
  public MergedPartitions with(int partition, MergedPartitions itsOwn, HlcTimestamp now) {
    SortedSet<Integer> all = new TreeSet<>(ids);
    all.add(partition);
    all.addAll(itsOwn.ids);
    return new MergedPartitions(all, now);
  }

  public ByteWriter write(ByteWriter out) {
    BitSet bits = new BitSet();
    ids.forEach(bits::set);
    return out.bytes(Bytes.wrap(bits.toByteArray())).hlc(at);
  }

  public static MergedPartitions read(ByteReader in) throws FormatException {
    Bytes bits = in.bytes();
    if (bits.length() > BYTES_MAX) {
      throw FormatException.malformed("too many merged partitions");
    }
    TreeSet<Integer> ids = new TreeSet<>();
    BitSet.valueOf(bits.shared()).stream().forEach(ids::add);
    return new MergedPartitions(ids, in.hlc());
  }
}
