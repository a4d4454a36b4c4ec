package dev.isochrone.zone.transaction.protocol;

import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.scan.Scan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Answers a transaction's questions to one version of the directory: where its rows and ranges are,
 * and whether they may have moved. Pure.
 */
public record Routes(Directory directory) {
  /** So many of the longest keys fit into a message. */
  public static final int KEYS_PER_CALL = 512;

  public record Batch(OriginPartition partition, List<StoredKey> keys) {}

  /** The row, with its partition in its home region. */
  public LocatedRow locate(StoredKey key) throws RefusedException {
    return locate(Placement.place(directory, table(key.tableId()), keyOf(key)).orThrow());
  }

  /** Locates a row of any table. A multi-master row is in the region that serves the writer. */
  public LocatedRow locate(StoredKey key, Region writer) throws RefusedException {
    return locate(place(table(key.tableId()), keyOf(key), writer));
  }

  /** Locates a placed key. It is placed again only if the directory has changed. */
  public LocatedRow locate(PlacedKey key) throws RefusedException {
    return isOf(key.directory()) ? locate(key.place()) : locate(key.stored());
  }

  /** Locates a row whose place is from this directory. */
  public LocatedRow locate(RowPlace place) throws RefusedException {
    return new LocatedRow(
        directory,
        table(place.key().tableId()),
        place,
        region(place.home().region()).layout().owner(place.slot()));
  }

  public RowPlace place(TableSpec table, Key key, Region writer) throws RefusedException {
    Region serving = table.isMultiMaster() ? directory.servingRegion(table, writer) : writer;
    return Placement.place(directory, table, key, serving).orThrow();
  }

  public PlacedKey place(StoredKey key) throws RefusedException {
    LocatedRow row = locate(key);
    return new PlacedKey(directory, row.table(), keyOf(key), row.place());
  }

  // Comparing the contents would cost more than placing a key again.
  @SuppressWarnings("ReferenceEquality")
  public boolean isOf(Directory other) {
    return directory == other;
  }

  public TableSpec table(int id) throws RefusedException {
    Optional<TableSpec> table = directory.table(id);
    if (table.isEmpty()) {
      throw (directory.wasDropped(id) ? Refusals.TABLE_GONE : Refusals.OTHER_DIRECTORY)
          .asException();
    }
    return table.get();
  }

  public static Key keyOf(StoredKey key) throws RefusedException {
    try {
      return KeyTuple.decode(key.tuple());
    } catch (FormatException e) {
      throw Scan.corrupt().asException();
    }
  }

  public RegionEntry region(Region home) {
    return directory.region(home).orElseThrow(); // It contains every home region.
  }

  /** The layout of the caller's own region. A node learns of its removal before it stops. */
  public Layout ownLayout(Region own) throws RefusedException {
    return directory.region(own).orElseThrow(DepartureRefusals.REMOVED::asException).layout();
  }

  public OriginPartition partition(LocatedRow row) {
    return new OriginPartition(region(row.home().region()).origin(), row.partition().id());
  }

  /** The partitions that may inherit the row; none if a failover leaves it in its region. */
  public List<OriginPartition> standbys(LocatedRow row) {
    return new Standbys(directory)
        .presentAndNext(row.table(), row.home().region())
        .map(heir ->
            new OriginPartition(heir.origin(), heir.layout().owner(row.place().slot()).id()))
        .toList();
  }

  /** A partition to ask about a whole region; empty if that is leaving or has left. */
  public Optional<OriginPartition> anyPartition(Origin origin) {
    return directory
        .origin(origin)
        .filter(any -> directory.departure(origin).isEmpty())
        .map(region -> new OriginPartition(origin, region.layout().owner(Slot.FIRST).id()));
  }

  /**
   * The versions by which a row was routed. Its partition refuses a write whose versions are
   * outdated.
   */
  public static Mutation.RoutedBy routedBy(LocatedRow row) {
    return new Mutation.RoutedBy(row.home().ruleVersion(), row.home().epoch(), row.homeVersion());
  }

  /**
   * Groups rows by partition, in batches that fit into a call. All transactions lock in this order.
   */
  public List<Batch> batches(SortedSet<StoredKey> keys) throws RefusedException {
    List<LocatedRow> rows = new ArrayList<>(keys.size());
    for (StoredKey key : keys) {
      rows.add(locate(key));
    }
    return group(rows);
  }

  /**
   * Groups keys that are already placed by partition, in the same order as the other {@code
   * batches}.
   */
  public List<Batch> batches(SortedMap<StoredKey, PlacedKey> keys) throws RefusedException {
    List<LocatedRow> rows = new ArrayList<>(keys.size());
    for (PlacedKey key : keys.values()) {
      rows.add(locate(key));
    }
    return group(rows);
  }

