package dev.isochrone.model.table;

import java.util.List;

/**
 * Recognises materialized views among the directory's tables, which have no flag for that. A view
 * owns a hidden <b>state table</b> with the running values of its aggregates, such as the sum and
 * count behind an average. Erasure needs to know, because a view has values from other tables.
 */
public final class ViewState {
  /** The key of every state table: one UUID, which names a group of the view's query. */
  public static final List<KeyColumn> KEY = List.of(new KeyColumn("sql_id", KeyType.UUID));

  private ViewState() {}

  /** Whether {@code view} is a materialized view, and {@code state} is its state table. */
  public static boolean isStateOf(TableSpec state, TableSpec view) {
    return state.attributes().links().isOwnedBy(view.name()) && state.key().equals(KEY);
  }
}
