package dev.isochrone.region.format;

import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.subject.SubjectCodec;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.DepartureRecords;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.IdCounters;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.region.directory.OpenCommits;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.region.directory.Rulings;
import dev.isochrone.region.store.Codec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes the state of the global directory.
 *
 * <p>The first byte is a format number. Each format adds one part to those of all lower formats,
 * and a state is written in the lowest format that can hold it. So a state has exactly one
 * encoding, and an earlier release can read it as long as it uses no newer feature. For example, a
 * state with subjects and nothing newer has the format {@code WITH_SUBJECTS}, and also contains the
 * parts for leases and access, even if these are empty.
 */
public final class GlobalStateCodec implements Codec<GlobalDirectoryState> {
  private static final String FORM = "global directory";

  /** Format of a directory without instance ids of controllers. */
  private static final int PLAIN = 1;

  /** Format with the instance ids of controllers; at least one, so that the encoding is unique. */
  private static final int WITH_CONTROLLERS = 2;

  /** Adds a format level above the first one. There may be any number of instance ids. */
  private static final int WITH_LEVEL = 3;

  /** Adds the regions that joined later; at least one. This part always comes last. */
  private static final int WITH_LATER_REGIONS = 4;

  /** Adds the departures of regions; at least one. */
  private static final int WITH_DEPARTURES = 5;

  /** Adds the plan of copies, with the holders of one table or more. */
  private static final int WITH_COPY_PLAN = 6;

  /** Adds the moved homes, with a home version above 0. */
  private static final int WITH_HOMES = 7;

  /** Adds the policy of region leases, once that has changed. */
  private static final int WITH_LEASES = 8;

  /** Adds the access policy, once that has changed. */
  private static final int WITH_ACCESS = 9;

  /** Adds the subjects; at least one. */
  private static final int WITH_SUBJECTS = 10;

  /** Adds the cuts of failovers; at least one. They are inside the part for moved homes. */
  private static final int WITH_CUTS = 11;

  /** Adds a relocation. Higher formats precede it with a flag, because they may have none. */
  private static final int WITH_RELOCATION = 12;

  /** Adds the history of tables, with one change or more. */
  private static final int WITH_HISTORY = 13;

  /** Adds the open staged commits; at least one. */
  private static final int WITH_COMMITS = 14;

  /** Adds the choices of standbys; at least one. */
  private static final int WITH_STANDBYS = 15;

  /** Adds the home values of moved keys; at least one key has such a value. */
  private static final int WITH_KEY_VALUES = 16;

  /** Adds the rulings on transactions in doubt, once there has been any. */
  private static final int WITH_RULINGS = 17;

  /** Adds the failed-over regions that are returning; at least one. */
  private static final int WITH_RETURNS = 18;

  /** Adds the regions that are barred from inheriting rows; at least one. */
  private static final int WITH_BARS = 19;

  @Override
  public Bytes encode(GlobalDirectoryState state) {
    int format = format(state);
    ByteWriter out = new ByteWriter(4_096).u8(format).u64(state.version());
    CodecSupport.optional(out, state.cluster(), GlobalDirectoryCommandCodec::cluster);
    CodecSupport.list(out, state.regions().values(), GlobalStateCodec::region);
    CodecSupport.list(out, state.tables().values(), TableCodecs::table);
    CodecSupport.list(out, state.domains().values(), TableCodecs::domain);
    IdCounters numbers = state.numbers();
    out.u32(numbers.origin()).u32(numbers.table());
    CodecSupport.<IdCounters.CreatedTable>list(
        out,
        numbers.created(),
        (to, createdTable) -> to.string(createdTable.request()).u32(createdTable.table()));
    if (format != PLAIN) {
      out.varint(state.controllers().size());
      state
          .controllers()
          .forEach((id, disk) -> GlobalDirectoryCommandCodec.controller(out, id, disk));
    }
    if (format >= WITH_LEVEL) {
      out.u32(state.formatLevel());
    }
    if (format >= WITH_DEPARTURES) {
      DepartureCodecs.records(out, state.departures());
    }
    if (format >= WITH_COPY_PLAN) {
      CopyPlanCodec.write(out, state.copyPlan());
    }
    if (format >= WITH_HOMES) {
      HomeCodecs.homes(out, state.homes(), format >= WITH_CUTS);
    }
    if (format >= WITH_LEASES) {
      LeaseCodecs.policy(out, state.leases());
    }
    if (format >= WITH_ACCESS) {
      out.bytes(AccessCodec.encode(state.access()));
    }
    if (format >= WITH_SUBJECTS) {
      out.bytes(SubjectCodec.encode(state.subjects()));
    }
    if (format >= WITH_HISTORY) {
      CodecSupport.optional(out, state.relocation(), RelocationCodecs::record);
      CodecSupport.list(out, state.history().changes(), GlobalStateCodec::change);
    } else {
      state.relocation().ifPresent(last -> RelocationCodecs.record(out, last));
    }
    if (format >= WITH_COMMITS) {
      CommitCodecs.commits(out, state.commits());
    }
    if (format >= WITH_STANDBYS) {
      HomeCodecs.standbys(out, state.homes().versions().standbys());
    }
    if (format >= WITH_KEY_VALUES) {
      HomeCodecs.values(out, state.homes());
    }
    if (format >= WITH_RULINGS) {
      RulingCodecs.rulings(out, state.rulings());
    }
    if (format >= WITH_RETURNS) {
      CodecSupport.list(out, state.homes().versions().returning(), TopologyCodecs::region);
    }
    if (format >= WITH_BARS) {
      HomeCodecs.bars(out, state.homes().versions().standbys());
    }
    if (format >= WITH_LATER_REGIONS) {
      CodecSupport.<RegionRecord>list(
          out, laterRegions(state), (to, region) -> to.origin(region.origin()));
    }
    return out.toBytes();
  }

