/**
 * Rows that merge field by field: docs/adr/0080. {@link dev.isochrone.conflict.merge.Elements} is
 * such a row, and {@link dev.isochrone.conflict.merge.Edit} a write of it.
 */
@NullMarked
package dev.isochrone.conflict.merge;

import org.jspecify.annotations.NullMarked;
