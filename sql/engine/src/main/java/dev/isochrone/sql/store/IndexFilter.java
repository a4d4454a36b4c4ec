package dev.isochrone.sql.store;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.util.Set;

/**
 * The rows of a multi-master table that a lookup needs.
 *
 * @param index see {@code CopyIndex.id}
 * @param positions half-open ranges; at least one
 */
public record IndexFilter(long index, RangeSet<Bytes> positions) {
  private static final int BYTES_MAX = 1 << 20;

  /** Too many ranges for one message become one range that spans them. */
  public Bytes encode() {
    Bytes exact = encode(positions.asRanges());
    return exact.length() <= BYTES_MAX ? exact : encode(Set.of(positions.span()));
  }

  private Bytes encode(Set<Range<Bytes>> ranges) {
    ByteWriter out = new ByteWriter().u64(index);
    ranges.forEach(range -> out.bytes(range.lowerEndpoint()).bytes(range.upperEndpoint()));
    return out.toBytes();
  }

  public static IndexFilter decode(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    long index = in.u64();
    RangeSet<Bytes> positions = TreeRangeSet.create();
    while (in.remaining() > 0) {
      positions.add(Range.closedOpen(in.bytes(), in.bytes()));
    }
    return new IndexFilter(index, positions);
  }
}
