/**
 * Divides a node's memory, disk and processors among its sessions. A limit for each session would
 * not protect the node, because a thousand times that limit exceeds its heap.
 *
 * <p>Each session has a {@code Budget}. It counts against the {@code NodeBudget}, and against the
 * {@code Limit}s of its role and its database. If the node has no memory left, this happens:
 *
 * <pre>
 *   the memory of                                    is
 *   sorts, joins, groups; private rows               spilled to a file
 *   open cursors                                     spilled with their remaining rows
 *   plans of prepared statements and of functions    dropped by the collector, and made again
 *   pages of scans; texts, settings, savepoints,
 *   advisory locks, channels, uncommitted DDL        refused with 53200
 * </pre>
 *
 * <p>Writes of transactions, row locks and messages have shares of their own.
 */
@NullMarked
package dev.isochrone.sql.budget;

import org.jspecify.annotations.NullMarked;
