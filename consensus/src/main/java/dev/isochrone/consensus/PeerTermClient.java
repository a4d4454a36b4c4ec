package dev.isochrone.consensus;

import java.util.function.LongConsumer;

/**
 * Asks another member of a Raft group for its current term, over connections of the node. A leader
 * uses the answers to confirm with a majority that it still leads, before it serves a strong read.
 *
 * <p>Implementations must read {@link Group#term()} on exactly that member after the request has
 * arrived there. Answers may be late, repeated or lost.
 */
@FunctionalInterface
public interface PeerTermClient {
  /**
   * Requests the member's term. Does not block or throw. The answer may arrive on any thread, even
   * before this call returns.
   */
  void requestTerm(MemberId member, LongConsumer answer);
}
