package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Region;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import java.time.Duration;

/** Learns of the answered calls of a transaction, on any thread. It must not block. */
@FunctionalInterface
public interface ReplyListener {
  void onReply(Region from, Call call, Reply reply, Duration waited);
}
