package dev.isochrone.zone.transaction.participant;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;

/**
 * Runs <b>fragments</b> at the partitions that this node leads. A fragment is a part of a query's
 * plan, such as a scan with a filter, that runs where the rows are. It returns its results in
 * pages, and the node keeps the fragment for the next pages. Thread-safe; never blocks.
 */
public interface FragmentServer {
  /** Computes the next page of a fragment at a partition. */
  Step<Reply> compute(int partition, Call.Compute call, TimeLimit deadline);

  /** Ends a fragment whose further pages the query does not need. */
  Step<Reply> cancel(int partition, Call.FragmentId id);
}
