package dev.isochrone.zone.partition.preamble;

import dev.isochrone.model.Delta;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.ActiveRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the routing rules of tables that a partition's log lacks, compared with the directory.
 * Apply can't read the directory, so the leader brings a <b>rule</b> for each table into the log,
 * which says how its rows are routed and its writes are merged.
 *
 * <p>It compares only the tables that differed at its last call, or have changed since on either
 * side. Thread-safe.
 */
public final class MissingRules {
  private static final Summary<ActiveRule, SharedMap<Integer, ActiveRule>> BY_TABLE =
      Summary.byId(ActiveRule::tableId, Optional::of);

  /** The ids of the tables whose rules may differ. */
  private final Set<Integer> unsettled = new TreeSet<>();

  private Collection<ActiveRule> lastPlanned = List.of();
  private Collection<ActiveRule> lastLogged = List.of();

  /**
   * Returns the commands that bring the log's rules up to date.
   *
   * @param preamble has the rules that follow from the directory, the "planned" ones
   * @param ofLog the rules that the log has applied, by table id
   */
  synchronized List<Command> find(LogPreamble preamble, Map<Integer, ActiveRule> ofLog) {
    Delta.between(lastPlanned, preamble.rules())
        .both()
        .forEach(rule -> unsettled.add(rule.tableId()));
    Delta.between(lastLogged, ofLog.values()).both().forEach(rule -> unsettled.add(rule.tableId()));
    lastPlanned = preamble.rules();
    lastLogged = ofLog.values();

    Map<Integer, ActiveRule> ofDirectory = BY_TABLE.of(preamble.rules());
    List<Command> commands = new ArrayList<>();
    for (int id : List.copyOf(unsettled)) {
      ActiveRule planned = ofDirectory.get(id);
      ActiveRule logged = ActiveRules.find(ofLog, id);
      // Log a new or newer rule, or else forget a table on which both sides agree. A table that
      // only the log has was dropped, unless its id is too high for this directory to know.
      if (planned != null && (logged == null || planned.canReplace(logged))) {
        commands.add(new PreambleCommand.Rule(planned));
      } else if (planned != null || logged == null || logged.isDropped()) {
        unsettled.remove(id);
      } else if (id <= preamble.lastTableId()) {
        commands.add(new PreambleCommand.Rule(logged.dropped()));
      }
    }
    return commands;
  }
}
