package dev.isochrone.zone.sql;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Compatibility;
import dev.isochrone.sql.store.ConflictLog;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.transaction.coordinator.Coordinator;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The parts of a node that its stores share, and the questions about tables and homes that they ask
 * its directory.
 *
 * <p>A statement is planned with the tables of one directory, which can change while it runs. So a
 * table that is passed in may be outdated; the methods {@code require...} fail the statement if
 * that matters.
 *
 * @param scans reads the next rows of a scan, on this node or on others
 * @param lastHomes remembers {@link #findTransactionalHomes}, which walks all tables
 */
public record StoreContext(
    NodeParts node,
    Gateway gateway,
    LocalReplicas replicas,
    Coordinator coordinator,
    BackendCalls backends,
    StatementCalls statements,
    GatewayLocks locks,
    BiFunction<Caller, Waiter, ConflictLog> conflicts,
    Function<ScanRequest, CompletableFuture<Outcome<ScanPage<ScannedRow>>>> scans,
    Function<FeedRequest, CompletableFuture<Outcome<FeedPage>>> feeds,
    Supplier<String> requestIds,
    LastResult<Directory, Set<Region>> lastHomes) {

  Directory directory() {
    return gateway.directory();
  }

  public RequestHeader newHeader() {
    return new RequestHeader(
        requestIds.get(),
        Optional.of(gateway.localRegion()),
        /* noForward= */ false,
        Optional.empty());
  }

  /** The node that leads all partitions of this region, if this one knows of such a node. */
  public Optional<NodeId> onlyLeader() {
    MemberId only = null;
    for (PartitionEntry partition : node.region().layout().partitions()) {
      MemberId leader =
          replicas.find(partition.id()).flatMap(PartitionReplica::leader).orElse(null);
      if (leader == null || (only != null && !only.equals(leader))) {
        return Optional.empty();
      }
      only = leader;
    }
    return Optional.ofNullable(only).map(leader -> new NodeId(leader.name()));
  }

  /**
   * Places a row by the present rule of its table. Refused if no row can have this key. That
   * includes a key with an empty region column, which {@code Placement.fillRegion} would read as
   * the caller's region.
   */
  Outcome<PlacedKey> place(TableSpec planned, Key key) {
    Directory directory = directory();
    TableSpec table = directory.table(planned.id()).orElse(planned);
    return Placement.fillRegion(table, key, gateway.localRegion()).isPresent()
        ? Outcome.refused(
            Refusal.of(RefusalCode.NO_HOME, "the region column of " + table.label() + " is empty"))
        : Placement.place(
                directory, table, key, directory.servingRegion(table, gateway.localRegion()))
            .map(place -> new PlacedKey(directory, table, key, place));
  }

  /** Whether a key was placed by the present directory. */
  @SuppressWarnings("ReferenceEquality") // A node has one object for each version.
  boolean isCurrent(PlacedKey key) {
    return key.directory() == directory();
  }

  /**
   * The homes of a range; none if no row can be in it. For a multi-master table, these are all
   * regions that may write it. A range within one partition key has that key's home. Any other
   * range has all homes that its rows may have, except that with residency by home, a range whose
   * prefix implies no home covers only this region's residency domain.
   */
  public SortedSet<Region> homes(TableSpec table, ScanRange range) {
    Directory directory = directory();
    Outcome<RangeLocation> location =
        RangePlacement.place(
            directory, table, range, directory.servingRegion(table, gateway.localRegion()));
    if (location instanceof Outcome.Refused<?> refused
        && refused.refusal().code() == RefusalCode.NO_HOME) {
      return new TreeSet<>();
    }
    Optional<RangeLocation.PartitionKey> key = SqlErrors.valueOf(location).partitionKey();
    if (!table.placement().locality().isHomed()) {
      return directory.homes(table);
    }
    return key.isPresent()
        ? new TreeSet<>(Set.of(key.get().home().region()))
        : ScannedHomes.ofRange(directory, table, range, gateway.localRegion())
            .toOptional()
            .orElseGet(TreeSet::new);
  }

  /**
   * Refuses DDL that would block the writers of a table, only to fail for a home that is away.
   * Regions that "count" are those for which such work waits; one that is failed over does not
   * count.
   */
  void requirePresent(TableSpec table, Collection<Region> homes, Waiter waiter) {
    Waiter.Attempt<Boolean> look =
        deadline ->
            CompletableFuture.completedFuture(
                homes.stream()
                    .filter(directory().overrides().versions()::counts)
                    .filter(node.clockProber().regions()::isAway)
                    .findFirst()
                    .map(away -> Outcome.<Boolean>refused(AwayRefusals.of(away)))
                    .orElse(Outcome.done(true)));
    var _ = SqlErrors.valueOf(AwayRefusals.naming(table, waiter.repeat(look)));
  }

  /**
   * Finds one of these regions that is so far away or behind that another one's fences skip it,
   * that is, end without waiting for it. Regions that don't count, such as one that is failed over,
   * are left out on both sides of that comparison.
   */
  Optional<Region> findBehind(Collection<Region> regions) {
    HomeVersions versions = directory().overrides().versions();
    List<Region> counted = regions.stream().filter(versions::counts).toList();
    return counted.stream()
        .filter(each -> counted.stream().anyMatch(other -> versions.standbysOf(other).skips(each)))
        .findFirst();
  }

  /**
   * Gives regions that are new or have just returned time to catch up. It waits until no region
   * that answers is skipped by fences, or until the deadline. See {@link Store#awaitRegions}.
   */
  void awaitRegions(Waiter waiter) {
    Predicate<Region> isPresent = Predicate.not(node.clockProber().regions()::isAway);
    TimeLimit limit = waiter.deadline();
    while (!limit.isExpired()
        && findBehind(directory().regions().keySet().stream().filter(isPresent).toList())
            .isPresent()) {
      waiter.checkCancelled().run();
      waiter.pause(Duration.ofMillis(100));
    }
  }

  /** The regions that are the home of any transactional rows. */
  Set<Region> transactionalHomes() {
    return lastHomes.apply(directory());
  }

  public static Set<Region> findTransactionalHomes(Directory directory) {
    return directory.tables().values().stream()
        .filter(table -> table.attributes().isTransactional() && table.dropped().isEmpty())
        .filter(table -> !NotificationRows.isQueue(table))
        .flatMap(table -> TableHomes.of(directory, table).stream())
        .map(Home::region)
        .collect(Collectors.toUnmodifiableSet());
  }

  Set<Origin> origins(Set<Region> regions) {
    return regions.stream()
        .flatMap(region -> directory().region(region).stream())
        .map(RegionEntry::origin)
        .collect(Collectors.toSet());
  }

  /** Whether this region stores a copy of all of the table's rows in its residency domain. */
  boolean hasCopy(TableSpec table) {
    return directory().holdsDomain(table, gateway.localRegion());
  }

  /**
   * The residency domain that a plain read of a range must name. That matters only if each row
   * stays in the domain of its home: such a read then covers one domain, this region's. A range
   * within one partition key names none. Refuses a range with a home whose rows must not be in this
   * region.
   */
  Optional<DomainName> domainOf(TableSpec table, ScanRange range) {
    if (!table.placement().isResidentByHome()) {
      return Optional.empty();
    }
    for (Region home : homes(table, range)) {
      SqlErrors.throwIfRefused(
          RowRouter.checkResidency(directory(), table, Optional.of(home), gateway.localRegion()));
    }
    return range
            .prefix()
            .filter(key -> key.parts().size() >= table.partitionKeyColumns())
            .isPresent()
        ? Optional.empty()
        : directory().domain(table, gateway.localRegion()).map(ResidencyDomain::name);
  }

  /**
   * The rows of a hidden or closed table that may pass through this region. It checks no grants.
   */
  Iterator<StoreTransaction.Row> scanClosed(TableSpec table, Waiter waiter) {
    if (homes(table, ScanRange.ALL).isEmpty()) {
      return Collections.emptyIterator();
    }
    return new PagedRows((resume, rowsMax) ->
        PagedRows.Page.of(
            SqlErrors.valueOf(
                waiter.await(
                    coordinator.scanClosed(table.id(), resume, rowsMax, waiter.deadline())))));
  }

  /**
   * Fails with 40001 unless the name still leads to this table, because plain requests go by name.
   * It also fails if the table has been patched since the statement was planned, and no longer has
   * the planned definition, because the patched rows may need the new definition. A new definition
   * alone, or a patch alone, does not fail it.
   */
  void requireCurrent(TableSpec table) {
    TableSpec found = directory().table(table.name()).orElse(null);
    if (found == null || found.id() != table.id()) {
      throw outdated(table, "dropped, renamed or replaced");
    } else if (Routes.lastPatch(found).isAfter(Routes.lastPatch(table))) {
      requireDefinition(table);
    }
  }

  /** The ranges in which a table can have rows. The table must be current. */
  List<ScanRange> possible(TableSpec table, List<ScanRange> ranges) {
    requireCurrent(table);
    return ranges.stream().filter(range -> !homes(table, range).isEmpty()).toList();
  }

  Map<TableSpec, List<ScanRange>> possible(Map<TableSpec, List<ScanRange>> reads) {
    return Maps.toMap(reads.keySet(), table -> possible(table, requireNonNull(reads.get(table))));
  }

  /** The table under its present name. Fails with 40001 if it is gone. */
  TableSpec current(TableSpec table) {
    return directory()
        .table(table.id())
        .filter(found -> found.dropped().isEmpty())
        .orElseThrow(() -> outdated(table, "dropped"));
  }

  /**
   * Fails with 40001 unless the table still has this definition. Other comments or privileges don't
   * count as a change.
   */
  void requireDefinition(TableSpec table) {
    if (directory()
        .table(table.id())
        .filter(found ->
            found.versions().schema() == table.versions().schema()
                || Compatibility.keepsWrites(table, found))
        .isEmpty()) {
      throw outdated(table, "changed");
    }
  }

  private static SqlException outdated(TableSpec table, String how) {
    return SqlErrors.of(Refusals.conflict(table.label() + " was " + how + " during the statement"));
  }
}