  private static List<RegionRecord> laterRegions(GlobalDirectoryState state) {
    return state.regions().values().stream().filter(RegionRecord::joinedLater).toList();
  }

  /**
   * The lowest format that can hold a state. The first test that matches decides, so the tests go
   * from the highest format down. A new format needs its test at the top, and must replace {@code
   * WITH_BARS} as the upper limit in {@code decode}.
   */
  private static int format(GlobalDirectoryState state) {
    if (HomeCodecs.hasBars(state.homes().versions().standbys())) {
      return WITH_BARS;
    }
    if (!state.homes().versions().returning().isEmpty()) {
      return WITH_RETURNS;
    }
    if (!state.rulings().equals(Rulings.NONE)) {
      return WITH_RULINGS;
    }
    if (state.homes().all().stream().anyMatch(moved -> moved.value().isPresent())) {
      return WITH_KEY_VALUES;
    }
    if (!state.homes().versions().standbys().isEmpty()) {
      return WITH_STANDBYS;
    }
    if (!state.commits().byId().isEmpty()) {
      return WITH_COMMITS;
    }
    if (!state.history().changes().isEmpty()) {
      return WITH_HISTORY;
    }
    if (state.relocation().isPresent()) {
      return WITH_RELOCATION;
    }
    if (!state.homes().versions().cuts().isEmpty()) {
      return WITH_CUTS;
    }
    if (!state.subjects().isEmpty()) {
      return WITH_SUBJECTS;
    }
    if (state.access().version() > 0) {
      return WITH_ACCESS;
    }
    if (state.leases().version() > 0) {
      return WITH_LEASES;
    }
    if (state.homes().versions().current() > 0) {
      return WITH_HOMES;
    }
    if (!state.copyPlan().byTable().isEmpty()) {
      return WITH_COPY_PLAN;
    }
    if (!state.departures().byRegion().isEmpty()) {
      return WITH_DEPARTURES;
    }
    if (!laterRegions(state).isEmpty()) {
      return WITH_LATER_REGIONS;
    }
    if (state.formatLevel() > FormatLevel.FIRST) {
      return WITH_LEVEL;
    }
    return state.controllers().isEmpty() ? PLAIN : WITH_CONTROLLERS;
  }

  @Override
  public GlobalDirectoryState decode(Bytes bytes) throws FormatException {
    int first = bytes.isEmpty() ? PLAIN : bytes.at(0);
    // An unknown number counts as PLAIN, so that the check of the format byte rejects it.
    int format = first > PLAIN && first <= WITH_BARS ? first : PLAIN;
    return CodecSupport.decode(bytes, FORM, format, in -> state(in, format));
  }

