package dev.isochrone.model.table;

import java.time.Duration;

/**
 * The settings of a table that can change while it has rows. Callers derive values from {@link
 * #NONE} or {@link #DEFAULT} with the copy methods, so that a new attribute breaks none of them.
 *
 * @param history the window: how long replaced versions stay readable, in whole seconds; zero for
 *     no history
 * @param isTransactional whether transactions may use the table
 */
public record TableAttributes(Duration history, boolean isTransactional) {
  /** A failover reverts half-replicated transactions from history, so it must reach this far. */
  public static final Duration TRANSACTIONAL_HISTORY_MIN = Duration.ofMinutes(10);

  /** The attributes of all tables that were created before format level 3. */
  public static final TableAttributes NONE = new TableAttributes(Duration.ZERO, false);

  /** The attributes of a new table that names none. */
  public static final TableAttributes DEFAULT = NONE.withHistory(Duration.ofDays(1));

  public TableAttributes {
    if (history.isNegative() || history.getNano() != 0) {
      throw new IllegalArgumentException("the history must be 0 or more whole seconds");
    }
    if (isTransactional && history.compareTo(TRANSACTIONAL_HISTORY_MIN) < 0) {
      throw new IllegalArgumentException(
          "a transactional table needs a history of at least "
              + TRANSACTIONAL_HISTORY_MIN.toMinutes()
              + "m");
    }
  }

  public boolean hasHistory() {
    return !history.isZero();
  }

  /** A copy with this window. */
  public TableAttributes withHistory(Duration window) {
    return new TableAttributes(window, isTransactional);
  }

  /** A copy that allows transactions. */
  public TableAttributes transactional() {
    return new TableAttributes(history, true);
  }
}
