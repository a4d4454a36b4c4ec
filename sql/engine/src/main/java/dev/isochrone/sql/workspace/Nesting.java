package dev.isochrone.sql.workspace;

import dev.isochrone.sql.schema.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** What a running write must know of the statements that its triggers and functions run. */
public final class Nesting {
  /** By the ids of tables, the youngest statement that has updated or deleted rows. */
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

  /** A move changes the key of a row, so a statement around this one could then miss that row. */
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

  /** Numbers a write. Until it ends, all greater numbers are those of statements within it. */
  public long nextStatement() {
    return ++statements;
  }

  public void onEdit(Table table, long statement) {
    lastEditors.merge(table.spec().id(), statement, Math::max);
  }

  public boolean isEditedWithin(Table table, long statement) {
    return lastEditors.getOrDefault(table.spec().id(), 0L) > statement;
  }

  /** An update or delete has left out a row that was changed after its statement had begun. */
  public void onSkip() {
    skips++;
  }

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
