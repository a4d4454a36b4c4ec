package dev.isochrone.zone.partition.preamble;

import com.google.common.collect.ImmutableSortedMap;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.outbox.OutboxHandler;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Owns a partition's identity and the routing rules of its tables. Only the apply thread may use
 * it.
 */
public final class PreambleHandler {

  private final OutboxHandler outbox;
  private final SortedMap<Integer, ActiveRule> rules = new TreeMap<>();

  /** An immutable copy, which all metadata share until a rule changes; null if that is outdated. */
  private @Nullable SortedMap<Integer, ActiveRule> shared;

  private Optional<PartitionIdentity> identity = Optional.empty();

  public PreambleHandler(OutboxHandler outbox) {
    this.outbox = outbox;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(Optional<PartitionIdentity> identity, PartitionMetadata.Parts parts) {
    this.identity = identity;
    rules.clear();
    rules.putAll(parts.rules());
    shared = null;
  }

  public Optional<PartitionIdentity> identity() {
    return identity;
  }

  public SortedMap<Integer, ActiveRule> rules() {
    if (shared == null) {
      shared = ImmutableSortedMap.copyOfSorted(rules);
    }
    return shared;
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
    ActiveRule current = rules.get(next.tableId());
    if (current == null || next.canReplace(current)) {
      setRule(next);
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /** Replaces a table's rule without a check. */
  public void setRule(ActiveRule rule) {
    rules.put(rule.tableId(), rule);
    shared = null;
  }
}
