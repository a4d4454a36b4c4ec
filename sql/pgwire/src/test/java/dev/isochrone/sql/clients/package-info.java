/** Runs real clients against our server and against PostgreSQL, and compares what they print. */
@NullMarked
package dev.isochrone.sql.clients;

import org.jspecify.annotations.NullMarked;
