/** Compares our answers with PostgreSQL's: written cases, generated statements, outside corpora. */
@NullMarked
package dev.isochrone.sql.conformance;

import org.jspecify.annotations.NullMarked;
