package dev.isochrone.zone.scan;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.DepartingHomes;
import dev.isochrone.zone.routing.Predecessors;
import dev.isochrone.zone.routing.TableLookup;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Locates the rows of a scan, chooses the local replica that may serve it, and opens its segments:
 * {@code locate}, {@code chooseReplica} and {@code open}, in this order. If this node can't serve
 * the scan, the refusal names a node or region that can. Thread-safe; only {@code open} reads from
 * a store.
 *
 * <p>A <b>segment</b> is what a scan reads in one partition; a plain scan visits the partitions in
 * the order of their slots. A scan in the order of keys is instead divided into <b>parts</b>, one
 * request for each partition, whose pages one node merges. A scan has a home only if it lies within
 * one partition key.
 *
 * <p>A leader is <b>confirmed</b> if a majority of the replicas says that it still leads. A caller
 * that has a directory says in {@code routedBy} by which version of the home rule, and by which
 * home epoch, it has routed the scan.
 */
final class ScanRouter {
  private final ScanManager.Context context;
  private final ScanStaleness scanStaleness;
  private final ScanMoments moments;

  ScanRouter(ScanManager.Context context) {
    this.context = context;
    this.scanStaleness = new ScanStaleness(context);
    this.moments = new ScanMoments(context, scanStaleness);
  }

  ScanMoments moments() {
    return moments;
  }

  /**
   * Locates the rows of a scan; refused if the table does not exist or the range or token is
   * invalid. If a load or a rewrite has replaced the table since the scan's moment, the scan reads
   * the replaced table ({@code Predecessors}).
   */
  Outcome<LocatedScan> locate(ScanRequest request) {
    Directory directory = context.gateway().directory();
    return TableLookup.find(
            directory,
            localRegion(),
            request.table(),
            request.header().routedBy(),
            /* isAsStored= */ request.hasChunks())
        .map(named -> new Predecessors(directory, named).at(request.moment()))
        .fold(table -> locate(directory, table, request), Outcome::<LocatedScan>refused);
  }

  private Outcome<LocatedScan> locate(Directory directory, TableSpec table, ScanRequest request) {
    Optional<Refusal> refusal = checkToken(table, request).or(() -> checkPart(table, request));
    if (refusal.isPresent()) {
      return Outcome.refused(refusal.get());
    }
    Region servingRegion = directory.servingRegion(table, localRegion());
    return RangePlacement.place(directory, table, request.range(), servingRegion)
        .map(rangeLocation ->
            new LocatedScan(
                directory, request, table, rangeLocation, firstSegment(request, rangeLocation)));
  }

  /**
   * The segment at which this request begins. A part has just one. A plain scan continues at its
   * resume token. A scan in the order of keys ignores its token here, because that token names a
   * key and no slot.
   */
  private ScanSegment firstSegment(ScanRequest request, RangeLocation place) {
    return request
        .part()
        .map(part -> new ScanSegment(part.partition(), place.keys(), Optional.empty()))
        .orElseGet(() ->
            ScanSegment.first(
                layout(), place, request.resume().filter(any -> request.order().isEmpty())));
  }

  /** A slot of the partition that has the scan's next rows. */
  Slot firstSlot(LocatedScan scan) {
    return layout().entries().stream()
        .filter(entry -> scan.request().part().isPresent() && entry.id() == scan.partition())
        .flatMap(entry -> entry.slots().stream())
        .findFirst()
        .map(slots -> new Slot(slots.first()))
        .orElseGet(scan::firstSlot);
  }

  /**
   * Refuses a part for now if this node's layout lacks its partition with the same slots, as after
   * a split or merge.
   */
  private Optional<Refusal> checkPart(TableSpec table, ScanRequest request) {
    return request
        .part()
        .filter(part -> !ScanParts.exists(part, layout(), table.id()))
        .map(any -> OwnSlots.SPLITTING);
  }

  /** The partitions of this region with their slots. */
  Layout layout() {
    return context.localNode().region().layout();
  }

