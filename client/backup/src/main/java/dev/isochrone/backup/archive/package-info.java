/** What a backup consists of, and its files. */
@NullMarked
package dev.isochrone.backup.archive;

import org.jspecify.annotations.NullMarked;
