package dev.isochrone.sql.store;

import dev.isochrone.model.table.TableSpec;
import java.util.List;

/**
 * All tables at one moment, without dropped ones and the hidden tables of loads.
 *
 * @param version grows with each change
 */
public record StoredTables(long version, List<TableSpec> all) {}
