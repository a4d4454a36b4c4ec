/** The tables in which backups, restores and erasures leave their notes. */
@NullMarked
package dev.isochrone.model.backup;

import org.jspecify.annotations.NullMarked;
