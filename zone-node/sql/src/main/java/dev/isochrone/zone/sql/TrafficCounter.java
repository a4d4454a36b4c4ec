package dev.isochrone.zone.sql;

import dev.isochrone.model.Region;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.store.Traffic;
import dev.isochrone.zone.transaction.coordinator.ReplyListener;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Reply;
import java.time.Duration;

/** Counts the calls of a transaction for {@code EXPLAIN ANALYZE}. */
record TrafficCounter(Traffic traffic) implements ReplyListener {
  @Override
  public void onReply(Region from, Call call, Reply reply, Duration waited) {
    long read = reply instanceof Reply.Rows rows ? rows.rows().size() : 0;
    long returned = read;
    if (reply instanceof Reply.Computed computed) {
      read = computed.rowsRead();
      returned = computed.outputs().stream().mapToLong(Outputs::count).sum();
    }
    traffic.add(
        from,
        new Traffic.Usage(
            1,
            read,
            returned,
            CallCodec.encode(call).length(),
            CallCodec.encode(reply).length(),
            waited));
  }
}
