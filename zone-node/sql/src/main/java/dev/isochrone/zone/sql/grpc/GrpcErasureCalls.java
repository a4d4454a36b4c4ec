package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.common.graph.Traverser;
import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.api.internal.v1.FindLastVersionsRequest;
import dev.isochrone.api.internal.v1.ListDeletedRequest;
import dev.isochrone.api.internal.v1.TableAnswer;
import dev.isochrone.api.v1.EraseAnswer;
import dev.isochrone.api.v1.EraseRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.ViewState;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.LongWork;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Border;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.wire.home.ScopePaths;
import dev.isochrone.zone.erasure.grpc.ErasureFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.StoreContext;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.sql.erasure.ErasureCalls;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The calls to the cluster that one erasure makes after it has deleted rows in a transaction. They
 * list and erase the deleted rows that history still has, keep dropped tables with such rows from
 * being undropped, and record the erasure for restores. They fail if rows have moved since the
 * erasure began. Not thread-safe.
 */
final class GrpcErasureCalls implements ErasureCalls {
  private static final Duration ATTEMPTS_MAX = Duration.ofSeconds(30);
  private static final int RECORDS_IN_FLIGHT_MAX = 500;

  private final StoreContext context;
  private final NodeParts node;
  private final Waiter waiter;
  private final LongWork.Task task;

  /** The version of the homes when the erasure began. */
  private final HomesVersion homes;

  private final ErasureLeaders leaders;
  private final DeletedRowsClient deleted;

  /** The latest time at which a leader has erased a prefix. {@code now} is never earlier. */
  private HlcTimestamp lastErased = HlcTimestamp.MIN;

  GrpcErasureCalls(StoreContext context, Waiter waiter, LongWork.Task task) {
    this.task = task;
    this.context = context;
    this.node = context.node();
    this.waiter = waiter;
    this.homes = new Routes(directory()).homes();
    this.leaders = new ErasureLeaders(context, waiter, task);
    this.deleted = new DeletedRowsClient(context, leaders);
  }

