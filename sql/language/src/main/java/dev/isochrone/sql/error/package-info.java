/** Errors with PostgreSQL's SQLSTATEs. */
@NullMarked
package dev.isochrone.sql.error;

import org.jspecify.annotations.NullMarked;
