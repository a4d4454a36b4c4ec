/**
 * The simulator of whole clusters: real nodes, controllers, commands and SQL clients, in simulated
 * time and with faults that a seed repeats exactly. {@link dev.isochrone.chaos.world.Simulation}
 * plays one seed.
 */
@NullMarked
package dev.isochrone.chaos.world;

import org.jspecify.annotations.NullMarked;
