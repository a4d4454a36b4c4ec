package dev.isochrone.zone.transaction.participant;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;

/**
 * Runs <b>fragments</b> on the leaders of this node. A fragment is a part of a query's plan, such
 * as a scan with a filter, that runs where the rows are. It returns its results in pages, and the
 * node keeps the fragment for the next pages. Thread-safe; never blocks.
 */
public interface FragmentServer {
  /** Computes the next page of a fragment at a partition. */
  Step<Reply> compute(int partition, Call.Compute call, TimeLimit deadline);

  Step<Reply> cancel(int partition, Call.FragmentId id);
}
