/** Compares real nodes with PostgreSQL: the random application, and the case files of SQL. */
@NullMarked
package dev.isochrone.chaos.application;

import org.jspecify.annotations.NullMarked;
