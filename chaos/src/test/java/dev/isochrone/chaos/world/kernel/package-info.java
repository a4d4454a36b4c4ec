/**
 * Threads and time of a simulation.
 *
 * <p>Each simulated thread is a real one, but only one of them runs at a time. It keeps its turn
 * until it waits. Then the {@link dev.isochrone.chaos.world.kernel.Scheduler} draws the next one
 * among those that are ready. If none is, time jumps to the next timer. So a seed decides on every
 * step, and computing takes no simulated time.
 *
 * <p>The JDK's executors, futures, locks and queues run unchanged, because all of them wait through
 * {@code LockSupport}, whose calls go to {@link dev.isochrone.chaos.world.kernel.Jdk}. That puts
 * this package on the boot class path, so it may use nothing but the JDK.
 */
@NullMarked
package dev.isochrone.chaos.world.kernel;

import org.jspecify.annotations.NullMarked;
