package dev.isochrone.zone.partition.loss;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Repairs a partition whose disks went back in time, as long as this replica leads. Such a
 * partition has a <b>loss</b> in its metadata: another region has applied changes of it that it no
 * longer has. This class makes one <b>pass</b> over the newer rows of each other region, logs them
 * so that apply merges them with the stored rows, and then ends the loss. Merging a row twice
 * changes nothing, so the next leader simply begins again. Used by one thread; never blocks.
 */
public final class LossRestorer {

  private static final Refusal DIRECTORY_BEHIND =
      Refusal.of(RefusalCode.NOT_READY, "it knows of moved homes that this node's directory lacks");

  /**
   * Tells the directory of losses, so that sequences skip the values that were lost, and lost
   * transactions count as incomplete.
   */
  @FunctionalInterface
  public interface Reporter {
    Reporter NONE = (before, state) -> true;

    /** Reports lost writes from before a time. True once the partition may go on. Never blocks. */
    boolean report(HlcTimestamp before, PartitionMetadata state);
  }

  /**
   * What is being restored. A merge of partitions changes the slots in the identity, and so makes a
   * new task, whose passes begin again.
   */
  private record Task(Lineage.Loss loss, PartitionIdentity own) {}

  private final Replica replica;
  private final Supplier<Directory> directory;
  private final RowPull.Source source;
  private final Reporter reporter;
  private final SortedMap<Origin, RowPull> passes = new TreeMap<>();
  private Optional<Task> task = Optional.empty();

  /** The partition's closed timestamp when this replica began the task. */
  private HlcTimestamp begunAt = HlcTimestamp.MIN;

  public LossRestorer(
      Replica replica, Supplier<Directory> directory, RowPull.Source source, Reporter reporter) {
    this.replica = replica;
    this.directory = directory;
    this.source = source;
    this.reporter = reporter;
  }

  /**
   * Continues the passes that have stopped. Call it a few times a second, from format level 3 on.
   */
  public void advance() {
    PartitionMetadata metadata = replica.metadata();
    Optional<Task> due =
        metadata
            .lineage()
            .loss()
            .filter(loss -> replica.isReadyForWrites())
            .map(loss -> new Task(loss, metadata.identity().orElseThrow()));
    if (!due.equals(task)) {
      task = due;
      begunAt = metadata.time().closed();
      passes.clear();
    }
    due.ifPresent(this::advance);
  }

  private void advance(Task due) {
    Lineage.Skipped skipped = due.loss().skipped();
    // The lost writes are from before the first time that the log closed after its start from the
    // older disks. If the loss does not record that time, the start of this task stands in for it.
    HlcTimestamp before = skipped.equals(Lineage.Skipped.UNKNOWN) ? begunAt : skipped.before();
    boolean isReported = reporter.report(before, replica.metadata());
    // The disks may be so old that other regions have forgotten deletions which this partition
    // lacks. Their rows can then not repair it.
    if (due.loss().isTooOld()) {
      return; // Only an operator can end it.
    }
    Directory current = directory.get();
    boolean isComplete = true;
    for (RegionEntry region : current.regions().values()) {
      // Skip this partition's own region, and departing regions to which there are no links any
      // more.
      if (region.origin().equals(due.own().self().origin())
          || current.departure(region.region()).filter(Departure::isSealed).isPresent()) {
        continue;
      }
      RowPull pass =
          passes.computeIfAbsent(
              region.origin(),
              any -> new RowPull("its lost rows", source, due.own(), new Merge(due)));
      isComplete &= pass.isComplete();
      pass.advance(region);
    }
    // The command names the loss and the layout version of the restored slots. So it has no effect
    // if it is proposed twice, or if a merge has meanwhile added slots that no pass has covered.
    if (isReported && isComplete) {
      replica.proposeAndForget(
          new LossCommand.EndRestore(due.loss().position(), due.own().layoutVersion()));
    }
  }

  private final class Merge implements RowPull.Purpose {
    private final Task due;

    Merge(Task due) {
      this.due = due;
    }

    /**
     * Asks for the versions after {@code since}, the time up to which the partition still has the
     * versions of all regions.
     */
    @Override
    public RestorePage.Query query(SlotRange slots, Bytes from) {
      Region self = directory.get().regionName(due.own().self().origin()).orElseThrow();
      return new RestorePage.Query(self, slots, from, due.loss().since(), Optional.empty());
    }

    /**
     * Logs a page, unless its sender has a later home version than this node. Rows of the page may
     * then have moved to another home. With its older directory, the partition would still take
     * itself for their home, and serve them. The refusal stops the pass until a later {@code
     * advance} tries again.
     */
    @Override
    public CompletableFuture<Outcome<ApplyResult.Acknowledged>> take(RestorePage page) {
      return page.homeVersion() > directory.get().overrides().versions().current()
          ? FutureOutcomes.refused(DIRECTORY_BEHIND)
          : replica.propose(new LossCommand.Restore(due.loss().position(), page.changes()));
    }
  }
}
