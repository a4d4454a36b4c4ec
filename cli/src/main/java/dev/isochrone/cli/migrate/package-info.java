/** {@code isochrone migrate}: moves a database from PostgreSQL. */
@NullMarked
package dev.isochrone.cli.migrate;

import org.jspecify.annotations.NullMarked;
