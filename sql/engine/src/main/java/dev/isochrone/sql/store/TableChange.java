package dev.isochrone.sql.store;

import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * A change of tables.
 *
 * @param created their ids are ignored
 * @param changed by their ids: the name, further declared columns, and attributes. A {@linkplain
 *     Store#keptTables kept} table among them is undropped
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
