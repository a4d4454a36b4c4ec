/**
 * Table and advisory locks, which live in the memory of nodes.
 *
 * <p>A <b>claim</b> says which modes of a lock an owner holds, and which one it wants. Only the
 * owner's gateway, the node of its connection, changes the claim. It sends each version to the
 * lock's <b>keepers</b>, the nodes that store claims and vote on requests:
 *
 * <pre>
 *   lock                  keepers                 granted if no conflict is known to
 *   table, weak mode      the gateway             the gateway
 *   table, strong mode    all nodes               a majority of each home, and all its nodes
 *                                                 and guests that answer
 *   advisory              the nodes of its homes  a majority of the nodes in each of a majority
 *                                                 of these regions
 * </pre>
 *
 * <p>A <b>guest</b> is a node outside a table's homes that uses the table. Before its first lock it
 * visits a majority of the nodes of one home, and these name the guest in their later votes.
 *
 * <p>A request begins as a <b>bid</b>. A keeper stores the bid before it looks for conflicts, and
 * two bids share a keeper, so at most one succeeds. A failed bid waits in the queue, where it holds
 * up only later requests, and bids again when its way is free. Other keepers learn only with the
 * next renewal that a bid for a table has succeeded, unless it has skipped a node.
 *
 * <p>Gateways renew their claims. An owner gives a lock up after 8 s without a majority, and
 * keepers forget it after 12 s. A commit checks its locks after it has prepared its rows. If the
 * gateway pauses before the check, the check fails. If it pauses afterwards, the next holder's
 * reads wait for the prepared rows, and the primary aborts them.
 *
 * <p>A strong claim names the nodes that it has <b>skipped</b> for their silence. Such a claim is a
 * <b>fence</b>: every leader is a keeper too, and refuses the skipped nodes' writes to the table.
 * Keepers relay the claim to the skipped nodes of their region. Before its commit, the holder asks
 * the leaders whether the table was written. A leader collects the fences from a majority when it
 * is elected, and before it answers that question.
 */
@NullMarked
package dev.isochrone.zone.sql.lock;

import org.jspecify.annotations.NullMarked;
