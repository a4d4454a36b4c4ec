/** Statements as trees, and their parser. Each {@code at} is an index into the text. */
@NullMarked
package dev.isochrone.sql.syntax;

import org.jspecify.annotations.NullMarked;