  @Override
  public void checkErasable(TableSpec table) {
    SqlErrors.throwIfRefused(ErasureFeature.checkSettled(node, directory(), table));
    if (!directory().mayHold(table, node.config().region())) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.NOT_RESIDENT,
              "the erasure reaches %s, whose rows must not pass through this region; run it in one of %s"
                  .formatted(table.label(), directory().homes(table))));
    }
  }

  /**
   * Refuses a prefix that can match rows outside this node's residency domain. The erasure would
   * not reach those rows, but restores would leave them out. Only a table whose rows lie in several
   * domains is concerned. There, the prefix must name one domain, by containing the whole partition
   * key or enough of it, and one of its homes must be in this node's domain.
   */
  @Override
  public void checkInDomain(TableSpec table, Key prefix) {
    if (!Border.divides(table)) {
      return;
    }
    boolean isInOneDomain =
        prefix.parts().size() >= table.partitionKeyColumns()
            || new ScopePaths(directory(), table).findDomains(prefix).size() == 1;
    if (!isInOneDomain || leaders.homesOf(table, ScanRange.of(prefix)).isEmpty()) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "these rows of %s can be in another residency domain; give their whole partition key, and erase them in a region of their domain",
          table.label());
    }
  }

  /**
   * Keeps two kinds of dropped tables from being undropped, because they may still have the erased
   * values. The first are the table's relatives, such as its form before a rewrite. Another
   * restored copy that is in use keeps its rows, so the tables that it has replaced are spared. The
   * second are the dropped tables that referred to this one, directly or through each other.
   */
  @Override
  public void markDropped(TableSpec table) {
    List<TableSpec> relatives = relativesOf(table);
    SqlErrors.throwIfRefused(
        waiter.await(
            ErasureFeature.markDropped(node, relatives, Ancestry.sparedBy(table, relatives))));
    List<TableSpec> children =
        Lists.newArrayList(Traverser.forGraph(this::droppedChildren).breadthFirst(table));
    SqlErrors.throwIfRefused(waiter.await(ErasureFeature.markDropped(node, children, List.of())));
  }

  /**
   * The dropped tables whose foreign keys referred to this one. A dropped materialized view does
   * not count, because an undrop brings it back without its rows.
   */
  private List<TableSpec> droppedChildren(TableSpec parent) {
    List<TableSpec> kept = directory().sqlTables().kept();
    return kept.stream()
        .filter(each ->
            each.undropped().attributes().links().parents().contains(parent.undropped().name()))
        .filter(each ->
            kept.stream()
                .noneMatch(state -> ViewState.isStateOf(state.undropped(), each.undropped())))
        .toList();
  }

  /** The other tables that descend from the same original, by rewrites or restores. */
  private List<TableSpec> relativesOf(TableSpec table) {
    return Ancestry.relativesOf(node.cluster(), table, directory().tables().values());
  }

  @Override
  public Iterator<Listed> listDeleted(
      TableSpec table, Collection<ScanRange> ranges, int versionsMax, Collection<String> fields) {
    return deleted.list(table, ranges, query(fields).setVersionsMax(versionsMax));
  }

  @Override
  public Iterator<Listed> listPast(
      TableSpec table, Collection<ScanRange> ranges, Collection<String> fields) {
    return deleted.list(table, ranges, query(fields).setWantsPast(true));
  }

  private ListDeletedRequest.Builder query(Collection<String> fields) {
    return ListDeletedRequest.newBuilder()
        .setHlc(now().packed())
        .setHomeVersion(homes.homeVersion())
        .setRemovals(homes.removals())
        .addAllField(fields);
  }

  @Override
  public SetMultimap<Key, Document> findLastVersions(
      TableSpec table, List<Key> keys, Collection<String> fields) {
    return deleted.findLastVersions(
        table,
        keys,
        FindLastVersionsRequest.newBuilder().setHlc(now().packed()).addAllField(fields));
  }

  @Override
  public Set<Integer> findConflicts(List<TableSpec> tables) {
    return deleted.findConflicts(tables);
  }

  @Override
  public boolean keepsConflictsFor(Duration time) {
    Duration kept = node.config().retention().conflicts();
    // Zero means that conflict records are never removed.
    return kept.isZero() || kept.compareTo(time) >= 0;
  }

  @Override
  public HlcTimestamp lastFailover() {
    return lastEnd(cut -> true);
  }

  /**
   * When a region last lost writes and the others kept parts of its transactions; MIN if none has.
   * There are two such cases, and the later time counts:
   *
   * <ul>
   *   <li>A region was declared lost. Its {@code sharedUpTo} is the time up to which all others
   *       have its versions. A planned removal has MAX there, and does not count.
   *   <li>A cut has the time MAX, which means that the heirs revert nothing. Its end counts.
   * </ul>
   */
  @Override
  public HlcTimestamp lastTornTransactions() {
    return directory().departures().stream()
        .map(Departure::sharedUpTo)
        .filter(HlcTimestamp.MAX::isAfter)
        .reduce(lastEnd(cut -> cut.at().equals(Optional.of(HlcTimestamp.MAX))), HlcTimestamp::max);
  }

  /** The latest end of the wanted cuts; MAX if one is still open, and MIN if there is none. */
  private HlcTimestamp lastEnd(Predicate<Cut> isWanted) {
    return directory().overrides().versions().cuts().stream()
        .filter(isWanted)
        .map(cut -> cut.endedAt().orElse(HlcTimestamp.MAX))
        .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
  }

  @Override
  public void eraseDeleted(Map<TableSpec, ? extends Collection<Key>> rows) {
    deleted.erase(rows, task::add);
  }

  @Override
  public long erasePrefix(TableSpec table, Key prefix) {
    var request =
        EraseRequest.newBuilder()
            .setTable(table.name().toString())
            .setTableId(table.id())
            .setPrefix(ScanWire.components(prefix));
    List<Region> regions = leaders.homesOf(table, ScanRange.of(prefix));
    if (regions.isEmpty()) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "no home of this residency domain can have these rows; erase them in their own");
    }
    long rows = 0;
    // A multi-master table gets two passes. Backups date its versions by their arrival, which can
    // be after the first pass.
    for (Region home :
        table.placement().locality().isHomed() ? regions : Iterables.concat(regions, regions)) {
      do {
        EraseAnswer answer =
            leaders.ask(home, ErasureStepsGrpc.getErasePrefixMethod(), request.build());
        if (mayHaveMoved(table, answer.getHomeVersion())) {
          throw SqlState.SERIALIZATION_FAILURE.error("rows may have moved; erase again");
        }
        rows += answer.getRows();
        task.add(answer.getRows());
        lastErased = lastErased.max(new HlcTimestamp(answer.getHlc()));
        request.setResumeToken(answer.getNext());
      } while (!request.getResumeToken().isEmpty());
    }
    return rows;
  }

  /**
   * Whether the table's rows may have moved since the erasure began. They have if this node's
   * directory shows a move.
   *
   * <p>A leader's other home version proves no move, because DDL on any table raises it, too. But
   * this node can judge only the versions from the erasure's beginning to its present directory. A
   * leader with an older or newer one counts as a move, except for a multi-master table, whose rows
   * have no home.
   */
  private boolean mayHaveMoved(TableSpec table, int leaderVersion) {
    Routes routes = new Routes(directory());
    boolean isKnown = homes.homeVersion() <= leaderVersion && leaderVersion <= routes.homeVersion();
    return routes.hasMoved(table, homes) || (!isKnown && !table.isMultiMaster());
  }

  /**
   * Writes a row for each erased prefix into the table of erasures, in all regions. A restore then
   * leaves out the versions up to this time. In a table with a locality, the prefixes omit the home
   * with which stored keys begin.
   */
  @Override
  public void record(Table table, Collection<Key> prefixes, HlcTimestamp upTo) {
    TableSpec spec = table.spec();
    int first = table.locality().isPresent() ? 1 : 0;
    var fields =
        ErasureScope.Field.ofKey(spec, (long) first + prefixes.iterator().next().parts().size());
    var scope =
        new ErasureScope(
            Ancestry.nameOf(node.cluster(), spec),
            spec.id(),
            Ancestry.rootOf(node.cluster(), spec),
            Ancestry.sparedBy(spec, relativesOf(spec)),
            fields.subList(first, fields.size()));
    // With residency by home, the record names the table's homes, and they go into its key.
    String own = spec.placement().isResidentByHome() ? String.join(",", table.homes()) : "";
    Document row =
        Document.from(scope)
            .with(Document.of(Map.of(ErasureScope.TIME, upTo.packed(), ErasureScope.HOMES, own)));
    createRecords();
    for (List<Key> some : Iterables.partition(prefixes, RECORDS_IN_FLIGHT_MAX)) {
      // NO_SUCH_TABLE is repeated too, because the table of erasures may only just have been
      // created.
      var _ =
          SqlErrors.valueOf(
              waiter.repeat(
                  TimeLimit.in(ATTEMPTS_MAX, node.ticker()),
                  refusal ->
                      refusal.kind() != RefusalKind.NEVER
                          || refusal.code() == RefusalCode.NO_SUCH_TABLE,
                  deadline ->
                      Step.all(
                              some.stream()
                                  .map(prefix -> put(scope.keyOf(prefix, own), row, deadline)))
                          .future()));
    }
  }

  private Step<WriteAnswer> put(Key key, Document row, TimeLimit deadline) {
    var request =
        new WriteRequest(
            context.newHeader(),
            BackupTables.ERASURES,
            List.of(RowWrite.put(new KeyForm.Typed(key), row)),
            WriteConcern.ALL);
    return new Step<>(context.gateway().write(request, deadline));
  }

  /** Creates the table of erasures, unless it exists. */
  private void createRecords() {
    if (directory().table(BackupTables.ERASURES).isEmpty()) {
      var request =
          CreateTableRequest.newBuilder()
              .setClusterId(node.cluster().hex())
              .setRequest("erasures-" + now())
              .setKnownTable(directory().lastTableId())
              .setTable(TableWire.toProto(BackupTables.defineErasures(node.config().region())))
              .build();
      // A node of another region may create it at the same time, with another home.
      Outcome<TableAnswer> created =
          waiter.repeat(
              waiter.deadline(),
              refusal -> directory().table(BackupTables.ERASURES).isEmpty(),
              deadline ->
                  node.controllers()
                      .callLeader(
                          DirectoriesGrpc.getCreateTableMethod(),
                          request,
                          "this cluster has no controllers"));
      if (directory().table(BackupTables.ERASURES).isEmpty()) {
        var _ = SqlErrors.valueOf(created);
      }
    }
  }

  @Override
  public HlcTimestamp now() {
    return node.clock().now().max(lastErased);
  }

  private Directory directory() {
    return context.gateway().directory();
  }
}
