package dev.isochrone.region.format;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.HomeCommand.AdvanceCut;
import dev.isochrone.region.homes.HomeCommand.ChooseStandbys;
import dev.isochrone.region.homes.HomeCommand.EndFailover;
import dev.isochrone.region.homes.HomeCommand.FailBack;
import dev.isochrone.region.homes.HomeCommand.FailOver;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.region.homes.HomeRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes the directory's moved homes and the commands that change them. A moved home gives a
 * <b>scope</b> another home than its table's rule does. A scope is a set of rows, such as those of
 * one partition key. The directory names it by a <b>token</b>, a keyed hash that reveals no data.
 *
 * <p>Most methods come in pairs of one name: the one with a {@code ByteWriter} writes what the one
 * with a {@code ByteReader} reads. Stored formats can't change, so later fields are written in
 * sections of their own: {@code withBars} and {@code withValues} read those of {@code bars} and
 * {@code values}, and add them to what was read before. The constants are the first bytes of the
 * commands.
 */
final class HomeCodecs {
  static final int MOVE_HOME = 17;
  static final int FAIL_OVER = 18;
  static final int END_FAILOVER = 19;
  static final int FAIL_BACK = 20;
  static final int FAIL_OVER_KEEPING_ALL = 21;
  static final int ADVANCE_CUT = 22;
  static final int CHOOSE_STANDBYS = 23;
  static final int CHOOSE_STANDBYS_WITH_BARS = 110;
  static final int RECORD_LOSS = 29;
  static final int COUNT_REGION = 102;

  private HomeCodecs() {}

  /** Writes a command, including the byte for its kind. */
  static void command(ByteWriter out, HomeCommand command) {
    if (command instanceof MoveHome move) {
      request(out.u8(MOVE_HOME), move.request());
      TableCodecs.name(out, move.table());
      path(out.u32(move.id()), move.path());

      TopologyCodecs.region(out, move.to());
      out.u8(move.reason().number());
    } else if (command instanceof FailOver failOver) {
      request(out.u8(failOver.keepsAll() ? FAIL_OVER_KEEPING_ALL : FAIL_OVER), failOver.request());
      TopologyCodecs.region(out, failOver.region());
      CodecSupport.optional(out, failOver.heir(), TopologyCodecs::region);
    } else if (command instanceof EndFailover end) {
      TopologyCodecs.region(out.u8(END_FAILOVER), end.region());
      out.u32(end.version());
    } else if (command instanceof HomeCommand.RecordLoss loss) {
      TopologyCodecs.region(out.u8(RECORD_LOSS), loss.region());
      out.hlc(loss.before()).hlc(loss.now());
    } else if (command instanceof HomeCommand.CountRegion count) {
      TopologyCodecs.region(out.u8(COUNT_REGION), count.region());
      out.u32(count.version()).u8(count.counts() ? 1 : 0);
    } else if (command instanceof FailBack failBack) {
      request(out.u8(FAIL_BACK), failBack.request());
      TopologyCodecs.region(out, failBack.region());
    } else if (command instanceof AdvanceCut advance) {
      cut(out.u8(ADVANCE_CUT), advance.cut());
      out.u32(advance.homeVersion()).hlc(advance.time());
    } else if (command instanceof ChooseStandbys choose) {
      boolean hasBars = hasBars(choose.choices());
      out.u8(hasBars ? CHOOSE_STANDBYS_WITH_BARS : CHOOSE_STANDBYS).u64(choose.version());
      standbys(out, choose.choices());
      if (hasBars) {
        bars(out, choose.choices());
      }
    }
  }

  static MoveHome moveHome(ByteReader in) throws FormatException {
    return new MoveHome(
        request(in),
        TableCodecs.name(in),
        in.nonNegativeInt("table id"),
        path(in),
        TopologyCodecs.region(in),
        reason(in));
  }

  static void path(ByteWriter out, ScopePath path) {
    scope(out, path.scope());
    CodecSupport.optional(out, path.value(), ByteWriter::raw);
    CodecSupport.optional(out, path.ruleHome(), TopologyCodecs::region);
  }

  static ScopePath path(ByteReader in) throws FormatException {
    return new ScopePath(
        scope(in),
        CodecSupport.optional(in, HomeCodecs::token),
        CodecSupport.optional(in, TopologyCodecs::region));
  }

  static FailOver failOver(ByteReader in, boolean keepsAll) throws FormatException {
    return new FailOver(
        request(in),
        TopologyCodecs.region(in),
        CodecSupport.optional(in, TopologyCodecs::region),
        keepsAll);
  }

  static AdvanceCut advanceCut(ByteReader in) throws FormatException {
    return new AdvanceCut(cut(in), version(in), in.hlc());
  }

