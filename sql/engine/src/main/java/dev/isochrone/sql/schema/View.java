package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A view of SQL.
 *
 * @param widths for the OID of each user's table or view that it reads, the number of columns when
 *     the view was created. The view does not see columns that are added later, so its {@code *}
 *     keeps its meaning
 */
public record View(
    SqlObject object, ObjectDefinition.Query definition, Map<Integer, Integer> widths)
    implements Relation {
  public String text() {
    return definition.text();
  }

  /** The search path for the names in its text. */
  public List<String> searchPath() {
    return definition.searchPath();
  }

  public List<SqlColumn> columns() {
    return definition.columns();
  }

  @Override
  public int oid() {
    return object.oid();
  }

  @Override
  public String schema() {
    return object.schema();
  }

  @Override
  public String name() {
    return object.name();
  }

  @Override
  public TableSpec spec() {
    return object.spec();
  }

  @Override
  public Optional<String> comment() {
    return object.comment(0);
  }

  public Optional<String> comment(SqlColumn column) {
    return object.comment(column.number());
  }
}
