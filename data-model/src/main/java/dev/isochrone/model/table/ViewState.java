package dev.isochrone.model.table;

import java.util.List;

/**
 * Recognises the table in which a materialized view keeps its state. The view owns that table, and
 * its key is {@code KEY}.
 */
public final class ViewState {
  public static final List<KeyColumn> KEY = List.of(new KeyColumn("sql_id", KeyType.UUID));

  private ViewState() {}

  /**
   * Whether {@code state} is the table with the state of {@code view}. If so, {@code view} is a
   * materialized view.
   */
  public static boolean isStateOf(TableSpec state, TableSpec view) {
    return state.attributes().links().isOwnedBy(view.name()) && state.key().equals(KEY);
  }
}
