/**
 * Turns a statement's tree into a plan. It resolves names, types and functions by PostgreSQL's
 * rules.
 */
@NullMarked
package dev.isochrone.sql.bind;

import org.jspecify.annotations.NullMarked;
