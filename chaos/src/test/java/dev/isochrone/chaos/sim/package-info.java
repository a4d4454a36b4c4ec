/**
 * The deterministic simulator: regions of real replicas, stores and links in one thread and virtual
 * time. One seed decides all network faults, crashes and clock errors. Components that are not ours
 * are replaced: Ratis by a simulated group, the disk by sorted maps, gRPC by streams that may
 * break, and wall clocks by simulated ones.
 *
 * <p>A {@code SimulatedCluster} is built for a {@code Scenario}. A {@code FaultInjector} injects
 * faults while {@code SimulatedClients} write and read, and an {@code InvariantChecker} checks the
 * invariants of docs/ARCHITECTURE.md at every applied entry. Then all faults end, and an {@code
 * OutcomeChecker} checks the outcome of every operation. The same seed gives the same trace.
 */
@NullMarked
package dev.isochrone.chaos.sim;

import org.jspecify.annotations.NullMarked;
