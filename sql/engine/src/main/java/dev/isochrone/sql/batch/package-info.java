/**
 * Evaluates scalars for many scanned rows at once, without an object for each value. Its loops
 * raise no errors: an overflow, or an expression that has no loop, goes to the evaluator of single
 * rows.
 */
@NullMarked
package dev.isochrone.sql.batch;

import org.jspecify.annotations.NullMarked;
