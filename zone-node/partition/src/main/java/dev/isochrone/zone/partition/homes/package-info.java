/**
 * Homes that move: departures of regions, moves and failovers.
 *
 * <h2>Freezes</h2>
 *
 * <p>When rows move, the old home must stop writing them before the new home starts, and the new
 * home must have the old home's last write. Nodes learn of the move at different times, so the
 * directory alone can't ensure that. A <b>freeze</b> does: it is a log entry by which a partition
 * promises to take no more writes that an older directory routed.
 *
 * <ol>
 *   <li>The controllers record the move, and raise the cluster's <b>home version</b>. The moved
 *       rows take this version as their home epoch, and the directory lists their former homes.
 *   <li>Each leader in each region logs {@code FreezeHomes} when it sees the version ({@code
 *       LogPreamble}). The freeze gets the partition's closed timestamp as its time ({@code
 *       OwnershipHandler}).
 *   <li>Each batch to another region names the sender's last freeze. The receiver has <b>heard</b>
 *       the freeze at once. It has <b>received</b> the freeze when it has all versions up to the
 *       freeze's time, including those of transactions that were prepared by then ({@code Cursor}).
 *   <li>A partition of the new home serves the rows once it has received the freeze from every
 *       partition of their former homes ({@code Ownership}). Until then it answers {@code
 *       HOME_MOVING}.
 * </ol>
 *
 * <p>No server coordinates these steps. Loads, DDL and relocations raise the home version too, to
 * shut out writers with an old directory; for them, the controllers do ask the nodes how far the
 * freezes have come ({@code FreezeSurvey}).
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A partition's frozen version never falls, and a freeze also stands for all lower versions.
 *       So rows may move again while a move is under way.
 *   <li>After a freeze, apply refuses each new write to a row with a home if a lower version routed
 *       it ({@code ApplyContext}). A leader whose directory is older than its freeze serves no
 *       strong reads of such rows.
 *   <li>Versions of a row are ordered by home epoch first. So the first write at the new home wins
 *       over all writes at the old one, whatever their clocks say.
 *   <li>A partition that may have started from older disks withholds its freeze, because it may
 *       lack some of its own writes.
 *   <li>Only a failover lets a new home serve without the freeze of a former home that is still in
 *       the cluster. The heir waits for its own freeze instead.
 * </ul>
 *
 * <h2>Example: the old home fails during a move</h2>
 *
 * <ol>
 *   <li>Version 7 moves Ann's row from eu-west to us-east. Her leader in eu-west does not know that
 *       yet, and acknowledges a put. Then it learns of the move, and logs freeze 7.
 *   <li>That leader crashes. The next leader's directory still has version 6, but its log has the
 *       freeze, so it refuses further puts.
 *   <li>All of eu-west goes down before it has sent the put. us-east lacks freeze 7, and answers
 *       {@code HOME_MOVING} for Ann. If eu-west returns now, its links deliver the put and the
 *       freeze, and nothing is lost.
 *   <li>Instead, an operator fails eu-west over, with version 8. us-east logs freeze 8, and serves
 *       Ann's row without the put. A transactional table would first wait for its cut; see the
 *       package {@code dev.isochrone.region.homes}.
 *   <li>eu-west returns, logs freeze 8, and sends the put. us-east finds that the put is late
 *       ({@code LateChangeFinder}), and keeps it as a conflict record. It writes its own version of
 *       the row again with the new epoch, so that all copies agree.
 * </ol>
 */
@NullMarked
package dev.isochrone.zone.partition.homes;

import org.jspecify.annotations.NullMarked;
