/** Commands that change which regions hold rows. */
@NullMarked
package dev.isochrone.cli.relocation;

import org.jspecify.annotations.NullMarked;
