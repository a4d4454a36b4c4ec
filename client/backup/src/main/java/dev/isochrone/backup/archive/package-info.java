/** What a backup consists of, and its files: docs/formats.md, section 27. */
@NullMarked
package dev.isochrone.backup.archive;

import org.jspecify.annotations.NullMarked;
