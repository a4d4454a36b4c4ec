/** {@code isochrone home}: moves rows between home regions. */
@NullMarked
package dev.isochrone.cli.home;

import org.jspecify.annotations.NullMarked;
