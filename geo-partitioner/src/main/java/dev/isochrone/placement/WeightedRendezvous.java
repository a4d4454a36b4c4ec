package dev.isochrone.placement;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.bytes.Utf8;
import java.util.Map;
import java.util.SortedMap;

/**
 * Weighted rendezvous hashing: for each key, every region draws a number, and the region with the
 * smallest one wins.
 *
 * <p>The number is {@code -ln(u) / weight}, where u is a hash in (0, 1). It is exponentially
 * distributed with the weight as rate, so each region wins in proportion to its weight. If the
 * weight of a region is raised, only that region's numbers shrink, so keys move only to it.
 * Likewise, adding or removing a region moves only the keys that it wins or had.
 *
 * <p>Rendezvous hashing: D. Thaler and C. Ravishankar, "Using name-based mappings to increase hit
 * rates", 1998. The logarithmic method of weighting: C. Schindelhauer and G. Schomaker, "Weighted
 * distributed hash tables", 2005.
 *
 * <p>The hash decides where stored rows are, so it must never change. {@link StrictMath} returns
 * the same bits on every machine, which {@link Math} does not guarantee.
 */
final class WeightedRendezvous {
  private static final double UNIT = 0x1p-53;

  private WeightedRendezvous() {}

  /**
   * The region that wins the key. Ties are decided by name.
   *
   * @param weights at least one region; each weight at least 1
   */
  static Region pick(SortedMap<Region, Integer> weights, Bytes key) {
    Region winner = weights.firstKey();
    double least = Double.POSITIVE_INFINITY;
    for (Map.Entry<Region, Integer> entry : weights.entrySet()) {
      double draw = -StrictMath.log(unit(entry.getKey(), key)) / entry.getValue();
      if (draw < least) {
        least = draw;
        winner = entry.getKey();
      }
    }
    return winner;
  }

  /** The hash as one of 2^53 values in (0, 1), excluding both ends. */
  static double unit(Region region, Bytes key) {
    byte[] name = Utf8.encode(region.name());
    byte[] input =
        new ByteWriter(1 + name.length + key.length())
            .u8(name.length)
            .raw(name, 0, name.length)
            .raw(key)
            .toArray();
    long hash = Murmur3.of(Bytes.wrap(input)).high();
    return ((hash >>> 11) + 0.5) * UNIT;
  }
}
