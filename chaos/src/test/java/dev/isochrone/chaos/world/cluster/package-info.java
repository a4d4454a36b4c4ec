/** A simulated cluster of real servers, and the random operator that disturbs and repairs it. */
@NullMarked
package dev.isochrone.chaos.world.cluster;

import org.jspecify.annotations.NullMarked;
