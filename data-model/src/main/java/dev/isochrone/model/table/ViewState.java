package dev.isochrone.model.table;

import java.util.List;

/** Recognises the hidden table in which a materialized view keeps its state. */
public final class ViewState {
  public static final List<KeyColumn> KEY = List.of(new KeyColumn("sql_id", KeyType.UUID));

  private ViewState() {}

  /** Whether a table is the hidden table of this one, which is then a materialized view. */
  public static boolean isStateOf(TableSpec state, TableSpec view) {
    return state.attributes().links().isOwnedBy(view.name()) && state.key().equals(KEY);
  }
}
