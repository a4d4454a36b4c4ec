/** Changes which regions hold rows: docs/adr/0083. */
@NullMarked
package dev.isochrone.region.relocation;

import org.jspecify.annotations.NullMarked;
