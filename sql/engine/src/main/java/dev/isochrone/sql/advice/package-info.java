/**
 * Chooses the localities with which a {@link Workload} needs the fewest round trips between
 * regions. It is pure: it reads no schema, clock or store. {@link CostModel} has the cost model,
 * and {@link LayoutSearch} the search.
 */
@NullMarked
package dev.isochrone.sql.advice;

import org.jspecify.annotations.NullMarked;
