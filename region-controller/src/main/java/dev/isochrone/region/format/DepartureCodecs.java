package dev.isochrone.region.format;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.departures.DepartureCommand;
import dev.isochrone.region.directory.DepartureRecord;
import dev.isochrone.region.directory.DepartureRecords;

/**
 * Encodes and decodes the departures of regions: the directory's records of regions that are
 * leaving the cluster, are lost, or were removed.
 */
final class DepartureCodecs {
  private DepartureCodecs() {}

  static void departure(ByteWriter out, Departure departure) {
    TopologyCodecs.region(out, departure.region());
    out.origin(departure.origin()).u8(departure.stage().number()).hlc(departure.sharedUpTo());
  }

  static Departure departure(ByteReader in) throws FormatException {
    return new Departure(
        TopologyCodecs.region(in),
        in.origin(),
        CodecSupport.enumConstant(
            in, Departure.Stage.values(), Departure.Stage::number, "stage of a departure"),
        in.hlc());
  }

  static void begin(ByteWriter out, DepartureCommand.BeginDeparture begin) {
    departure(out, begin.departure());
    CodecSupport.optional(out, begin.heir(), TopologyCodecs::region);
    CodecSupport.list(out, begin.voters(), TopologyCodecs::region);
  }

  static DepartureCommand.BeginDeparture begin(ByteReader in) throws FormatException {
    return new DepartureCommand.BeginDeparture(
        departure(in),
        CodecSupport.optional(in, TopologyCodecs::region),
        CodecSupport.list(in, TopologyCodecs::region));
  }

  static void records(ByteWriter out, DepartureRecords records) {
    CodecSupport.list(out, records.byRegion().values(), DepartureCodecs::entry);
  }

  static DepartureRecords records(ByteReader in) throws FormatException {
    return new DepartureRecords(
        CodecSupport.byName(
            in, DepartureCodecs::entry, (DepartureRecord each) -> each.departure().region()));
  }

  private static void entry(ByteWriter out, DepartureRecord entry) {
    departure(out, entry.departure());
    CodecSupport.optional(out, entry.preferredHeir(), TopologyCodecs::region);
    out.varint(entry.heirs().size());
    entry.heirs().forEach((table, heir) -> TopologyCodecs.region(out.u32(table), heir));
  }

  private static DepartureRecord entry(ByteReader in) throws FormatException {
    return new DepartureRecord(
        departure(in),
        CodecSupport.optional(in, TopologyCodecs::region),
        CodecSupport.map(in, from -> from.nonNegativeInt("table id"), TopologyCodecs::region));
  }
}
