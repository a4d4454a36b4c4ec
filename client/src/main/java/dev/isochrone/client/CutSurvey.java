package dev.isochrone.client;

import dev.isochrone.client.FailoverPreview.Loss;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.failover.CommitWrites;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.RevertedQuery;
import dev.isochrone.wire.failover.RevertedWrites;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.wire.failover.UnreceivedWrites;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a {@link FailoverSurvey} that concerns transactional tables. Pure.
 *
 * <p>The heirs of such tables return to the cut, the last time up to which they have all
 * transactions whole. So they lose two kinds of writes: those that they have not received, and
 * those after the cut, which they <b>revert</b>. This class predicts the cut, builds the queries
 * with which the heirs count what they would revert, and adds up both kinds.
 */
final class CutSurvey {
  private final FailoverSurvey survey;
  private final Region failed;
  private final Cut cut;

  /** The transactional tables that the failover takes from the region, by heir. */
  private final SortedMap<Region, List<TableSpec>> inherited = new TreeMap<>();

  CutSurvey(FailoverSurvey survey) {
    this.survey = survey;
    this.failed = survey.failed().region();
    // The cut without its time. It has the home version that the failover will get.
    Cut begun = Cut.begin(failed, Math.max(HomeVersions.FIRST, survey.plan().homeVersion() + 1));
    for (FailoverPlan.TableHeir table : survey.plan().tables()) {
      Optional<TableSpec> spec =
          survey.directory().table(table.table()).filter(each -> isCut(each, begun));
      if (spec.isPresent() && table.heir().isPresent()) {
        inherited.computeIfAbsent(table.heir().get(), any -> new ArrayList<>()).add(spec.get());
      }
    }
    this.cut = begun.withTime(survey.keepsAll() ? HlcTimestamp.MAX : leastResolved());
  }

  /**
   * Whether the cut concerns a table: it is transactional, and has rows of the failed region. The
   * directory may be from before or after the failover, so rows that the failover has taken count
   * too.
   */
  private boolean isCut(TableSpec table, Cut begun) {
    return table.attributes().isTransactional()
        && TableHomes.of(survey.directory(), table).stream()
            .anyMatch(home -> home.region().equals(failed) || begun.hasTaken(home.former()));
  }

  /**
   * The expected cut: the least resolved timestamp of the failed region in any partition of the
   * heirs. MIN if a partition has not answered.
   */
  private HlcTimestamp leastResolved() {
    return inherited.keySet().stream()
        .flatMap(heir ->
            survey.partitions(heir).stream().map(partition -> survey.source(heir, partition.id())))
        .map(source ->
            source.stream()
                .flatMap(this::arrived)
                .map(ReplicaStatus.Arrived::resolved)
                .findAny()
                .orElse(HlcTimestamp.MIN))
        .reduce(HlcTimestamp.MAX, HlcTimestamp::min);
  }

  /**
   * How far a replica of an heir has received the changes of each partition of the failed region.
   */
  private Stream<ReplicaStatus.Arrived> arrived(FailoverSurvey.Source source) {
    return source.replica().arrived().stream()
        .filter(from -> from.origin().origin().equals(survey.failed().origin()));
  }

  /**
   * The time after which the heirs revert the table's writes; MIN if it is not known, and MAX if
   * they revert nothing of this table.
   */
  HlcTimestamp time(TableName table) {
    return find(table).flatMap(any -> cut.at()).orElse(HlcTimestamp.MAX);
  }

  private Optional<TableSpec> find(TableName name) {
    return inherited.values().stream()
        .flatMap(List::stream)
        .filter(table -> table.name().equals(name))
        .findAny();
  }

  /**
   * For each partition of the heirs that answered: the question, and the node to ask. There are
   * none if the cut is not known (MIN).
   *
   * <p>A question names how far the partition had applied the failed region's changes at the
   * survey, as the sum of its positions in that region's outboxes. The changes beyond these count
   * as unreceived, so the partition marks its answer as incomplete if it has applied more since.
   */
  Map<RevertedQuery, NodeId> queries() {
    Map<RevertedQuery, NodeId> queries = new LinkedHashMap<>();
    if (cut.at().equals(Optional.of(HlcTimestamp.MIN))) {
      return queries;
    }
    inherited.forEach((heir, tables) -> {
      Set<Integer> ids = tables.stream().map(TableSpec::id).collect(Collectors.toSet());
      for (PartitionEntry partition : survey.partitions(heir)) {
        survey
            .source(heir, partition.id())
            .ifPresent(source ->
                queries.put(
                    new RevertedQuery(
                        heir,
                        partition.id(),
                        cut,
                        ids,
                        arrived(source).mapToLong(ReplicaStatus.Arrived::sequence).sum()),
                    source.node()));
      }
    });
    return queries;
  }

