/** The definitions and rows that a transaction keeps at its gateway: docs/adr/0142. */
@NullMarked
package dev.isochrone.sql.workspace;

import org.jspecify.annotations.NullMarked;
