/**
 * The random operator: a simulated cluster with the product's controllers, in which operations and
 * faults overlap.
 *
 * <p>An {@code OperatorRun} builds a {@code World} of {@code Site}s, each with a {@code Controller}
 * and {@code Node}s. While {@code Clients} write and read, it begins random {@code Action}s: orders
 * of the {@code Operator}, and {@code Faults}. Then {@code Recovery} follows the status until all
 * rows are served, and {@code HistoryChecker} judges what the clients were told.
 */
@NullMarked
package dev.isochrone.chaos.sim.operator;

import org.jspecify.annotations.NullMarked;
