package dev.isochrone.sql.schema;

/**
 * What makes a table a materialized view.
 *
 * @param query has the name and the OID of the table
 * @param state the hidden table, which has the definition and the progress
 */
public record Materialization(View query, SqlObject state) {
  public ObjectDefinition.Materialized definition() {
    return (ObjectDefinition.Materialized) state.definition().body();
  }

  public boolean isContinuous() {
    return definition().continuousIn().isPresent();
  }
}