  /** Orders partitions by their slots, so that a split keeps the order of the rows. */
  private List<Batch> group(List<LocatedRow> rows) {
    if (rows.size() == 1) {
      return List.of(new Batch(partition(rows.get(0)), List.of(rows.get(0).place().key())));
    }
    Map<OriginPartition, Integer> firstSlots = new HashMap<>();
    SortedMap<OriginPartition, List<StoredKey>> groups =
        new TreeMap<>(
            Comparator.comparing(OriginPartition::origin)
                .thenComparingInt(each -> firstSlots.getOrDefault(each, 0)));
    for (LocatedRow row : rows) {
      OriginPartition partition = partition(row);
      firstSlots.putIfAbsent(partition, row.partition().slots().get(0).first());
      groups.computeIfAbsent(partition, any -> new ArrayList<>()).add(row.place().key());
    }
    List<Batch> batches = new ArrayList<>();
    groups.forEach((partition, all) ->
        Lists.partition(all, KEYS_PER_CALL)
            .forEach(some -> batches.add(new Batch(partition, some))));
    return batches;
  }

  /**
   * Whether rows of a table may have moved since a version of the homes. Loads and DDL raise that
   * version, but move no rows, so a different version alone is not enough. One of these must hold
   * as well, in the order of the code:
   *
   * <ul>
   *   <li>The number of removed regions differs.
   *   <li>This directory is older than that version, and so can't tell.
   *   <li>The directory was restored, and may have forgotten moves. A restore shows as a jump of
   *       the home version by {@code SKIPPED_BY_RESTORE}, which is far more than a server ever
   *       lags.
   *   <li>A failover since that version is open.
   *   <li>The table has had a relocation since. A relocation makes the home version the version of
   *       the table's rule, so the two can be compared.
   *   <li>Some rows of the table have moved since: their home epoch is the home version of their
   *       move.
   * </ul>
   */
  public boolean hasMoved(TableSpec table, HomesVersion since) {
    int version = since.homeVersion();
    Map<Bytes, HomeOverrides.MovedHome> moved = directory.overrides().byTable().get(table.id());
    return !since.equals(homes())
        && (since.removals() != homes().removals()
            || version > homeVersion()
            || homeVersion() - version > HomeVersions.SKIPPED_BY_RESTORE / 2
            || versions().failovers().values().stream().anyMatch(failedAt -> failedAt > version)
            || (table.isRelocated() && table.versions().rule() > version)
            || (moved != null && moved.values().stream().anyMatch(home -> home.epoch() > version)));
  }

  /** When the last patch of these rows' tables was published; MIN if they have had none. */
  public HlcTimestamp lastPatch(List<StoredKey> keys) {
    HlcTimestamp last = HlcTimestamp.MIN;
    for (StoredKey key : keys) {
      last = directory.table(key.tableId()).map(Routes::lastPatch).orElse(last).max(last);
    }
    return last;
  }

  public static HlcTimestamp lastPatch(TableSpec table) {
    List<LoadState.Span> patches = table.load().patches();
    return patches.isEmpty() ? HlcTimestamp.MIN : patches.get(patches.size() - 1).to();
  }

  /** Whether rows of a table have ever moved to another home, or may be moving. */
  public boolean hasMoves(int tableId) {
    return directory.overrides().byTable().containsKey(tableId)
        || isUnsettled()
        || directory.table(tableId).filter(TableSpec::isRelocated).isPresent();
  }

  /**
   * The last home version at which rows of the table may have moved; 0 if none have, and {@code
   * MAX_VALUE} during a failover or departure. It visits each of the table's moves.
   */
  public int lastMove(TableSpec table) {
    if (isUnsettled()) {
      return Integer.MAX_VALUE;
    }
    return directory
        .overrides()
        .byTable()
        .getOrDefault(table.id(), Collections.emptySortedMap())
        .values()
        .stream()
        .mapToInt(HomeOverrides.MovedHome::epoch)
        .reduce(table.isRelocated() ? table.versions().rule() : 0, Math::max);
  }

  /**
   * Whether rows are changing homes because a failover is open, or a region is leaving the cluster.
   */
  private boolean isUnsettled() {
    return !versions().failovers().isEmpty()
        || directory.departures().stream().anyMatch(Departure::isPending);
  }

  /** The partition that stands for this partition's Raft log. Partitions can share a log. */
  public OriginPartition log(OriginPartition partition) {
    return directory
        .origin(partition.origin())
        .map(region ->
            new OriginPartition(
                region.origin(), region.layout().partition(partition.partition()).log()))
        .orElse(partition);
  }

