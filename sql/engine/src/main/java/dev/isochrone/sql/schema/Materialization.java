package dev.isochrone.sql.schema;

/**
 * What makes a table a materialized view. Such a view is stored as two tables: an ordinary one with
 * its rows, and a hidden one.
 *
 * @param query the view's query; it has the name and the OID of the table with the rows
 * @param state the hidden table, which has the definition and the progress
 */
public record Materialization(View query, SqlObject state) {
  public ObjectDefinition.Materialized definition() {
    return (ObjectDefinition.Materialized) state.definition().body();
  }

  /** Whether the view follows the changes of its source by itself, without a {@code REFRESH}. */
  public boolean isContinuous() {
    return definition().continuousIn().isPresent();
  }
}
