package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Region;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import java.time.Duration;

/**
 * Learns of each call that a transaction's coordinator has sent to a partition's leader, once it is
 * answered. {@code EXPLAIN ANALYZE} counts the calls this way. It runs on any thread, and must not
 * block.
 */
@FunctionalInterface
public interface ReplyListener {
  void onReply(Region from, Call call, Reply reply, Duration waited);
}
