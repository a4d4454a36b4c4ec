/**
 * The definitions and rows that a transaction keeps at its gateway until its staged commit. No
 * other transaction sees them. Start with {@code Workspace}.
 */
@NullMarked
package dev.isochrone.sql.workspace;

import org.jspecify.annotations.NullMarked;
