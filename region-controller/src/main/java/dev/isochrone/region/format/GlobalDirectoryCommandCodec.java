package dev.isochrone.region.format;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.subject.SubjectCodec;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.access.ChangeAccess;
import dev.isochrone.region.access.SubjectCommand;
import dev.isochrone.region.departures.DepartureCommand;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.LeaseCommand;
import dev.isochrone.region.homes.RulingCommand;
import dev.isochrone.region.relocation.RelocationCommand;
import dev.isochrone.region.store.Codec;
import dev.isochrone.region.tables.CommitCommand;
import dev.isochrone.region.tables.DefinitionCommand;
import dev.isochrone.region.tables.LoadCommand;
import dev.isochrone.region.tables.ReserveTableIds;
import dev.isochrone.region.tables.TableCommand;

/**
 * Encodes commands of the global directory: a format byte, a byte for the <b>kind</b> of the
 * command, and then its fields. The codecs of the features, such as {@link HomeCodecs}, define
 * further kinds in the same range of numbers.
 *
 * <p>Kinds from 15 on need format level 2. Kinds 21, 22 and 60 to 72 need level 3, and kinds 23, 29
 * and 90 to 92 level 4. Kinds 100 and 101 need level 5.
 */
public final class GlobalDirectoryCommandCodec implements Codec<GlobalDirectoryCommand> {
  private static final int FORMAT = 1;

  private static final int INIT = 1;
  private static final int ADD_REGION = 2;
  private static final int MOVE_CONTROLLERS = 3;
  private static final int BEGIN_INCARNATION = 4;
  private static final int PUBLISH = 5;
  private static final int CREATE_TABLE = 6;
  private static final int ADD_COLUMN = 7;
  private static final int SET_PLACEMENT = 8;
  private static final int DROP_TABLE = 9;
  private static final int CREATE_DOMAIN = 10;
  private static final int DROP_DOMAIN = 11;
  private static final int BIND_CONTROLLER = 12;
  private static final int RAISE_FORMAT_LEVEL = 13;
  private static final int RESTORE = 14;
  private static final int BEGIN_DEPARTURE = 15;
  private static final int END_DEPARTURES = 16;
  private static final int CHANGE_ACCESS = 40;
  private static final int CREATE_SUBJECT = 50;
  private static final int ERASE_SUBJECT = 51;
  private static final int SET_ATTRIBUTES = 60;
  private static final int KEEP_DROPPED = 61;
  private static final int UNDROP_TABLE = 62;
  private static final int TIMED = 90;

  @Override
  public Bytes encode(GlobalDirectoryCommand command) {
    ByteWriter out = new ByteWriter().u8(FORMAT);
    switch (command) {
      case GlobalDirectoryCommand.Init init -> {
        cluster(out.u8(INIT), init.cluster());
        CodecSupport.list(out, init.regions(), TopologyCodecs::spec);
      }
      case GlobalDirectoryCommand.AddRegion add ->
          TopologyCodecs.spec(out.u8(ADD_REGION), add.spec());
      case GlobalDirectoryCommand.MoveControllers move -> {
        out.u8(MOVE_CONTROLLERS).string(move.region().name());
        TopologyCodecs.controllers(out, move.controllers());
      }
      case GlobalDirectoryCommand.BeginIncarnation begin ->
          out.u8(BEGIN_INCARNATION).string(begin.region().name()).origin(begin.lost());
      case GlobalDirectoryCommand.Publish publish -> {
        out.u8(PUBLISH).string(publish.region().name()).origin(publish.origin());
        TopologyCodecs.published(out, publish.published());
      }
      case TableCommand.CreateDomain create ->
          TableCodecs.domain(out.u8(CREATE_DOMAIN), create.domain());
      case TableCommand.DropDomain drop -> out.u8(DROP_DOMAIN).string(drop.domain().name());
      case GlobalDirectoryCommand.BindController bind ->
          controller(out.u8(BIND_CONTROLLER), bind.controller(), bind.instance());
      case GlobalDirectoryCommand.RaiseFormatLevel raise ->
          out.u8(RAISE_FORMAT_LEVEL).u32(raise.to());
      case GlobalDirectoryCommand.Restore restore ->
          out.u8(RESTORE).bytes(new GlobalStateCodec().encode(restore.copy()));
      case DepartureCommand.BeginDeparture begin ->
          DepartureCodecs.begin(out.u8(BEGIN_DEPARTURE), begin);
      case DepartureCommand.EndDepartures end ->
          CodecSupport.list(out.u8(END_DEPARTURES), end.departures(), DepartureCodecs::departure);
      case HomeCommand home -> HomeCodecs.command(out, home);
      case LeaseCommand.SetLeases set ->
          LeaseCodecs.settings(out.u8(LeaseCodecs.SET_LEASES), set.settings());
      case LeaseCommand.EnforceLeases enforce ->
          out.u8(LeaseCodecs.ENFORCE_LEASES).u32(enforce.version());
      case RulingCommand ruling -> RulingCodecs.command(out, ruling);
      case ChangeAccess change -> out.u8(CHANGE_ACCESS).bytes(AccessCodec.encode(change.change()));
      case SubjectCommand.CreateSubject create ->
          out.u8(CREATE_SUBJECT).bytes(SubjectCodec.encode(create.subject()));
      case SubjectCommand.EraseSubject erase -> out.u8(ERASE_SUBJECT).string(erase.name());
      case GlobalDirectoryCommand.Timed timed ->
          out.u8(TIMED).hlc(timed.at()).bytes(encode(timed.command()));
      default -> ofTables(out, command);
    }
    return out.toBytes();
  }

