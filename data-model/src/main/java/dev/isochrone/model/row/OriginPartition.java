package dev.isochrone.model.row;

import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import java.util.Comparator;

/**
 * A partition of one incarnation of a region, as the source of replicated changes. Outbox sequences
 * and closed timestamps are counted per origin partition.
 *
 * @param partition from 0
 */
public record OriginPartition(Origin origin, int partition) implements Comparable<OriginPartition> {
  private static final Comparator<OriginPartition> ORDER =
      Comparator.comparing(OriginPartition::origin).thenComparingInt(OriginPartition::partition);

  public OriginPartition {
    if (partition < 0) {
      throw new IllegalArgumentException("partition " + partition);
    }
  }

  public ByteWriter write(ByteWriter out) {
    return out.origin(origin).u32(partition);
  }

  public static OriginPartition read(ByteReader in) throws FormatException {
    return new OriginPartition(in.origin(), in.nonNegativeInt("origin partition"));
  }

  @Override
  public int compareTo(OriginPartition originPartition) {
    return ORDER.compare(this, originPartition);
  }

  @Override
  public String toString() {
    return origin + "/" + partition;
  }
}
