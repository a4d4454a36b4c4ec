/**
 * Decides what a role may do. Owners and privileges are stored in the definitions of their objects,
 * so they follow transactions, renames and backups.
 *
 * <p>The store knows only the cluster's grants. If a privilege permits more, the engine
 * <b>vouches</b> for the table, and the store then accepts any read or write of it on that
 * connection. So each way to reach rows must first call {@code Actor.require}.
 */
@NullMarked
package dev.isochrone.sql.access;

import org.jspecify.annotations.NullMarked;
