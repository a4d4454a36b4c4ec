/**
 * Statements that change the schema. Each edits a draft of all definitions, which the store then
 * takes at once. Some first need work on the existing rows: {@code Validation} and {@code Rewrite}.
 */
@NullMarked
package dev.isochrone.sql.ddl;

import org.jspecify.annotations.NullMarked;
