package dev.isochrone.sql.syntax;

import java.util.Optional;

/**
 * One statement of a client's text.
 *
 * @param text its own part of that text
 * @param shape the statement without comments, and with a parameter in the place of each constant
 * @param asOf the string after a query's {@code AS OF SYSTEM TIME}
 */
public record Parsed(Statement statement, String text, String shape, Optional<String> asOf) {}
