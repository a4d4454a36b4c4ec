package dev.isochrone.region.directory;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The global directory: the cluster, its regions, tables and residency domains. All regions share
 * it, and its Raft group changes it by {@link #apply}. Each region <b>publishes</b> its nodes and
 * partitions here from its own region directory, so that other regions can find them. Immutable.
 *
 * <p>Invariants: every change raises the version; a refused command, or one that changes nothing,
 * does not. Origins and table ids are never reused. {@link #directory()} never fails, because
 * {@link #apply} refuses contradictory changes.
 *
 * @param version 0 before the cluster exists. A publication raises it by as much as the region
 *     directory's version rose, so that views of the region's nodes stay ordered; see {@link
 *     DirectoryView}
 * @param cluster empty before it exists
 * @param numbers the next origin and table id, and recent requests
 * @param controllers the permanent data directory of each controller that has registered it
 * @param formatLevel what servers may write, see {@link FormatLevel}
 * @param departures the regions that are being removed, or were removed
 * @param copyPlan which regions store the tables that have a limited number of copies
 * @param homes the home version, the failovers, and the rows whose home has moved
 * @param relocation the one that is under way, or the last one
 * @param history the recent changes of tables, for backups
 * @param commits the staged commits that have not ended
 * @param rulings the outcomes of transactions that were in doubt
 */
public record GlobalDirectoryState(
    long version,
    Optional<Directory.Cluster> cluster,
    SortedMap<Region, RegionRecord> regions,
    SortedMap<TableName, TableSpec> tables,
    SortedMap<DomainName, ResidencyDomain> domains,
    IdCounters numbers,
    SortedMap<NodeId, InstanceId> controllers,
    int formatLevel,
    DepartureRecords departures,
    CopyPlan copyPlan,
    MovedHomes homes,
    LeasePolicy leases,
    AccessPolicy access,
    Subjects subjects,
    Optional<RelocationRecord> relocation,
    TableHistory history,
    OpenCommits commits,
    Rulings rulings) {

  /**
   * A restore or the removal of a region skips this many versions, to get beyond those that servers
   * may have seen and this directory lacks. It is more than the changes of several seconds.
   */
  public static final int SKIPPED_VERSIONS = 1_000;

  /** A restore skips this many table ids, because a single lost commit can have taken thousands. */
  private static final int SKIPPED_TABLES = 100_000;

  public static final int REGIONS_MAX = 64;
  public static final int DOMAINS_MAX = 256;
  public static final int CONTROLLERS_MAX = REGIONS_MAX * RegionSpec.CONTROLLERS_MAX;

  /** The state before the first command. */
  public static final GlobalDirectoryState EMPTY =
      new GlobalDirectoryState(
          0,
          Optional.empty(),
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          IdCounters.FIRST,
          new TreeMap<>(),
          FormatLevel.FIRST,
          DepartureRecords.NONE,
          CopyPlan.NONE,
          MovedHomes.NONE,
          LeasePolicy.NONE,
          AccessPolicy.NONE,
          Subjects.NONE,
          Optional.empty(),
          TableHistory.NONE,
          OpenCommits.NONE,
          Rulings.NONE);

  public GlobalDirectoryState {
    regions = Collections.unmodifiableSortedMap(new TreeMap<>(regions));
    tables = SharedMap.copyOf(tables);
    domains = Collections.unmodifiableSortedMap(new TreeMap<>(domains));
    controllers = Collections.unmodifiableSortedMap(new TreeMap<>(controllers));
    if (version < 0 || cluster.isPresent() != version > 0) {
      throw new IllegalArgumentException(
          "version " + version + " does not match cluster " + cluster);
    }
  }

  /** Applies a command. A pure function with the same result on every member. */
  public CommandResult<GlobalDirectoryState> apply(GlobalDirectoryCommand command) {
    if (command instanceof GlobalDirectoryCommand.Init init) {
      return init(init);
    } else if (command instanceof GlobalDirectoryCommand.RaiseFormatLevel raise) {
      return CommandResult.done(raiseFormatLevel(raise.to()));
    } else if (command instanceof GlobalDirectoryCommand.Restore restore) {
      return CommandResult.done(cluster.isPresent() ? this : restore.copy().skippingNumbers());
    } else if (cluster.isEmpty()) {
      return refused(
          RefusalCode.NOT_READY, "there is no cluster yet; create it with isochrone init");
    }
    Optional<Region> removed = subject(command).filter(departures::isRemoved);
    if (removed.isPresent()) {
      return refused(
          RefusalCode.REGION_REMOVED,
          "region "
              + removed.get()
              + " was removed, and its name can't be used again; stop its servers, and delete it from the cluster's file");
    } else if (command instanceof GlobalDirectoryCommand.AddRegion add) {
      return addRegion(add.spec());
    } else if (command instanceof GlobalDirectoryCommand.MoveControllers move) {
      return moveControllers(move);
    } else if (command instanceof GlobalDirectoryCommand.BindController bind) {
      return bindController(bind);
    } else if (command instanceof GlobalDirectoryCommand.BeginIncarnation begin) {
      return beginIncarnation(begin);
    } else if (command instanceof GlobalDirectoryCommand.Publish publish) {
      return publish(publish);
    }
    return keepingDecisions(((GlobalDirectoryCommand.Feature) command).applyTo(this));
  }

  /**
   * Refuses a command after which a decided staged commit could not be published, for example
   * because the command takes the name of one of its tables. A decided commit must not fail.
   */
  private CommandResult<GlobalDirectoryState> keepingDecisions(
      CommandResult<GlobalDirectoryState> result) {
    GlobalDirectoryState next = result.state();
    Optional<Refusal> refusal =
        next.version == version ? Optional.empty() : next.commits.checkPublishable(next);
    return refusal.isPresent() ? new CommandResult<>(this, refusal) : result;
  }

  /** The region that a command adds or changes; empty for other commands. */
  private static Optional<Region> subject(GlobalDirectoryCommand command) {
    return switch (command) {
      case GlobalDirectoryCommand.AddRegion add -> Optional.of(add.spec().region());
      case GlobalDirectoryCommand.Publish publish -> Optional.of(publish.region());
      case GlobalDirectoryCommand.MoveControllers move -> Optional.of(move.region());
      case GlobalDirectoryCommand.BeginIncarnation begin -> Optional.of(begin.region());
      default -> Optional.empty();
    };
  }

  /**
   * The cluster directory as the regions have published it, without Raft endpoints.
   *
   * @throws IllegalStateException before the cluster exists
   */
  public Directory directory() {
    return directory(version, entries());
  }

  SortedMap<Region, RegionEntry> entries() {
    SortedMap<Region, RegionEntry> entries = new TreeMap<>();
    regions.forEach((name, region) -> region.entry().ifPresent(entry -> entries.put(name, entry)));
    return entries;
  }

  Directory directory(long viewVersion, SortedMap<Region, RegionEntry> entries) {
    return new Directory(
        viewVersion,
        cluster.orElseThrow(() -> new IllegalStateException("there is no cluster yet")),
        entries,
        tables,
        domains,
        new HomeScopes(this).overrides(),
        numbers.table() - 1,
        departures.all(),
        regions.values().stream()
            .filter(RegionRecord::joinedLater)
            .map(joined -> joined.spec().region())
            .collect(Collectors.toSet()),
        copyPlan,
        openRelocation().map(RelocationRecord::shared));
  }

  public SqlTables sqlTables() {
    return new SqlTables(tables.values());
  }

  /**
   * The same version with other tables and their history. Servers send these apart from the rest.
   */
  public GlobalDirectoryState with(TableSet other) {
    return copy(next -> {
      next.tables.reset(other.byName());
      next.history = other.history();
    });
  }

  /**
   * The <b>annex</b>: a state with only the moved homes, the access policy and the subjects. These
   * are large and seldom change, so servers encode and send them apart from the rest.
   *
   * <p>The annex lacks the real home version. It gets the greatest possible one, because no moved
   * home may have an epoch above the home version.
   */
  public GlobalDirectoryState annex() {
    return EMPTY
        .withAnnexOf(this)
        .copy(next -> {
          next.formatLevel = formatLevel;
          next.homes = next.homes.skipping(Integer.MAX_VALUE); // No epoch may be later.
        });
  }

  /** The same version with the moved homes, access policy and subjects of another state. */
  public GlobalDirectoryState withAnnexOf(GlobalDirectoryState other) {
    return copy(next -> {
      next.homes = new MovedHomes(homes.versions(), other.homes.byTable(), homes.history());
      next.access = other.access;
      next.subjects = other.subjects;
    });
  }

  /** The same version without its tables and its annex. */
  public GlobalDirectoryState core() {
    return with(TableSet.NONE).withAnnexOf(EMPTY);
  }

  public TableSet tableSet() {
    return new TableSet(version, SharedMap.copyOf(tables), history);
  }

  /** The relocation that is under way. */
  public Optional<RelocationRecord> openRelocation() {
    return relocation.filter(RelocationRecord::isOpen);
  }

  /** The state after a change, which raises the version by one. */
  public GlobalDirectoryState change(Consumer<GlobalDraft> change) {
    return copy(change.andThen(next -> next.version++));
  }

  /** An edited copy. It has the same version, unless the edit sets another one. */
  public GlobalDirectoryState copy(Consumer<GlobalDraft> edit) {
    GlobalDraft draft = new GlobalDraft(this);
    edit.accept(draft);
    return draft.build();
  }

  /** The same version without a controller's disk, so that it can register a new disk instead. */
  public GlobalDirectoryState without(NodeId controller) {
    return copy(next -> next.controllers.remove(controller));
  }

  /**
   * Whether the leader of the global directory decides which controllers vote. It then gives each
   * region one vote, and moves the vote of a silent controller. Until the cluster exists and has
   * the format level for that, the configuration names the voters.
   */
  public boolean hasMovingVotes() {
    return cluster.isPresent() && FormatFeature.MOVING_VOTES.isOn(formatLevel);
  }

  /**
   * The copy with which a restore founds a new Raft group. Earlier releases can't follow that, so
   * the format level rises.
   *
   * <p>The copy may lack the last changes, so numbers that servers may have seen must not be used
   * again. {@link GlobalDirectoryCommand.Restore} skips some of them itself. This method also skips
   * origins, and versions of the lease policy and the access policy. It skips a million versions of
   * the directory, so that the controllers of the former group still have a lower version if they
   * return. The gap in the home versions tells nodes that moves which they know of may be lost.
   * Nodes must confirm the lease policy again, because they may obey a lost one.
   */
  public GlobalDirectoryState forNextGeneration() {
    return copy(next -> {
      next.version += (long) SKIPPED_VERSIONS * SKIPPED_VERSIONS;
      next.formatLevel = Math.max(formatLevel, FormatFeature.DIRECTORY_GENERATIONS.level());
      next.numbers = numbers.skippingOrigins(REGIONS_MAX);
      next.homes = homes.skipping(HomeVersions.SKIPPED_BY_RESTORE);
      next.leases =
          new LeasePolicy(
              leases.version() + SKIPPED_VERSIONS, leases.settings(), /* isInForce= */ false);
      next.access =
          new AccessPolicy(
              access.version() + SKIPPED_VERSIONS,
              access.isEnabled(),
              access.users(),
              access.roles(),
              access.grants());
    });
  }

  /**
   * The state after a restore from this copy. The copy may lack the last changes, so the version,
   * the table ids and the home version jump beyond what any server can have seen.
   */
  private GlobalDirectoryState skippingNumbers() {
    return copy(next -> {
      next.version += SKIPPED_VERSIONS;
      next.numbers =
          numbers.skippingTables(
              FormatFeature.STAGED_COMMITS.isOn(formatLevel) ? SKIPPED_TABLES : SKIPPED_VERSIONS);
      if (FormatFeature.HOME_MOVES.isOn(formatLevel)) {
        next.homes = homes.skipping(SKIPPED_VERSIONS);
      }
    });
  }

  /**
   * Raises the format level. A new cluster gets its level before it exists, so that it never had a
   * lower one. The version must stay 0 then.
   */
  private GlobalDirectoryState raiseFormatLevel(int to) {
    if (to <= formatLevel) {
      return this;
    }
    Consumer<GlobalDraft> raise = next -> next.formatLevel = to;
    return cluster.isPresent() ? change(raise) : copy(raise);
  }

  private CommandResult<GlobalDirectoryState> init(GlobalDirectoryCommand.Init init) {
    if (cluster.isPresent()) {
      return cluster.get().equals(init.cluster())
          ? CommandResult.done(this)
          : refused(
              RefusalCode.WRONG_CLUSTER,
              "this cluster is "
                  + cluster.get().id()
                  + " ("
                  + cluster.get().name()
                  + "), not "
                  + init.cluster().id()
                  + " ("
                  + init.cluster().name()
                  + ")");
    }
    if (init.regions().stream().noneMatch(spec -> spec.role() == RegionRole.DATA)) {
      return refused(RefusalCode.INVALID_REQUEST, "at least one region must hold data");
    }
    GlobalDirectoryState founded = change(next -> next.cluster = Optional.of(init.cluster()));
    for (RegionSpec spec : init.regions()) {
      CommandResult<GlobalDirectoryState> added = founded.addRegion(spec);
      if (added.refusal().isPresent()) {
        return new CommandResult<>(this, added.refusal());
      }
      founded = added.state();
    }
    return CommandResult.done(founded);
  }

  /**
   * Adds a region; repeating that with the same settings changes nothing. A region with data must
   * wait for a join, a departure or a relocation that is under way, and a witness only for a
   * departure. A region with data "joins later" if the first regions have placed their partitions,
   * and then needs a copy of their rows.
   */
  private CommandResult<GlobalDirectoryState> addRegion(RegionSpec spec) {
    RegionRecord regionRecord = regions.get(spec.region());
    if (regionRecord != null) {
      return regionRecord.spec().equals(spec)
          ? CommandResult.done(this)
          : refused(
              RefusalCode.INVALID_REQUEST,
              "region " + spec.region() + " already exists with other settings");
    }
    Overlaps.Operation operation =
        spec.role() == RegionRole.DATA ? Overlaps.Operation.ADD : Overlaps.Operation.CREATE;
    Optional<Refusal> overlap = operation.check(this).or(() -> operation.checkRelocation(this));
    if (overlap.isPresent()) {
      return new CommandResult<>(this, overlap);
    } else if (regions.size() == REGIONS_MAX) {
      return refused(RefusalCode.TOO_LARGE, "a cluster has at most " + REGIONS_MAX + " regions");
    }
    boolean joinsLater = spec.role() == RegionRole.DATA && hasPlacedData();
    if (joinsLater && !FormatFeature.REGION_CHANGES.isOn(formatLevel)) {
      return refused(
          RefusalCode.NOT_SUPPORTED,
          "region "
              + spec.region()
              + " can't be added while servers may go back to 0.1.0; upgrade all of them,"
              + " then run 'isochrone upgrade finalize'");
    }
    RegionRecord added = new RegionRecord(spec, numbers.nextOrigin(), Optional.empty(), joinsLater);
    return withRegion(added, 1, numbers.withNextOrigin());
  }

  /** The region that joins later and has not placed its partitions yet. */
  public Optional<RegionRecord> joiningRegion() {
    return regions.values().stream()
        .filter(region -> region.joinedLater() && region.published().isEmpty())
        .findFirst();
  }

  /** The same version with another plan. */
  public GlobalDirectoryState with(CopyPlan plan) {
    return copy(next -> next.copyPlan = plan);
  }

  private CommandResult<GlobalDirectoryState> moveControllers(
      GlobalDirectoryCommand.MoveControllers move) {
    RegionRecord regionRecord = regions.get(move.region());
    if (regionRecord == null) {
      return noSuchRegion(move.region());
    }
    RegionSpec old = regionRecord.spec();
    RegionSpec moved =
        new RegionSpec(
            old.region(), old.role(), old.location(), old.topology(), move.controllers());
    return moved.equals(old)
        ? CommandResult.done(this)
        : withRegion(
            new RegionRecord(
                moved, regionRecord.origin(), regionRecord.published(), regionRecord.joinedLater()),
            1,
            numbers);
  }

  private CommandResult<GlobalDirectoryState> bindController(
      GlobalDirectoryCommand.BindController bind) {
    InstanceId instanceId = controllers.get(bind.controller());
    if (instanceId != null) {
      return instanceId.equals(bind.instance())
          ? CommandResult.done(this)
          : refused(
              RefusalCode.WRONG_CLUSTER,
              "controller "
                  + bind.controller()
                  + " has the instance id "
                  + instanceId
                  + ", but the starting one has "
                  + bind.instance()
                  + ". A controller that lost its disk has lost its votes and can't join again:"
                  + " restore the data directory of its last run, or leave it stopped");
    } else if (controllers.size() == CONTROLLERS_MAX) {
      return refused(
          RefusalCode.TOO_LARGE, "a cluster has at most " + CONTROLLERS_MAX + " controllers");
    }
    return CommandResult.done(
        change(next -> next.controllers.put(bind.controller(), bind.instance())));
  }

  /**
   * Gives a region that has lost its state a new origin. That is possible only while the cluster
   * has no tables and has not placed its partitions, and no domain names the region.
   */
  private CommandResult<GlobalDirectoryState> beginIncarnation(
      GlobalDirectoryCommand.BeginIncarnation begin) {
    RegionRecord regionRecord = regions.get(begin.region());
    if (regionRecord == null) {
      return noSuchRegion(begin.region());
    } else if (!regionRecord.origin().equals(begin.lost())) {
      return CommandResult.done(this); // The incarnation has already ended, or never existed.
    }
    boolean used =
        domains.values().stream().anyMatch(domain -> domain.regions().contains(begin.region()))
            || !tables.isEmpty();
    if (used || hasPlacedData()) {
      return refused(
          RefusalCode.NOT_SUPPORTED,
          "region " + begin.region() + " is in use; recovering a lost region is not supported");
    }
    return withRegion(
        new RegionRecord(
            regionRecord.spec(), numbers.nextOrigin(), Optional.empty(), /* joinedLater= */ false),
        1,
        numbers.withNextOrigin());
  }

  /**
   * Stores the nodes and partitions that a region's own directory has sent. A publication that is
   * not newer than the stored one is ignored. Otherwise the version rises by as much as that of the
   * region's directory has risen since the last publication.
   */
  private CommandResult<GlobalDirectoryState> publish(GlobalDirectoryCommand.Publish publish) {
    RegionRecord regionRecord = regions.get(publish.region());
    if (regionRecord == null) {
      return noSuchRegion(publish.region());
    } else if (!regionRecord.origin().equals(publish.origin())) {
      return refused(
          RefusalCode.WRONG_CLUSTER,
          "the current incarnation of "
              + publish.region()
              + " is "
              + regionRecord.origin()
              + ", not "
              + publish.origin());
    } else if (regionRecord.spec().role() != RegionRole.DATA) {
      return refused(
          RefusalCode.INVALID_REQUEST, publish.region() + " is a witness region and holds no data");
    }
    long versionIncrease = publish.published().version() - regionRecord.publishedVersion();
    return versionIncrease <= 0
        ? CommandResult.done(this)
        : withRegion(
            new RegionRecord(
                regionRecord.spec(),
                regionRecord.origin(),
                Optional.of(publish.published()),
                regionRecord.joinedLater()),
            versionIncrease,
            numbers);
  }

  private CommandResult<GlobalDirectoryState> withRegion(
      RegionRecord region, long versionIncrease, IdCounters idCounters) {
    return validated(
        copy(next -> {
          next.version += versionIncrease;
          next.regions.put(region.spec().region(), region);
          next.numbers = idCounters;
        }));
  }

  /**
   * Accepts a next state, or refuses it if the constructor of {@link Directory} rejects it.
   *
   * <p>While a region joins, this also records the present holders of all tables in the plan of
   * copies, for new tables too. A table with a limited number of copies is stored only in some
   * regions. The joining region appears in the directory once it publishes its partitions. Without
   * the record, it could then be chosen in place of a holder, although it lacks the rows.
   */
  public CommandResult<GlobalDirectoryState> validated(GlobalDirectoryState next) {
    try {
      Directory directory = next.directory();
      boolean isJoining = next.joiningRegion().isPresent();
      return CommandResult.done(isJoining ? next.with(CopyPlan.beforeJoin(directory)) : next);
    } catch (IllegalArgumentException e) {
      return refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  private CommandResult<GlobalDirectoryState> noSuchRegion(Region region) {
    return refused(RefusalCode.INVALID_REQUEST, "there is no region " + region);
  }

  public CommandResult<GlobalDirectoryState> refused(RefusalCode code, String why) {
    return new CommandResult<>(this, Optional.of(Refusal.of(code, why)));
  }

  /** The first data regions whose partitions are not placed yet, ascending. */
  public List<Region> unplacedRegions() {
    return regions.values().stream()
        .filter(region -> region.spec().role() == RegionRole.DATA && region.published().isEmpty())
        .filter(region -> !region.joinedLater())
        .map(region -> region.spec().region())
        .toList();
  }

  /**
   * Whether the partitions of the first regions are placed. From then on nodes open their
   * partitions, whose logs list the regions that receive changes. A region that joins later is not
   * on those lists, and gets a copy of all rows first.
   */
  private boolean hasPlacedData() {
    return unplacedRegions().isEmpty()
        && regions.values().stream().anyMatch(region -> region.spec().role() == RegionRole.DATA);
  }

  /** The origin of the region's current incarnation; empty if the region is unknown. */
  public Optional<Origin> origin(Region region) {
    return Optional.ofNullable(regions.get(region)).map(RegionRecord::origin);
  }
}
