/**
 * Commands that change tables and residency domains, and their rules.
 *
 * <h2>Staged commits</h2>
 *
 * <p>Definitions are in the global directory, and rows are in partitions, so the two-phase commit
 * of {@code dev.isochrone.zone.transaction} can't change both at once. Nor can it prepare more rows
 * than fit into the heap. A transaction with DDL, or with that many rows, has a <b>staged
 * commit</b>: it stores its rows where no reader looks, and one entry in the directory's log
 * decides.
 *
 * <ul>
 *   <li>The <b>gateway</b> is the node of the SQL connection. It keeps the new definitions and rows
 *       until {@code COMMIT} ({@code Workspace}), sends the rows ({@code NodeCommit}), and asks for
 *       each step ({@code GrpcCommit}).
 *   <li>The controllers log each step as a {@code CommitCommand}. {@code CommitChanges} applies it,
 *       and has the table of phases. {@code CommitDriver} watches the gateways.
 *   <li>Partitions keep no state of the commit. Their leaders obey the {@code LoadState} of each
 *       table in the directory.
 * </ul>
 *
 * <p>A <b>closed table</b> refuses the writes of all other transactions. A <b>hidden table</b>
 * takes the commit's rows for one table: all rows of a new table, all rows of the
 * <b>replacement</b> of a truncated or rewritten one, or a <b>patch</b>: puts and deletions for a
 * table that stays.
 *
 * <p>Nodes learn of a step at different times, so the gateway awaits a <b>fence</b> ({@code
 * Fences}). The directory raises the home version, and each partition logs a freeze, after which it
 * refuses writes that an older directory has routed. The fence ends when the regions that hold the
 * tables have each other's freezes, and so all earlier writes. It can go on without a region that
 * is away and no home of the tables. That region then can't inherit until it has caught up.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li><b>Close</b>, and fence. A statement closes a table before it relies on all its rows, for
 *       example to build an index, or before it writes too many.
 *   <li><b>Upload.</b> At {@code COMMIT} the gateway creates the hidden tables, which closes the
 *       tables that they replace or patch, and fills them.
 *   <li><b>Close</b> the other tables that the transaction has written, locked or validated, and
 *       fence. The gateway then validates its reads.
 *   <li><b>Decide</b>, and fence. The directory stores the new definitions, but does not show them.
 *   <li><b>Apply.</b> The gateway writes the patches into their tables.
 *   <li><b>Seal</b>, and fence. Strong reads of the patched and replaced tables now wait.
 *   <li><b>Publish.</b> One change of the directory shows the definitions, the new tables, the
 *       replacements and the patches, and opens the closed tables ({@code Publication}).
 * </ol>
 *
 * <p>A commit without patches skips steps 4 and 5, and its publication decides. Without hidden
 * tables it only fences and publishes. If it has not closed a table either, it is one {@code
 * DefinitionCommand}.
 *
 * <p>A single statement that adds an index or a check to a table that has never had rows needs no
 * closing. Each partition of the table's homes logs a <b>hold</b>, which stops writers until the
 * next home version, and confirms that it has no rows. The directory takes the command only at the
 * home version of the holds, and raises it. After a refusal the gateway closes the table as above.
 * If the gateway dies, the partitions have the home version raised after two seconds.
 *
 * <h2>Tables that stay open</h2>
 *
 * <p>A large transaction of READ COMMITTED skips the closing in steps 1 to 3. It creates the hidden
 * tables of its patches early, and writes its row locks there ({@code StoredLocks}). Other
 * transactions may write all other rows until the seal. For them, the invariants below hold for
 * each locked row instead of the table. Closing such a table drops its hidden table.
 *
 * <p>A change of a locality creates and fills its replacements early, and closes the tables only
 * for the last changes ({@code OnlineRewrites}). The directory refuses to seal it before that.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>At most one commit keeps a table closed. After the fence, only that commit changes its
 *       rows. A table lock makes other writers wait instead of fail, but safety does not depend on
 *       it.
 *   <li>Until the decision, all rows of the commit are at the gateway or in hidden tables. So a
 *       rollback only drops these, and opens the closed tables.
 *   <li>The directory decides only after a fence that began after the upload. So every region that
 *       may inherit the rows has them, and no failover reverts a part.
 *   <li>A decided commit is never rolled back. The gateway has checked grants and disk space
 *       before, and the decision has tried out the publication. A patch can be applied again,
 *       because its table has had no other writes.
 *   <li>Snapshots and strong reads see all of a patch, or none: until the publication they read the
 *       table as of the decision ({@code Visibility}). Levels that read copies can see a part, as
 *       they can of any transaction.
 *   <li>The publication follows the fence of the seal. So a leader that has not heard of the
 *       publication yet still serves no strong read of the old rows.
 *   <li>Regions know the decision before a patch reaches them. So a restore of the directory finds
 *       the decision in their copies ({@code LostPublications}).
 * </ol>
 *
 * <h2>Example: the gateway dies during a large update</h2>
 *
 * <p>An {@code UPDATE} adds interest to a million rows of {@code accounts}. It is serializable, so
 * it closes the table.
 *
 * <pre>
 *   step             directory                     a strong read of accounts
 *   close            accounts is closed            sees the old rows
 *   upload           a hidden table has the patch  sees the old rows
 *   decide           the commit is decided         sees the old rows
 *   apply; it dies                                 sees the old rows, though half are rewritten
 *   15 s of silence  lets another node take over   sees the old rows
 *   apply again                                    sees the old rows
 *   seal             accounts is sealed            waits
 *   publish          accounts is open              sees all new rows
 * </pre>
 *
 * <p>The other node reads the patch from the hidden table ({@code PatchRecovery}). The caller has
 * lost its connection, and does not know the outcome. If the gateway dies before the decision, the
 * controllers roll the commit back after the same 15 seconds. A failover, too, rolls back an
 * undecided commit. It returns a decided one to step 5, because the heir may lack applied rows.
 */
@NullMarked
package dev.isochrone.region.tables;

import org.jspecify.annotations.NullMarked;
