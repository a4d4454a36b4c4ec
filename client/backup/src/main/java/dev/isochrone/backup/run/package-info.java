/** Takes a continuous backup: docs/adr/0085. */
@NullMarked
package dev.isochrone.backup.run;

import org.jspecify.annotations.NullMarked;
