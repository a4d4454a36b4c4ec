package dev.isochrone.region.format;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.region.tables.DefinitionCommand;
import dev.isochrone.region.tables.LoadCommand;

/** Encodes loads and the DDL of SQL; see docs/formats.md, sections 19.2 and 19.3. */
final class LoadCodecs {
  static final int LOAD = 65;
  static final int BEGIN_WITH_SUCCESSORS = 66;
  static final int DEFINE = 67;

  private LoadCodecs() {}

  static void state(ByteWriter out, LoadState state) {
    out.u32(state.firstId()).hlc(state.loadedAt());
    CodecSupport.<LoadState.Open>optional(
        out,
        state.open(),
        (to, open) -> {
          TableCodecs.name(to.string(open.id()), open.table());
          to.u32(open.hiddenId()).u32(open.homeVersion()).u32(open.departures());
          to.u8(open.isPrepared() ? 1 : 0);
        });
  }

  static LoadState state(ByteReader in) throws FormatException {
    return new LoadState(
        in.nonNegativeInt("table id"),
        in.hlc(),
        CodecSupport.optional(
            in,
            from ->
                new LoadState.Open(
                    from.string(),
                    TableCodecs.name(from),
                    from.nonNegativeInt("table id"),
                    from.nonNegativeInt("home version"),
                    from.nonNegativeInt("departures"),
                    CodecSupport.flag(from))));
  }

  static void command(ByteWriter out, LoadCommand command) {
    if (command.successors().isPresent()) {
      LoadCommand.Successors successors = command.successors().get();
      out.u8(BEGIN_WITH_SUCCESSORS).string(command.load()).u64(successors.basis());
      CodecSupport.list(out, successors.tables(), TableCodecs::table);
      return;
    }
    out.u8(LOAD).u8(command.step().number()).string(command.load());
    CodecSupport.<LoadCommand.OldTable>list(
        out, command.tables(), (to, table) -> TableCodecs.name(to.u32(table.id()), table.name()));
    out.hlc(command.loadedAt());
  }

  static LoadCommand beginWithSuccessors(ByteReader in) throws FormatException {
    return new LoadCommand(
        in.string(),
        new LoadCommand.Successors(in.u64(), CodecSupport.list(in, TableCodecs::table)));
  }

  static void definitions(ByteWriter out, DefinitionCommand command) {
    out.u8(DEFINE).string(command.requestId()).u64(command.basis());
    CodecSupport.list(out, command.created(), TableCodecs::table);
    CodecSupport.list(out, command.changed(), TableCodecs::table);
    CodecSupport.<Integer>list(out, command.dropped(), (to, id) -> to.u32(id));
    out.hlc(command.at());
  }

  static DefinitionCommand definitions(ByteReader in) throws FormatException {
    return new DefinitionCommand(
        in.string(),
        in.u64(),
        CodecSupport.list(in, TableCodecs::table),
        CodecSupport.list(in, TableCodecs::table),
        CodecSupport.list(in, from -> from.nonNegativeInt("table id")),
        in.hlc());
  }

  static LoadCommand command(ByteReader in) throws FormatException {
    return new LoadCommand(
        CodecSupport.enumConstant(in, LoadCommand.Step.values(), LoadCommand.Step::number, "step"),
        in.string(),
        CodecSupport.<LoadCommand.OldTable>list(
            in,
            from ->
                new LoadCommand.OldTable(from.nonNegativeInt("table id"), TableCodecs.name(from))),
        in.hlc());
  }
}