  /**
   * Reads the parts in the order in which {@code encode} writes them. The arguments of the
   * constructor are evaluated from left to right, so their order is that of the bytes. The parts
   * from {@code WITH_STANDBYS} on are added to the state afterwards.
   */
  private static GlobalDirectoryState state(ByteReader in, int format) throws FormatException {
    GlobalDirectoryState state =
        new GlobalDirectoryState(
            in.nonNegativeLong("version"),
            CodecSupport.optional(in, GlobalDirectoryCommandCodec::cluster),
            CodecSupport.byName(
                in, GlobalStateCodec::region, (RegionRecord region) -> region.spec().region()),
            CodecSupport.byName(in, TableCodecs::table, TableSpec::name),
            CodecSupport.byName(in, TableCodecs::domain, ResidencyDomain::name),
            new IdCounters(
                in.nonNegativeInt("next origin"),
                in.nonNegativeInt("next table"),
                CodecSupport.<IdCounters.CreatedTable>list(
                    in,
                    from ->
                        new IdCounters.CreatedTable(
                            from.string(), from.nonNegativeInt("table id")))),
            format == PLAIN ? new TreeMap<>() : controllers(in, format),
            format >= WITH_LEVEL ? GlobalDirectoryCommandCodec.level(in) : FormatLevel.FIRST,
            format >= WITH_DEPARTURES ? DepartureCodecs.records(in) : DepartureRecords.NONE,
            format >= WITH_COPY_PLAN ? CopyPlanCodec.read(in) : CopyPlan.NONE,
            format >= WITH_HOMES ? HomeCodecs.homes(in, format >= WITH_CUTS) : MovedHomes.NONE,
            format >= WITH_LEASES ? LeaseCodecs.policy(in) : LeasePolicy.NONE,
            format >= WITH_ACCESS ? AccessCodec.decodePolicy(in.bytes()) : AccessPolicy.NONE,
            format >= WITH_SUBJECTS ? SubjectCodec.decodeAll(in.bytes()) : Subjects.NONE,
            relocation(in, format),
            format >= WITH_HISTORY
                ? new TableHistory(CodecSupport.list(in, GlobalStateCodec::change))
                : TableHistory.NONE,
            format >= WITH_COMMITS ? CommitCodecs.commits(in) : OpenCommits.NONE,
            Rulings.NONE);
    if (format >= WITH_STANDBYS) {
      HomeVersions versions = state.homes().versions().withStandbys(HomeCodecs.standbys(in));
      state = state.copy(next -> next.homes = next.homes.with(versions));
    }
    if (format >= WITH_KEY_VALUES) {
      MovedHomes homes = HomeCodecs.withValues(state.homes(), in);
      state = state.copy(next -> next.homes = homes);
    }
    if (format >= WITH_RULINGS) {
      Rulings rulings = RulingCodecs.rulings(in);
      state = state.copy(next -> next.rulings = rulings);
    }
    if (format >= WITH_RETURNS) {
      SortedSet<Region> returning = new TreeSet<>(CodecSupport.list(in, TopologyCodecs::region));
      HomeVersions versions = state.homes().versions().withReturning(returning);
      state = state.copy(next -> next.homes = next.homes.with(versions));
    }
    if (format >= WITH_BARS) {
      HomeVersions read = state.homes().versions();
      HomeVersions versions = read.withStandbys(HomeCodecs.withBars(read.standbys(), in));
      state = state.copy(next -> next.homes = next.homes.with(versions));
    }
    return format >= WITH_LATER_REGIONS ? withLaterRegions(state, in, format) : state;
  }

  private static Optional<RelocationRecord> relocation(ByteReader in, int format)
      throws FormatException {
    if (format >= WITH_HISTORY) {
      return CodecSupport.optional(in, RelocationCodecs::record);
    }
    return format == WITH_RELOCATION ? Optional.of(RelocationCodecs.record(in)) : Optional.empty();
  }

  private static void change(ByteWriter out, TableHistory.Change change) {
    out.u64(change.version()).hlc(change.at()).u32(change.tableId());
    CodecSupport.optional(out, change.before(), TableCodecs::table);
  }

  private static TableHistory.Change change(ByteReader in) throws FormatException {
    return new TableHistory.Change(
        in.nonNegativeLong("version"),
        in.hlc(),
        in.nonNegativeInt("table id"),
        CodecSupport.optional(in, TableCodecs::table));
  }

  /**
   * Reads the last part, and marks the regions that joined later. The state is complete then, so
   * this also makes two checks that keep the encoding unique: the state was written in its lowest
   * format, and each listed origin is that of a region and is listed once.
   */
  private static GlobalDirectoryState withLaterRegions(
      GlobalDirectoryState state, ByteReader in, int format) throws FormatException {
    List<Origin> later = CodecSupport.list(in, ByteReader::origin);
    GlobalDirectoryState read =
        state.copy(next ->
            next.regions.replaceAll((name, its) ->
                new RegionRecord(
                    its.spec(), its.origin(), its.published(), later.contains(its.origin()))));
    if (format(read) != format || laterRegions(read).size() != later.size()) {
      throw FormatException.malformed(FORM + " names other regions than it has: " + later);
    }
    return read;
  }

  private static SortedMap<NodeId, InstanceId> controllers(ByteReader in, int format)
      throws FormatException {
    SortedMap<NodeId, InstanceId> disks =
        CodecSupport.map(in, TopologyCodecs::nodeId, from -> new InstanceId(CodecSupport.id(from)));
    if (disks.isEmpty() && format == WITH_CONTROLLERS) {
      throw FormatException.malformed(FORM + " lacks the controllers that its format requires");
    }
    return disks;
  }

  private static void region(ByteWriter out, RegionRecord region) {
    TopologyCodecs.spec(out, region.spec());
    out.origin(region.origin());
    CodecSupport.optional(out, region.published(), TopologyCodecs::published);
  }

  private static RegionRecord region(ByteReader in) throws FormatException {
    return new RegionRecord(
        TopologyCodecs.spec(in),
        in.origin(),
        CodecSupport.optional(in, TopologyCodecs::published),
        /* joinedLater= */ false);
  }
}
