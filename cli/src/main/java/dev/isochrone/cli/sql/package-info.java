/** {@code isochrone sql}, a small client for machines without psql. */
@NullMarked
package dev.isochrone.cli.sql;

import org.jspecify.annotations.NullMarked;
