package dev.isochrone.sql.plan;

import java.util.Iterator;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What a command returns.
 *
 * @param verb the command tag without its count, such as {@code INSERT 0}
 * @param count the rows that it has written; empty for a query, whose returned rows count
 */
public record Result(Iterator<@Nullable Object[]> rows, String verb, OptionalLong count) {}
