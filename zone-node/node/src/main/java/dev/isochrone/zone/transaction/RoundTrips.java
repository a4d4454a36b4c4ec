package dev.isochrone.zone.transaction;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.row.OriginPartition;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the calls of one transaction, and counts the round trips between regions that follow one
 * another. Calls that are sent together count once. Thread-safe.
 */
final class RoundTrips {
  private final Calls calls;
  private final AtomicInteger count = new AtomicInteger();

  RoundTrips(Calls calls) {
    this.calls = calls;
  }

  int count() {
    return count.get();
  }

  Step<Reply> send(OriginPartition to, Call call, TimeLimit deadline) {
    if (calls.isLocal(to.origin())) {
      return calls.toLeader(to, call, deadline);
    }
    int next = count.get() + 1;
    return new Step<>(
        calls
            .toLeader(to, call, deadline)
            .future()
            .whenComplete((reply, failure) -> count.accumulateAndGet(next, Math::max)));
  }
}
