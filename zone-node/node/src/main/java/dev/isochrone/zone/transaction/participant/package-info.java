/**
 * What the leader of a partition does for transactions: it reads, locks, and logs the steps of
 * commits.
 */
@NullMarked
package dev.isochrone.zone.transaction.participant;

import org.jspecify.annotations.NullMarked;
