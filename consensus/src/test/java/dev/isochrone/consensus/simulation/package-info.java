/**
 * An in-memory implementation of groups, for tests and simulations of the layers above: a small
 * Raft in one thread and virtual time.
 *
 * <p>All events are actions of a {@link dev.isochrone.consensus.simulation.SimulatedScheduler}, and
 * all random choices come from one generator. The caller provides both, so that several groups and
 * other simulated components can share them. The same seed gives the same run, message by message.
 *
 * <p>Messages are delayed, lost, duplicated and reordered. A crash loses what was not synced.
 * Leaders are replaced, and entries without a majority are lost with them. Not simulated: votes are
 * always synced before they are sent, and disks neither fill up nor corrupt data.
 */
@NullMarked
package dev.isochrone.consensus.simulation;

import org.jspecify.annotations.NullMarked;
