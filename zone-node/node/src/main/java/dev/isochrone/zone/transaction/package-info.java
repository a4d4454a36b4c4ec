/**
 * Transactions over partitions and regions: optimistic reads, buffered writes, and a two-phase
 * commit whose verdict is in the log of one participant.
 *
 * <h2>Roles</h2>
 *
 * <ul>
 *   <li>The <b>coordinator</b> is the node of the caller's connection (package {@code
 *       coordinator}). It has the transaction only in memory, so it can fail at any step.
 *   <li>A <b>participant</b> is a partition whose rows the commit writes or validates. Its leader
 *       serves the coordinator's calls (package {@code participant}), and its Raft log keeps all
 *       that must survive ({@code zone.partition.transaction}).
 *   <li>The <b>primary</b> is one of the participants, in the coordinator's region if possible. Its
 *       log keeps the <b>verdict</b>: the record that the transaction has committed, and at which
 *       time.
 *   <li><b>Recovery</b> runs on every node, and ends what coordinators have left there (package
 *       {@code recovery}).
 * </ul>
 *
 * <p>The roles exchange the messages of package {@code protocol}. {@code Transactions} assembles
 * them. Threads, timers and the network are behind {@code TransactionEnvironment}, so the simulator
 * runs this code.
 *
 * <h2>Before the commit</h2>
 *
 * <p>The coordinator reads from leaders at one time, the snapshot, and remembers the version of
 * each row and a digest of each range ({@code Reads}). Of a range that it reads in the order of
 * keys ({@code OrderedScan}), it remembers only the part that its pages covered. With READ
 * COMMITTED, reads without locks have snapshots of their own, and are validated only on request.
 * Writes wait in the {@code WriteBuffer}. A row lock is only in its leader's memory. It makes other
 * writers wait instead of fail, but safety does not depend on it: if the lock is lost and the row
 * changes, the commit fails. A new leader collects the locks from their coordinators ({@code
 * LockRecovery}).
 *
 * <p>A statement of READ COMMITTED first tries a shorter way ({@code DirectSnapshot}): it asks the
 * leader for a time, and reads this node's replicas on its own thread. At the first read that would
 * have to wait, it goes on as above, at the same time.
 *
 * <h2>The commit</h2>
 *
 * <p>{@code CommitPlan} turns each read into a condition, and divides conditions and writes among
 * the participants. If there is one participant, no range, and room in one log entry, a single
 * WRITE checks and writes everything. If the participants of a small commit without ranges share a
 * log, their leader checks the conditions, and logs one JOINT WRITE for all ({@code JointWrites}).
 * Otherwise {@code Commit} logs:
 *
 * <ol>
 *   <li>PREPARE at the primary. Applying it checks the conditions on rows, and stores the writes
 *       without showing them. It also locks the rows and ranges, in a way that survives elections.
 *       The leader then compares the digests of the locked ranges.
 *   <li>PREPARE at all other participants, in parallel. If one fails, the coordinator aborts.
 *   <li>COMMIT at the primary, which writes its rows and keeps the verdict. The time of this entry
 *       is the commit time, and is later than every prepare.
 *   <li>DECIDE at the others, which write their rows with the commit time. The caller gets its
 *       answer.
 *   <li>FORGET at the primary, which drops the verdict.
 * </ol>
 *
 * <h2>Over regions</h2>
 *
 * <p>Regions replicate asynchronously, so a failover can lose the end of a region's logs. The
 * regions that inherit its rows, the heirs, return to the <b>cut</b>: a time up to which they have
 * all its transactions whole. That must not undo one half of a commit whose other half is in a
 * healthy region. So a commit over regions takes three more steps, unless its caller waives them.
 * These involve each region's <b>standby</b>, its default heir. The controllers replace a standby
 * that is away.
 *
 * <ul>
 *   <li>Before its PREPARE, each participant waits until its region's standbys have everything that
 *       the transaction has read.
 *   <li>In step 2, the coordinator also sends each region's writes to that region's standby, as an
 *       <b>intent</b>. An intent locks nothing. After a cut, the heir writes the intents that were
 *       committed. Rows that no other region may inherit have no intent, and wait until their
 *       region returns.
 *   <li>In step 3, the primary does not write its rows yet. A participant in another region, the
 *       <b>deputy</b>, logs the COMMIT too, writes its rows, and tells the others in its region;
 *       the primary gets a DECIDE in step 4. If one of the two is silent or failed over, the global
 *       directory decides (package {@code recovery}). Recovery drops both verdicts when no cut can
 *       take the writes away any more.
 * </ul>
 *
 * <p>With READ COMMITTED, a transaction can read in a region that takes no part in its commit.
 * {@code ReadSources} waits for the standbys of that region, too.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>When the primary applies COMMIT, every validated read is still current and locked. So
 *       serializable transactions take effect in the order of these moments.
 *   <li>The primary prepares first, and keeps its verdict until all others have followed it or are
 *       failed over. So if a prepared participant finds neither a prepare nor a verdict at the
 *       primary, the transaction is aborted. No record needs to say so.
 *   <li>A PREPARE is sent again only if it certainly had no effect. Otherwise a late copy could
 *       revive a transaction that others have taken for aborted.
 *   <li>The primary's log orders COMMIT and abort, and the first one wins. So a wrong suspicion of
 *       the coordinator costs one transaction, but never tears it. With a deputy, the primary's
 *       COMMIT is final only once the deputy has logged it too, or the directory has ruled so.
 *   <li>A read at a time waits for the prepares up to that time that write its rows. So a snapshot
 *       has all writes of a transaction, or none.
 *   <li>A partition that has prepares gives no slots away, so a decision finds the rows where they
 *       were prepared.
 *   <li>With a deputy, no row is written before two regions have the verdict, or the directory has
 *       it. So a commit survives one failover to the standbys.
 *   <li>A commit's time is later than all versions that it has read. Unless it stays in one region,
 *       or waives the standbys, these have the versions before it commits. So no transaction that
 *       survives a failover has read from a lost one.
 * </ol>
 *
 * <h2>Example: the coordinator dies</h2>
 *
 * <p>A transfer takes 1 from Ann in partition P, the primary, and gives it to Bob in partition Q.
 *
 * <pre>
 *   coordinator   P                          Q
 *   PREPARE       locks Ann
 *   PREPARE                                  locks Bob
 *   COMMIT        writes Ann, and a verdict
 *   (dies)                                   a read of Bob waits
 *                                            recovery asks P
 *                 answers "committed at t"   writes Bob at t; the read ends
 *                 recovery tells Q, forgets
 * </pre>
 *
 * <p>The caller has lost its connection, and does not know the outcome, but no transaction has seen
 * the debit without the credit. If the coordinator dies one step earlier, P tells Q to wait. After
 * two seconds without an answer from the coordinator, P logs an abort. Q asks again, finds nothing,
 * and aborts too (invariant 2). A COMMIT that arrives after all finds no prepare, and has no effect
 * (invariant 4).
 *
 * <p>Now let P be in Europe, and Q, the deputy, in Asia. Europe fails after P's COMMIT, and is
 * failed over. If the COMMIT has reached Q, Bob has the credit, and Europe's heir asks Q and writes
 * Ann's debit from the intent. If it has not, the directory rules an abort, and the heir drops the
 * intent. P can't have shown the debit to any reader (invariant 7).
 */
@NullMarked
package dev.isochrone.zone.transaction;

import org.jspecify.annotations.NullMarked;
