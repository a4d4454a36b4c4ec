/** Immutable byte sequences, and the reader and writer that all binary formats use. */
@NullMarked
package dev.isochrone.model.bytes;

import org.jspecify.annotations.NullMarked;
