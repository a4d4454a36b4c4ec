package dev.isochrone.region.format;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.region.tables.DefinitionCommand;
import dev.isochrone.region.tables.LoadCommand;
import java.util.List;
import java.util.Optional;

/**
 * Encodes loads, the DDL of SQL, and the part that a table has in a load or staged commit.
 *
 * <p>A command's <b>basis</b> is a digest of the tables on which it was planned. It is a sum modulo
 * 2^64 over the tables that are neither dropped nor hidden. Each table adds the first 64 bits of
 * murmur3_128 over its id, schema version and rule version.
 */
final class LoadCodecs {
  static final int LOAD = 65;
  static final int BEGIN_WITH_SUCCESSORS = 66;
  static final int DEFINE = 67;

  /**
   * This and the next five constants are flags for the optional parts of a load state. OPEN marks a
   * table in a load, and STAGED a table in a staged commit; at most one of the two is set. PATCHES
   * announces the spans of time in which patches were applied. OPEN_PATCHES adds a byte to each
   * span, which says whether other transactions could write the table meanwhile. LOCK_HOLDER
   * announces the id of the transaction whose row locks the hidden table stores. LOST_MOVES adds no
   * bytes.
   */
  private static final int OPEN = 1;

  private static final int STAGED = 2;
  private static final int PATCHES = 4;
  private static final int LOST_MOVES = 8;
  private static final int LOCK_HOLDER = 16;
  private static final int OPEN_PATCHES = 32;

  private LoadCodecs() {}

  static void state(ByteWriter out, LoadState state) {
    int flags =
        state.open().map(open -> open.role() == LoadState.Role.LOAD ? OPEN : STAGED).orElse(0);
    boolean staysOpen = state.open().filter(LoadState.Open::staysOpen).isPresent();
    boolean hasOpenPatches = state.patches().stream().anyMatch(LoadState.Span::wasOpen);
    out.u32(state.firstId())
        .hlc(state.loadedAt())
        .u8(
            flags
                | (state.patches().isEmpty() ? 0 : PATCHES)
                | (state.hasLostMoves() ? LOST_MOVES : 0)
                | (staysOpen ? LOCK_HOLDER : 0)
                | (hasOpenPatches ? OPEN_PATCHES : 0));
    state.open().ifPresent(open -> open(out, open));
    if (!state.patches().isEmpty()) {
      CodecSupport.<LoadState.Span>list(
          out,
          state.patches(),
          (to, span) -> {
            to.hlc(span.from()).hlc(span.sealedAt()).hlc(span.to());
            if (hasOpenPatches) {
              to.u8(span.wasOpen() ? 1 : 0);
            }
          });
    }
  }

  static LoadState state(ByteReader in) throws FormatException {
    int firstId = in.nonNegativeInt("table id");
    HlcTimestamp loadedAt = in.hlc();
    int flags = in.u8();
    int kind = flags & ~(PATCHES | LOST_MOVES | LOCK_HOLDER | OPEN_PATCHES);
    if (kind > STAGED) {
      throw FormatException.malformed("unknown flags of a load state: " + flags);
    }
    return new LoadState(
        firstId,
        loadedAt,
        kind == 0
            ? Optional.empty()
            : Optional.of(open(in, kind == STAGED, (flags & LOCK_HOLDER) != 0)),
        (flags & PATCHES) == 0
            ? List.of()
            : CodecSupport.list(
                in,
                from ->
                    new LoadState.Span(
                        from.hlc(),
                        from.hlc(),
                        from.hlc(),
                        (flags & OPEN_PATCHES) != 0 && CodecSupport.flag(from))),
        (flags & LOST_MOVES) != 0);
  }

  private static void open(ByteWriter out, LoadState.Open open) {
    TableCodecs.name(out.string(open.id()), open.table());
    out.u32(open.hiddenId()).u32(open.homeVersion()).u32(open.departures());
    out.u8(open.isPrepared() ? 1 : 0);
    if (open.role() != LoadState.Role.LOAD) {
      CodecSupport.<HlcTimestamp>optional(
          out.u8(open.role().number()), open.decidedAt(), (to, at) -> to.hlc(at));
      CodecSupport.<HlcTimestamp>optional(out, open.sealedAt(), (to, at) -> to.hlc(at));
    }
    if (open.staysOpen()) {
      out.bytes(open.lockHolder());
    }
  }

  private static LoadState.Open open(ByteReader in, boolean isStaged, boolean staysOpen)
      throws FormatException {
    return new LoadState.Open(
        in.string(),
        TableCodecs.name(in),
        in.nonNegativeInt("table id"),
        in.nonNegativeInt("home version"),
        in.nonNegativeInt("departures"),
        CodecSupport.flag(in),
        isStaged ? role(in) : LoadState.Role.LOAD,
        isStaged ? CodecSupport.optional(in, ByteReader::hlc) : Optional.empty(),
        isStaged ? CodecSupport.optional(in, ByteReader::hlc) : Optional.empty(),
        staysOpen ? in.bytes() : Bytes.EMPTY);
  }

  static LoadState.Role role(ByteReader in) throws FormatException {
    return CodecSupport.enumConstant(in, LoadState.Role.values(), LoadState.Role::number, "role");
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
    out.string(command.requestId()).u64(command.basis());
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
