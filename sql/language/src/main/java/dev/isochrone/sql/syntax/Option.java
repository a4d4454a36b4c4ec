package dev.isochrone.sql.syntax;

/**
 * An option of a table, an index or {@code COPY}.
 *
 * @param value a string, word or number as text; {@code true} if the option stands alone
 */
public record Option(int at, String name, String value) {}
