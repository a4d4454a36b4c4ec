package dev.isochrone.sql.store;

import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * A set of creations, changes and drops of tables, which take effect together.
 *
 * @param basis the tables from which the change was computed
 * @param created new tables, whose ids are ignored
 * @param changed new forms of existing tables, matched by id. They can have another name, further
 *     declared columns, and other attributes. A {@linkplain Store#keptTables kept} table among them
 *     is undropped
 */
public record TableChange(
    StoredTables basis, List<TableSpec> created, List<TableSpec> changed, List<TableSpec> dropped) {
  /** A changed table as it was before; empty if the change undrops it. */
  public Optional<TableSpec> before(TableSpec table) {
    return Optional.ofNullable(basis.byId().get(table.id()));
  }

  public boolean isEmpty() {
    return created.isEmpty() && changed.isEmpty() && dropped.isEmpty();
  }
}
