package dev.isochrone.zone.store.record;

import dev.isochrone.model.SharedMap;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the rules of a partition by table id. Cleared tables with consecutive ids share
 * one rule, which has the last id. So a plain {@code get} suits only callers that treat dropped and
 * unknown tables alike.
 */
public final class ActiveRules {
  private ActiveRules() {}

  /** Null if the log has never had the table. */
  public static @Nullable ActiveRule find(Map<Integer, ActiveRule> rules, int tableId) {
    ActiveRule own = rules.get(tableId);
    if (own != null) {
      return own;
    }
    Iterator<Map.Entry<Integer, ActiveRule>> later =
        SharedMap.copyOf(rules).from(tableId).iterator();
    ActiveRule next = later.hasNext() ? later.next().getValue() : null;
    return (next != null && next.tableId() - next.tableCount() < tableId) ? next : null;
  }

  /** Sets the rule of a table that has not been cleared before. */
  public static SharedMap<Integer, ActiveRule> with(
      SharedMap<Integer, ActiveRule> rules, ActiveRule rule) {
    SharedMap<Integer, ActiveRule> next = rules.with(rule.tableId(), rule);
    return rule.isCleared()
        ? joinWithNext(joinWithNext(next, rule.tableId() - 1), rule.tableId())
        : next;
  }

  /**
   * Joins the rule of a table with that of the next id, if both are cleared and have the same
   * conflict policy. The policy must be kept because the child of a split needs it, to take late
   * changes until it has detached the table.
   */
  private static SharedMap<Integer, ActiveRule> joinWithNext(
      SharedMap<Integer, ActiveRule> rules, int tableId) {
    ActiveRule low = rules.get(tableId);
    ActiveRule high = find(rules, tableId + 1);
    if (low == null
        || high == null
        || !low.isCleared()
        || !high.isCleared()
        || !low.policy().equals(high.policy())) {
      return rules;
    }
    return rules
        .without(tableId)
        .with(high.tableId(), high.forTables(high.tableId(), low.tableCount() + high.tableCount()));
  }

  /**
   * The same rules, in which each detached or cleared table is merely dropped. The child of a split
   * begins with these if it has copied its rows, and so must clear its own part.
   */
  public static SortedMap<Integer, ActiveRule> reattach(Map<Integer, ActiveRule> rules) {
    SortedMap<Integer, ActiveRule> next = new TreeMap<>(rules);
    for (ActiveRule rule : rules.values()) {
      if (rule.isDetached()) {
        rule.tableIds().forEach(id -> next.put(id, rule.dropped().forTables(id, 1)));
      }
    }
    return next;
  }
}