  private static void ofTables(ByteWriter out, GlobalDirectoryCommand command) {
    switch (command) {
      case TableCommand.CreateTable create ->
          TableCodecs.table(out.u8(CREATE_TABLE).string(create.requestId()), create.definition());
      case TableCommand.AddColumn add -> {
        TableCodecs.name(out.u8(ADD_COLUMN), add.table());
        TableCodecs.column(out.u32(add.id()), add.column());
      }
      case TableCommand.SetPlacement set -> {
        TableCodecs.name(out.u8(SET_PLACEMENT), set.table());
        TableCodecs.placement(out.u32(set.id()), set.placement());
      }
      case TableCommand.SetAttributes set -> {
        TableCodecs.name(out.u8(SET_ATTRIBUTES), set.table());
        TableCodecs.attributes(out.u32(set.id()), set.attributes());
      }
      case LoadCommand load -> LoadCodecs.command(out, load);
      case DefinitionCommand definitions ->
          LoadCodecs.definitions(out.u8(LoadCodecs.DEFINE), definitions);
      case CommitCommand step -> CommitCodecs.command(out.u8(CommitCodecs.COMMIT_STEP), step);
      case ReserveTableIds reserve ->
          out.u8(CommitCodecs.RESERVE_TABLE_IDS).string(reserve.requestId());
      case RelocationCommand relocation -> RelocationCodecs.command(out, relocation);
      case TableCommand.KeepDropped drop -> {
        TableCodecs.name(out.u8(KEEP_DROPPED), drop.table());
        out.u32(drop.id()).hlc(drop.at());
      }
      case TableCommand.UndropTable undrop -> {
        TableCodecs.name(out.u8(UNDROP_TABLE), undrop.table());
        out.u32(undrop.id());
      }
      case TableCommand.DropTable drop -> {
        TableCodecs.name(out.u8(DROP_TABLE), drop.table());
        out.u32(drop.id());
      }
      default -> throw new AssertionError(command);
    }
  }

  @Override
  public GlobalDirectoryCommand decode(Bytes bytes) throws FormatException {
    return CodecSupport.decode(
        bytes, "global command", FORMAT, GlobalDirectoryCommandCodec::command);
  }

