/**
 * Runs the functions and procedures of users, at the node of their statement. Each expression of
 * PL/pgSQL is a planned query whose parameters are the variables.
 */
@NullMarked
package dev.isochrone.sql.routine;

import org.jspecify.annotations.NullMarked;
