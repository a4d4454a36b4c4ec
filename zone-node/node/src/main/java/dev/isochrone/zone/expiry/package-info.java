/**
 * Deletes the rows whose time to live has ended. Apply may not read a clock, so leaders delete such
 * rows by ordinary writes, on the condition that a row is unchanged. All regions then agree, and a
 * renewed row survives.
 */
@NullMarked
package dev.isochrone.zone.expiry;

import org.jspecify.annotations.NullMarked;
