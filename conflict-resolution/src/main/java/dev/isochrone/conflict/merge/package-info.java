/**
 * Rows that merge field by field. They are stored and replicated as siblings, like those of the
 * policy {@code vector}, and a read folds the siblings into one document. {@link
 * dev.isochrone.conflict.merge.Elements} is such a row, and {@link
 * dev.isochrone.conflict.merge.Edit} a write of it.
 */
@NullMarked
package dev.isochrone.conflict.merge;

import org.jspecify.annotations.NullMarked;
