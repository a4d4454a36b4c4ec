package dev.isochrone.zone.routing;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestHeader.RoutedBy;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Residency;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.placement.Succession;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finds the table, home, partition and leader of rows, and forwards requests to leaders on other
 * nodes. Thread-safe; never blocks.
 */
public final class RowRouter {
  /**
   * Replaces a leader's {@code RULE_CHANGED} when this node, not the caller, has put the schema
   * version into a read. It is this node whose directory is behind, so the caller need only try
   * again.
   */
  private static final Refusal BEHIND_LEADER =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this node does not know the table's last change yet; try again",
          Duration.ofMillis(50));

  private final RegionEntry localRegion;
  private final Supplier<Directory> directory;
  private final LocalReplicas replicas;
  private final RequestForwarder forwarder;
  private final RegionNodes regionNodes;

  public RowRouter(
      RegionEntry localRegion,
      Supplier<Directory> directory,
      LocalReplicas replicas,
      RequestForwarder forwarder) {
    this.localRegion = localRegion;
    this.directory = directory;
    this.replicas = replicas;
    this.forwarder = forwarder;
    this.regionNodes = new RegionNodes(localRegion.region(), directory);
  }

  public Directory directory() {
    return directory.get();
  }

  public Region localRegion() {
    return localRegion.region();
  }

  /**
   * Locates a row; refused if the table does not exist, or is another one than the caller knows, or
   * if the key does not match it.
   */
  public Outcome<LocatedRow> locate(TableName name, KeyForm form, Optional<RoutedBy> routedBy) {
    Directory current = directory.get();
    return TableLookup.find(current, localRegion.region(), name, routedBy)
        .fold(table -> locate(current, table, form), Outcome::<LocatedRow>refused);
  }

  /**
   * Locates the row of a read. A truncation, load or rewrite replaces a table by a new one, and
   * keeps the old one as its predecessor. A read as of a moment before that gets the row of the
   * predecessor.
   */
  public Outcome<LocatedRow> locate(ReadRequest read) {
    Directory current = directory.get();
    return TableLookup.find(current, localRegion.region(), read.table(), read.header().routedBy())
        .flatMap(named ->
            locate(current, new Predecessors(current, named).at(read.moment()), read.key()));
  }

  private Outcome<LocatedRow> locate(Directory current, TableSpec table, KeyForm form) {
    Region servingRegion = current.servingRegion(table, localRegion.region());
    return form.in(table)
        .fold(
            key -> Placement.place(current, table, key, servingRegion), Outcome::<RowPlace>refused)
        .map(place -> locate(current, table, place));
  }

  /** The same for a row that is placed already. */
  public LocatedRow locate(Directory current, TableSpec table, RowPlace place) {
    return new LocatedRow(
        current,
        table,
        place,
        current.region(localRegion.region()).orElse(localRegion).layout().owner(place.slot()));
  }

  public boolean isLocal(Region region) {
    return region.equals(localRegion.region());
  }

  /** The leader of a partition of this region, as far as this node knows. */
  public Optional<NodeEntry> leader(int partition) {
    return replicas.find(partition).flatMap(PartitionReplica::leader).flatMap(regionNodes::find);
  }

  /** The local replica of the row, if it leads the row's partition in the given region. */
  public Optional<PartitionReplica> localLeader(LocatedRow row, Region region) {
    return isLocal(region) ? replicas.findLeader(row.partition().id()) : Optional.empty();
  }

  /**
   * Decides whether a request that this node can't serve may be forwarded to the given region.
   * Returns empty if it may, and otherwise the refusal for the caller. A request that forbids
   * forwarding gets a refusal that says where to send it.
   */
  public Optional<Refusal> redirect(LocatedRow row, Region region, RequestHeader request) {
    if (isDepartingPeer(region, row)) {
      return Optional.of(DepartureRefusals.HOME_MOVING);
    }
    if (!request.noForward()) {
      return checkTransit(row, region, request.id());
    }
    return Optional.of(
        isLocal(region)
            ? Refusal.notLeader(region, leader(row.partition().id()).map(NodeEntry::client))
            : Refusal.notHome(region, row.home().epoch()));
  }

  /**
   * Whether the region is another one, and is being removed from the cluster or was declared lost.
   * Callers must not be sent there, because it may already have given its rows away.
   */
  public boolean isDepartingPeer(Region region, LocatedRow row) {
    return !isLocal(region)
        && DepartingHomes.isDeparting(region, directory(), replicas.find(row.partition().id()));
  }

  /** Sends a write to the leader of the row's partition in the region. See {@link #redirect}. */
  public CompletableFuture<Outcome<WriteAnswer>> forward(
      LocatedRow row, Region region, WriteRequest request, TimeLimit deadline) {
    return forwarder.write(target(row, region), request, deadline);
  }

  /**
   * Sends a read to the leader of the row's partition in the region. For a table of SQL, it adds
   * this node's schema version to the request. This node translates the answer into columns, so the
   * leader must refuse if it has a newer definition.
   *
   * <p>A request that already has a schema version, which is then above 0, goes on unchanged. A
   * refusal for that version concerns the caller, and is passed back as it is.
   */
  public CompletableFuture<Outcome<ReadAnswer>> forward(
      LocatedRow row, Region region, ReadRequest request, TimeLimit deadline) {
    TableSpec named = row.directory().table(request.table()).orElseThrow();
    RoutedBy by =
        request.header().routedBy().orElseGet(() -> new RoutedBy(0, row.home().ruleVersion(), 0));
    if (!named.attributes().hasDefinition() || by.schemaVersion() > 0) {
      return forwarder.read(target(row, region), request, deadline);
    }
    RequestHeader header =
        request.header().withRouting(by.withSchemaVersion(named.versions().schema()));
    return forwarder
        .read(target(row, region), request.withHeader(header), deadline)
        .thenApply(outcome ->
            (outcome instanceof Outcome.Refused<ReadAnswer> refused
                    && refused.refusal().code() == RefusalCode.RULE_CHANGED)
                ? Outcome.refused(BEHIND_LEADER)
                : outcome);
  }

  private RequestForwarder.Target target(LocatedRow row, Region region) {
    int partition = regionEntry(region).layout().owner(row.place().slot()).id();
    return new RequestForwarder.Target(region, partition);
  }

  /** Refuses a row that must not be in this region; empty if it may. */
  public Optional<Refusal> checkResidency(LocatedRow row) {
    return checkResidency(
        row.directory(), row.table(), Optional.of(row.home().region()), localRegion.region());
  }

  /**
   * Refuses rows that must not be in the given region; empty if they may.
   *
   * @param home the home of the rows; empty for any rows of the table
   */
  public static Optional<Refusal> checkResidency(
      Directory directory, TableSpec table, Optional<Region> home, Region region) {
    // Asks whether the region may store rows with this home. Without a home, the region stands in
    // for it, which asks whether the region may store any rows of the table.
    if (directory.mayHold(table, home.orElse(region), region)) {
      return Optional.empty();
    }
    // The domain for the message: the table's only one or, with residency by home, that of the
    // home.
    Optional<DomainName> domain =
        table
            .placement()
            .residency()
            .or(() ->
                home.flatMap(known -> directory.domain(table, known)).map(ResidencyDomain::name));
    return Optional.of(
        new Residency.Decision(Residency.Permission.MUST_NOT_HOLD, domain).refusal(region));
  }

  /**
   * Whether a row belongs to another residency domain than the region's. A relocation leaves such
   * rows in the region's stores for some time, so scans, feeds and lists of conflicts use this to
   * skip them. That can only be so in a relocated table with residency by home. A row to which the
   * rule gives no home counts as such a row, too.
   */
  public static boolean isOfOtherDomain(
      Directory directory, TableSpec table, StoredKey key, Region region) {
    return table.isRelocated()
        && table.placement().isResidentByHome()
        && Succession.home(directory, table, key)
            .filter(home -> directory.mayHold(table, home, region))
            .isEmpty();
  }

  /**
   * Refuses to forward a request to the given region if the row must not be in this one, because
   * its bytes would pass through this node. The refusal names a node that can serve the request.
   */
  public Optional<Refusal> checkTransit(LocatedRow row, Region region, RequestId request) {
    return checkResidency(row)
        .map(reason ->
            Refusal.notHome(
                region,
                row.home().epoch(),
                reason.message(),
                replicas(region, row.place().slot(), request).get(0).client()));
  }

  /**
   * The nodes of a region with a replica of the slot; none if the region was removed. The first one
   * depends on the request, in case one of them is down.
   */
  public List<NodeEntry> replicas(Region region, Slot slot, RequestId request) {
    List<NodeEntry> nodes = new ArrayList<>();
    directory()
        .region(region)
        .ifPresent(entry ->
            entry.layout().owner(slot).replicas().stream()
                .map(node -> entry.nodes().get(node))
                .forEach(nodes::add));
    Collections.rotate(nodes, request.hashCode());
    return nodes;
  }

  private RegionEntry regionEntry(Region region) {
    return directory.get().region(region).orElseThrow(); // It contains every home region.
  }
}
