package dev.isochrone.sql.plan;

import dev.isochrone.sql.type.Type;

/**
 * A column of a result. {@code tableOid} and {@code columnNumber} are 0 unless it is a plain column
 * of a table.
 */
public record ResultColumn(String name, Type type, int tableOid, int columnNumber) {}
