package dev.isochrone.client;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.RevertedQuery;
import dev.isochrone.wire.failover.RevertedWrites;
import dev.isochrone.wire.failover.UnreceivedQuery;
import dev.isochrone.wire.failover.UnreceivedWrites;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Works out which writes the failover of a region would lose, for a {@link FailoverPreview}. Pure.
 *
 * <p>The nodes' status tells how far each heir has received the failed region's changes. From that,
 * {@link #queries} builds a question for each partition of the failed region, which counts the
 * writes that the heirs lack if it still answers. The caller sends the questions, and passes the
 * answers to {@code preview}. {@link CutSurvey} adds the writes that the heirs would revert in
 * transactional tables.
 *
 * @param failed a region of the directory
 * @param plan the heir of each table, as the controllers have chosen it
 * @param nodes those that answered
 * @param keepsAll whether the heirs revert nothing
 */
public record FailoverSurvey(
    Directory directory,
    RegionEntry failed,
    FailoverPlan plan,
    List<NodeStatus> nodes,
    boolean keepsAll) {
  /** The replica of a partition that knows most, and its node: the leader if it has answered. */
  record Source(NodeId node, ReplicaStatus replica) {}

  /** The survey for a normal failover, in which the heirs revert the transactions after the cut. */
  public FailoverSurvey(
      Directory directory, RegionEntry failed, FailoverPlan plan, List<NodeStatus> nodes) {
    this(directory, failed, plan, nodes, /* keepsAll= */ false);
  }

  /** For each partition of the failed region that answered: the question, and the node to ask. */
  public Map<UnreceivedQuery, NodeId> queries() {
    Map<UnreceivedQuery, NodeId> queries = new HashMap<>();
    for (PartitionEntry partition : failed.layout().partitions()) {
      source(failed.region(), partition.id())
          .ifPresent(source -> queries.put(query(partition.id()), source.node()));
    }
    return queries;
  }

  /**
   * For each partition of the heirs of transactional tables: the question what it would revert, and
   * the node to ask.
   */
  public Map<RevertedQuery, NodeId> revertedQueries() {
    return new CutSurvey(this).queries();
  }

  /**
   * Builds the preview from the status and the counts.
   *
   * @param counts the answers to {@link #queries} that arrived, by partition
   * @param reverted the answers to {@link #revertedQueries} that arrived
   */
  public FailoverPreview preview(
      Map<Integer, UnreceivedWrites> counts, Map<RevertedQuery, RevertedWrites> reverted) {
    CutSurvey cut = new CutSurvey(this);
    CutSurvey.Losses losses = cut.losses(counts.values(), reverted);
    // For each table: the time up to which its writes survive, and the writes that are lost. That
    // time is the heirs' frontier, or the cut if that is earlier. MIN means that it is unknown, and
    // is left out.
    List<FailoverPreview.TableChange> tables =
        plan.tables().stream()
            .map(table ->
                new FailoverPreview.TableChange(
                    table.table(),
                    table.heir(),
                    table.staysBecause(),
                    frontier(table)
                        .map(cut.time(table.table())::min)
                        .filter(time -> !time.equals(HlcTimestamp.MIN)),
                    losses.writes(table.table(), unreceived(table, counts))))
            .toList();
    return new FailoverPreview(
        plan.stage() == FailoverPlan.Stage.DONE,
        tables,
        plan.lease(),
        Stream.concat(cut.warnings().stream(), warnings().stream()).toList(),
        losses.transactions(tables));
  }

  /**
   * The same survey with the moves of a later directory, and the heirs that it names. With the
   * directory from after the failover, the survey thus tells what really happened.
   */
  FailoverSurvey with(Directory later) {
    FailoverPlan actual =
        new FailoverPlan(
            plan.stage(),
            plan.tables().stream()
                .map(table -> isDropped(table) ? table : withHeirOf(later, table))
                .toList(),
            plan.isControllerAnswering(),
            plan.lease(),
            plan.homeVersion());
    return new FailoverSurvey(
        withDropped(later, directory.tables().values()), failed, actual, nodes, keepsAll);
  }

  private boolean isDropped(FailoverPlan.TableHeir table) {
    return directory.table(table.table()).flatMap(TableSpec::dropped).isPresent();
  }

  /**
   * Returns the directory plus the dropped tables among {@code tables}. The cluster keeps such
   * tables for an undrop, but a client's directory lacks them. They are failed over too, and can
   * make the cut earlier.
   */
  static Directory withDropped(Directory known, Collection<TableSpec> tables) {
    SortedMap<TableName, TableSpec> all = new TreeMap<>(known.tables());
    // A dropped table is added only if the directory knows of its drop, and knows all its residency
    // domains.
    tables.stream()
        .filter(table -> table.dropped().isPresent() && known.wasDropped(table.id()))
        .filter(table -> known.domains().keySet().containsAll(table.placement().domains()))
        .forEach(table -> all.put(table.name(), table));
    return new Directory(
        known.version(),
        known.cluster(),
        known.regions(),
        all,
        known.domains(),
        known.overrides(),
        known.lastTableId(),
        known.departures(),
        known.joinedLater(),
        known.copyPlan(),
        known.relocation());
  }

  /**
   * The table with the heir that it really got: the home to which its rows moved at the home
   * version of this failover. That can differ from the plan, because another failover order, or a
   * change of the directory, may have come just before this order. If no rows moved then, the
   * plan's entry stays.
   */
  private FailoverPlan.TableHeir withHeirOf(Directory later, FailoverPlan.TableHeir table) {
    Integer failedOverAt = later.overrides().versions().failovers().get(failed.region());
    return later.table(table.table()).stream()
        .flatMap(spec -> later.overrides().homesAfter(spec, failed.region()).entrySet().stream())
        .filter(home -> home.getValue().equals(failedOverAt))
        .map(home -> new FailoverPlan.TableHeir(table.table(), Optional.of(home.getKey()), ""))
        .findFirst()
        .orElse(table);
  }

  private UnreceivedQuery query(int partition) {
    return new UnreceivedQuery(
        partition,
        allHeirs().stream()
            .map(heir -> new UnreceivedQuery.Heir(heir, tableIds(heir), positions(heir, partition)))
            .toList());
  }

  private List<Region> allHeirs() {
    return plan.tables().stream().flatMap(table -> heirs(table).stream()).distinct().toList();
  }

  /**
   * The regions that will serve rows of the table without waiting for the failed region. Besides
   * the table's heir, these are the homes to which rows were already moving: the failover ends
   * their wait for the failed region's last writes.
   */
  private List<Region> heirs(FailoverPlan.TableHeir table) {
    return Stream.concat(table.heir().stream(), waitingHomes(table, failed.region()).stream())
        .distinct()
        .toList();
  }

  /** The homes to which rows have moved from a region, and that still lack its last writes. */
  private List<Region> waitingHomes(FailoverPlan.TableHeir table, Region former) {
    return directory.table(table.table()).stream()
        .flatMap(spec -> directory.overrides().homesAfter(spec, former).entrySet().stream())
        .filter(home -> !hasFreeze(home.getKey(), former, home.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Whether all partitions of a new home have the former home's freeze of this home version, and
   * with it all earlier writes.
   */
  private boolean hasFreeze(Region home, Region former, int version) {
    return partitions(home).stream()
        .allMatch(partition ->
            source(home, partition.id()).stream()
                .flatMap(source -> source.replica().arrived().stream())
                .anyMatch(
                    from -> from.region().equals(former) && from.receivedFreeze() >= version));
  }

  /**
   * The regions that were failed over before, and whose rows of the table the failed region has
   * taken. The next heir may lack writes of theirs that have survived so far, and the failed region
   * can't count these.
   */
  private List<RegionEntry> earlierFailed(FailoverPlan.TableHeir table) {
    return directory.overrides().versions().failovers().keySet().stream()
        .filter(region -> table.heir().isPresent() && !region.equals(failed.region()))
        .filter(region ->
            directory
                .table(table.table())
                .filter(spec -> !directory.overrides().homesAfter(spec, region).isEmpty())
                .isPresent())
        .flatMap(region -> directory.region(region).stream())
        .toList();
  }

  private Set<Integer> tableIds(Region heir) {
    return plan.tables().stream()
        .filter(table -> table.heir().equals(Optional.of(heir)))
        .flatMap(table -> directory.table(table.table()).stream())
        .map(TableSpec::id)
        .collect(Collectors.toSet());
  }

  /**
   * For each partition of an heir, the outbox position of the last change that it has of the failed
   * region's partition {@code from}; 0 if it has none. Partitions that did not answer are left out.
   */
  private Map<Integer, Long> positions(Region heir, int from) {
    Map<Integer, Long> positions = new HashMap<>();
    for (PartitionEntry partition : partitions(heir)) {
      source(heir, partition.id())
          .map(source ->
              arrived(source, failed, from).map(ReplicaStatus.Arrived::sequence).orElse(0L))
          .ifPresent(position -> positions.put(partition.id(), position));
    }
    return positions;
  }

  /** The time up to which the table's heirs have all writes; empty if it has no heir. */
  private Optional<HlcTimestamp> frontier(FailoverPlan.TableHeir table) {
    List<Region> heirs = heirs(table);
    return Stream.concat(Stream.of(failed), earlierFailed(table).stream())
        .flatMap(writer -> heirs.stream().map(heir -> frontier(heir, writer)))
        .min(Comparator.naturalOrder());
  }

  /**
   * The writes to a table that its heirs lack. The count is not exact if writes of an earlier
   * failed region, or of an unknown partition, may be missing from it.
   */
  private FailoverPreview.Loss unreceived(
      FailoverPlan.TableHeir table, Map<Integer, UnreceivedWrites> counts) {
    // A loss of no writes, whose flag only says whether the sum can be exact.
    FailoverPreview.Loss uncounted =
        new FailoverPreview.Loss(
            0, Optional.empty(), earlierFailed(table).isEmpty() && !hasUnknownPartition());
    return heirs(table).isEmpty()
        ? FailoverPreview.Loss.NONE
        : loss(table.table(), counts).plus(uncounted);
  }

  /**
   * Whether the failed region reports a partition that the directory lacks. It may have split a
   * partition since it last reached the other regions. Partition ids count up from 0, so such an id
   * is beyond the layout's entries.
   */
  private boolean hasUnknownPartition() {
    return nodes.stream()
        .filter(node -> node.region().equals(failed.region()))
        .flatMap(node -> node.replicas().stream())
        .anyMatch(replica -> replica.partition() >= failed.layout().entries().size());
  }

  private FailoverPreview.Loss loss(TableName name, Map<Integer, UnreceivedWrites> counts) {
    Optional<TableSpec> table = directory.table(name);
    FailoverPreview.Loss loss = FailoverPreview.Loss.NONE;
    for (PartitionEntry partition : failed.layout().partitions()) {
      Optional<UnreceivedWrites> count = Optional.ofNullable(counts.get(partition.id()));
      Optional<UnreceivedWrites.Writes> writes =
          table.flatMap(spec -> count.map(all -> all.byTable().get(spec.id())));
      loss =
          loss.plus(
              new FailoverPreview.Loss(
                  writes.map(UnreceivedWrites.Writes::count).orElse(0L),
                  writes.map(UnreceivedWrites.Writes::newest),
                  table.isPresent()
                      && hasLeader(failed.region(), partition.id())
                      && count.filter(UnreceivedWrites::isComplete).isPresent()));
    }
    return loss;
  }

  /**
   * The time up to which all partitions of the heir have the changes of all partitions of the
   * writer. A partition that has not answered, or has got nothing from one of them, makes it MIN.
   */
  private HlcTimestamp frontier(Region heir, RegionEntry writer) {
    return partitions(heir).stream()
        .map(partition -> source(heir, partition.id()))
        .flatMap(source ->
            writer.layout().partitions().stream()
                .map(from -> source.flatMap(answered -> arrived(answered, writer, from.id()))))
        .map(arrived -> arrived.map(ReplicaStatus.Arrived::frontier).orElse(HlcTimestamp.MIN))
        .min(Comparator.naturalOrder())
        .orElse(HlcTimestamp.MIN);
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (plan.isControllerAnswering()) {
      warnings.add(
          "the controllers of %s answer. If it works, use 'isochrone home move', which loses no writes"
              .formatted(failed.region()));
    }
    plan.tables().forEach(table -> warnings.addAll(warnings(table)));
    allHeirs().stream()
        .filter(
            heir -> partitions(heir).stream().anyMatch(each -> source(heir, each.id()).isEmpty()))
        .forEach(heir ->
            warnings.add(
                "partitions of the heir %s do not answer. Start its nodes, or choose another heir"
                    .formatted(heir)));
    List<TableName> unfollowed =
        plan.tables().stream()
            .filter(table -> table.heir().isPresent())
            .flatMap(table -> directory.table(table.table()).stream())
            .filter(table -> !isFollowedByFirstRelease(table.placement().rule()))
            .map(TableSpec::name)
            .toList();
    if (!unfollowed.isEmpty()) {
      warnings.add(
          "clients of 0.1.0 follow only in tables with rules by value or by region column, not in "
              + unfollowed);
    }
    return warnings;
  }

  private List<String> warnings(FailoverPlan.TableHeir table) {
    return Stream.concat(
            waitingHomes(table, failed.region()).stream()
                .filter(home -> !table.heir().equals(Optional.of(home)))
                .map(home ->
                    "rows of %s are on their way to %s. They stay there, and lose the writes that it lacks"
                        .formatted(table.table(), home)),
            earlierFailed(table).stream()
                .map(earlier ->
                    "%s is failed over, too. Its writes to %s that the heir lacks are lost, and not counted. Its late writes that the heir has remain in their rows, unless the corrections of %s have arrived"
                        .formatted(earlier.region(), table.table(), failed.region())))
        .toList();
  }

  private static boolean isFollowedByFirstRelease(HomeRule rule) {
    return rule instanceof HomeRule.ByValue || rule instanceof HomeRule.ByRegionColumn;
  }

  private static Optional<ReplicaStatus.Arrived> arrived(
      Source source, RegionEntry writer, int from) {
    OriginPartition origin = new OriginPartition(writer.origin(), from);
    return source.replica().arrived().stream()
        .filter(arrived -> arrived.origin().equals(origin))
        .findAny();
  }

  /**
   * Whether a partition's leader has answered. Only then is a count exact, because a follower may
   * not have applied the last acknowledged writes.
   */
  boolean hasLeader(Region region, int partition) {
    return source(region, partition)
        .filter(source -> source.replica().leadership().leads())
        .isPresent();
  }

  List<PartitionEntry> partitions(Region region) {
    return directory.region(region).map(entry -> entry.layout().partitions()).orElse(List.of());
  }

  /**
   * The replica that knows most of a partition, among the nodes that have answered. The highest
   * term wins, then a leader over a follower, and then the most applied entries.
   */
  Optional<Source> source(Region region, int partition) {
    return nodes.stream()
        .filter(node -> node.region().equals(region))
        .flatMap(node -> node.replicas().stream().map(replica -> new Source(node.node(), replica)))
        .filter(source -> source.replica().partition() == partition)
        .max(
            Comparator.comparing(
                Source::replica,
                Comparator.<ReplicaStatus>comparingLong(replica -> replica.leadership().term())
                    .thenComparing(replica -> replica.leadership().leads())
                    .thenComparingLong(replica -> replica.progress().appliedIndex())));
  }
}
