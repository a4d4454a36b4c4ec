package dev.isochrone.region.format;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.CopyPlan;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Encodes the directory's {@code CopyPlan}, which says where the copies are in tables with a
 * limited number of copies. For each table and home, it has the other regions that hold the rows,
 * and the <b>learners</b>: regions that are getting the rows, but serve none yet.
 */
final class CopyPlanCodec {
  private CopyPlanCodec() {}

  static void write(ByteWriter out, CopyPlan plan) {
    out.varint(plan.byTable().size());
    plan.byTable().forEach((table, homes) -> write(out.u32(table), homes));
  }

  private static void write(ByteWriter out, Map<Region, CopyPlan.Entry> homes) {
    out.varint(homes.size());
    homes.forEach((home, entry) -> {
      TopologyCodecs.region(out, home);
      CodecSupport.list(out, entry.holders(), TopologyCodecs::region);
      CodecSupport.list(out, entry.learners(), TopologyCodecs::region);
    });
  }

  static CopyPlan read(ByteReader in) throws FormatException {
    return new CopyPlan(
        CodecSupport.map(in, from -> from.nonNegativeInt("table id"), CopyPlanCodec::homes));
  }

  private static SortedMap<Region, CopyPlan.Entry> homes(ByteReader in) throws FormatException {
    return CodecSupport.map(
        in, TopologyCodecs::region, from -> new CopyPlan.Entry(regions(from), regions(from)));
  }

  private static SortedSet<Region> regions(ByteReader in) throws FormatException {
    return CodecSupport.set(in, TopologyCodecs::region);
  }
}
