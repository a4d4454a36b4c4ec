package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.transaction.protocol.Call;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps participants from learning that a transaction is committed, while links and all other calls
 * work. Random faults rarely hit that moment, so operations would hardly ever meet such a prepare.
 */
final class Doubts {
  private static final long MILLIS_MAX = 6_000;

  private final SimulationScheduler scheduler;
  private final Map<TransactionId, Long> untilMillis = new LinkedHashMap<>();

  private boolean isDue;

  Doubts(SimulationScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Leaves the next commit between nodes in doubt for some seconds. */
  void addNext() {
    isDue = true;
  }

  /** Whether this call gets lost. */
  boolean drops(Call call) {
    if (call instanceof Call.Conclude conclude
        && conclude.command() instanceof TransactionCommand.Decide decide
        && decide.committedAt().isPresent()) {
      if (isDue && !untilMillis.containsKey(decide.id())) {
        isDue = false;
        scheduler.trace(decide.id() + " is left in doubt");
        scheduler.count("commits left in doubt");
        untilMillis.put(decide.id(), scheduler.millis() + scheduler.between(100, MILLIS_MAX));
      }
      return isInDoubt(decide.id());
    }
    return call instanceof Call.Inquire inquire && isInDoubt(inquire.id());
  }

  private boolean isInDoubt(TransactionId id) {
    return scheduler.millis() < untilMillis.getOrDefault(id, 0L);
  }
}
