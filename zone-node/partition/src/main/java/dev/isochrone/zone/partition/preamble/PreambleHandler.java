package dev.isochrone.zone.partition.preamble;

import dev.isochrone.model.SharedMap;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.outbox.OutboxHandler;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.ActiveRules;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Applies the commands that a partition's log must contain before its first write, its
 * <b>preamble</b>, and owns the resulting state. That is the partition's identity (its id and
 * slots), and a <b>rule</b> for each table, which says how its rows are routed and its writes are
 * merged. Apply can't read the directory, so both come through the log. Duplicates and outdated
 * rules are ignored. Only the apply thread may use it.
 */
public final class PreambleHandler {

  private final OutboxHandler outbox;
  private SharedMap<Integer, ActiveRule> rules = SharedMap.empty();

  private Optional<PartitionIdentity> identity = Optional.empty();

  public PreambleHandler(OutboxHandler outbox) {
    this.outbox = outbox;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(Optional<PartitionIdentity> identity, PartitionMetadata.Parts parts) {
    this.identity = identity;
    rules = SharedMap.copyOf(parts.rules());
  }

  public Optional<PartitionIdentity> identity() {
    return identity;
  }

  public SortedMap<Integer, ActiveRule> rules() {
    return rules;
  }

  ApplyResult init(PreambleCommand.Init init) {
    if (identity.isEmpty()) {
      identity = Optional.of(init.identity());
      init.peers().forEach(outbox::addPeer);
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult rule(PreambleCommand.Rule command) {
    if (identity.isEmpty()) {
      return ApplyResult.notInitialized();
    }
    ActiveRule next = command.rule();
    ActiveRule current = ActiveRules.find(rules, next.tableId());
    if (current == null || next.canReplace(current)) {
      setRule(next);
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /** Replaces a table's rule without a check. */
  public void setRule(ActiveRule rule) {
    rules = ActiveRules.with(rules, rule);
  }
}