  private static Optional<Refusal> checkToken(TableSpec table, ScanRequest request) {
    return request
        .resume()
        .filter(token -> !token.matches(table.id(), request.range()) || !hasOrderOf(request, token))
        .map(token ->
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "resume_token: belongs to a scan of another table or range, or in another order"));
  }

  private static boolean hasOrderOf(ScanRequest request, ResumeToken token) {
    return request.order().isEmpty()
        ? token.slot().isPresent()
        : token.afterKey().map(ResumeToken.AfterKey::direction).equals(request.direction());
  }

  /**
   * The local replica that may serve the scan; the refusal names another node or region that can.
   * After the checks of the request and the region, the read level decides:
   *
   * <ul>
   *   <li>A strong, leased or region-strong scan needs the leader, which must then be confirmed.
   *   <li>Any other scan needs a replica with a complete copy: it must have received the first copy
   *       of the rows, and the table's last load.
   *   <li>For a scan with a bound of staleness or with a session, that replica must also be fresh
   *       enough. A scan of the past is instead checked against its moment, in {@code open}.
   * </ul>
   */
  Outcome<ServingReplica> chooseReplica(LocatedScan scan) {
    Optional<Refusal> refusal =
        checkMoving(scan)
            .or(() -> checkDirectoryAndRouting(scan))
            .or(() -> checkDomain(scan))
            .or(() -> checkConsistency(scan))
            .or(() ->
                context
                    .gateway()
                    .replicaStaleness()
                    .validateSession(scan.request().header(), scan.level()))
            .or(() -> checkLocalCopy(scan))
            .or(() -> checkResidency(scan))
            .or(() -> checkCompleteness(scan));
    if (refusal.isPresent()) {
      return Outcome.refused(refusal.get());
    }
    Region servingRegion = servingRegion(scan);
    if (!servingRegion.equals(localRegion())) {
      return Outcome.refused(
          Refusal.notHome(servingRegion, scan.home().map(Home::epoch).orElse(0)));
    }
    Optional<PartitionReplica> replica = context.replicas().findReadable(scan.partition());
    if (!scan.isLeaderRequired()
        && replica.filter(local -> !scanStaleness.hasCopy(scan, local)).isPresent()) {
      return Outcome.refused(scanStaleness.notCaughtUp(scan));
    }
    return replica.isPresent() && scan.level().isNearElseHome() && !scan.level().isPast()
        ? chooseByStaleness(scan, replica.get())
        : serve(scan, replica, scan.isLeaderRequired());
  }

  /** Serves from the local replica if it is fresh enough, or would be as a confirmed leader. */
  private Outcome<ServingReplica> chooseByStaleness(LocatedScan scan, PartitionReplica replica) {
    boolean isFreshEnough = scanStaleness.isFreshEnough(scan, replica, /* confirmed= */ false);
    return isFreshEnough || scanStaleness.isFreshEnough(scan, replica, /* confirmed= */ true)
        ? serve(scan, Optional.of(replica), !isFreshEnough)
        : Outcome.refused(scanStaleness.notCaughtUp(scan));
  }

  /**
   * Serves from this replica, or redirects if there is none.
   *
   * @param confirmed whether the replica must be the leader. Its leadership is not confirmed yet;
   *     the result only says that this is required
   */
  private Outcome<ServingReplica> serve(
      LocatedScan scan, Optional<PartitionReplica> replica, boolean confirmed) {
    return replica
        .filter(partitionReplica -> !confirmed || partitionReplica.isLeader())
        .map(partitionReplica -> Outcome.done(new ServingReplica(partitionReplica, confirmed)))
        .orElseGet(() -> Outcome.refused(redirect(scan, confirmed)));
  }

  /**
   * Redirects the client to the leader or, if any replica will do and no leader is known, to
   * another replica.
   */
  private Refusal redirect(LocatedScan scan, boolean isLeaderRequired) {
    Optional<Endpoint> leader = context.gateway().leader(scan.partition()).map(NodeEntry::client);
    if (leader.isPresent() || isLeaderRequired) {
      return Refusal.notLeader(localRegion(), leader);
    }
    return layout().partition(scan.partition()).replicas().stream()
        .filter(replica -> !replica.equals(context.localNode().node()))
        .findFirst()
        .flatMap(replica -> Optional.ofNullable(context.localNode().region().nodes().get(replica)))
        .map(node -> Refusal.heldBy(localRegion(), node.client()))
        .orElseGet(() -> Refusal.notLeader(localRegion(), leader));
  }

  /**
   * The region that serves the scan: its home, or this region if any copy will do and it may have
   * one.
   */
  private Region servingRegion(LocatedScan scan) {
    return isHomeRequired(scan.level().consistency())
        ? scan.home().map(Home::region).orElseThrow() // Checked by checkConsistency.
        : scan.home()
            .map(home ->
                context
                    .gateway()
                    .directory()
                    .servingRegion(scan.table(), home.region(), localRegion()))
            .orElseGet(
                () -> context.gateway().directory().servingRegion(scan.table(), localRegion()));
  }

  /** Whether only the home region can serve this consistency. */
  private static boolean isHomeRequired(Consistency level) {
    return level == Consistency.STRONG || level == Consistency.LEASED;
  }

  private Region localRegion() {
    return context.localNode().region().region();
  }

  /**
   * Checks the domain that a scan names. With residency by home, no region has the rows of several
   * domains, and those of one domain must not look like the whole table. So a scan must name its
   * domain, unless its partition key decides that. A scan of another domain is redirected there.
   */
  private Optional<Refusal> checkDomain(LocatedScan scan) {
    TableSpec table = scan.table();
    Set<DomainName> domains = table.placement().homeDomains();
    Optional<DomainName> named = scan.request().domain();
    // Refuses a named domain that the table does not have. Also refuses a scan without a domain if
    // the table has domains by home, and the scan has no home.
    if (named.isPresent()
        ? !domains.contains(named.get())
        : !domains.isEmpty() && scan.home().isEmpty()) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              domains.isEmpty()
                  ? "domain: " + table.label() + " has no residency by home; leave the domain out"
                  : "domain: the rows of "
                      + table.label()
                      + " stay in the domains "
                      + domains
                      + "; name one of them, or scan within a partition key"));
    } else if (named.isPresent() && scan.home().isPresent()) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "domain: the prefix has a whole partition key, which decides the domain; leave the domain out"));
    }
    return named.isPresent() && scan.checkResidency(localRegion()).isPresent()
        ? scan.regionOfDomain().map(region -> Refusal.notHome(region, 0))
        : Optional.empty();
  }

  /** Redirects the client to the home region if no copy in this region could be fresh enough. */
  private Optional<Refusal> checkLocalCopy(LocatedScan scan) {
    return scan.level().isNearElseHome() && !scanStaleness.hasAllRows(scan)
        ? scanStaleness.redirectHome(scan)
        : Optional.empty();
  }

  /**
   * Refuses a scan of a table whose rows this region may not hold, because it would find no rows.
   * Scans that need a confirmed leader are redirected instead.
   */
  private Optional<Refusal> checkResidency(LocatedScan scan) {
    return scan.isLeaderRequired() ? Optional.empty() : scan.checkResidency(localRegion());
  }

  /**
   * Refuses a scan of which this region holds only a part of the rows, because the result would
   * look complete. A caller without a directory is redirected to a region that holds all rows.
   */
  private Optional<Refusal> checkCompleteness(LocatedScan scan) {
    Directory directory = context.gateway().directory();
    if (scan.home().isPresent() || directory.holdsDomain(scan.table(), localRegion())) {
      return Optional.empty();
    }
    List<Region> complete =
        directory.regions().keySet().stream()
            .filter(region ->
                directory.holdsDomain(scan.table(), region)
                    && scan.checkResidency(region).isEmpty())
            .toList();
    String message =
        localRegion()
            + " holds only some rows of "
            + scan.table().label()
            + "; scan within one partition key, or in a region that holds all rows: "
            + complete;
    return complete.isEmpty() || scan.request().header().routedBy().isPresent()
        ? notSupported(message)
        : Optional.of(
            new Refusal(
                RefusalCode.NOT_HOME,
                message,
                Optional.of(complete.get(0)),
                /* homeEpoch= */ 0,
                Duration.ZERO,
                Optional.empty()));
  }

  private static Optional<Refusal> checkConsistency(LocatedScan scan) {
    Consistency level = scan.level().consistency();
    return switch (level) {
      case EVENTUAL, BOUNDED_STALENESS, SESSION, SNAPSHOT, AS_OF -> Optional.empty();
      case STRONG, LEASED, REGION_STRONG -> {
        if (!scan.table().placement().locality().isHomed()) {
          yield isHomeRequired(level)
              ? Optional.of(TableLookup.noSingleHome(scan.table(), level))
              : Optional.empty();
        }
        yield scan.place().partitionKey().isPresent()
            ? Optional.empty()
            : notSupported(
                "a strong scan must lie within one partition key; give the key as prefix, or use"
                    + " consistency bounded-staleness or eventual");
      }
      case REGIONS ->
          notSupported(
              "a scan can't read from several regions; use consistency strong within a partition"
                  + " key, or bounded-staleness");
    };
  }

  private static Optional<Refusal> notSupported(String message) {
    return Optional.of(Refusal.of(RefusalCode.NOT_SUPPORTED, message));
  }

  /**
   * Refuses for now if the caller knows of a relocation or a move of homes that this node's
   * directory lacks. An eventual scan need not wait for a move, because any copy can serve it. If
   * the caller knows nothing newer than this node, {@code checkRouting} decides.
   */
  private static Optional<Refusal> checkDirectoryAndRouting(LocatedScan scan) {
    Optional<RequestHeader.RoutedBy> routedBy = scan.request().header().routedBy();
    // From HomeVersions.FIRST on, rule versions and epochs are home versions, and so can be
    // compared with the home version of this node's directory. Lower numbers need no newer
    // directory.
    int rule = routedBy.map(RequestHeader.RoutedBy::ruleVersion).orElse(0);
    if (HomeVersions.isOfRelocation(rule)
        && rule > scan.directory().overrides().versions().current()) {
      return Optional.of(HomeRefusals.ROUTED_BEFORE_FREEZE);
    }
    int epoch = routedBy.map(RequestHeader.RoutedBy::homeEpoch).orElse(0);
    if (epoch < HomeVersions.FIRST || epoch <= scan.directory().overrides().versions().current()) {
      return checkRouting(scan);
    }
    return scan.level().consistency() == Consistency.EVENTUAL
        ? Optional.empty()
        : Optional.of(HomeRefusals.ROUTED_BEFORE_FREEZE);
  }

  /**
   * Refuses a scan that was routed by another version of the home rule or by another home epoch.
   */
  private static Optional<Refusal> checkRouting(LocatedScan scan) {
    // The scan reads the past of a replaced table.
    if (!scan.table().name().equals(scan.request().table())) {
      return Optional.empty(); // The caller knows only the homes of the successor.
    }
    int rule = scan.table().versions().rule();
    return scan.request()
        .header()
        .routedBy()
        .filter(by ->
            by.ruleVersion() != rule
                || scan.home()
                    .filter(home -> !scan.request().header().isRoutedFor(rule, home.epoch()))
                    .isPresent())
        .map(by ->
            Refusal.of(
                RefusalCode.RULE_CHANGED,
                "the request was not routed by the current home rule of "
                    + scan.table().label()
                    + " (version "
                    + rule
                    + "); refresh the directory"));
  }

  /**
   * Refuses for now if the rows' home is departing, and the scan either needs that home, or was
   * routed differently, as to that region's heir.
   */
  private Optional<Refusal> checkMoving(LocatedScan scan) {
    return scan.home()
        .filter(
            home -> isHomeRequired(scan.level().consistency()) || checkRouting(scan).isPresent())
        .filter(home ->
            DepartingHomes.isDeparting(
                home.region(),
                context.gateway().directory(),
                context.replicas().find(scan.partition())))
        .map(home -> DepartureRefusals.HOME_MOVING);
  }

  private boolean isHome(LocatedScan scan) {
    return scan.home().map(Home::region).equals(Optional.of(localRegion()));
  }

  /**
   * Opens the current segment of a scan, unless the replica has become too stale in the meantime.
   *
   * <p>The replica goes on applying entries while this runs. So the checks before the snapshot only
   * refuse early, and are made again after it. The snapshot is given up if the partition no longer
   * has the slots, if the rows have begun to move, if the history no longer reaches the scan's
   * moment, or if the log and the directory are at different stages of a relocation.
   *
   * @throws StoreException the partition's store can't be read at the moment
   */
  Outcome<Scan.OpenSegment> open(LocatedScan scan, ServingReplica serving, ScanFilters filters) {
    Optional<Refusal> refusal =
        checkOwned(scan, serving.replica().metadata())
            .or(() -> moments.check(scan, serving.replica()));
    if (refusal.isPresent()) {
      return Outcome.refused(refusal.get());
    }
    // Computed before the snapshot: changes that arrive in between only make the rows fresher than
    // reported.
    Optional<Duration> staleness =
        scanStaleness.staleness(scan, serving.replica(), serving.isConfirmationRequired());
    Optional<Duration> stalenessMax = scan.level().stalenessMax();
    if (stalenessMax.isPresent() && staleness.filter(scan.level()::allows).isEmpty()) {
      return Outcome.refused(Scan.tooStale()); // It was fresh enough when the replica was chosen.
    }
    Optional<TimeLimit> freshUntil =
        stalenessMax.map(
            bound -> TimeLimit.in(bound.minus(staleness.orElseThrow()), context.ticker()));
    Optional<Refusal> dropped = DroppedTable.check(serving.replica().metadata(), scan.table().id());
    if (dropped.isPresent()) {
      return Outcome.refused(dropped.get());
    }
    // The child of a split may still be copying its rows.
    if (OwnSlots.checkBegun(serving.replica()).isPresent()) {
      return Outcome.refused(OwnSlots.SPLITTING);
    }
    ScanFilters.Selection selection =
        (scan.isFiltered() ? filters : ScanFilters.NONE)
            .select(serving.replica().store(), scan.segment().keys(), scan.request().filter());
    StoreSnapshot snapshot = selection.snapshot();
    // Check again with the snapshot, because slots or homes may have changed meanwhile.
    Optional<Refusal> overtaken =
        checkSlots(scan, snapshot.metadata())
            .or(() ->
                checkOwned(
                    scan, snapshot.metadata())); // The next home's rows may just have arrived.
    // The floor may just have risen past a tombstone that the snapshot lacks.
    overtaken = overtaken.or(() -> moments.check(scan, serving.replica()));
    if (DepartingHomes.isAtAnotherStage(scan.table(), scan.directory(), snapshot.metadata())) {
      overtaken = Optional.of(Scan.tooStale()); // The next stream is routed anew.
    }
    if (overtaken.isPresent()) {
      snapshot.close();
      return Outcome.refused(overtaken.get());
    }
    return Outcome.done(
        new Scan.OpenSegment(
            scan.request()
                .direction()
                .map(direction ->
                    new ScanSegment(
                        scan.partition(), scan.keysInOrder(direction), Optional.empty()))
                .orElse(scan.segment()),
            header(scan, snapshot.metadata(), staleness),
            selection,
            serving.replica().store().history(),
            moments.storedAt(scan),
            freshUntil));
  }

  private static Optional<Refusal> checkSlots(LocatedScan scan, PartitionMetadata metadata) {
    return scan
        .request()
        .part()
        .map(ScanRequest.Part::keys)
        .orElse(List.of(scan.segment().keys()))
        .stream()
        .flatMap(keys -> OwnSlots.check(metadata, keys).stream())
        .findFirst();
  }

  /** Refuses a leader's scan in the rows' home region while the rows may be moving in or out. */
  private Optional<Refusal> checkOwned(LocatedScan scan, PartitionMetadata metadata) {
    return scan.isLeaderRequired() && isHome(scan)
        ? scanStaleness.checkOwned(scan, metadata)
        : Optional.empty();
  }

  /** The header of the segment's pages. */
  private ScanHeader header(
      LocatedScan scan, PartitionMetadata metadata, Optional<Duration> staleness) {
    return new ScanHeader(
        scan.moment().orElse(metadata.time().last()),
        new AnswerHeader.Served(localRegion(), context.localNode().node()),
        scan.home().map(home -> new AnswerHeader.HomeOf(home.region(), home.epoch())),
        staleness,
        isHome(scan)
            ? context.gateway().leader(scan.partition()).map(NodeEntry::client)
            : Optional.empty(),
        scan.request().header().requestId(),
        scanStaleness.sessionToken(scan, metadata));
  }
}
