package dev.isochrone.sql.workspace;

import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreAccess.CommandState;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes of the schema and of rights in an open transaction. The audit log records each when
 * it has run, and again with its outcome when the transaction commits or rolls back.
 */
public final class CommandLog {
  private final Store store;

  /** The texts of the statements whose outcome is not recorded yet, in their order. */
  private final List<String> open = new ArrayList<>();

  private long bytes;

  CommandLog(Store store) {
    this.store = store;
  }

  /** Notes a statement that has run. Its text must have no values. */
  public void add(String detail) {
    store.access().recordCommand(detail, CommandState.STARTED);
    open.add(detail);
    bytes += detail.length();
  }

  long bytes() {
    return bytes;
  }

  /** Names the present moment, for a savepoint. A transaction begins at 0. */
  int mark() {
    return open.size();
  }

  /**
   * Records the outcome of all statements after a mark, and forgets them. A rollback to a savepoint
   * passes that savepoint's mark, and the end of the transaction passes 0.
   */
  public void endSince(int mark, CommandState state) {
    while (open.size() > mark) {
      String detail = open.remove(mark);
      bytes -= detail.length();
      store.access().recordCommand(detail, state);
    }
  }
}
