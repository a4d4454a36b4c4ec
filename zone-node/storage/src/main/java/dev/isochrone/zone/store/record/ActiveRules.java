package dev.isochrone.zone.store.record;

import dev.isochrone.model.SharedMap;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes a partition's map from table ids to rules. An {@link ActiveRule} is what the
 * partition's log knows of a table: how its rows are routed and merged.
 *
 * <p>A dropped table keeps a rule, which passes three stages: <b>dropped</b> (writes are refused),
 * <b>detached</b> (changes from other regions no longer apply either), and <b>cleared</b> (its rows
 * are gone). Cleared tables with consecutive ids share one rule, which is stored under the last id.
 * If the tables 5 to 7 are cleared, the map has only the key 7, with a {@code tableCount} of 3. So
 * a plain {@code get} suits only callers that treat dropped and unknown tables alike.
 */
public final class ActiveRules {
  private ActiveRules() {}

  /** The rule of a table, also if it shares that rule. Null if the log has never had the table. */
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
   * conflict policy. The policy must be kept because the child of a split may begin with the table
   * merely dropped (see {@code reattach}). The child then needs the policy to apply changes that
   * still arrive from other regions, until it has detached the table itself.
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