  private static GlobalDirectoryCommand command(ByteReader in) throws FormatException {
    int kind = in.u8();
    return switch (kind) {
      case INIT ->
          new GlobalDirectoryCommand.Init(cluster(in), CodecSupport.list(in, TopologyCodecs::spec));
      case ADD_REGION -> new GlobalDirectoryCommand.AddRegion(TopologyCodecs.spec(in));
      case MOVE_CONTROLLERS ->
          new GlobalDirectoryCommand.MoveControllers(
              TopologyCodecs.region(in), TopologyCodecs.controllers(in));
      case BEGIN_INCARNATION ->
          new GlobalDirectoryCommand.BeginIncarnation(TopologyCodecs.region(in), in.origin());
      case PUBLISH ->
          new GlobalDirectoryCommand.Publish(
              TopologyCodecs.region(in), in.origin(), TopologyCodecs.published(in));
      case CREATE_TABLE -> new TableCommand.CreateTable(in.string(), TableCodecs.table(in));
      case ADD_COLUMN ->
          new TableCommand.AddColumn(
              TableCodecs.name(in), in.nonNegativeInt("table id"), TableCodecs.column(in));
      case SET_PLACEMENT ->
          new TableCommand.SetPlacement(
              TableCodecs.name(in), in.nonNegativeInt("table id"), TableCodecs.placement(in));
      case SET_ATTRIBUTES ->
          new TableCommand.SetAttributes(
              TableCodecs.name(in), in.nonNegativeInt("table id"), TableCodecs.attributes(in));
      case DROP_TABLE ->
          new TableCommand.DropTable(TableCodecs.name(in), in.nonNegativeInt("table id"));
      case KEEP_DROPPED ->
          new TableCommand.KeepDropped(
              TableCodecs.name(in), in.nonNegativeInt("table id"), in.hlc());
      case UNDROP_TABLE ->
          new TableCommand.UndropTable(TableCodecs.name(in), in.nonNegativeInt("table id"));
      case TIMED ->
          new GlobalDirectoryCommand.Timed(
              in.hlc(), new GlobalDirectoryCommandCodec().decode(in.bytes()));
      case CommitCodecs.COMMIT_STEP -> CommitCodecs.command(in);
      case CommitCodecs.RESERVE_TABLE_IDS -> new ReserveTableIds(in.string());
      case LoadCodecs.LOAD -> LoadCodecs.command(in);
      case LoadCodecs.BEGIN_WITH_SUCCESSORS -> LoadCodecs.beginWithSuccessors(in);
      case LoadCodecs.DEFINE -> LoadCodecs.definitions(in);
      case RelocationCodecs.BEGIN, RelocationCodecs.ADVANCE, RelocationCodecs.CANCEL ->
          RelocationCodecs.command(in, kind);
      case CREATE_DOMAIN -> new TableCommand.CreateDomain(TableCodecs.domain(in));
      case DROP_DOMAIN -> new TableCommand.DropDomain(new DomainName(in.string()));
      case BIND_CONTROLLER -> controller(in);
      case RAISE_FORMAT_LEVEL -> new GlobalDirectoryCommand.RaiseFormatLevel(level(in));
      case RESTORE -> new GlobalDirectoryCommand.Restore(new GlobalStateCodec().decode(in.bytes()));
      case BEGIN_DEPARTURE -> DepartureCodecs.begin(in);
      case END_DEPARTURES ->
          new DepartureCommand.EndDepartures(CodecSupport.list(in, DepartureCodecs::departure));
      case HomeCodecs.RECORD_LOSS -> HomeCodecs.recordLoss(in);
      case HomeCodecs.COUNT_REGION -> HomeCodecs.countRegion(in);
      case HomeCodecs.MOVE_HOME -> HomeCodecs.moveHome(in);
      case HomeCodecs.FAIL_OVER -> HomeCodecs.failOver(in, /* keepsAll= */ false);
      case HomeCodecs.FAIL_OVER_KEEPING_ALL -> HomeCodecs.failOver(in, /* keepsAll= */ true);
      case HomeCodecs.ADVANCE_CUT -> HomeCodecs.advanceCut(in);
      case HomeCodecs.CHOOSE_STANDBYS -> HomeCodecs.chooseStandbys(in);
      case HomeCodecs.CHOOSE_STANDBYS_WITH_BARS -> HomeCodecs.chooseStandbysWithBars(in);
      case HomeCodecs.END_FAILOVER -> HomeCodecs.endFailover(in);
      case HomeCodecs.FAIL_BACK -> HomeCodecs.failBack(in);
      case LeaseCodecs.SET_LEASES -> new LeaseCommand.SetLeases(LeaseCodecs.settings(in));
      case LeaseCodecs.ENFORCE_LEASES ->
          new LeaseCommand.EnforceLeases(in.nonNegativeInt("lease policy"));
      case RulingCodecs.PROPOSE, RulingCodecs.DROP -> RulingCodecs.command(in, kind);
      case CHANGE_ACCESS -> new ChangeAccess(AccessCodec.decodeChange(in.bytes()));
      case CREATE_SUBJECT -> new SubjectCommand.CreateSubject(SubjectCodec.decode(in.bytes()));
      case ERASE_SUBJECT -> new SubjectCommand.EraseSubject(in.string());
      default -> throw unknown(kind);
    };
  }

  private static FormatException unknown(int kind) {
    return new FormatException(
        FormatException.Problem.NEWER_FORMAT, "global command of kind " + kind);
  }

  /**
   * Reads a format level, which must be above the first one, and one that this release can read.
   */
  static int level(ByteReader in) throws FormatException {
    int level = in.nonNegativeInt("format level");
    if (level > FormatLevel.NEWEST) {
      throw new FormatException(FormatException.Problem.NEWER_FORMAT, "format level " + level);
    } else if (level <= FormatLevel.FIRST) {
      throw FormatException.malformed("format level " + level);
    }
    return level;
  }

  /** A controller's id and the instance id of its data directory. */
  static void controller(ByteWriter out, NodeId controller, InstanceId instance) {
    CodecSupport.id(out.string(controller.name()), instance.hex());
  }

  static GlobalDirectoryCommand.BindController controller(ByteReader in) throws FormatException {
    return new GlobalDirectoryCommand.BindController(
        new NodeId(in.string()), new InstanceId(CodecSupport.id(in)));
  }

  static void cluster(ByteWriter out, Directory.Cluster cluster) {
    CodecSupport.id(out, cluster.id().hex());
    out.string(cluster.name());
  }

  static Directory.Cluster cluster(ByteReader in) throws FormatException {
    return new Directory.Cluster(new ClusterId(CodecSupport.id(in)), in.string());
  }
}
