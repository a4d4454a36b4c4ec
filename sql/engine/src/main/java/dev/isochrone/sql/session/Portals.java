package dev.isochrone.sql.session;

import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.spill.Memory;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The portals and cursors of a session. A portal is a statement with its parameters, from which a
 * client takes rows. The unnamed portal has the name "".
 *
 * <p>A started portal is <b>attached</b>: it computes rows on demand, and needs its transaction's
 * snapshot. To <b>drain</b> it is to read its remaining rows ahead, which ends that need.
 */
final class Portals {
  static final int COUNT_MAX = 1_000;

  /**
   * An open portal.
   *
   * @param mark the transaction's {@link TransactionBlocks#mark} when the portal was opened, a
   *     counter that rises with each transaction and savepoint. It tells which rollbacks close the
   *     portal
   * @param isHeld whether it outlives a commit
   * @param bytes the size of its name, text and parameters
   */
  record Open(Portal portal, long mark, boolean isHeld, long bytes) {}

  private final Map<String, Open> byName = new LinkedHashMap<>();
  private final long bytesMax;

  /** The memory of all portals that were open after the last statement. */
  private long keptBytes;

  /**
   * Creates the empty set.
   *
   * @param bytesMax limits the texts and parameters of all portals
   */
  Portals(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  long keptBytes() {
    return keptBytes;
  }

  /**
   * Counts the memory of the open portals against the session's budget. If the budget has no room,
   * it drains the portals, which spills their rows. It throws if there is still no room.
   */
  void settle(Budget budget) {
    long before = keptBytes;
    recount();
    // tryKeep(n) reserves all that the session keeps now, and n bytes more. What the session keeps
    // includes the new keptBytes already, so the argument is 0.
    if (keptBytes > before && !budget.tryKeep(0)) {
      drain();
      recount();
      budget.keep(0);
    }
  }

  /** Closes the unnamed portal if it has returned all rows, and counts the memory again. */
  void endRequest() {
    if (byName.containsKey("") && get("").hasEnded()) {
      close("");
    }
    recount();
  }

  private void recount() {
    keptBytes = 0;
    byName.forEach((name, open) ->
        keptBytes +=
            name.isEmpty() && open.portal().hasEnded() ? 0 : open.bytes() + open.portal().bytes());
  }

  Portal get(String name) {
    Open open = byName.get(name);
    if (open == null) {
      throw SqlState.INVALID_CURSOR_NAME.error("cursor \"%s\" does not exist", name);
    }
    return open.portal();
  }

  void add(String name, Open open) {
    if (!name.isEmpty()) {
      if (byName.containsKey(name)) {
        throw SqlState.DUPLICATE_CURSOR.error("cursor \"%s\" already exists", name);
      } else if (byName.size() >= COUNT_MAX
          || byName.values().stream().mapToLong(Open::bytes).sum() + open.bytes() > bytesMax) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED
            .error(
                "a session has at most %s open cursors with %s bytes of text and parameters",
                COUNT_MAX, bytesMax)
            .withHint("CLOSE those that are no longer needed.");
      }
    }
    close(name);
    byName.put(name, open);
  }

  void close(String name) {
    Optional.ofNullable(byName.remove(name)).ifPresent(open -> open.portal().close());
  }

  /** Closes the portals that were opened at this mark or later. */
  void closeSince(long mark) {
    closeIf(open -> open.mark() >= mark);
  }

  /**
   * Makes the started portals of this mark or later fail, and frees their memory, because the
   * transaction has failed. They stay here until a rollback closes them.
   */
  void abandonSince(long mark) {
    byName.values().stream()
        .filter(open -> open.mark() >= mark)
        .forEach(open -> open.portal().abandon());
  }

  private void closeIf(Predicate<Open> test) {
    for (Iterator<Open> all = byName.values().iterator(); all.hasNext(); ) {
      Open open = all.next();
      if (test.test(open)) {
        open.portal().close();
        all.remove();
      }
    }
  }

  /**
   * Prepares for a commit: closes all portals except the cursors {@code WITH HOLD}, and drains
   * those.
   */
  void keepHeld() {
    closeIf(open -> !open.isHeld());
    drain();
  }

  /** Reads the remaining rows of all started portals, so that they need their snapshots no more. */
  void drain() {
    byName.values().forEach(open -> open.portal().drain());
  }

  /**
   * Drains the portals before a statement runs. Draining charges scanned pages to each portal's
   * memory, so this then directs them back to the statement's memory.
   */
  void drain(Memory ofStatement) {
    if (byName.values().stream().anyMatch(open -> open.portal().isAttached())) {
      drain();
      ofStatement.countPages();
    }
  }

  /**
   * Drains only the portals that may lock rows, before a savepoint. A rollback to it must not free
   * the locks of rows that a cursor has yet to return.
   */
  void drainLocking() {
    byName.values().stream()
        .map(Open::portal)
        .filter(portal -> portal.prepared().mayLockRows())
        .forEach(Portal::drain);
  }
}
