package dev.isochrone.zone.partition.homes;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.partition.loss.RestorePage;
import dev.isochrone.zone.partition.loss.RowPull;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * An heir's search for late writes that only other regions have, as long as this replica leads. For
 * example, us-east is failed over to eu-west, and one of its last writes has reached only ap-south.
 * ap-south would serve that write if it became the next heir. So the leader in eu-west asks each
 * other region for the inherited rows that us-east wrote after eu-west's frontier of us-east. For
 * each such row that is newer than its own, {@link Corrections} writes the heir's row again, so
 * that it wins in all regions, and keeps the late write as a conflict record.
 *
 * <p>A corrected row needs no second correction, so the next leader simply begins again. Used by
 * one thread; never blocks.
 */
public final class LateWriteSearch {
  private static final Refusal UNAWARE =
      Refusal.of(RefusalCode.NOT_READY, "it has not heard of the failover yet");

  /**
   * One pass over another region's rows. A merge or a move gives a new task, because it brings rows
   * that the earlier pass has not seen.
   *
   * @param asked the region whose rows the pass reads
   * @param failedAt the home version of the failover
   * @param own this partition, whose slots the pass covers
   * @param tables by the id of a table, the former homes of this region's rows. Each has the last
   *     home version at which it lost some of these rows
   */
  private record Task(
      Region asked,
      Region failed,
      int failedAt,
      PartitionIdentity own,
      Map<Integer, Map<Region, Integer>> tables) {}

  private final Replica replica;
  private final Supplier<Directory> directory;
  private final Region region;
  private final RowPull.Source source;
  private final Map<Task, RowPull> pulls = new HashMap<>();

  public LateWriteSearch(
      Replica replica, Supplier<Directory> directory, Region region, RowPull.Source source) {
    this.replica = replica;
    this.directory = directory;
    this.region = region;
    this.source = source;
  }

  /**
   * Continues the passes that have stopped. Call it regularly, from format level 3 on.
   *
   * @param disk may block
   * @return what a pass waits for; empty if none waits
   */
  public Optional<String> advance(Executor disk) {
    Directory current = directory.get();
    List<Task> due = findTasks(current);
    pulls.keySet().retainAll(due);
    Optional<String> obstacle = Optional.empty();
    for (Task task : due) {
      RowPull pull =
          pulls.computeIfAbsent(
              task,
              any ->
                  new RowPull(
                      "the late writes of " + task.failed(),
                      source,
                      task.own(),
                      new Pass(task, current, disk)));
      pull.advance(current.region(task.asked()).orElseThrow());
      obstacle = obstacle.or(pull::obstacle);
    }
    return obstacle;
  }

  /**
   * One task for each failed region from which this one has inherited rows, and each healthy other
   * region. A search is due once the log has frozen the failover, the cut has ended, and this
   * region has its first copy of the failed region's rows.
   */
  private List<Task> findTasks(Directory current) {
    Map<Region, Integer> failovers = current.overrides().versions().failovers();
    if (failovers.isEmpty() || !replica.isReadyForWrites() || replica.isAdopting()) {
      return List.of();
    }
    PartitionMetadata log = replica.metadata();
    List<Task> tasks = new ArrayList<>();
    failovers.forEach((failed, failedAt) -> {
      Map<Integer, Map<Region, Integer>> tables = findInherited(current, failed);
      if (!tables.isEmpty()
          && log.parts().freeze().homeVersion() >= failedAt
          && current.overrides().versions().openCut(failed).isEmpty()
          && !new Ownership(region, current, log).lacksFirstCopy(failed)) {
        current.regions().keySet().stream()
            .filter(other ->
                !other.equals(region)
                    && !failovers.containsKey(other)
                    && current.departure(other).isEmpty())
            .forEach(other ->
                tasks.add(new Task(other, failed, failedAt, log.identity().orElseThrow(), tables)));
      }
    });
    return tasks;
  }

  /**
   * The tables of which this region has rows that the failed region once had. Each comes with all
   * former homes of this region's rows, as in {@code Task.tables}.
   */
  private Map<Integer, Map<Region, Integer>> findInherited(Directory current, Region failed) {
    Map<Integer, Map<Region, Integer>> tables = new HashMap<>();
    for (TableSpec table : current.tables().values()) {
      Map<Region, Integer> former =
          current.overrides().formerHomes(table).getOrDefault(region, Map.of());
      if (former.containsKey(failed)) {
        tables.put(table.id(), former);
      }
    }
    return tables;
  }

