/**
 * SQL's transaction: where its uncommitted rows are, who sees them, and what undoes them.
 *
 * <h2>The objects</h2>
 *
 * <pre>
 *   scope        here               in the store      has
 *   transaction  SqlTransaction     StoreTransaction  savepoints, the commit
 *   statement    RunningStatement   StoreStatement    its Snapshot, attempts and hidden writes
 *   table        UsedTable          StoreTable        reads, locks and writes
 * </pre>
 *
 * <p>The store's transaction locks and validates single rows, so it has limits, and it knows only
 * committed definitions. This package adds a {@code Workspace} for what the store can't take, and
 * {@code PendingChecks}. A <b>bounded</b> transaction leaves both empty: sequences, backfills and
 * requests of gRPC use that.
 *
 * <h2>Where an uncommitted row is</h2>
 *
 * <p>It is at the node that runs the statement, and no other node has it before the commit. Its
 * leader has at most its lock. The place depends on the table's kind, which {@code UsedTable.rows}
 * and then the store's {@code table} choose for each request:
 *
 * <pre>
 *   kind                       a write goes to               a read continues in  the commit
 *   ordinary                   the node's WriteBuffer        the leaders          writes it
 *   patched                    an Overlay in the workspace   the ordinary table   uploads a patch
 *   closed                     an Overlay in the workspace   the ordinary table   uploads a patch
 *   new, truncated, rewritten  an Overlay in the workspace   nothing              uploads a table
 *   temporary                  an Overlay in the workspace   nothing              keeps it there
 *   multi-master               UnsentRows in the workspace   the region's copy    sends it last
 *   not transactional          the node's PlainRows          the table's level    sends one write
 *   local copy, in weak reads  nowhere: it is refused        the region's copy
 * </pre>
 *
 * <p>The {@code WriteBuffer} keeps each key on the heap beside its lock, and spills only documents.
 * The workspace's {@code PrivateRows} have no locks, and spill whole. Neither can replace the
 * other: millions of keys don't fit the heap, and the coordinator looks keys up on threads that
 * must not wait for a file.
 *
 * <p>Instead of passing the store's limits, a transaction of READ COMMITTED <b>stores its locks</b>
 * in a staged commit. Each table that it writes from then on is <b>patched</b>: the store still
 * locks its rows, and other transactions write the rest.
 *
 * <p>A table is <b>closed</b> when no other transaction can write it. That happens by DDL that
 * needs all its rows, by a write after its definition has changed, or at the limits if locks can't
 * be stored. Its earlier writes stay in the {@code WriteBuffer}, below the overlay. If the table
 * had no other rows, they are copied to an overlay that replaces it. With a closed table or with
 * DDL, the commit is staged, and takes the writes of the ordinary tables along.
 *
 * <h2>Marks</h2>
 *
 * <p>Both buffers number their writes. A mark is the present number of each, taken together. A read
 * can ignore the writes after a mark, and a rollback removes them.
 *
 * <ul>
 *   <li>A statement that reads what it writes <b>hides</b> its writes behind a mark. Locks and the
 *       checks of constraints read with a {@code Guard}, and still see them.
 *   <li>A trigger or volatile function runs <b>nested</b> statements, which see all writes.
 *   <li>With READ COMMITTED, a conflict undoes the <b>attempt</b> of the outermost statement, which
 *       runs again with a new snapshot.
 * </ul>
 *
 * <h2>What a rollback undoes</h2>
 *
 * <pre>
 *   since the mark                       ROLLBACK TO               a further attempt
 *   writes, in both buffers              undone                    undone
 *   DDL, pending checks, LISTEN, NOTIFY  undone                    undone
 *   settings (by the session)            undone                    undone
 *   table locks (by the session)         freed                     kept
 *   row locks                            freed, unless stored      kept, if their rows exist
 *   the closing of tables                undone at READ COMMITTED, kept
 *                                        unless locks are stored
 *   serializable reads                   still validated
 *   values drawn from sequences          stay used                 stay used
 * </pre>
 *
 * <p>An exception block of PL/pgSQL sets a savepoint, too. When a client's statement fails, the
 * transaction returns to its last savepoint at once, so that others need not wait for its locks.
 *
 * <p>Nothing undoes single writes in {@code PlainRows}. They come only from a statement that is
 * alone in its transaction, and that statement has no further attempt.
 *
 * <h2>An example</h2>
 *
 * <pre>
 *   LOCK TABLE t IN EXCLUSIVE MODE;
 *   UPDATE t SET n = 1 WHERE id = 7;  row 7 is locked, and n = 1 is in the WriteBuffer
 *   SAVEPOINT s;
 *   UPDATE t SET n = n + 1;           too many rows: t is closed, and the statement runs again;
 *                                     the overlay gets all rows, row 7 with n = 2
 *   ROLLBACK TO s;                    the overlay is gone and t is open; row 7 has n = 1
 *   COMMIT;                           an ordinary commit of one row
 * </pre>
 */
@NullMarked
package dev.isochrone.sql.transaction;

import org.jspecify.annotations.NullMarked;