  /**
   * Adds up the writes that the heirs lack and those that they revert. A commit that spans several
   * regions is left out if an heir completes it, because its writes are then not lost.
   */
  Losses losses(
      Collection<UnreceivedWrites> unreceived, Map<RevertedQuery, RevertedWrites> reverted) {
    Set<Long> completed =
        reverted.values().stream()
            .flatMap(count -> count.completed().stream())
            .collect(Collectors.toSet());
    List<CommitWrites> lost =
        Stream.concat(
                unreceived.stream().map(UnreceivedWrites::commits),
                reverted.values().stream().map(RevertedWrites::commits))
            .flatMap(List::stream)
            .filter(writes -> !completed.contains(writes.commit()))
            .toList();
    // A count is exact only from a leader, because a follower may not have applied the last writes.
    // The result is exact if every partition of every heir has given such a count.
    long exact =
        reverted.entrySet().stream()
            .filter(count ->
                count.getValue().isComplete()
                    && survey.hasLeader(count.getKey().heir(), count.getKey().partition()))
            .count();
    return new Losses(
        lost,
        exact
            == inherited.keySet().stream().mapToInt(heir -> survey.partitions(heir).size()).sum());
  }

  /** The lost commits. */
  final class Losses {
    /** The writes that the heirs lack or revert, by commit and table. */
    private final List<CommitWrites> lost;

    /** Whether the leader of every partition of the heirs has counted completely. */
    private final boolean haveHeirsCounted;

    private Losses(List<CommitWrites> lost, boolean haveHeirsCounted) {
      this.lost = lost;
      this.haveHeirsCounted = haveHeirsCounted;
    }

    /**
     * The lost writes of a table. For a table that the cut does not concern, these are just the
     * {@code unreceived} writes, which its heirs lack.
     */
    Loss writes(TableName name, Loss unreceived) {
      Loss none = new Loss(0, Optional.empty(), unreceived.isExact() && haveHeirsCounted);
      return find(name)
          .map(table ->
              of(table)
                  .map(each ->
                      new Loss(
                          each.writes().count(),
                          Optional.of(each.writes().newest()),
                          /* isExact= */ true))
                  .reduce(none, Loss::plus))
          .orElse(unreceived);
    }

    /**
     * The lost commits of these tables; empty if the cut concerns none of them. The number is that
     * of the distinct lost commits in all inherited tables, so a commit that wrote several tables
     * counts once. The time of the newest loss, and whether the result is exact, come from the lost
     * writes of these tables.
     */
    Optional<Loss> transactions(List<FailoverPreview.TableChange> tables) {
      long count =
          inherited.values().stream()
              .flatMap(List::stream)
              .flatMap(this::of)
              .mapToLong(CommitWrites::commit)
              .distinct()
              .count();
      return tables.stream()
          .filter(table -> find(table.table()).isPresent())
          .map(FailoverPreview.TableChange::lost)
          .reduce(Loss::plus)
          .map(writes -> new Loss(count, writes.newest(), writes.isExact()));
    }

    private Stream<CommitWrites> of(TableSpec table) {
      return lost.stream().filter(writes -> writes.tableId() == table.id());
    }
  }

  /** Returns a warning for each circumstance in which this failover can tear transactions. */
  List<String> warnings() {
    if (inherited.isEmpty()) {
      return List.of();
    }
    List<String> warnings = new ArrayList<>();
    if (survey.keepsAll()) {
      warnings.add("the heirs keep all that they have, so transactions can tear");
    }
    Standbys standbys = new Standbys(survey.directory());
    inherited.forEach((heir, tables) -> {
      for (TableSpec table : tables) {
        standbys
            .of(table, failed)
            .map(RegionEntry::region)
            .filter(standby -> !standby.equals(heir))
            .ifPresent(standby ->
                warnings.add(
                    "the standby of %s is %s. With %s as its heir, transactions over regions can tear"
                        .formatted(table.label(), standby, heir)));
      }
    });
    survey.directory().overrides().versions().failovers().keySet().stream()
        .filter(region -> !region.equals(failed))
        .forEach(region ->
            warnings.add(
                "the failover of %s has not ended, so transactions can tear".formatted(region)));
    if (!warnings.isEmpty()
        && inherited.values().stream()
            .flatMap(Collection::stream)
            .anyMatch(table -> table.attributes().hasDefinition())) {
      warnings.add(
          "indexes and foreign keys can then disagree with their rows. Afterwards, see 'isochrone verify --indexes --foreign-keys'");
    }
    return warnings;
  }
}
