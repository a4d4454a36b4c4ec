package dev.isochrone.sql.store;

import dev.isochrone.model.table.TableSpec;
import java.util.List;

/**
 * A change of tables.
 *
 * @param created their ids are ignored
 * @param changed by their ids: the name, further declared columns, and attributes
 */
public record TableChange(
    StoredTables basis,
    List<TableSpec> created,
    List<TableSpec> changed,
    List<TableSpec> dropped) {}
