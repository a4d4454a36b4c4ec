package dev.isochrone.region.format;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.CopyPlan;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Encodes where copies are; see docs/formats.md, section 19.4. */
final class CopyPlanCodec {
  private CopyPlanCodec() {}

  private record Table(int id, SortedMap<Region, CopyPlan.Entry> homes) {}

  private record Home(Region region, CopyPlan.Entry entry) {}

  static void write(ByteWriter out, CopyPlan plan) {
    out.varint(plan.byTable().size());
    plan.byTable().forEach((table, homes) -> write(out.u32(table), homes));
  }

  private static void write(ByteWriter out, Map<Region, CopyPlan.Entry> homes) {
    out.varint(homes.size());
    homes.forEach(
        (home, entry) -> {
          region(out, home);
          CodecSupport.list(out, entry.holders(), CopyPlanCodec::region);
          CodecSupport.list(out, entry.learners(), CopyPlanCodec::region);
        });
  }

  static CopyPlan read(ByteReader in) throws FormatException {
    SortedMap<Integer, SortedMap<Region, CopyPlan.Entry>> byTable = new TreeMap<>();
    CodecSupport.map(in, CopyPlanCodec::table, Table::id)
        .forEach((id, table) -> byTable.put(id, table.homes()));
    return new CopyPlan(byTable);
  }

  private static Table table(ByteReader in) throws FormatException {
    int id = in.nonNegativeInt("table id");
    SortedMap<Region, CopyPlan.Entry> homes = new TreeMap<>();
    CodecSupport.map(in, CopyPlanCodec::home, Home::region)
        .forEach((region, home) -> homes.put(region, home.entry()));
    return new Table(id, homes);
  }

  private static Home home(ByteReader in) throws FormatException {
    return new Home(TopologyCodecs.region(in), new CopyPlan.Entry(regions(in), regions(in)));
  }

  private static SortedSet<Region> regions(ByteReader in) throws FormatException {
    return new TreeSet<>(
        CodecSupport.map(in, TopologyCodecs::region, (Region region) -> region).keySet());
  }

  private static void region(ByteWriter out, Region region) {
    out.string(region.name());
  }
}
