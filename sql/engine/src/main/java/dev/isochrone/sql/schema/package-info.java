/**
 * The tables of a cluster as SQL sees them. Every SQL object is a stored table with a definition:
 * docs/adr/0090.
 */
@NullMarked
package dev.isochrone.sql.schema;

import org.jspecify.annotations.NullMarked;
