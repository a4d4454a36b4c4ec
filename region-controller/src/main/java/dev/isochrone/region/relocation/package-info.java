/**
 * Changes which regions hold rows. Partitions first send the rows to both the old and the new
 * holders. Then the directory switches to the new placement, and the old holders forget the rows.
 * {@code RelocationChanges} has the stages.
 */
@NullMarked
package dev.isochrone.region.relocation;

import org.jspecify.annotations.NullMarked;