  private static void cut(ByteWriter out, Cut cut) {
    TopologyCodecs.region(out, cut.region());
    CodecSupport.optional(out.u32(cut.since()), cut.at(), ByteWriter::hlc);
    CodecSupport.optional(out, cut.endedAt(), ByteWriter::hlc);
  }

  private static Cut cut(ByteReader in) throws FormatException {
    return new Cut(
        TopologyCodecs.region(in),
        version(in),
        CodecSupport.optional(in, ByteReader::hlc),
        CodecSupport.optional(in, ByteReader::hlc));
  }

  static ChooseStandbys chooseStandbys(ByteReader in) throws FormatException {
    return new ChooseStandbys(in.nonNegativeLong("version"), standbys(in));
  }

  static ChooseStandbys chooseStandbysWithBars(ByteReader in) throws FormatException {
    return new ChooseStandbys(in.nonNegativeLong("version"), withBars(standbys(in), in));
  }

  /** Whether a choice has <b>bars</b>: regions that must not inherit at all in a failover. */
  static boolean hasBars(SortedMap<Region, StandbyChoice> choices) {
    return choices.values().stream().anyMatch(choice -> !choice.barred().isEmpty());
  }

  /** Writes the barred regions of each choice, in the order of the choices. */
  static void bars(ByteWriter out, SortedMap<Region, StandbyChoice> choices) {
    choices
        .values()
        .forEach(choice -> CodecSupport.list(out, choice.barred(), TopologyCodecs::region));
  }

  static SortedMap<Region, StandbyChoice> withBars(
      SortedMap<Region, StandbyChoice> choices, ByteReader in) throws FormatException {
    SortedMap<Region, StandbyChoice> read = new TreeMap<>();
    for (Map.Entry<Region, StandbyChoice> each : choices.entrySet()) {
      read.put(each.getKey(), each.getValue().withBarred(regions(in)));
    }
    if (!hasBars(read)) {
      throw FormatException.malformed("the choices of standbys lack the bars of their format");
    }
    return read;
  }

  static void standbys(ByteWriter out, SortedMap<Region, StandbyChoice> choices) {
    out.varint(choices.size());
    choices.forEach((region, choice) -> {
      TopologyCodecs.region(out, region);
      CodecSupport.list(out, choice.avoided(), TopologyCodecs::region);
      CodecSupport.list(out, choice.next(), TopologyCodecs::region);
      out.u32(choice.since());
    });
  }

  static SortedMap<Region, StandbyChoice> standbys(ByteReader in) throws FormatException {
    return CodecSupport.map(
        in,
        TopologyCodecs::region,
        from -> new StandbyChoice(regions(from), regions(from), version(from)));
  }

  private static Set<Region> regions(ByteReader in) throws FormatException {
    return CodecSupport.byName(in, TopologyCodecs::region, (Region region) -> region).keySet();
  }

  static EndFailover endFailover(ByteReader in) throws FormatException {
    return new EndFailover(TopologyCodecs.region(in), version(in));
  }

  static HomeCommand countRegion(ByteReader in) throws FormatException {
    return new HomeCommand.CountRegion(TopologyCodecs.region(in), version(in), in.u8() == 1);
  }

  static HomeCommand recordLoss(ByteReader in) throws FormatException {
    return new HomeCommand.RecordLoss(TopologyCodecs.region(in), in.hlc(), in.hlc());
  }

  static FailBack failBack(ByteReader in) throws FormatException {
    return new FailBack(request(in), TopologyCodecs.region(in));
  }

  /**
   * Writes the home versions, the moved scopes and the history of their changes.
   *
   * @param hasCuts whether the format of the stored directory is new enough to have the cuts of
   *     failovers. The reader must pass the same value
   */
  static void homes(ByteWriter out, MovedHomes homes, boolean hasCuts) {
    versions(out.u32(homes.versions().current()), homes.versions().failovers());
    if (hasCuts) {
      CodecSupport.list(out, homes.versions().cuts(), HomeCodecs::cut);
    }
    CodecSupport.list(out, homes.all(), HomeCodecs::moved);
    CodecSupport.list(out, homes.history(), HomeCodecs::change);
  }

  /**
   * Reads what the other {@code homes} has written. The policy of region leases is not part of this
   * section, so the result has none. The scopes must be stored in the order in which {@code
   * MovedHomes} lists them, because {@code withValues} matches its values to the scopes by
   * position.
   */
  static MovedHomes homes(ByteReader in, boolean hasCuts) throws FormatException {
    HomeVersions versions =
        new HomeVersions(
            version(in),
            versions(in),
            LeasePolicy.NONE,
            hasCuts ? CodecSupport.list(in, HomeCodecs::cut) : List.of());
    List<MovedScope> scopes = CodecSupport.list(in, HomeCodecs::moved);
    List<HomeChange> history = CodecSupport.list(in, HomeCodecs::change);
    MovedHomes homes = MovedHomes.of(versions, scopes, history);
    if (!homes.all().equals(scopes) || history.size() > MovedHomes.HISTORY_MAX) {
      throw FormatException.malformed(
          "moved homes are not ascending, or their history is too long");
    }
    return homes;
  }

