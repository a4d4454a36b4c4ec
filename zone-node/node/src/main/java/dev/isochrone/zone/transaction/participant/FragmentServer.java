package dev.isochrone.zone.transaction.participant;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;

/** Runs parts of SQL's plans on the leaders of this node. Thread-safe; never blocks. */
public interface FragmentServer {
  Step<Reply> compute(int partition, Call.Compute call, TimeLimit deadline);

  Step<Reply> cancel(int partition, Call.FragmentId id);
}
