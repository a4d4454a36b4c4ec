package dev.isochrone.zone.partition.retention;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.partition.rows.RowObserver;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Digest;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Applies the {@link RetentionCommand}s, which remove rows and conflict records that no region
 * needs any more. Only the apply thread may use it.
 *
 * <p>A dropped table can be removed as a whole in two steps: {@code detach} makes its rows
 * immutable, and {@code clear} removes them all. The table's <b>rule</b>, the partition's record of
 * that table, notes both steps, so a repeated command does nothing.
 *
 * @param setRule stores the new rule of a table
 */
public record RetentionHandler(StateView state, PartitionRows rows, Consumer<ActiveRule> setRule) {

  /**
   * Removes the tombstones, rows of dropped tables and conflict records that the leader has chosen.
   * It skips a row that has changed since, a row that a split has given away, and a live row of a
   * table that still exists.
   */
  ApplyResult remove(RetentionCommand.Remove proposed) {
    RetentionCommand.Remove command = state.identity().map(proposed::within).orElse(proposed);
    for (RowKey chosen : command.rows()) {
      ActiveRule rule = state.rules().get(chosen.key().tableId());
      boolean isDropped = rule != null && rule.isDropped();
      rows.newest(chosen.key())
          .filter(row -> row.version().equals(chosen.version()))
          .filter(row -> isDropped || RecordCodec.isTombstone(row.record()))
          .ifPresent(row -> rows.remove(chosen.key(), row, RowObserver.Cause.RETENTION));
    }
    command.conflicts().forEach(rows::removeConflict);
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Removes rows that this region no longer holds, as after a relocation, and their table's
   * history. It skips the rows that a split has given away.
   *
   * <p>It refuses if the partition has heard of a later home version than the one by which the rows
   * were chosen, through its own freeze or in a batch of another region. That later version may
   * have made this region a holder again, and the command would then remove rows that the region
   * needs.
   */
  ApplyResult forget(RetentionCommand.Forget command) {
    if (OriginFrontier.heardVersion(state.current()) > command.homeVersion()) {
      return new ApplyResult.Refused(HomeRefusals.ROUTED_BEFORE_FREEZE);
    }
    for (StoredKey key : command.rows()) {
      if (state.identity().filter(own -> own.contains(key)).isPresent()) {
        rows.conflicts(key).forEach(conflict -> rows.removeConflict(conflict.id()));
        rows.newest(key).ifPresent(row -> rows.remove(key, row, RowObserver.Cause.RELOCATION));
      }
    }

    rows.history().discard(command.tableId());
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Makes dropped tables immutable, so that their parts of the partition's digest, a sum of the
   * hashes of all rows, can be computed for {@code clear}.
   */
  ApplyResult detach(RetentionCommand.Detach command) {
    SortedMap<Integer, ActiveRule> rules = state.rules();
    for (int table : command.tables()) {
      ActiveRule rule = rules.get(table);
      if (rule != null && rule.isDropped() && !rule.isDetached()) {
        setRule.accept(rule.detached());
        rows.detach(table);
      }
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Removes all rows of detached tables. The command has each table's part of the partition's
   * digest, which goes with the rows.
   */
  ApplyResult clear(RetentionCommand.Clear command) {
    // The leader has summed the digests before it proposed the command. partitions() is the
    // region's number of partition ids after this partition's last split or merge. If that number
    // has changed, a split has taken rows away since, and the sums are wrong. The command then does
    // nothing.
    if (command.partitions() != state.split().partitions()) {
      return ApplyResult.Acknowledged.NOTED;
    }
    SortedMap<Integer, ActiveRule> rules = state.rules();
    for (Map.Entry<Integer, Digest> table : command.digests().entrySet()) {
      ActiveRule rule = rules.get(table.getKey());
      if (rule != null && rule.isDetached() && !rule.isCleared()) {
        setRule.accept(rule.cleared());
        rows.clear(table.getKey(), table.getValue());
      }
    }
    return ApplyResult.Acknowledged.NOTED;
  }
}
