package dev.isochrone.zone.partition.split;

import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.dedup.SessionTable;
import dev.isochrone.zone.partition.rows.OutboxAppender;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.store.SlotSum;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies the steps of splits and merges to a partition, and owns their progress. Only the apply
 * thread may use it.
 *
 * <p>One partition gives slots away with the step GIVE, after which their rows don't change, and
 * another partition takes them. In a split, the taker is a new partition, the <b>child</b>. The
 * step FORK creates it from the parent's files, so no rows are copied. This class applies FORK
 * itself, and leaves the other steps to {@link SplitApplier}.
 */
public final class SlotHandler {

  /**
   * Hands the metadata that a step has set to all handlers of the partition, because a step also
   * changes cursors, peers and rules, which other handlers own.
   */
  @FunctionalInterface
  public interface Loader {
    void load(
        Optional<PartitionIdentity> identity,
        PartitionMetadata.Time time,
        PartitionMetadata.Parts parts);
  }

  /** The partitions of the same log that wait for their rows. */
  @FunctionalInterface
  public interface Children {
    /**
     * Creates the child's first state from the rows that this partition has just dropped. Does
     * nothing if the child has a state already, or is not on this node.
     */
    void create(int child, PartitionMetadata metadata);
  }

  private final StateView state;
  private final PartitionRows rows;
  private final OutboxAppender outbox;
  private final SessionTable sessions;

  /** Takes the records of open transactions that a step copies from the other partition. */
  private final Consumer<StoredRecord> transactions;

  private final Loader loader;
  private final Children children;
  private SplitProgress progress = SplitProgress.NONE;

  public SlotHandler(
      StateView state,
      PartitionRows rows,
      OutboxAppender outbox,
      SessionTable sessions,
      Consumer<StoredRecord> transactions,
      Loader loader,
      Children children) {
    this.state = state;
    this.rows = rows;
    this.outbox = outbox;
    this.sessions = sessions;
    this.transactions = transactions;
    this.loader = loader;
    this.children = children;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(PartitionMetadata.Parts parts) {
    progress = parts.split();
  }

  public SplitProgress progress() {
    return progress;
  }

  /**
   * Applies a step. A step that does not fit the state has no effect. FORK fits only if GIVE has
   * given slots to that child, and they are not forked yet, so a repeated FORK does nothing.
   */
  ApplyResult split(SlotCommand.Split command) {
    // GIVE has no effect while transactions are prepared here.
    if (command.step() instanceof SplitStep.Give && state.hasPrepares()) {
      return ApplyResult.Acknowledged.NOTED; // The leader prepares no more, and proposes it again.
    } else if (command.step() instanceof SplitStep.Fork fork) {
      progress
          .transfer()
          .filter(given -> given.partition() == fork.child() && !given.isForked())
          .ifPresent(this::fork);
      return ApplyResult.Acknowledged.NOTED;
    }
    new SplitApplier(state.current(), rows, outbox, sessions, transactions, state.entryAt())
        .apply(command.step())
        .ifPresent(result -> loader.load(result.identity(), result.time(), result.parts()));
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Drops the given rows from this partition, and creates the child with them. The child is durable
   * before this entry is, so a replay never needs the dropped rows.
   */
  private void fork(SplitProgress.SlotTransfer given) {
    SlotSum.Total total = rows.drop(SlotSet.of(given.taker().slots()));
    progress = progress.forked();
    // The child's first state has this partition's log position, and the table rules as of GIVE. It
    // has no identity yet. Its progress is that of a taker whose rows are copied already
    // (afterSync), and later steps copy the rest of the giver's state.
    PartitionMetadata empty =
        new PartitionMetadata(
            state.current().applied(),
            Optional.empty(),
            PartitionMetadata.Time.NONE,
            PartitionMetadata.OutboxMarks.EMPTY,
            Lineage.INTACT,
            Digest.ZERO,
            0,
            PartitionMetadata.Parts.EMPTY
                .withRules(given.giver().parts().rules())
                .with(SplitProgress.NONE.adopting(SlotEntries.afterSync())));
    children.create(given.partition(), empty.withContent(total.digest(), total.counts()));
  }
}
