package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Succession;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.partition.outbox.RowPass;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.store.record.StoredConflict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A leader's pass over one table of a relocation, which changes the regions that store the table.
 * One step at a time; blocks on the disk.
 *
 * <p>In the stage COPY, the old placement is still in force, and the pass hands rows over to their
 * future holders through the outbox. In FORGET, the new placement is in force. The pass removes the
 * rows that this region no longer holds, and then their conflict records in a second pass, because
 * a record can exist without its row.
 */
final class TablePass {
  private static final int CONFLICTS_MAX = 250;

  private final Replica replica;
  private final Region region;
  private final Relocation relocation;
  private final int tableId;

  /**
   * Reads the table's next rows, and adds those that pass {@code isChosen} to {@code chosen}. In
   * COPY, it pauses while the peers lack too much of the outbox. FORGET sends no rows, and avoids
   * the pause by passing {@code Long.MAX_VALUE} as the acknowledged position.
   */
  private final RowPass rows;

  /** The rows of the present step that are to be handed over or removed. */
  private final List<RowKey> chosen = new ArrayList<>();

  private Predicate<StoredKey> isChosen = key -> false;

  // How far the pass has come. These are written when a step has been applied.
  private volatile Optional<RowStep> lastRows = Optional.empty();
  private volatile Optional<ConflictId> lastConflict = Optional.empty();
  private volatile boolean isDone;

  TablePass(Replica replica, Region region, Relocation relocation, int tableId) {
    this.replica = replica;
    this.region = region;
    this.relocation = relocation;
    this.tableId = tableId;
    this.rows =
        new RowPass(
            replica,
            StoredKeyRange.ofTable(tableId),
            (metadata, row) ->
                isChosen.test(row.key()) && chosen.add(new RowKey(row.key(), row.row().version())));
  }

  boolean isDone(Directory directory) {
    return isDone || directory.table(tableId).isEmpty();
  }

  /**
   * Proposes the next step; empty if the peers must catch up first.
   *
   * <p>In COPY, the position up to which the outbox is trimmed serves as the one that the peers
   * have acknowledged. In FORGET, a row is chosen if it is <b>foreign</b>: this region is no holder
   * of it in the new placement. The steps go through the rows, and after the last of them through
   * the conflict records.
   */
  Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> next(Directory directory) {
    TableSpec table = directory.table(tableId).orElseThrow();
    Bytes after = lastRows.map(RowStep::upTo).orElse(Bytes.EMPTY);
    chosen.clear();
    if (relocation.stage() == Relocation.Stage.COPY) {
      isChosen = key -> handsOver(directory, table, key);
      return rows.next(after, replica.metadata().outbox().trimmed())
          .map(step ->
              propose(
                  new OwnershipCommand.HandOver(chosen),
                  !chosen.isEmpty(),
                  () -> {
                    lastRows = Optional.of(step);
                    isDone = step.isLast();
                  }));
    }
    isChosen = key -> directory.isForeign(table, key, region);
    return lastRows.filter(RowStep::isLast).isPresent()
        ? Optional.of(forgetConflicts(directory))
        : rows.next(after, /* acknowledged= */ Long.MAX_VALUE)
            .map(step ->
                propose(
                    forget(directory, step.keys()),
                    !chosen.isEmpty(),
                    () -> lastRows = Optional.of(step)));
  }

  /**
   * Whether this region must send a row to a new holder. That needs two things.
   *
   * <p>This region is the row's one sender: its home, or in a multi-master table the first region
   * by name. And some region gets the row that does not have it yet. During COPY, {@code
   * otherHolders} are the holders in the future placement, while {@code holds} asks the present one
   * whether {@code other} already stores the rows whose home is this region.
   */
  private boolean handsOver(Directory directory, TableSpec table, StoredKey key) {
    Optional<Region> home =
        table.placement().locality().isHomed()
            ? Succession.home(directory, table, key)
            : Optional.of(directory.homes(table).first());
    return home.equals(Optional.of(region))
        && directory.otherHolders(table, key).stream()
            .anyMatch(other -> !directory.holds(table, region, other));
  }

  /**
   * Forgets the conflict records of the foreign rows in the next page.
   *
   * <p>Each {@code Forget} command also discards the table's history. A partition may have had
   * nothing to forget, and still have the history of rows that a split gave away. So after the last
   * page, a region that loses rows of the table logs one more command, even without keys.
   */
  private CompletableFuture<Outcome<ApplyResult.Acknowledged>> forgetConflicts(
      Directory directory) {
    List<ConflictId> page =
        replica.store().conflicts().list(tableId, lastConflict, CONFLICTS_MAX).stream()
            .map(StoredConflict::id)
            .toList();
    List<StoredKey> keys = page.stream().map(ConflictId::key).distinct().filter(isChosen).toList();
    boolean endsHistory = page.isEmpty() && relocation.others(tableId).contains(region);
    return propose(
        forget(directory, keys),
        !keys.isEmpty() || endsHistory,
        () -> {
          lastConflict = page.stream().reduce((earlier, later) -> later);
          isDone = page.isEmpty();
        });
  }

  /**
   * The command that removes these rows with their conflict records. It names the home version at
   * which they were chosen. Apply refuses it if the partition has heard of a later one, which may
   * have brought the rows back.
   */
  private Command forget(Directory directory, List<StoredKey> keys) {
    return new RetentionCommand.Forget(directory.overrides().versions().current(), tableId, keys);
  }

  /**
   * Proposes a step's command, and runs {@code onApplied} once it is applied. A command without
   * effect stays out of the log, and counts as applied at once.
   */
  private CompletableFuture<Outcome<ApplyResult.Acknowledged>> propose(
      Command command, boolean hasEffect, Runnable onApplied) {
    CompletableFuture<Outcome<ApplyResult.Acknowledged>> applied =
        hasEffect ? replica.propose(command) : FutureOutcomes.done(ApplyResult.Acknowledged.NOTED);
    return applied.thenApply(outcome -> {
      outcome.toOptional().ifPresent(noted -> onApplied.run());
      return outcome;
    });
  }
}
