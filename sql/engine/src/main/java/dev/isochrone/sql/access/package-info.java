/** Decides what a role may do: docs/adr/0177. */
@NullMarked
package dev.isochrone.sql.access;

import org.jspecify.annotations.NullMarked;
