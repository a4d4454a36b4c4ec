/**
 * Machines of a simulation, with their disks and their network, and the models of gRPC's transport,
 * Ratis and Xodus.
 *
 * <p>Several classes stand in for a class or for methods that the product uses, and have the same
 * signatures. No source refers to them; {@code Environment} in the package {@code jvm} lists them.
 */
@NullMarked
package dev.isochrone.chaos.world.machine;

import org.jspecify.annotations.NullMarked;
