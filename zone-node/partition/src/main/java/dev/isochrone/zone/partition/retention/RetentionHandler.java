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
 */
public record RetentionHandler(StateView state, PartitionRows rows, Consumer<ActiveRule> setRule) {

  /**
   * Removes what the leader has chosen. It skips a row that has changed since, and a live row of a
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

  ApplyResult clear(RetentionCommand.Clear command) {
    // A split since the sums were made has taken rows away, so the digests are wrong.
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
