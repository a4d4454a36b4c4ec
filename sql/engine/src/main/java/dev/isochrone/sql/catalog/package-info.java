/**
 * {@code pg_catalog} and {@code information_schema}: tables that are computed from the schema when
 * they are read, and the functions that go with them.
 */
@NullMarked
package dev.isochrone.sql.catalog;

import org.jspecify.annotations.NullMarked;
