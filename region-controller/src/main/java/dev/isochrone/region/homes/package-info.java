/**
 * Moves of homes, failovers, and the region leases that fence them: commands, rules and services.
 *
 * <h2>Cuts</h2>
 *
 * <p>Partitions replicate independently, so the heirs of a failed region may have half of a
 * transaction. The <b>cut</b> is a time up to which they have all its transactions whole. They
 * revert what the failed region wrote later. A transaction that also wrote in a surviving region
 * must not be reverted, because others may have built on it there. Such a transaction leaves each
 * region's writes as an <b>intent</b> with that region's <b>standby</b>, its default heir. The heir
 * completes the transaction from the intent.
 *
 * <ol>
 *   <li>A failover that takes rows of transactional tables opens a {@code Cut} in the directory
 *       ({@code HomeChanges}). Each partition of each heir logs the failover's freeze; see the
 *       package {@code dev.isochrone.zone.partition.homes}.
 *   <li>{@code CutDriver} asks the leaders of these partitions for their resolved timestamp of the
 *       failed region ({@code Cuts}). It records the least one as the time of the cut.
 *   <li>It asks again, and now each leader runs {@code CutRevert}. The leader learns the verdicts
 *       of its intents, writes rows with later versions again as they were at the cut, and then
 *       writes the committed intents. Versions that stay lost become conflict records.
 *   <li>When all leaders are done, {@code CutDriver} records the end, and the heirs serve the rows.
 *   <li>{@code FailoverEnder} ends the failover once the failed region is back, has handed in its
 *       late writes, and has caught up. Then its rows can move back.
 * </ol>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>While the cut is open, heirs serve no inherited row of a transactional table ({@code
 *       Ownership}), and take no late write to it ({@code LateChangeFinder}). A leader answers only
 *       after its freeze, so its answer stays true.
 *   <li>Steps 2 and 4 need answers for all slots of each heir that is not lost or failed over
 *       itself. Counting partitions would miss the child of a split.
 *   <li>{@code AdvanceCut} has no effect if the cut or the home version has changed since the
 *       question, and a revert changes a row only if the row is as the leader read it. So a new
 *       leader, of the controllers or of a partition, just repeats the step.
 *   <li>Inherited rows are never read as of a time between the cut and its end, because their
 *       history still has the halves ({@code Cut.hides}).
 * </ul>
 *
 * <p>Transactions can still tear if a second region is failed over meanwhile, the heir was not the
 * standby, rows moved away after the cut, a commit waived its intents, or an operator chooses
 * {@code --keep-all}.
 *
 * <h2>Example: eu-west fails after two transfers</h2>
 *
 * <p>Ann's account is in partition 0 of eu-west, Bob's and Eva's are in partition 1, and Chen's is
 * in ap-south. The standby of eu-west is us-east.
 *
 * <ol>
 *   <li>Ann pays Bob at time 105. Eva pays Chen at 110, which leaves an intent in us-east.
 *   <li>eu-west fails. us-east has its partition 0 up to 120, but partition 1 only up to 100: Ann
 *       has paid, Bob has got nothing, and Eva still has the money that Chen got.
 *   <li>The operator fails eu-west over, and the controllers record the cut at 100.
 *   <li>us-east returns Ann's account to time 100, and keeps her payment as a conflict record. It
 *       learns from ap-south that the second transfer has committed, and debits Eva from the
 *       intent.
 *   <li>The controllers record the end at 300. The first transfer is gone, the second is whole, and
 *       the total is right. A read of Ann's account as of 115 is refused.
 *   <li>When eu-west returns, Bob's credit arrives late, and becomes a conflict record too.
 * </ol>
 */
@NullMarked
package dev.isochrone.region.homes;

import org.jspecify.annotations.NullMarked;
