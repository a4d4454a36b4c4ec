/**
 * The random application of a simulation. Sessions in all regions play the same {@link
 * dev.isochrone.chaos.world.application.Workload}s on few rows, so they conflict often.
 */
@NullMarked
package dev.isochrone.chaos.world.application;

import org.jspecify.annotations.NullMarked;
