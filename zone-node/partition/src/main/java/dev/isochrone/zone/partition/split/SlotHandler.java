package dev.isochrone.zone.partition.split;

import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.dedup.SessionTable;
import dev.isochrone.zone.partition.rows.OutboxAppender;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import java.util.Optional;
import java.util.function.Consumer;

/** Owns the progress of splits and merges. Only the apply thread may use it. */
public final class SlotHandler {

  /** Takes the parts of the metadata that a step sets; they belong to all families. */
  @FunctionalInterface
  public interface Loader {
    void load(
        Optional<PartitionIdentity> identity,
        PartitionMetadata.Time time,
        PartitionMetadata.Parts parts);
  }

  private final StateView state;
  private final PartitionRows rows;
  private final OutboxAppender outbox;
  private final SessionTable sessions;
  private final Consumer<StoredRecord> transactions;
  private final Loader loader;
  private SplitProgress progress = SplitProgress.NONE;

  public SlotHandler(
      StateView state,
      PartitionRows rows,
      OutboxAppender outbox,
      SessionTable sessions,
      Consumer<StoredRecord> transactions,
      Loader loader) {
    this.state = state;
    this.rows = rows;
    this.outbox = outbox;
    this.sessions = sessions;
    this.transactions = transactions;
    this.loader = loader;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(PartitionMetadata.Parts parts) {
    progress = parts.split();
  }

  public SplitProgress progress() {
    return progress;
  }

  ApplyResult split(SlotCommand.Split command) {
    if (command.step() instanceof SplitStep.Give && state.hasPrepares()) {
      return ApplyResult.Acknowledged.NOTED; // The leader prepares no more, and proposes it again.
    }
    new SplitApplier(state.current(), rows, outbox, sessions, transactions, state.entryAt())
        .apply(command.step())
        .ifPresent(result -> loader.load(result.identity(), result.time(), result.parts()));
    return ApplyResult.Acknowledged.NOTED;
  }
}