  private final class Pass implements RowPull.Purpose {
    private final Task task;
    private final RestorePage.Filter filter;
    private final Executor disk;

    Pass(Task task, Directory current, Executor disk) {
      this.task = task;
      this.filter =
          new RestorePage.Filter(
              current.region(task.failed()).orElseThrow().origin(), task.tables().keySet());
      this.disk = disk;
    }

    @Override
    public RestorePage.Query query(SlotRange slots, Bytes from) {
      return new RestorePage.Query(region, slots, from, receivedUpTo(), Optional.of(filter));
    }

    /**
     * The time up to which this partition has all writes of the failed region. That is its
     * frontier, unless the region may have started from older disks. It may then have lost versions
     * that another region has, and its later frontiers pass over them. So only the frontier from
     * before that start counts.
     */
    private HlcTimestamp receivedUpTo() {
      PartitionMetadata log = replica.metadata();
      return OriginFrontier.of(log, filter.writer())
          .frontier()
          .min(OriginFrontier.unverifiedAfter(log.parts().cursors(), filter.writer()));
    }

    /**
     * Accepts a page only from a partition that has frozen the failover. From then on, that
     * partition takes only those writes of the failed region that {@link HeirsFirst} releases,
     * which have gone to their heirs first. So no late write that this heir lacks can appear there
     * after the page was read.
     */
    @Override
    public CompletableFuture<Outcome<ApplyResult.Acknowledged>> take(RestorePage page) {
      return page.homeVersion() < task.failedAt()
          ? FutureOutcomes.refused(UNAWARE)
          : FutureOutcomes.then(CompletableFuture.completedFuture(copiesOf(page)), this::correct);
    }

    /**
     * Returns the page's rows that may be late writes: those of the inherited tables that are newer
     * than {@code receivedUpTo}. It filters again, because a node of release 0.3.0 sends more than
     * was asked for.
     */
    private Outcome<List<KeyedRow>> copiesOf(RestorePage page) {
      HlcTimestamp since = receivedUpTo();
      List<KeyedRow> copies = new ArrayList<>();
      try {
        for (Change change : page.changes()) {
          if (change.kind() == Change.Kind.COPY
              && filter.tableIds().contains(change.key().tableId())
              && change.subject().latest().isAfter(since)) {
            Version version = RecordCodec.decode(change.key(), change.record()).version();
            copies.add(new KeyedRow(change.key(), new StoredRow(version, change.record())));
          }
        }
        return Outcome.done(copies);
      } catch (FormatException e) {
        return Outcome.refused(
            Refusal.of(RefusalCode.CORRUPT, "invalid copy of a row: " + e.problem()));
      }
    }

    /** Proposes one correction after another, until none of these copies needs one. */
    private CompletableFuture<Outcome<ApplyResult.Acknowledged>> correct(List<KeyedRow> copies) {
      if (copies.isEmpty()) {
        return FutureOutcomes.done(ApplyResult.Acknowledged.NOTED);
      }
      return FutureOutcomes.then(
          CompletableFuture.supplyAsync(() -> nextCommand(copies), disk),
          command ->
              command.isEmpty()
                  ? FutureOutcomes.done(ApplyResult.Acknowledged.NOTED)
                  : FutureOutcomes.then(
                      replica.propose(command.get()), applied -> correct(copies)));
    }

    /**
     * The next correction; empty if none is needed. A correction is refused while this partition's
     * disks may be older ones. The replica could then lack rows that it once had, and take their
     * copies in the other region for late writes.
     */
    private Outcome<Optional<TransactionCommand.Revert>> nextCommand(List<KeyedRow> copies) {
      Optional<Refusal> doubt = replica.checkVerified();
      Ownership heir = new Ownership(region, directory.get(), replica.metadata());
      return new Corrections(task.failed(), heir, replica.store())
          .next(copies)
          .fold(
              command ->
                  command.isPresent() && doubt.isPresent()
                      ? Outcome.refused(doubt.get())
                      : Outcome.done(command),
              Outcome::refused);
    }
  }
}
