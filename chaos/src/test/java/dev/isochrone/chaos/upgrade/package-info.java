/** Upgrades from the released versions, and the way back. */
@NullMarked
package dev.isochrone.chaos.upgrade;

import org.jspecify.annotations.NullMarked;