  /** Writes the optional token of each scope's home value, in the order of the scopes. */
  static void values(ByteWriter out, MovedHomes homes) {
    homes.all().forEach(moved -> CodecSupport.optional(out, moved.value(), ByteWriter::raw));
  }

  static MovedHomes withValues(MovedHomes homes, ByteReader in) throws FormatException {
    List<MovedScope> scopes = new ArrayList<>();
    for (MovedScope moved : homes.all()) {
      scopes.add(moved.withValue(CodecSupport.optional(in, HomeCodecs::token)));
    }
    return homes.with(scopes);
  }

  /**
   * Writes a moved scope: its present home with the epoch, its former homes with the home version
   * at which each lost the rows, the reason and time of the last move, and the regions whose
   * failovers moved it. Its home value is written later, by {@code values}.
   */
  private static void moved(ByteWriter out, MovedScope moved) {
    TableCodecs.name(out, moved.table());
    scope(out, moved.scope());
    TopologyCodecs.region(out, moved.home());
    versions(out.u32(moved.epoch()), moved.former());
    CodecSupport.optional(out.u8(moved.reason().number()), moved.time(), HomeCodecs::time);
    CodecSupport.list(out, moved.takenFrom(), TopologyCodecs::region);
  }

  private static MovedScope moved(ByteReader in) throws FormatException {
    return new MovedScope(
        TableCodecs.name(in),
        scope(in),
        TopologyCodecs.region(in),
        version(in),
        versions(in),
        reason(in),
        CodecSupport.optional(in, HomeCodecs::time),
        CodecSupport.list(in, TopologyCodecs::region));
  }

  private static void change(ByteWriter out, HomeChange change) {
    time(out.u32(change.version()).string(change.requestId()), change.time());
    CodecSupport.<HomeChange.Rows>optional(
        out.u8(change.reason().number()),
        change.rows(),
        (to, rows) -> {
          TableCodecs.name(to, rows.table());
          scope(to, rows.scope());
        });
    CodecSupport.list(out, change.from(), TopologyCodecs::region);
    CodecSupport.list(out, change.to(), TopologyCodecs::region);
  }

  private static HomeChange change(ByteReader in) throws FormatException {
    return new HomeChange(
        version(in),
        in.string(),
        time(in),
        reason(in),
        CodecSupport.optional(in, from -> new HomeChange.Rows(TableCodecs.name(from), scope(from))),
        CodecSupport.list(in, TopologyCodecs::region),
        CodecSupport.list(in, TopologyCodecs::region));
  }

  private static void request(ByteWriter out, HomeRequest request) {
    time(out.string(request.id()).u32(request.homeVersion()), request.time());
  }

  private static HomeRequest request(ByteReader in) throws FormatException {
    return new HomeRequest(in.string(), version(in), time(in));
  }

  private static void scope(ByteWriter out, ScopeId scope) {
    out.u8(scope.kind().number()).raw(scope.token());
    CodecSupport.optional(out, scope.name(), ByteWriter::string);
  }

  private static ScopeId scope(ByteReader in) throws FormatException {
    return new ScopeId(
        CodecSupport.enumConstant(in, ScopeId.Kind.values(), ScopeId.Kind::number, "scope"),
        token(in),
        CodecSupport.optional(in, ByteReader::string));
  }

  private static void versions(ByteWriter out, SortedMap<Region, Integer> versions) {
    out.varint(versions.size());
    versions.forEach((region, version) -> out.string(region.name()).u32(version));
  }

  private static SortedMap<Region, Integer> versions(ByteReader in) throws FormatException {
    return CodecSupport.map(in, TopologyCodecs::region, HomeCodecs::version);
  }

  private static void time(ByteWriter out, Instant time) {
    out.u64(time.toEpochMilli());
  }

  private static Instant time(ByteReader in) throws FormatException {
    return Instant.ofEpochMilli(in.u64());
  }

  private static Bytes token(ByteReader in) throws FormatException {
    return in.raw(HomeOverrides.TOKEN_BYTES);
  }

  private static int version(ByteReader in) throws FormatException {
    return in.nonNegativeInt("home version");
  }

  private static MoveReason reason(ByteReader in) throws FormatException {
    return CodecSupport.enumConstant(in, MoveReason.values(), MoveReason::number, "reason");
  }
}
