/**
 * An implementation of groups on Apache Ratis 3.3.1. No other package of the repository imports
 * Ratis, and no Ratis type is visible outside.
 *
 * <p>The adapter translates, and decides only what Ratis leaves open: whether a proposal was
 * definitely refused, when leadership begins for the state machine, and that a member stops if it
 * can't apply an entry. Reads never go through Ratis, because its read index relies on earlier
 * acknowledgements, and its lease relies on clocks.
 *
 * <p>In this package, a <i>state</i> is what Raft calls a snapshot, and a <i>division</i> is Ratis'
 * word for one node's member of one group. A <i>guard</i> intercepts Ratis' messages to correct a
 * fault of Ratis or to add a rule.
 */
@NullMarked
package dev.isochrone.consensus.ratis;

import org.jspecify.annotations.NullMarked;
