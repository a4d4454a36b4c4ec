/**
 * The part of two-phase commit that is in a partition's log: prepares with their locks, and
 * verdicts (docs/adr/0076).
 */
@NullMarked
package dev.isochrone.zone.partition.transaction;

import org.jspecify.annotations.NullMarked;
