package dev.isochrone.sql.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Some rows of a table, from which the planner estimates the others.
 *
 * @param rows with all columns. They include all rows of each of their partition keys, except that
 *     the last partition key may be incomplete
 * @param rowCount the estimate for the whole table
 */
public record Sample(List<@Nullable Object[]> rows, double rowCount) {}