  /** One partition of each log in a partition's region, beginning with that partition. */
  public List<OriginPartition> logsBeside(OriginPartition partition) {
    Map<Integer, OriginPartition> byLog = new LinkedHashMap<>();
    byLog.put(log(partition).partition(), partition);
    directory.origin(partition.origin()).stream()
        .flatMap(region -> region.layout().partitions().stream())
        .forEach(each ->
            byLog.putIfAbsent(each.log(), new OriginPartition(partition.origin(), each.id())));
    return List.copyOf(byLog.values());
  }

  public int homeVersion() {
    return versions().current();
  }

  /**
   * The home version and the number of removed regions. One of them changes whenever any row gets
   * another home.
   */
  public HomesVersion homes() {
    int removals = 0;
    for (Departure each : directory.departures()) {
      removals += each.isPending() ? 0 : 1;
    }
    return new HomesVersion(homeVersion(), removals);
  }

  /**
   * The partition that has this one's verdicts, the records of which transactions have committed:
   * itself, or the partition into which it has merged.
   *
   * <p>A layout keeps an entry for every partition id that it has given out, but {@code contains}
   * only those that have not merged. An id beyond the entries is from a split that this directory
   * does not know yet.
   */
  public OriginPartition successor(OriginPartition partition) {
    return directory
        .origin(partition.origin())
        .map(RegionEntry::layout)
        .filter(layout ->
            partition.partition() < layout.entries().size()
                && !layout.contains(partition.partition()))
        .map(layout ->
            new OriginPartition(
                partition.origin(),
                layout.mergeTarget(layout.entries().get(partition.partition())).id()))
        .orElse(partition);
  }

  /**
   * Whether a partition will never answer again, because it has merged, or its region is lost or
   * removed. A partition that has merged or left in order had no prepared transactions. A partition
   * or region that is only too new for this directory is not gone.
   */
  public boolean isGone(OriginPartition partition) {
    Origin origin = partition.origin();
    Optional<Layout> layout = directory.origin(origin).map(RegionEntry::layout);
    // The directory lacks the region, which is either removed or newer than this directory. It was
    // removed if it has a departure. It was also removed if the directory knows a later origin:
    // origins are given out in ascending order, so the directory has known this one too.
    if (layout.isEmpty()) {
      return directory.departure(origin).isPresent()
          || directory.regions().values().stream()
              .anyMatch(other -> other.origin().compareTo(origin) > 0);
    }
    // A departure is sealed once the other regions have no links to the region any more. A
    // partition has merged if the layout has an entry for its id, but no longer contains it.
    return directory.departure(origin).filter(Departure::isSealed).isPresent()
        || (partition.partition() < layout.get().entries().size()
            && !layout.get().contains(partition.partition()));
  }

  public boolean isFailedOver(Origin origin) {
    return isFailedOverAfter(origin, 0);
  }

  /**
   * Whether the region has an open failover that is later than a home version. {@code isForced}
   * also counts a failover at exactly the version that it gets, hence the {@code + 1}.
   */
  public boolean isFailedOverAfter(Origin origin, int homeVersion) {
    return directory
        .regionName(origin)
        .filter(name -> versions().isForced(name, homeVersion + 1))
        .isPresent();
  }

  /** The region's cuts after a home version. */
  public List<Cut> cutsAfter(Origin origin, int homeVersion) {
    return versions().cuts().stream()
        .filter(cut -> cut.since() > homeVersion)
        .filter(cut -> directory.regionName(origin).equals(Optional.of(cut.region())))
        .toList();
  }

  public boolean hasOpenCut(Origin origin) {
    return directory.regionName(origin).flatMap(versions()::openCut).isPresent();
  }

  public HomeVersions versions() {
    return directory.overrides().versions();
  }

  /** A partition as people name it. */
  public String describe(OriginPartition partition) {
    return "partition %s of %s"
        .formatted(
            partition.partition(),
            directory.regionName(partition.origin()).map(Region::name).orElse("a new region"));
  }

  /** The homes of a range that a region reads, by their origins. */
  public List<RegionEntry> homes(
      TableSpec table, ScanRange range, RangeLocation location, Region reader)
      throws RefusedException {
    Set<Region> homes =
        location.partitionKey().isPresent()
            ? Set.of(location.partitionKey().get().home().region())
            : ScannedHomes.ofRange(directory, table, range, reader).orThrow();
    return homes.stream()
        .map(this::region)
        .sorted(Comparator.comparing(RegionEntry::origin))
        .toList();
  }
}
