/**
 * The part of two-phase commit that is in a partition's log, and so survives elections: prepares
 * with their locks, and verdicts, which record that a transaction has committed. {@code
 * TransactionCommand} has the table of states.
 */
@NullMarked
package dev.isochrone.zone.partition.transaction;

import org.jspecify.annotations.NullMarked;
