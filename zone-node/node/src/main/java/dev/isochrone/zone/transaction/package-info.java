/**
 * Interactive transactions (docs/adr/0076). A {@code Transaction} lives on the node that its caller
 * is connected to, its <b>coordinator</b>, and sends {@code Call}s to the {@code Participant} on
 * the leader of each partition. {@code Recovery} ends what a coordinator has left.
 *
 * <p>Threads, timers and the network are in {@code TransactionEnvironment}, so the simulator runs
 * this code.
 */
@NullMarked
package dev.isochrone.zone.transaction;

import org.jspecify.annotations.NullMarked;
