/** Runs the functions and procedures of users: docs/adr/0174. */
@NullMarked
package dev.isochrone.sql.routine;

import org.jspecify.annotations.NullMarked;
