/**
 * The tables of a cluster as SQL sees them. Every SQL object, even a view or a function, is a
 * stored table with a definition that only this engine interprets. So replication, grants and
 * backups need no second mechanism.
 *
 * <h2>Localities</h2>
 *
 * <p>Below SQL, the home of a row is a function of its stored key. But ordinary applications have
 * keys of one column, and name no region. So a table with a {@code Locality} stores each row and
 * index entry under the name of a <b>home</b>, as the first component of its key ({@code
 * HomeKeys}). The name is the value of a column, which SQL hides by default. Logs, links and
 * failovers see an ordinary table with a region column.
 *
 * <pre>
 *   option               a row is stored under
 *   locality = 'by-row'  the home that it names, or else that of the region that inserts it
 *   home_of = 'column'   the home of its parent, to which the column's foreign key refers
 *   locality = 'global'  every home
 * </pre>
 *
 * <p>{@code Localities} sets these options, and rewrites the table. {@code RowHomes} chooses the
 * home of a written row. {@code HomeSearch} chooses the homes that a read asks, and {@code
 * HomeInference} passes them along the joins of a statement. If a statement needs only one remote
 * home, {@code Forwarding} may send it there.
 *
 * <h2>Unique values</h2>
 *
 * <p>The entries of an index are in the homes of their rows, so they keep a value unique only in
 * one home. Therefore each value has an <b>arbiter</b>: a home that follows from its first column.
 * The arbiter keeps a <b>claim</b>: a second entry, which names the row with its home.
 *
 * <p>Integers and UUIDs are divided among the homes ({@code Stripes}). Regional sequences and
 * random defaults choose ids whose arbiter is the writer's own home, so an insert stays in its
 * region. All other values have one arbiter, the table's <b>anchor</b>. An index needs no claims if
 * equal values are in one home anyway, for example because it includes the home column.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>Each row is under one of the homes that its table's definition lists, so a scan of these
 *       finds all rows. A failover changes which region serves a name, but no name.
 *   <li>The arbiters depend on that list, so only a rewrite of the table changes it.
 *   <li>A transaction writes a row together with its entries and claims, and locks a claim before
 *       it writes it ({@code IndexWriter}). So two writers of a value meet at its arbiter, and a
 *       value without a claim has no row.
 *   <li>A claim counts only if its row exists and has the value. So a deletion may leave the claim
 *       of an id in another region, and the next writer of that id replaces it.
 *   <li>While the foreign key of {@code home_of} is valid, each committed child is in the home of
 *       its parent. So a search for children asks only that home. {@code Strays} has the exceptions
 *       within a transaction, and {@code ChildHomes} gives the child's table all homes of the
 *       parent's.
 *   <li>A writer of a global table locks the row in all homes, in their order, and writes all
 *       copies in one transaction. So a reader needs only the home of its own region.
 * </ol>
 *
 * <p>Two options weaken uniqueness. With {@code random_ids}, a primary key of one UUID has no
 * claims. With residency by home, a node sees only the homes of its own domain, so values are
 * unique only there.
 *
 * <h2>Example: Ada signs up in us-east</h2>
 *
 * <p>The table {@code users} has homes by row, a serial id and a unique e-mail address. Its homes
 * are eu-west, the anchor, and us-east. The sequence gives Ada the id 1024, from a stripe of
 * us-east, and the insert writes:
 *
 * <pre>
 *   under    what                      contains
 *   us-east  the row 1024              Ada's columns
 *   us-east  the claim of 1024         (us-east, 1024)
 *   us-east  the entry of her address  (us-east, 1024)
 *   eu-west  the claim of her address  (us-east, 1024)
 * </pre>
 *
 * <ol>
 *   <li>Only the claim of the address needs another region. If eu-west inserts the same address at
 *       the same time, one writer waits for the other's lock on that claim, and then fails.
 *   <li>Ada's orders have {@code home_of}, so a query for them asks only us-east.
 *   <li>A node in eu-west looks up her address. Its own home has no entry. Its local copy has one
 *       under us-east, so it reads there. If the copy is behind, the claim leads to the row.
 *   <li>Ada moves to eu-west. One transaction deletes her row, her entry and her orders under
 *       us-east, and writes them under eu-west. The claims stay with their arbiters, and then name
 *       (eu-west, 1024).
 * </ol>
 */
@NullMarked
package dev.isochrone.sql.schema;

import org.jspecify.annotations.NullMarked;
