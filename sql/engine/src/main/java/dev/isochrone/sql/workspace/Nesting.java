package dev.isochrone.sql.workspace;

import dev.isochrone.sql.schema.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What a running write must know of the statements that its triggers and functions run. It tracks
 * whether such a nested statement has edited the write's table, and whether a nested statement may
 * move rows to other homes.
 *
 * <p>In a table with homes by row, the home is part of a row's stored key, so a move changes that
 * key. A statement <b>needs its keys</b> while it may still lock or write rows by the keys that it
 * has read. It would miss a row that a nested statement has moved.
 */
public final class Nesting {
  /** For each table id, the highest number of a statement that has updated or deleted its rows. */
  private final Map<Integer, Long> lastEditors = new HashMap<>();

  private long statements;
  private long skips;
  private int triggerDepth;
  private boolean needsKeys;
  private boolean isOuterInNeedOfKeys;

  /**
   * Says whether the running statement may still lock or write rows by the keys in its snapshot.
   */
  public void setNeedsKeys(boolean needs) {
    needsKeys = needs;
  }

  /**
   * Whether the running statement may move rows to other homes. It may not while a statement around
   * it needs its keys: a move changes a row's key, and that statement would miss the row.
   */
  public boolean canMoveRows() {
    return !isOuterInNeedOfKeys;
  }

  /** Runs a statement within the running one. */
  public <T> T nest(Supplier<T> statement) {
    boolean own = needsKeys;
    boolean outer = isOuterInNeedOfKeys;
    needsKeys = false;
    isOuterInNeedOfKeys = own || outer;
    try {
      return statement.get();
    } finally {
      needsKeys = own;
      isOuterInNeedOfKeys = outer;
    }
  }

  /**
   * Returns the number for a write that begins. Until that write ends, every higher number belongs
   * to a statement nested in it.
   */
  public long nextStatement() {
    return ++statements;
  }

  public void onEdit(Table table, long statement) {
    lastEditors.merge(table.spec().id(), statement, Math::max);
  }

  /**
   * Whether a statement nested in the one with this number has updated or deleted rows of a table.
   */
  public boolean isEditedWithin(Table table, long statement) {
    return lastEditors.getOrDefault(table.spec().id(), 0L) > statement;
  }

  /**
   * Notes that an update or delete has skipped a row, because the row was changed after the
   * statement began.
   */
  public void onSkip() {
    skips++;
  }

  /**
   * The number of skipped rows so far. An update compares it before and after its work: if it has
   * skipped a row, and a nested statement has edited its table, it fails.
   */
  public long skips() {
    return skips;
  }

  public void enterTrigger() {
    triggerDepth++;
  }

  public void leaveTrigger() {
    triggerDepth--;
  }

  public int triggerDepth() {
    return triggerDepth;
  }

  void endTransaction() {
    lastEditors.clear();
    needsKeys = false;
    isOuterInNeedOfKeys = false;
  }
}
