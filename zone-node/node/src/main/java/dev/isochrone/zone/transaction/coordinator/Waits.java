package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The transactions whose locks one transaction waits for (the holders), whatever the kind of lock.
 * It finds deadlocks: it asks the holders' coordinators whom those wait for, and so on, until the
 * search returns to this transaction or ends. The youngest transaction of a cycle gives up.
 * Thread-safe.
 */
public final class Waits {
  private static final Refusal DEADLOCK =
      Refusal.of(
          RefusalCode.DEADLOCK,
          "the transaction was the youngest of several that waited for each other");

  private final TransactionId id;
  private final Calls calls;
  private volatile List<TransactionId> holders = List.of();

  /** An answer can name a holder that has just given its lock back, so a cycle must show twice. */
  private volatile boolean wasInCycle;

  Waits(TransactionId id, Calls calls) {
    this.id = id;
    this.calls = calls;
  }

  /** Empty unless the transaction waits. A short wait does not show. */
  public List<TransactionId> holders() {
    return holders;
  }

  /**
   * Notes the present holders, and searches for a deadlock. Call it four times a second during a
   * wait, and {@code end} afterwards. It refuses if this transaction is the youngest of a cycle in
   * two calls in a row.
   */
  public Step<Step.Ok> await(List<TransactionId> present, TimeLimit deadline) {
    holders = List.copyOf(present);
    Set<TransactionId> asked = new HashSet<>();
    // The search follows only older transactions, which have lower ids, and each only once. So it
    // finds a cycle only if this transaction is the youngest in it. If a cycle has a younger
    // member, that member finds the cycle by its own search, and gives up.
    return leadsBack(holders, other -> other.compareTo(id) < 0 && asked.add(other), deadline)
        .then(isInCycle -> {
          boolean isDeadlock = isInCycle && wasInCycle;
          wasInCycle = isInCycle;
          return isDeadlock ? Step.refused(DEADLOCK) : Step.OK;
        });
  }

  public void end() {
    holders = List.of();
    wasInCycle = false;
  }

  /** Whether one of these holders waits for this transaction, perhaps through others of any age. */
  public Step<Boolean> wouldCloseCycle(List<TransactionId> present, TimeLimit deadline) {
    return leadsBack(present, new HashSet<TransactionId>()::add, deadline);
  }

  /**
   * Whether the waits lead from these transactions back to this one. It searches level by level,
   * and asks only about the transactions that {@code isFollowed} accepts.
   */
  private Step<Boolean> leadsBack(
      List<TransactionId> reached, Predicate<TransactionId> isFollowed, TimeLimit deadline) {
    if (reached.isEmpty() || reached.contains(id)) {
      return Step.done(!reached.isEmpty());
    }
    return Step.all(reached.stream().filter(isFollowed).map(other -> holdersOf(other, deadline)))
        .then(
            next -> leadsBack(next.stream().flatMap(List::stream).toList(), isFollowed, deadline));
  }

  /**
   * Asks another transaction's coordinator for the holders that this other transaction waits for. A
   * coordinator that does not answer counts as not waiting; the next search asks it again.
   */
  private Step<List<TransactionId>> holdersOf(TransactionId other, TimeLimit deadline) {
    return calls
        .status(other, calls.attempt(deadline))
        .handle(
            reply ->
                Step.done(reply instanceof Reply.Waiting waiting ? waiting.holders() : List.of()),
            unreachable -> Step.done(List.of()));
  }
}
