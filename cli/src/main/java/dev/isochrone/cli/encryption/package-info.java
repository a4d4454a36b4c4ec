/** {@code isochrone encryption}: the keys that encrypt the disks. */
@NullMarked
package dev.isochrone.cli.encryption;

import org.jspecify.annotations.NullMarked;
