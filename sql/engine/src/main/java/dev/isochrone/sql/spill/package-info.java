/** Rows as bytes, and the encrypted files that take them when memory is full. */
@NullMarked
package dev.isochrone.sql.spill;

import org.jspecify.annotations.NullMarked;
