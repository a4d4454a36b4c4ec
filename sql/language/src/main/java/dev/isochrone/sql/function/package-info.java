/** The built-in functions, operators and aggregates, and the choice among their overloads. */
@NullMarked
package dev.isochrone.sql.function;

import org.jspecify.annotations.NullMarked;
