package dev.isochrone.region.format;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.table.Copies;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.region.relocation.RelocationCommand;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.time.Instant;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Encodes the commands that begin, advance and cancel a relocation, and the controllers' record of
 * it. An <b>order</b> is the change that was asked for: of a table's placement, of the home of some
 * rows (a <b>scope</b>), or of a residency domain. A record's {@code shared} part is what nodes get
 * in their directory.
 */
final class RelocationCodecs {
  static final int BEGIN = 70;
  static final int ADVANCE = 71;
  static final int CANCEL = 72;

  private static final int OF_TABLE = 1;
  private static final int OF_SCOPE = 2;
  private static final int OF_DOMAIN = 3;

  private RelocationCodecs() {}

  /** Writes a command, including the byte for its kind. */
  static void command(ByteWriter out, RelocationCommand command) {
    if (command instanceof RelocationCommand.Begin begin) {
      order(out.u8(BEGIN), begin.order());
    } else if (command instanceof RelocationCommand.Advance advance) {
      out.u8(ADVANCE).u32(advance.homeVersion()).u64(advance.time().toEpochMilli());
    } else {
      out.u8(CANCEL).u32(((RelocationCommand.Cancel) command).id());
    }
  }

  static RelocationCommand command(ByteReader in, int kind) throws FormatException {
    return switch (kind) {
      case BEGIN -> new RelocationCommand.Begin(order(in));
      case ADVANCE ->
          new RelocationCommand.Advance(
              in.nonNegativeInt("home version"), Instant.ofEpochMilli(in.u64()));
      default -> new RelocationCommand.Cancel(in.nonNegativeInt("relocation"));
    };
  }

  static void record(ByteWriter out, RelocationRecord record) {
    order(out.u32(record.id()), record.order());
    Relocation shared = record.shared();
    out.u8(record.isGivenUp() ? 1 : 0).u8(shared.stage().number()).u32(shared.homeVersion());
    out.varint(shared.others().size());
    shared
        .others()
        .forEach((table, scopes) -> {
          out.u32(table).varint(scopes.size());
          scopes.forEach((token, regions) ->
              CodecSupport.list(out.bytes(token), regions, TopologyCodecs::region));
        });
  }

  static RelocationRecord record(ByteReader in) throws FormatException {
    return new RelocationRecord(
        in.nonNegativeInt("relocation"),
        order(in),
        CodecSupport.flag(in),
        new Relocation(
            CodecSupport.enumConstant(
                in, Relocation.Stage.values(), Relocation.Stage::number, "stage"),
            in.nonNegativeInt("home version"),
            CodecSupport.map(
                in, from -> from.nonNegativeInt("table id"), RelocationCodecs::scopes)));
  }

  private static SortedMap<Bytes, SortedSet<Region>> scopes(ByteReader in) throws FormatException {
    return CodecSupport.map(
        in, ByteReader::bytes, from -> CodecSupport.set(from, TopologyCodecs::region));
  }

  private static void order(ByteWriter out, RelocationOrder order) {
    if (order instanceof RelocationOrder.OfTable change) {
      TableCodecs.name(out.u8(OF_TABLE), change.table());
      out.varint(change.homes().size());
      change.homes().forEach((value, home) -> TopologyCodecs.region(out.string(value), home));
      CodecSupport.optional(out, change.pinned(), TopologyCodecs::region);
      CodecSupport.optional(out, change.copies().map(Copies::elsewhere), ByteWriter::u32);
      out.u8(order.mayLeaveDomain() ? 1 : 0);
    } else if (order instanceof RelocationOrder.OfScope move) {
      TableCodecs.name(out.u8(OF_SCOPE), move.table());
      HomeCodecs.path(out.u32(move.tableId()), move.path());
      TopologyCodecs.region(out, move.to());
      out.u8(order.mayLeaveDomain() ? 1 : 0);
    } else {
      TableCodecs.domain(out.u8(OF_DOMAIN), ((RelocationOrder.OfDomain) order).domain());
    }
  }

  private static RelocationOrder order(ByteReader in) throws FormatException {
    int kind = in.u8();
    return switch (kind) {
      case OF_TABLE ->
          new RelocationOrder.OfTable(
              TableCodecs.name(in),
              CodecSupport.map(in, ByteReader::string, TopologyCodecs::region),
              CodecSupport.optional(in, TopologyCodecs::region),
              CodecSupport.optional(in, from -> new Copies(from.nonNegativeInt("copies"))),
              CodecSupport.flag(in));
      case OF_SCOPE ->
          new RelocationOrder.OfScope(
              TableCodecs.name(in),
              in.nonNegativeInt("table id"),
              HomeCodecs.path(in),
              TopologyCodecs.region(in),
              CodecSupport.flag(in));
      case OF_DOMAIN -> new RelocationOrder.OfDomain(TableCodecs.domain(in));
      default ->
          throw new FormatException(
              FormatException.Problem.NEWER_FORMAT, "relocation of kind " + kind);
    };
  }
}
