/**
 * Ends transactions without their coordinators, and applies the cuts of failovers.
 *
 * <h2>Doubt</h2>
 *
 * <p>A prepare is <b>in doubt</b> while its partition can't learn the outcome. It locks its rows,
 * and holds back its region's resolved timestamp. Snapshots, feeds, backups, cuts and commits over
 * regions all wait for that time. So no dead region may leave a doubt in a healthy one.
 *
 * <p>Primary and deputy are in different regions, so one of them outlives the loss of a region. The
 * survivor can't decide alone: it may be failed over before the other one returns, and the other
 * one would then decide otherwise. Instead the survivor <b>appeals</b> to the global directory,
 * which records a <b>ruling</b>. The first ruling of a transaction wins.
 *
 * <pre>
 *   who appeals               when                           promise at  proposes
 *   a primary with a verdict  the deputy is silent or lost   primary     commit
 *   a primary with a verdict  the deputy ignores its COMMIT  primary     abort
 *   any other, or an heir     the primary is silent or lost  deputy      abort, unless the deputy
 *                                                                        has committed
 * </pre>
 *
 * <p>Silent means for ten seconds, and lost means failed over or gone. A deputy with a
 * <b>promise</b> ignores the transaction's COMMIT, even if its PREPARE has yet to arrive. At the
 * primary, a promise only records that a ruling may exist.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>A transaction commits when its deputy logs the COMMIT, or when the directory rules so. Only
 *       a primary with a verdict causes either.
 *   <li>An abort is proposed only when the deputy can no longer log the COMMIT. The exception is
 *       the loss of both regions, which may tear the transaction.
 *   <li>A promise and a ruling stay until the primary has ended the transaction, or is gone. The
 *       partition with the promise then drops the ruling, and releases the promise.
 *   <li>The directory ignores a proposal that may have been sent before that drop. After a restore,
 *       which may lose rulings, silence decides no older transaction.
 * </ol>
 *
 * <h2>Example: the primary's region dies</h2>
 *
 * <p>A price changes in all three regions. The primary in us-east logs its COMMIT, and us-east
 * dies. After ten seconds, the deputy in ap-south logs a promise, proposes to abort, gets that
 * ruling, and unlocks the price. eu-west gets the same ruling. Then ap-south is failed over, and
 * us-east returns. Its deputy is lost, so it proposes to commit, and learns of the abort.
 *
 * <p>Two kinds of commits can't appeal, and stay in doubt until the silent region returns or is
 * failed over. Commits that waive the standbys have no deputy. In commits that began below format
 * level 5, the primary or the deputy decides alone once the other one is failed over.
 */
@NullMarked
package dev.isochrone.zone.transaction.recovery;

import org.jspecify.annotations.NullMarked;
