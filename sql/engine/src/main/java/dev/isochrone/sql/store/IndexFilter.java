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
 * Selects rows of a multi-master table by their positions in an index. Each copy of such a table
 * derives its indexes from its own rows.
 *
 * @param index the id of the index; see {@code CopyIndex.id}
 * @param positions half-open ranges in that index; at least one
 */
public record IndexFilter(long index, RangeSet<Bytes> positions) {
  private static final int BYTES_MAX = 1 << 20;

  /**
   * Encodes the filter. If it has too many ranges for one message, it encodes one range that spans
   * them all.
   */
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
