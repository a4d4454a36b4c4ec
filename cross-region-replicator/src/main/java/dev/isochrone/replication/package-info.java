/**
 * Replication of changes from one region's outbox to another region's log. Both ends of a link are
 * pure state machines: they have no threads, clocks, sockets or loggers, and time arrives as an
 * event. Interfaces connect them to a partition.
 *
 * <p>Correctness rests on three conditions:
 *
 * <ul>
 *   <li><b>The cursor is stored in the receiver's log</b> and advances in the same entry as the
 *       rows. All other state of a link may be lost at any time. If the cursor moved back, changes
 *       would be applied twice; if it ran ahead, some would never be applied.
 *   <li><b>The outbox returns only committed changes, without gaps.</b> Otherwise a change that
 *       never happened could reach a peer.
 *   <li><b>An announced sequence and its closed timestamp come from one apply step.</b> Read
 *       separately, the timestamp could cover a change that the sender has not seen yet, and the
 *       peer's frontier would pass that change.
 * </ul>
 *
 * <p>Package {@code driver} runs both ends on loops; {@code grpc} implements the streams.
 */
@NullMarked
package dev.isochrone.replication;

import org.jspecify.annotations.NullMarked;
